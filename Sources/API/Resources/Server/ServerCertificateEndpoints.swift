import Bodies
import Cluster
import Crypto
import Intake
import JOSE
import TLS
import TrustStore

/// The certificate that all members show to clients.
enum ServerCertificateEndpoints {
    private static let path = "/1.0/cluster/certificate"

    static let all: [Endpoint] = [
        .put(path, replacement, reading: ServerCertificateRequestFields.self) { (exchange, body) async throws in
            let (chain, key) = try body.parsed(at: exchange.member.time.roughSeconds)
            let requestID = try exchange.requestID
            try await exchange.member.setServerCertificate(chain, key: key, by: exchange.actor, requestID: requestID)
            return .sync(.object([:]))
        },
        .delete(path, reset) { (exchange) async throws in
            let requestID = try exchange.requestID
            let dropped = try await exchange.member.resetServerCertificate(by: exchange.actor, requestID: requestID)
            return Answer.sync(.object([:])).noting(Notice.droppedServerHosts(dropped), if: !dropped.isEmpty)
        },
    ]

    private static let replacement = EndpointDocument(
        id: "replaceServerCertificate", tag: .cluster, access: .admin, result: .empty,
        summary: "Install a custom server certificate on every member. You are responsible for renewing it",
        unknownMembers: .ignored)

    private static let reset = EndpointDocument(
        id: "resetServerCertificate", tag: .cluster, access: .admin, result: .empty,
        summary: "Switch back to a server certificate issued by the cluster CA, with a new key and the addresses of all members")
}

extension Body<ServerCertificateRequestFields> {
    /// Fit to be shown: what clients would turn away is refused here, where somebody can do something about it.
    func parsed(at now: Int64) throws(Problem) -> (chain: [Certificate], key: PrivateKey) {
        let parsedKey = try parsedKey()
        let chain: [Certificate]
        do throws(CertificateFile.Flaw) {
            chain = try CertificateFile(sent: self.clusterCertificate).chain(of: parsedKey.publicKey)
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
        do throws(TLSError) {
            _ = try TLSContext.server(identity: TLSIdentity(chain: chain, key: parsedKey), peerIdentity: nil, alpn: ["http/1.1"])
        } catch {
            throw .field("cluster_certificate", "cannot be loaded by this member's OpenSSL (\(error)); remove or replace certificates with a weak key or signature")
        }
        return (chain, parsedKey)
    }

    private func parsedKey() throws(Problem) -> PrivateKey {
        do throws(KeyFile.Flaw) {
            return try KeyFile.key(sent: self.clusterCertificateKey)
        } catch {
            throw .field("cluster_certificate_key", "must be one unencrypted private key in PEM (decrypt it with openssl pkey -in FILE): \(error)")
        }
    }
}
