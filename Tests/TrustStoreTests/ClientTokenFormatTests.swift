import JOSE
import Testing

@testable import TrustStore

@Suite("Stored claims and token types of clients")
struct ClientTokenFormatTests {
    /// `Fixtures.allBodies` includes them, so the golden file records their format.
    static var changes: [any Change] {
        var client = Fixtures.client(1)
        client.claims = ClientClaims(["policy": ["readonly"]])
        client.tokenType = .jwt
        var withoutClaims = ChangeOAuthClient(id: client.id)
        withoutClaims.claims = ClientClaims([:])
        var withDefaultType = ChangeOAuthClient(id: client.id)
        withDefaultType.tokenType = .accessToken
        return [client, withoutClaims, withDefaultType]
    }
}
