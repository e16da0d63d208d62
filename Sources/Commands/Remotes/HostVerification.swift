import Crypto
import EventLoop

/// Verifies a server's chain as curl does: up to a trusted CA, through any intermediates, and for the host that was requested.
struct HostVerification: Sendable {
    /// The name that every server certificate from a cluster CA has, in addition to the members' addresses.
    private static let clusterName = "credence"

    private let host: String
    private let now: Int64

    init(address: String, at now: Int64) {
        let host = AddressText.parse(address)?.host ?? ""
        self.host = host.hasSuffix(".") ? String(host.dropLast()) : host
        self.now = now
    }

    /// The system's CAs are those of `SSL_CERT_FILE` and `SSL_CERT_DIR`, if set.
    func systemAccepts(_ chain: [Certificate]) -> Bool {
        guard let anchors = try? TrustAnchors.ofSystem() else { return false }
        return anchors.flaw(ofServer: chain, named: host, at: now) == nil
    }

    /// `given` is the content of `--ca`. A CA may have issued certificates for other servers too, so the certificate must be for
    /// this host or for a cluster. A file without any CA pins the certificates in it.
    func accepts(_ chain: [Certificate], given: [Certificate]) -> Bool {
        guard let leaf = chain.first else { return false }
        let authorities = given.filter(\.isAuthority)
        if authorities.isEmpty { return given.contains(leaf) }
        guard let name = [host, Self.clusterName].first(where: { leaf.names(host: $0) }) else { return false }
        if isIssuedDirectly(leaf, byOneOf: authorities) { return true }
        guard let anchors = try? TrustAnchors(anchors: authorities) else { return false }
        return anchors.flaw(ofServer: chain, named: name, at: now) == nil
    }

    /// Also requires that both certificates are valid now, and that the leaf may be used by a TLS server. A CA is not
    /// accepted if anyone could forge signatures for its key (`hasAnybodysKey`).
    private func isIssuedDirectly(_ leaf: Certificate, byOneOf authorities: [Certificate]) -> Bool {
        guard leaf.mayServe, leaf.isValid(at: now) else { return false }
        return authorities.contains { leaf.isIssued(by: $0) && $0.isValid(at: now) && !$0.hasAnybodysKey }
    }
}
