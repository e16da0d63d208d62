import JOSE
import Notation

/// What `credence cluster add` hands out: how to find the cluster, how to know it, and a secret that
/// admits one member, once. Base64 of a JSON object, the text form of Incus.
package struct JoinToken: Equatable, Sendable {
    package static let textBytesMax = 16 * 1024
    package static let secretBytes = 32
    package static let addressesMax = 64
    /// Of their JSON. The text's bound leaves 2 KiB more for the rest, in whatever writing the name is.
    private static let addressesBytesMax = 10 * 1024

    /// The name the joiner will have.
    package let serverName: String
    /// SHA-256 of the cluster CA certificate's DER, lower-case hex: the joiner's only anchor of trust.
    package let fingerprint: String
    package let addresses: [String]
    /// 64 hex digits.
    package let secret: String
    /// Unix seconds.
    package let expiresAt: Int64
    /// So that the joiner knows that it needs no port. What it becomes, the cluster decides by its own record of the token.
    package let isForVerifiers: Bool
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

    /// The first of the addresses, as many as a token can name and still be read.
    package static func fitting(_ addresses: [String]) -> [String] {
        var left = addressesBytesMax
        return Array(
            addresses.prefix(addressesMax).prefix { address in
                // With the comma behind it.
                left -= JSON.string(address).encoded().count + 1
                return left >= 0
            })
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
    /// Never the secret, wherever somebody prints it.
    package var description: String { "a join token for \(serverName)" }
    package var debugDescription: String { description }
}
