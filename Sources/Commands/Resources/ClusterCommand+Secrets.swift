import ArgumentParser
import Bodies
import Crypto
import HTTP
import HTTPTypes
import Health
import Intake
import JOSE
import Notation
import TLS

extension ClusterCommand {
    struct Certificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Print the cluster's server (TLS) certificate in PEM format, for clients to trust.",
            discussion: """
                Example:
                  credence cluster certificate --authority
                """)

        @Flag(
            help:
                "Print the certificate of the CA that signed it instead, for clients that only trust CAs (nginx, HAProxy)."
        ) var authority = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let environment = try await connection.remote().server().environment
            // During a rotation there are two CAs. A client that trusts both keeps working when the overlap ends.
            let authorities = [environment?.certificateAuthority, environment?.certificateAuthorityNext]
            let requested = authority ? authorities : [environment?.certificate]
            let texts = requested.compactMap(\.self).filter { !$0.isEmpty }
            guard !texts.isEmpty else {
                throw .refused(
                    "the member returns its certificate only to authenticated callers; pass --token, or run this command as root on a member's machine"
                )
            }
            let pem = texts.map(PEMText.withoutNewlineAtEnd).joined(separator: "\n")
            Terminal.out(connection.format.text(of: ["certificate": .string(pem + "\n")]) ?? pem)
        }
    }

    struct UpdateCertificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Replace the server (TLS) certificate on all members.",
            discussion: """
                Install your own certificate, or use --reset to get a new one from the cluster CA. Clients that \
                pinned the previous certificate must be updated to trust the new one. Credence does not renew a \
                certificate that you supply.

                Example:
                  credence cluster update-certificate fullchain.pem key.pem
                """)
        @Argument(help: "Certificate file, including any intermediate certificates.", completion: .file())
        var certificate: String?
        @Argument(help: "Private key file. It can be the same file as the certificate.", completion: .file()) var key:
            String?
        @Flag(
            help:
                "Issue a new certificate from the cluster CA that covers the issuer URL and the addresses of all members."
        ) var reset = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let fingerprint: String
            if reset {
                guard certificate == nil else {
                    throw .usage("pass either --reset or a certificate and its key, not both")
                }
                _ = try await remote.delete("/1.0/cluster/certificate")
                fingerprint = try await remote.server().environment?.certificateFingerprint ?? ""
            } else {
                guard let certificate, let key else { throw .usage("pass a certificate and its key, or --reset") }
                let identity = try Self.identity(certificate, key)
                var body = Body<ServerCertificateRequestFields>()
                body.clusterCertificate = identity.chain.map(\.pem).joined()
                body.clusterCertificateKey = FileArgument.pem(identity.key)
                _ = try await remote.call(.put, "/1.0/cluster/certificate", body: body.object)
                // No second request: --fingerprint or --ca may not match the new certificate.
                fingerprint = identity.chain[0].fingerprint
            }
            Terminal.error("all members now present the new certificate, which has this fingerprint:")
            Terminal.out(connection.format.text(of: ["fingerprint": .string(fingerprint)]) ?? fingerprint)
        }

        /// A problem with the files gives exit code 1, because it is not a usage error.
        private static func identity(_ certificate: String, _ key: String) throws(CommandFailure) -> TLSIdentity {
            do throws(CommandFailure) {
                return try ClientIdentity.read(certificate: certificate, key: key)
            } catch {
                throw .refused(error.message)
            }
        }
    }

    struct RotateAuthority: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Rotate the cluster CA, with an overlap period for updating clients.",
            discussion: """
                The new CA issues all member and client certificates from now on. During the overlap, members \
                keep presenting a server certificate from the old CA. Use that time to give clients the output \
                of `credence cluster certificate --authority`, which contains both CAs. When the overlap ends, \
                members automatically switch to a server certificate from the new CA, and the old CA is deleted.
                """)
        @Option(help: "Time until the old CA is deleted (12h, 7d), at most 90d. A number without a unit means days.")
        var overlap = "30"
        @Flag(help: "End the current overlap now.") var end = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            let response: JSON
            if end {
                response = try await remote.delete("/1.0/cluster/authority/former")
            } else {
                let seconds = try overlapSeconds()
                response = try await remote.post(
                    "/1.0/cluster/authority",
                    Body<AuthorityRotationRequestFields> { $0.overlapSeconds = seconds }.object)
            }
            if let text = connection.format.text(of: response.withoutEffect) { return Terminal.out(text) }
            let authority = try response.decoded(as: ClusterAuthorityFields.self)
            if let until = authority.former.map({ RFC3339.text($0.overlapEndsAt) }) {
                Terminal.error(
                    "give clients the output of `credence cluster certificate --authority` before \(until). Software that verifies client certificates needs it now, because renewable ones move to the new CA within minutes. After the overlap, members switch to a server certificate from the new CA, which has this fingerprint:"
                )
            } else {
                Terminal.error("members now present a server certificate from the new CA, which has this fingerprint:")
            }
            Terminal.out(authority.current.fingerprint)
        }

        private func overlapSeconds() throws(CommandFailure) -> Int64 {
            let hasUnit = Int64(overlap) == nil
            let seconds = try Lifetime.overlapSeconds(hasUnit ? overlap : overlap + "d")
            let ninetyDays: Int64 = 90 * 86_400
            guard (0...ninetyDays).contains(seconds) else { throw .usage("--overlap must be 0 to 90 days") }
            return seconds
        }
    }

    struct RotateEncryptionKey: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Re-encrypt all cluster secrets with a new key that only current members receive.",
            discussion: """
                Run this after removing a member whose disk may be compromised. That disk cannot decrypt \
                anything that is encrypted from now on. It still contains the existing signing keys and the \
                key of the cluster CA. To replace those as well, run `credence cluster rotate-secrets` instead.
                """)
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().post("/1.0/cluster/data-key", [:])
            Terminal.error(
                "rotated the encryption key and re-encrypted all cluster secrets; save a new backup, because earlier ones lack this key"
            )
        }
    }
}
