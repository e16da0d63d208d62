internal import Crypto
internal import Synchronization

/// A sequence of trusted CA certificates, from an issuing CA to a trust anchor. A CA has several chains if it, or a CA
/// above it, was renewed or cross-signed.
final class AuthorityChain: Sendable {
    /// The most chains of one CA that are tried. Those whose certificates expire last are preferred.
    static let countMax: Int = 32
    /// Bounds the search among CAs that have cross-signed each other.
    private static let searchStepsMax: Int = 512

    /// The issuing CA comes first.
    let certificates: [Certificate]
    /// The path of any valid client of the issuing CA.
    let path: VouchedPath
    private let anchors: TrustAnchors
    private let knownFlaws = Mutex<[String]?>(nil)

    init?(_ certificates: [Certificate], in set: AuthoritySet) {
        guard let top = certificates.last, let path = VouchedPath(leaf: nil, issuers: certificates, in: set),
            let anchors = try? TrustAnchors(anchors: [top], helpers: certificates.dropLast())
        else { return nil }
        self.certificates = certificates
        self.path = path
        self.anchors = anchors
    }

    /// Omits the chains whose certificates are never valid at the same time.
    static func all(ofIssuer identity: AuthorityIdentity, in set: AuthoritySet) -> [AuthorityChain] {
        func extensions(of start: [Certificate], by issuer: AuthorityIdentity) -> [[Certificate]] {
            let isCycle: Bool = start.contains { set.identity(of: $0.fingerprint) == issuer }
            if isCycle { return [] }
            return set.fingerprints(ofIssuer: issuer).reversed().compactMap(set.certificate).map { start + [$0] }
        }
        var chains: [AuthorityChain] = []
        var stack: [[Certificate]] = extensions(of: [], by: identity)
        for _ in 0..<searchStepsMax {
            guard chains.count < countMax, let start = stack.popLast(), let top = start.last else { break }
            if set.anchorFingerprints.contains(top.fingerprint) {
                if let chain = AuthorityChain(start, in: set) { chains.append(chain) }
            } else if let link: AuthoritySet.Link = set.link(above: top) {
                stack += extensions(of: start, by: link.issuer)
            }
        }
        return chains
    }

    /// Verifies a client's certificate against exactly this chain.
    func path(of client: Certificate, sent: [Certificate], in set: AuthoritySet, at now: Int64) -> VouchedPath? {
        guard path.validity.contains(now), let verified = try? anchors.path(from: client, sent: sent, at: now),
            verified.suffix(certificates.count).elementsEqual(certificates)
        else { return nil }
        return VouchedPath(verified, in: set)
    }

    /// Why no client certificate can be verified against this chain, even within its validity period.
    var flaw: String? {
        knownFlaws.withLock { known in
            if known == nil { known = findFlaws() }
            return known?.first
        }
    }

    /// Whether the path length constraints allow further CAs below the issuing CA.
    func allowsIntermediates(count: Int) -> Bool {
        var countBelow: Int = count
        for (position, certificate) in certificates.enumerated() {
            if let limit: Int = certificate.pathLengthMax, countBelow > limit { return false }
            // RFC 5280 §4.2.1.9: a certificate whose issuer has the same name does not count.
            let issuer: Certificate? = certificates.dropFirst(position + 1).first
            if issuer?.issuerName != certificate.issuerName { countBelow += 1 }
        }
        return true
    }

    private func findFlaws() -> [String] {
        let time: Int64 = path.validity.lowerBound
        var flaws: [String] = certificates.compactMap { try? $0.flawAsAuthority(at: time) }
        if !allowsIntermediates(count: 0) { flaws.append("path length constraint exceeded") }
        do throws(PathError) {
            _ = try anchors.path(fromAuthority: certificates[0], at: time)
        } catch {
            if case .refused(let reason, _, _) = error { flaws.append(reason) }
        }
        return flaws
    }
}
