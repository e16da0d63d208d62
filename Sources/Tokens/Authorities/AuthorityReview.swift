internal import Crypto
internal import HashTreeCollections
internal import Notation
internal import TrustStore

/// Finds the problems of a CA. It warns ahead in proportion to the lifetime of each certificate and CRL.
struct AuthorityReview {
    private static let day: Int64 = 86_400
    /// A CA certificate is reported in the last tenth of its lifetime, but renewing one takes days however short that is.
    private static let expiryDivisor: Int64 = 10
    private static let expiryWarningSeconds: ClosedRange<Int64> = (7 * day)...(180 * day)
    private static let importedListDivisor: Int64 = 5
    /// CAs publish the next CRL only shortly before the last one is due, and a failed fetch has its own warning.
    private static let fetchedListDivisor: Int64 = 16
    private static let listWarningSecondsMax: Int64 = 30 * day

    let status: AuthorityStatus
    let view: TokenView
    let now: Int64

    var problems: [AuthorityProblem] {
        var problems: [AuthorityProblem] = [
            rejection, defect, revocationByParent, expiry, dependentClients,
            listOfOtherKey,
        ]
        .compactMap(\.self)
        if let list, !problems.contains(where: { $0.kind == list.kind }) { problems.append(list) }
        if let fetch { problems.append(fetch) }
        if let delta { problems.append(delta) }
        if let overriddenSettings { problems.append(overriddenSettings) }
        return problems
    }

    private var authority: TrustedCA { status.authority }
    private var words: AuthorityWords { AuthorityWords(in: view, at: now) }

    private var rejection: AuthorityProblem? {
        guard let obstacle: CertificateObstacle = status.obstacle else { return nil }
        let kind: AuthorityProblem.Kind =
            switch obstacle {
            case _ where status.standing == .revoked: .revoked
            case .revoked: .revoked
            case .listOverdue(status.issuer): .listOverdue
            case .listMissing(status.issuer): .listMissing
            case .flawed: .defective
            default: .clientsRejected
            }
        var cause: String = words.cause(of: obstacle)
        if case .revoked = obstacle { cause = words.detailedCause(of: obstacle) }
        return AuthorityProblem(
            kind: kind, detail: "its clients are rejected, because \(cause)",
            advice: words.advice(for: obstacle, below: status.record.fingerprint))
    }

    /// A defect of this certificate, if it is not what decides about the CA's clients.
    private var defect: AuthorityProblem? {
        if case .flawed = status.obstacle { return nil }
        let all: [AuthorityChain] =
            view.keys.authorities.chains(ofIssuer: status.issuer) + view.usableChains(ofIssuer: status.issuer, at: now)
        let chains: [AuthorityChain] = all.filter { $0.certificates[0].fingerprint == status.record.fingerprint }
        guard let flaw: String = chains.first?.flaw, chains.allSatisfy({ $0.flaw != nil }) else { return nil }
        return AuthorityProblem(
            kind: .defective, detail: "this certificate admits no clients, because \(words.cause(of: .flawed(flaw)))",
            advice: words.advice(for: .flawed(flaw), below: status.record.fingerprint))
    }

    private var revocationByParent: AuthorityProblem? {
        guard status.acceptsClients, status.standing == .blocked(.certificateRevoked) else { return nil }
        return AuthorityProblem(
            kind: .revoked,
            detail:
                "its issuer revoked this certificate, but its clients are accepted through another certificate with the same key",
            advice: "If the key is compromised, run `credence revoke \(status.record.fingerprint.prefix(12))`. "
                + "Otherwise, run \(words.command("remove", status.record)).")
    }

    private var overriddenSettings: AuthorityProblem? {
        var details: [String] = []
        var advice: [String] = []
        let access = ClientAccess(of: status.deciding)
        if access != ClientAccess(of: status.record) {
            details.append("its clients have \(access), as set for \(otherCertificate(status.deciding))")
            advice.append(
                status.record.type == status.deciding.type
                    ? "Give both certificates the same restrictions with `credence authority edit NAME`, or remove one."
                    : "Remove the certificate that has the wrong type with `credence authority remove NAME --force`.")
        }
        let policy: OverduePolicy = status.record.overdue
        if let stricter: AuthorityRecord = authority.certificates.first(where: { $0.overdue.isStricter(than: policy) })
        {
            let option: String = "--crl-overdue \(policy.rawValue)"
            details.append(
                "\(option) does not apply to its own clients, because \(otherCertificate(stricter)) has \(stricter.overdue.rawValue)"
            )
            advice.append("To keep that setting, run \(words.command("edit", stricter, option)).")
        }
        guard !details.isEmpty else { return nil }
        return AuthorityProblem(
            kind: .overridden, detail: details.joined(separator: ", and "), advice: advice.joined(separator: " "))
    }

    private func otherCertificate(_ record: AuthorityRecord) -> String {
        "the CA's other certificate \(words.label(of: record))"
    }

    /// A certificate that has been renewed is not reported, because the chain that lasts longest decides.
    private var expiry: AuthorityProblem? {
        let longest: AuthorityChain? = view.workingChains(ofIssuer: status.issuer, at: now).longest
        let expiring: [Certificate] =
            longest?.certificates.filter { Self.isSoon($0.notAfterAt, for: $0, at: now) } ?? []
        guard let first: Certificate = expiring.min(by: { $0.notAfterAt < $1.notAfterAt }) else { return nil }
        let set: AuthoritySet = view.keys.authorities
        let isRenewedParent: Bool =
            first.issuerIdentity != status.issuer
            && set.siblings(of: first.fingerprint).compactMap(set.certificate).contains {
                $0.notAfterAt > first.notAfterAt
            }
        return AuthorityProblem(
            kind: .expiring,
            detail:
                "its clients will be rejected from \(RFC3339.text(first.notAfterAt)), when \(words.certificate(first.fingerprint)) expires",
            advice: isRenewedParent
                ? "The renewal of that certificate does not apply to this CA. Have this CA's certificate issued again under it, and add the new one with \(words.commandToAdd(like: status.record.fingerprint))."
                : "Renew that certificate, and add the new one with \(words.commandToAdd(like: first.fingerprint)).")
    }

    /// Whether it is time to warn about the end of a certificate's use.
    static func isSoon(_ end: Int64, for certificate: Certificate, at now: Int64) -> Bool {
        let share: Int64 = (certificate.notAfterAt - certificate.notBeforeAt) / expiryDivisor
        let period: Int64 = min(max(share, expiryWarningSeconds.lowerBound), expiryWarningSeconds.upperBound)
        return end - now < period
    }

    private var dependentClients: AuthorityProblem? {
        let all: [DependentClients] = view.dependentClients(ofIssuer: status.issuer, at: now)
        guard
            let clients: DependentClients = all.first(where: { $0.certificate.fingerprint == status.record.fingerprint }
            ),
            Self.isSoon(clients.acceptedUntil, for: clients.certificate, at: now)
        else { return nil }
        let outcome: String =
            clients.acceptedUntil > now
            ? "will be rejected from \(RFC3339.text(clients.acceptedUntil))" : "are rejected"
        return AuthorityProblem(
            kind: .dependentClients,
            detail:
                "clients that were issued under this certificate \(outcome), because they name its \(clients.reference.rawValue) and cannot use the CA's renewed certificate",
            advice: "Issue new certificates to those clients, and then run \(words.command("remove", status.record)).")
    }

    /// A CRL applies only to the certificates that its own key signed, which operators do not expect after a renewal.
    private var listOfOtherKey: AuthorityProblem? {
        guard status.listState == .none, status.acceptsClients else { return nil }
        let checked: [TrustedCA] = view.namesakes(of: status.issuer).filter(\.isChecked)
        guard !checked.isEmpty else { return nil }
        let other: String = checked.flatMap(\.certificates).first.map { "CA \(words.label(of: $0))" } ?? "a removed CA"
        return AuthorityProblem(
            kind: .listOfOtherKey,
            detail:
                "it has no CRL, so its revoked clients are accepted; the CRL of \(other) does not apply, because that CA has the same subject but another key",
            advice:
                "Run \(words.command("edit", status.record, "--crl-url URL")) or \(words.command("import-crl", status.record, "FILE")), with a CRL that this key signed."
        )
    }

    private var list: AuthorityProblem? {
        var advice: String = words.adviceForList(of: authority)
        if status.listState == .missing {
            let enforced: String =
                authority.lists.isEmpty ? "its revocations are not" : "only its earlier revocations are"
            return AuthorityProblem(
                kind: .listMissing, detail: "it has no current CRL, so \(enforced) enforced", advice: advice)
        }
        guard let crl: RevocationListContents = firstDueList else { return nil }
        let dueAt: Int64 = authority.dueAt(crl)
        let name: String = "its \(AuthorityWords.name(of: crl, of: authority))"
        if authority.crls.count > 1 {
            advice += " If the CA no longer publishes that CRL, import its current ones with --moved."
        }
        guard now < dueAt else {
            return AuthorityProblem(
                kind: .listOverdue,
                detail: "\(name) has been overdue since \(RFC3339.text(dueAt)), so newer revocations are not enforced",
                advice: advice)
        }
        let isFetched: Bool = status.source != nil && status.fetchFailure == nil
        let divisor: Int64 = isFetched ? Self.fetchedListDivisor : Self.importedListDivisor
        guard dueAt - now <= min((dueAt - crl.latestUpdateAt) / divisor, Self.listWarningSecondsMax) else { return nil }
        return AuthorityProblem(
            kind: .listDue, detail: "\(name) will be overdue at \(RFC3339.text(dueAt))", advice: advice)
    }

    /// Ignores a CRL if another one covers the same certificates for longer.
    private var firstDueList: RevocationListContents? {
        let needed: [RevocationListContents] = authority.crls.filter { crl in
            !authority.crls.contains { $0.covers(crl) && authority.dueAt($0) > authority.dueAt(crl) }
        }
        return needed.min { authority.dueAt($0) < authority.dueAt($1) }
    }

    private var delta: AuthorityProblem? {
        for crl in authority.crls {
            guard let cause: String = causeOfMissingDelta(of: crl) else { continue }
            var detail: String = "its latest revocations are not enforced, because \(cause)"
            let dueAt: Int64 = authority.dueAt(crl)
            if authority.policy == .refuse, now < dueAt, dueAt < crl.nextUpdateAt {
                detail += "; its clients will be rejected from \(RFC3339.text(dueAt))"
            }
            return AuthorityProblem(
                kind: .deltaMissing, detail: detail, advice: words.adviceForDelta(of: crl, of: authority))
        }
        return nil
    }

    private func causeOfMissingDelta(of crl: RevocationListContents) -> String? {
        if let error: String = status.source?.deltaFetchError { return "its delta CRL cannot be fetched: \(error)" }
        if crl.delta?.basis == .older { return "its delta CRL arrived before its complete CRL" }
        if authority.policy == .ignoreDelta { return nil }
        if let dueAt: Int64 = crl.delta?.nextUpdateAt {
            return now < dueAt ? nil : "its delta CRL has been overdue since \(RFC3339.text(dueAt))"
        }
        guard crl.deltaPoints != nil else { return nil }
        if crl.deltaURLs.isEmpty { return "its delta CRL has no HTTP location, and LDAP is not supported" }
        // After a fetch without an error, the complete CRL is newer than the CA's last delta CRL.
        return status.source == nil ? "its delta CRL has not been imported" : nil
    }

    private var fetch: AuthorityProblem? {
        guard let failure = status.fetchFailure, let source = status.source, let url = source.listURL else {
            return nil
        }
        var advice: String = "If the URL is wrong, run \(words.command("edit", source, "--crl-url URL"))."
        if url.hasPrefix("https://") {
            advice += " If its server is not trusted, run \(words.command("edit", source, "--crl-ca FILE"))."
        }
        return AuthorityProblem(
            kind: .fetchFailed, detail: "member \(failure.member) cannot fetch its CRL from \(url): \(failure.error)",
            advice: advice)
    }
}
