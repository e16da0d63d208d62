internal import Crypto
internal import Synchronization
internal import TrustStore

/// The verified paths from a client's certificate to a trust anchor. There is at least one.
///
/// OpenSSL builds one path and does not backtrack. It may choose a CA certificate that is revoked, or whose root has
/// expired, although the same CA has another trusted certificate.
final class ClientPaths: Sendable {
    /// A path, and what rejects the client on it.
    typealias Outcome = (path: VouchedPath, obstacle: CertificateObstacle?)

    private let certificate: Certificate
    private let sent: [Certificate]
    private let set: AuthoritySet
    /// The path that OpenSSL chose.
    private let first: Result<VouchedPath, RejectionReason>
    /// Verified only when they are needed, because each costs as much as the first path.
    private let knownAlternatives = Mutex<[VouchedPath]?>(nil)

    init(of certificate: Certificate, sent: [Certificate], in set: AuthoritySet, at now: Int64) throws(RejectionReason)
    {
        self.certificate = certificate
        self.sent = sent
        self.set = set
        first = Result { () throws(RejectionReason) in try set.path(of: certificate, sent: sent, at: now) }
        if case .failure(let reason) = first, alternatives(at: now).isEmpty { throw reason }
    }

    /// False if the paths must be built again.
    func areValid(at now: Int64) -> Bool {
        // OpenSSL excludes the last second, so a cached path must not outlast one that is built now.
        func isUsable(_ path: VouchedPath) -> Bool { path.validity.contains(now) && now < path.validity.upperBound }
        if case .success(let path) = first, !isUsable(path) { return false }
        return knownAlternatives.withLock { $0?.allSatisfy(isUsable) ?? true }
    }

    /// The path that decides about the client. Throws if there is none.
    func best(in view: TokenView, at now: Int64) throws(RejectionReason) -> Outcome {
        let chosen: Result<Outcome, RejectionReason> = first.map { ($0, view.obstacle(on: $0, at: now)) }
        if case .success((let path, nil)) = chosen { return (path, nil) }

        var outcomes: [Outcome] = [try? chosen.get()].compactMap(\.self)
        outcomes += alternatives(at: now).map { ($0, view.obstacle(on: $0, at: now)) }
        let best: Outcome? = outcomes.min {
            CertificateObstacle.rank($0.obstacle) < CertificateObstacle.rank($1.obstacle)
        }
        guard let best else { return try chosen.get() }
        return best
    }

    private func alternatives(at now: Int64) -> [VouchedPath] {
        knownAlternatives.withLock { known in
            if known == nil { known = findAlternatives(at: now) }
            return known ?? []
        }
    }

    private func findAlternatives(at now: Int64) -> [VouchedPath] {
        guard set.hasNamesakes, let issuer: AuthorityIdentity = nearestTrustedIssuer else { return [] }
        let chains: [AuthorityChain] = set.chains(ofIssuer: issuer)
        // A client that OpenSSL rejected for a name constraint gets no second chance. One whose CA has a defective certificate does.
        if case .failure(.unknownCertificate) = first, chains.allSatisfy({ $0.flaw == nil }) {
            guard set.flaw(of: certificate, sent: sent, at: now)?.mayDependOnChoiceOfIssuer == true else { return [] }
        }
        return chains.compactMap { $0.path(of: certificate, sent: sent, in: set, at: now) }
    }

    /// Only this CA's chains are tried, so that a client cannot avoid it by sending other intermediates.
    private var nearestTrustedIssuer: AuthorityIdentity? {
        var current: Certificate = certificate
        for _ in 0...min(sent.count, Int(TrustAnchors.depthMax)) {
            if let link: AuthoritySet.Link = set.link(of: current) { return link.issuer }
            guard let issuer: Certificate = sent.first(where: current.isIssued(by:)) else { return nil }
            current = issuer
        }
        return nil
    }
}
