import Crypto
import Intake

/// The secrets in `--cluster-secret-file`. A process that knows one of them may join the cluster.
///
/// A secret is never sent. Each side sends an HMAC over its role and the channel binding of the TLS connection (RFC 9266). A
/// relay has a different binding on each of its two connections, so it cannot forward a proof.
package struct ClusterSecret: Sendable {
    package static let bytesMin = 32
    package static let countMax = 8
    package static let fileBytesMax = 16 * 1024

    /// Part of the proof, so that a server cannot return the client's proof as its own.
    package enum Role: String, Sendable { case client, server }

    package enum Flaw: Error, Equatable, CustomStringConvertible {
        case empty
        case tooShort(line: Int)
        case tooMany

        package var description: String {
            switch self {
            case .empty: "the file is empty; generate a secret with `openssl rand -hex 32`"
            case .tooShort(let line):
                "the secret on line \(line) is shorter than \(bytesMin) bytes; generate one with `openssl rand -hex 32`"
            case .tooMany: "the file has more than \(countMax) secrets; remove the old ones"
            }
        }
    }

    private let proving: SecretBytes
    private let accepted: [SecretBytes]

    /// Reads one secret per line. Blank lines, a byte order mark and whitespace around a secret are ignored.
    package init(file: [UInt8]) throws(Flaw) {
        // A secret can be binary, so only a file that ends with a line break in UTF-16 is decoded.
        let text: String? = file.suffix(2) == [0x0A, 0] ? try? PlainText.of(file) : nil
        let content: [UInt8] = text.map { Array($0.utf8) } ?? Array(file.trimmingPrefix("\u{FEFF}".utf8))
        var secrets: [SecretBytes] = []
        let lines = content.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for (index, line) in lines.enumerated() {
            var secret = line.drop(while: Self.isWhitespace)
            while let last = secret.last, Self.isWhitespace(last) { secret.removeLast() }
            if secret.isEmpty { continue }
            guard secret.count >= Self.bytesMin else { throw .tooShort(line: index + 1) }
            secrets.append(SecretBytes(Array(secret)))
        }
        guard let first = secrets.first else { throw .empty }
        guard secrets.count <= Self.countMax else { throw .tooMany }
        proving = first
        accepted = secrets
    }

    /// Uses the first secret of the file.
    package func proof(as role: Role, channelBinding: [UInt8]) -> [UInt8] {
        HMAC(.sha256).authenticate(Self.message(role, channelBinding), key: proving)
    }

    /// Accepts any secret of the file, so that members can change their secret one at a time.
    package func accepts(_ proof: [UInt8], from role: Role, channelBinding: [UInt8]?) -> Bool {
        guard let channelBinding, !channelBinding.isEmpty else { return false }
        return accepted.contains { HMAC(.sha256).isValid(proof, for: Self.message(role, channelBinding), key: $0) }
    }

    private static func message(_ role: Role, _ channelBinding: [UInt8]) -> [UInt8] {
        Array("credence cluster secret 1\0\(role.rawValue)\0".utf8) + channelBinding
    }

    private static func isWhitespace(_ byte: UInt8) -> Bool { " \t\r".utf8.contains(byte) }
}
