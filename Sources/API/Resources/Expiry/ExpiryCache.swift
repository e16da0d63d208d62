import Bodies
import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Raft
import Synchronization
import Tokens
import TrustStore

/// Caches the list for one view, because callers page through it. Processing 100,000 certificates is slow, so they are
/// sorted again only when state that affects them has changed.
final class ExpiryCache: Sendable {
    /// The maximum age of the cached list. An expired item can stay in the list for this long.
    private static let secondsMax: Int64 = 10

    private struct Entry: Sendable {
        let index: LogIndex
        let madeAt: Int64
        let items: [ExpiringItem]
        let certificates: [ExpiringItem]
        let state: TrustState
        /// The most recently requested selection.
        var selection: ExpirySelection?
    }

    private let kept = Mutex<Entry?>(nil)

    /// Returns the items of this kind whose name or ID contains `about`. A nil argument does not filter.
    func selection(_ kind: ExpiringItem.Kind?, _ about: String?, in view: MemberView, at now: Int64) -> ExpirySelection
    {
        var entry = self.entry(for: view, at: now)
        if let selection = entry.selection, selection.kind == kind, selection.about == about { return selection }
        let selection = ExpirySelection(of: entry.items, kind: kind, about: about, at: now)
        entry.selection = selection
        kept.withLock { [entry] in $0 = entry }
        return selection
    }

    private func entry(for view: MemberView, at now: Int64) -> Entry {
        let last = kept.withLock { $0 }
        if let last, last.index == view.index, (0..<Self.secondsMax).contains(now - last.madeAt) { return last }
        let state = view.state
        let certificates: [ExpiringItem]
        if let last, Self.haveSameCertificates(last.state, state) {
            certificates = last.certificates
        } else {
            certificates = Self.sorted(Self.certificates(view.tokens))
        }
        let others = Self.merged(Self.tokens(view.tokens, at: now), Self.sorted(Self.others(view.tokens)))
        let items = Self.merged(certificates, others).filter { ($0.endsAt ?? .max) > now }
        return Entry(index: view.index, madeAt: now, items: items, certificates: certificates, state: state)
    }

    /// This is fast because a state shares all unchanged storage with the previous state.
    private static func haveSameCertificates(_ old: TrustState, _ new: TrustState) -> Bool {
        old.certificates == new.certificates && old.broadRevocations == new.broadRevocations
            && old.revocationLists == new.revocationLists
            && old.authorities == new.authorities && old.roles == new.roles
    }

    private static func sorted(_ items: [ExpiringItem]) -> [ExpiringItem] { items.sorted { $0.place < $1.place } }

    /// Merges two sorted lists.
    private static func merged(_ many: [ExpiringItem], _ few: [ExpiringItem]) -> [ExpiringItem] {
        var all: [ExpiringItem] = []
        all.reserveCapacity(many.count + few.count)
        var rest = few[...]
        for item in many {
            while let next = rest.first, next.place < item.place { all.append(rest.removeFirst()) }
            all.append(item)
        }
        return all + rest
    }

    private static func certificates(_ view: TokenView) -> [ExpiringItem] {
        let state = view.state
        let hasRevocations = !state.broadRevocations.isEmpty || !state.revocationLists.isEmpty
        return state.certificates.values.filter { !hasRevocations || !view.isRevoked($0) }.map { record in
            let lifetime = CertificateRenewalRules.lifetime(of: record, in: state)
            return ExpiringItem(
                kind: .certificate, id: record.fingerprint, name: record.name,
                may: may(record.type, isRestricted: record.isRestricted),
                endsAt: CertificateEnd.seconds(ofDER: record.certificate),
                isRenewed: record.renewal != nil || lifetime != nil,
                renewal: ExpiringItem.Renewal(lifetime: lifetime, hasConflict: record.history?.conflictAt != nil))
        }
    }

    /// The index is already in list order.
    private static func tokens(_ view: TokenView, at now: Int64) -> [ExpiringItem] {
        view.state.tokensByExpiry(after: now).compactMap { record in
            guard view.standing(of: record, at: now).isCurrent else { return nil }
            return ExpiringItem(
                kind: .token, id: record.id, name: record.name, may: record.scopes.joined(separator: " "),
                endsAt: record.expiresAt)
        }
    }

    private static func others(_ view: TokenView) -> [ExpiringItem] {
        let state = view.state
        let authorities = state.authorities.values.map { record in
            ExpiringItem(
                kind: .authority, id: record.fingerprint, name: record.name,
                may: "admit " + may(record.type, isRestricted: record.isRestricted),
                endsAt: CertificateEnd.seconds(ofDER: record.certificate))
        }
        let clients = state.oauthClients.values.map { record in
            ExpiringItem(
                kind: .client, id: record.id, name: record.name, may: record.scopes.joined(separator: " "), endsAt: nil)
        }
        let enrollmentTokens = state.addTokens.values.map { record in
            ExpiringItem(
                kind: .addToken, id: record.id, name: record.name, may: "add a certificate", endsAt: record.expiresAt)
        }
        // A join token for ephemeral verifiers never expires, and is not listed.
        let joinTokens = state.joinTokens.values.filter { !$0.admission.isEphemeral }.map { record in
            ExpiringItem(
                kind: .joinToken, id: record.id, name: record.memberName, may: "join as a member",
                endsAt: record.expiresAt)
        }
        return authorities + clients + enrollmentTokens + joinTokens + keys(state) + clusterCertificates(state)
    }

    private static func may(_ type: TrustedCertificateType, isRestricted: Bool) -> String {
        if type == .metrics { return "metrics" }
        return isRestricted ? "restricted" : "admin"
    }

    private static func keys(_ state: TrustState) -> [ExpiringItem] {
        let own = state.signingKeys.values.filter { $0.state != .retired }.map { record in
            let rotation = state.settings.keyRotationSeconds
            let isRotated = rotation > 0 && record.algorithm.hasPublicKey && record.state == .active
            let rotatesAt = isRotated ? record.activatedAt.map { $0 + rotation } : nil
            return ExpiringItem(
                kind: .key, id: record.kid, name: record.algorithm.rawValue,
                may: record.state == .active ? "sign tokens" : "verify tokens",
                endsAt: record.retireAfter ?? rotatesAt,
                isRenewed: isRotated)
        }
        let imported = state.importedKeys.values.map { record in
            ExpiringItem(
                kind: .key, id: record.id, name: record.name ?? record.origin.rawValue, may: "verify tokens",
                endsAt: nil)
        }
        return own + imported
    }

    private static func clusterCertificates(_ state: TrustState) -> [ExpiringItem] {
        let members = state.members.values.map { record in
            ExpiringItem(
                kind: .member, id: record.id.description, name: record.name, may: "replicate the log",
                endsAt: CertificateEnd.seconds(ofDER: record.certificate), isRenewed: true)
        }
        guard let cluster = state.cluster else { return members }
        let authority = ExpiringItem(
            kind: .cluster, id: "authority", name: "cluster CA", may: "issue member certificates",
            endsAt: CertificateEnd.seconds(ofDER: cluster.caCertificate))
        let serverCertificate = cluster.serverCertificate.first.map { der in
            ExpiringItem(
                kind: .cluster, id: "certificate", name: "server certificate",
                may: "serve TLS for all members",
                endsAt: CertificateEnd.seconds(ofDER: der), isRenewed: !cluster.isServerCertificateOperators)
        }
        return members + [authority] + [serverCertificate].compactMap(\.self)
    }
}
