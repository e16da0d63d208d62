import Cluster
import Crypto
import Intake
import JOSE
import TrustStore

/// The certificate that all members show to clients.
enum ServerCertificateEndpoints {
    private static let path = "/1.0/cluster/certificate"

    static let all: [Endpoint] = [
        .put(path, replacement, reading: ServerCertificateBody.init) { (exchange, body) async throws(Problem) in
            let (chain, key) = try body.parsed(at: exchange.member.time.roughSeconds)
            let requestID = try exchange.requestID
            do throws(ProposeError) {
                try await exchange.member.setServerCertificate(chain, key: key, by: exchange.actor, requestID: requestID)
            } catch {
                throw Problem(error)
            }
            return .sync(.object([:]))
        },
        .delete(path, reset) { (exchange) async throws(Problem) in
            let requestID = try exchange.requestID
            do throws(ProposeError) {
                try await exchange.member.resetServerCertificate(by: exchange.actor, requestID: requestID)
            } catch {
                throw Problem(error)
            }
            return .sync(.object([:]))
        },
    ]

    private static let replacement = EndpointDocument(
        id: "replaceServerCertificate", tag: .cluster, result: .empty,
        summary: "Install a custom server certificate on every member. You are responsible for renewing it",
        body: [
            .required("cluster_certificate", .string, "Server certificate and its intermediate certificates, in PEM."),
            .required("cluster_certificate_key", .string, "Unencrypted private key in PEM. It is stored encrypted and never returned."),
        ],
        unknownMembers: .ignored)

    private static let reset = EndpointDocument(
        id: "resetServerCertificate", tag: .cluster, result: .empty,
        summary: "Switch back to a server certificate issued by the cluster CA, with a new key and the addresses of all members")
}

/// The body of a PUT of the certificate.
struct ServerCertificateBody {
    private let certificate: String
    private let key: String

    static let textBytesMax = 64 << 10

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        certificate = try reader.string("cluster_certificate", max: Self.textBytesMax)
        key = try reader.string("cluster_certificate_key", max: Self.textBytesMax)
    }

    /// Fit to be shown: what clients would turn away is refused here, where somebody can do something about it.
    func parsed(at now: Int64) throws(Problem) -> (chain: [Certificate], key: PrivateKey) {
        let parsedKey = try parsedKey()
        let chain: [Certificate]
        do throws(CertificateFile.Flaw) {
            chain = try CertificateFile(sent: certificate).chain(of: parsedKey.publicKey)
        } catch .foreignKey {
            throw .field("cluster_certificate_key", "does not match any of the supplied certificates")
        } catch {
            throw .field("cluster_certificate", "\(error)")
        }
        guard let leaf = chain.first, chain.count <= StateLimits.chainCountMax else {
            throw .field("cluster_certificate", "must contain 1 to \(StateLimits.chainCountMax) certificates in PEM")
        }
        _ = try CertificateFitness.checked(leaf, at: now)
        guard !leaf.dnsNames.isEmpty || !leaf.ipAddresses.isEmpty else {
            throw .field("cluster_certificate", "has no subjectAltName entries, so clients would reject it")
        }
        guard leaf.mayServe else {
            throw .field("cluster_certificate", "has key usages that do not allow TLS servers (extendedKeyUsage serverAuth), so clients would reject it")
        }
        return (chain, parsedKey)
    }

    private func parsedKey() throws(Problem) -> PrivateKey {
        do throws(KeyFile.Flaw) {
            return try KeyFile.key(sent: key)
        } catch {
            throw .field("cluster_certificate_key", "must be one unencrypted private key in PEM (decrypt it with openssl pkey -in FILE): \(error)")
        }
    }
}
