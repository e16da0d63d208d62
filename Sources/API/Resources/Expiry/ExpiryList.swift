import Bodies
import Crypto
import HashTreeCollections
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

/// Lists the unexpired items of one view by expiry time. It reads tokens and certificates only as far as the caller iterates.
struct ExpiryList: Sendable {
    struct Filter: Sendable, Equatable {
        let kind: ExpiringItem.Kind?
        /// The lowercase string that each item's name or ID contains.
        let about: String?
        /// Selects the certificates and enrollment tokens of these roles. Nil for a caller that may see every item.
        let roleIDs: Set<String>?
        /// Whether expired and revoked client certificates are listed too.
        var includesEnded: Bool = false
        /// Selects the restricted client certificates that have this project.
        var project: String?

        func includes(_ kind: ExpiringItem.Kind) -> Bool { self.kind == nil || self.kind == kind }
    }

    let filter: Filter
    let view: TokenView
    let now: Int64
    let cache: ExpiryCache

    /// The items among which `isListed` selects.
    ///
    /// - Parameter last: the last item of the previous page.
    func candidates(after last: ExpiringItem.Place? = nil) -> AnySequence<ExpiringItem> {
        let afterExpired = ExpiringItem.Place(end: now + 1, kind: "", id: "")
        let start: ExpiringItem.Place = max(last ?? afterExpired, afterExpired)
        let others: [ExpiringItem] = Self.others(view, at: now).filter { start < $0.place && filter.includes($0.kind) }
        var sources: [AnySequence<ExpiringItem>] = [AnySequence(others.sorted { $0.place < $1.place })]
        let beforeAll = ExpiringItem.Place(end: .min, kind: "", id: "")
        if filter.includes(.certificate) {
            sources.append(certificates(after: filter.includesEnded ? last ?? beforeAll : start))
        }
        if filter.includes(.token), filter.roleIDs == nil { sources.append(tokens(after: start)) }
        return AnySequence(MergedSequence(sources) { $0.place < $1.place })
    }

    func isListed(_ item: ExpiringItem) -> Bool {
        guard !item.hasEnded else { return false }
        if let about: String = filter.about, !item.isAbout(about) { return false }
        if let project: String = filter.project, item.projects?.contains(project) != true { return false }
        guard let roleIDs: Set<String> = filter.roleIDs else { return true }
        return item.enrollingRoleID(in: view.state).map(roleIDs.contains) ?? false
    }

    private func certificates(after start: ExpiringItem.Place) -> AnySequence<ExpiringItem> {
        let places: [ExpiringItem.Place] = cache.certificatePlaces(in: view.state)
        return Self.items(from: places[places.partitioningIndex { start < $0 }...]) { place in
            guard let record = view.state.certificates[place.id] else { return nil }
            let status = CertificateStatus(view.standing(of: record, at: now))
            let lifetime = CertificateRenewalRules.lifetime(of: record, in: view.state)
            return ExpiringItem(
                kind: .certificate, id: record.fingerprint, name: record.name,
                may: Self.may(record.access),
                endsAt: place.end == .max ? nil : place.end, isRenewed: record.renewal != nil || lifetime != nil,
                renewal: ExpiringItem.Renewal(lifetime: lifetime, hasConflict: record.history?.conflictAt != nil),
                hasEnded: status == .revoked && !filter.includesEnded, status: status,
                projects: record.isRestricted ? record.projects : nil)
        }
    }

    private func tokens(after start: ExpiringItem.Place) -> AnySequence<ExpiringItem> {
        // Among the items that expire in the same second, tokens come last.
        let lastID: String = start.kind == ExpiringItem.Kind.token.rawValue ? start.id : ""
        return Self.items(from: view.state.tokensByExpiry(from: start.end, afterID: lastID)) { record in
            ExpiringItem(
                kind: .token, id: record.id, name: record.name, may: record.scopes.joined(separator: " "),
                endsAt: record.expiresAt, subject: record.subject,
                hasEnded: !view.standing(of: record, at: now).isCurrent)
        }
    }

    private static func items<Record>(
        from records: some Sequence<Record>, _ describe: @escaping (Record) -> ExpiringItem?
    ) -> AnySequence<ExpiringItem> {
        AnySequence(AnySequence(records).lazy.compactMap(describe))
    }

    private static func others(_ view: TokenView, at now: Int64) -> [ExpiringItem] {
        let state = view.state
        let authorities = state.authorities.values.map { record in
            ExpiringItem(
                kind: .authority, id: record.fingerprint, name: record.name,
                may: "admit " + may(record.access),
                endsAt: CertificateEnd.seconds(ofDER: record.certificate),
                status: CertificateStatus(view.standing(of: record, at: now)))
        }
        let clients = state.oauthClients.values.map { record in
            ExpiringItem(
                kind: .client, id: record.subject, name: record.name, may: record.scopes.joined(separator: " "),
                endsAt: nil)
        }
        let enrollmentTokens = state.addTokens.values.map { record in
            ExpiringItem(
                kind: .addToken, id: record.id, name: record.name, may: "add a certificate", endsAt: record.expiresAt,
                isAdministrator: !record.isRestricted)
        }
        // A join token for ephemeral verifiers never expires, and is not listed.
        let joinTokens = state.joinTokens.values.filter { !$0.admission.isEphemeral }.map { record in
            ExpiringItem(
                kind: .joinToken, id: record.id, name: record.memberName, may: "join as a member",
                endsAt: record.expiresAt)
        }
        return authorities + clients + enrollmentTokens + joinTokens + keys(state) + clusterCertificates(state)
    }

    private static func may(_ access: CertificateAccess) -> String {
        switch access {
        case .metrics: "metrics"
        case .restricted: "restricted"
        case .administrator: "admin"
        }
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
