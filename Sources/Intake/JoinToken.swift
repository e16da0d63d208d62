import JOSE
import Notation

/// The token that `credence cluster add` prints. It has the cluster's addresses, the fingerprint of its CA, and a
/// secret. The secret admits one member, or several if the token is for verifiers. As in Incus, the text is a JSON
/// object in base64.
package struct JoinToken: Equatable, Sendable {
    package static let textBytesMax: Int = 16 * 1024
    package static let secretBytes: Int = 32
    package static let addressesMax: Int = 64
    /// The maximum size of the addresses as JSON. `textBytesMax` then leaves 2 KiB for the other fields, which is
    /// enough for a name in any script.
    private static let addressesBytesMax: Int = 10 * 1024

    /// The name of the joining member.
    package let serverName: String
    /// The SHA-256 hash of the cluster CA certificate's DER, in lowercase hex. It is the joining member's only trust
    /// anchor.
    package let fingerprint: String
    package let addresses: [String]
    /// 64 hex digits.
    package let secret: String
    /// Unix seconds.
    package let expiresAt: Int64
    /// Tells the joining member that it needs no port. The cluster decides the member's role from its own record of
    /// the token.
    package let isForVerifiers: Bool
    /// True if the token admits ephemeral verifiers. Such a token works until it is revoked.
    package let isEphemeral: Bool

    package init(
        serverName: String, fingerprint: String, addresses: [String], secret: String, expiresAt: Int64,
        isForVerifiers: Bool = false, isEphemeral: Bool = false
    ) {
        self.isForVerifiers = isForVerifiers
        self.isEphemeral = isEphemeral
        self.serverName = serverName
        self.fingerprint = fingerprint
        self.addresses = addresses
        self.secret = secret
        self.expiresAt = expiresAt
    }

    /// Returns as many of the first addresses as fit into a token that can still be parsed.
    package static func fitting(_ addresses: [String]) -> [String] {
        var fitting: [String] = []
        var bytesLeft: Int = addressesBytesMax
        for address in addresses.prefix(addressesMax) {
            let bytesWithComma: Int = JSON.string(address).encoded().count + 1
            guard bytesWithComma <= bytesLeft else { break }
            bytesLeft -= bytesWithComma
            fitting.append(address)
        }
        return fitting
    }

    package var text: String {
        var object: JSONObject = [
            "server_name": .string(serverName), "fingerprint": .string(fingerprint), "addresses": .strings(addresses),
            "secret": .string(secret), "expires_at": .string(RFC3339.text(expiresAt)),
        ]
        if isForVerifiers { object["verifier"] = true }
        if isEphemeral { object["ephemeral"] = true }
        return Base64.encode(JSON.object(object).encoded())
    }
}

extension JoinToken: CustomStringConvertible, CustomDebugStringConvertible {
    /// Omits the secret, so that printing a token never discloses it.
    package var description: String { "a join token for \(serverName)" }
    package var debugDescription: String { description }
}
