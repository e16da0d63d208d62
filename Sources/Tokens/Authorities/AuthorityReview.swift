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
    /// The cluster cannot tell whether any client is outside a CRL's new scope, so that warning must end by itself.
    private static let narrowingWarningSeconds: Int64 = 7 * day

    let status: AuthorityStatus
    let view: TokenView
    let now: Int64

    var problems: [AuthorityProblem] {
        var problems: [AuthorityProblem] = [
            rejection, defect, revocationByParent ?? revocationByRemovedParent, expiry, dependentClients,
            listOfOtherKey,
        ]
        .compactMap(\.self)
        if let list, !problems.contains(where: { $0.kind == list.kind }) { problems.append(list) }
        if let fetch { problems.append(fetch) }
        if let problem: AuthorityProblem = delta ?? deltaWithoutBase { problems.append(problem) }
        if omitsPartition { problems.append(.omittedPartition) }
        if let narrowing { problems.append(narrowing) }
        if let overriddenSettings { problems.append(overriddenSettings) }
        return problems
    }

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
        return AuthorityProblem(
            kind: kind, detail: "its clients are rejected, because \(words.cause(of: obstacle))",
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

    /// Without the parent's certificate, only its name is left to compare. That is not enough to reject clients.
    private var revocationByRemovedParent: AuthorityProblem? {
        guard status.acceptsClients,
            let certificate: Certificate = view.keys.authorities.certificate(status.record.fingerprint),
            view.keys.authorities.link(above: certificate) == nil
        else { return nil }
        let isListed: Bool = view.state.revocationLists.values.contains { list in
            guard let parent: AuthorityIdentity = list.retainedFor.map(AuthorityIdentity.init), parent != status.issuer
            else { return false }
            return certificate.namesAsIssuer(parent)
                && view.state.serials(of: list).contains(SerialNumber.key(for: certificate.serial))
        }
        guard isListed, !certificate.isSelfSigned else { return nil }
        return AuthorityProblem(
            kind: .revoked,
            detail: "the CRL of a removed CA with the name of its issuer lists it, but its clients are accepted",
            advice: "To enforce that CRL, add the issuer again, or run \(words.command("remove", status.record)).")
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
        let refusing: AuthorityRecord? = view.authority(status.issuer).certificates.first { $0.overdue == .refuse }
        if let refusing, status.record.overdue != .refuse {
            details.append(
                "--crl-overdue warn does not apply to its own clients, because \(otherCertificate(refusing)) has refuse"
            )
            advice.append("To keep that setting, run \(words.command("edit", refusing, "--crl-overdue warn")).")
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
        let checked: [TrustedCA] = view.namesakes(of: status.issuer).filter { $0.source != nil || !$0.lists.isEmpty }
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
        let advice: String = words.adviceForList(ofIssuer: status.issuer)
        if status.listState == .missing {
            let detail: String =
                status.source == nil
                ? "it has had no CRL since it was added again, so only its earlier revocations are enforced"
                : "its CRL has never been fetched, so its revocations are not enforced"
            return AuthorityProblem(kind: .listMissing, detail: detail, advice: advice)
        }
        guard let contents: RevocationListContents = firstDueList else { return nil }
        let dueText: String = RFC3339.text(contents.nextUpdateAt)
        guard now < contents.nextUpdateAt else {
            return AuthorityProblem(
                kind: .listOverdue,
                detail: "its CRL has been overdue since \(dueText), so newer revocations are not enforced",
                advice: advice)
        }
        let isFetched: Bool = status.source != nil && status.fetchFailure == nil
        let divisor: Int64 = isFetched ? Self.fetchedListDivisor : Self.importedListDivisor
        let period: Int64 = min((contents.nextUpdateAt - contents.thisUpdateAt) / divisor, Self.listWarningSecondsMax)
        guard contents.nextUpdateAt - now <= period else { return nil }
        return AuthorityProblem(kind: .listDue, detail: "its CRL will be overdue at \(dueText)", advice: advice)
    }

    /// Ignores a CRL if another one covers the same certificates for longer.
    private var firstDueList: RevocationListContents? {
        let lists: [RevocationListContents] = view.authority(status.issuer).activeLists.map(\.contents)
        let needed: [RevocationListContents] = lists.filter { list in
            !lists.contains { $0.covers(list) && $0.nextUpdateAt > list.nextUpdateAt }
        }
        return needed.min { $0.nextUpdateAt < $1.nextUpdateAt }
    }

    private var omitsPartition: Bool {
        view.authority(status.issuer).activeLists.contains(where: \.contents.omitsPartition)
    }

    private var narrowing: AuthorityProblem? {
        guard let list: RevocationListRecord = status.list, let since: Int64 = list.narrowedAt,
            now - since < Self.narrowingWarningSeconds
        else { return nil }
        return AuthorityProblem(
            kind: .listNarrowed,
            detail:
                "the scope of its CRL changed at \(RFC3339.text(since)), and only \(AuthorityWords.scope(of: list.contents)) have a CRL now",
            advice:
                "Check an older client with `credence trust explain FILE`. If it has no CRL, have the CA publish a new complete CRL."
        )
    }

    private var delta: AuthorityProblem? {
        guard let contents: RevocationListContents = status.list?.contents,
            let cause: String = causeOfMissingDelta(of: contents)
        else {
            return nil
        }
        let importing: String = "import each delta CRL with \(words.command("import-crl", status.record, "FILE"))"
        let advice: String
        if contents.deltaURLs.isEmpty {
            advice = "Configure the CA to announce an HTTP location for its delta CRLs, or \(importing)."
        } else if let source: AuthorityRecord = status.source {
            advice = "Check that the CA publishes a current delta CRL, and run \(words.command("fetch-crl", source))."
        } else {
            advice =
                "Set the URL of the complete CRL with \(words.command("edit", status.record, "--crl-url URL")), or \(importing)."
        }
        return AuthorityProblem(
            kind: .deltaMissing,
            detail: "its revocations after \(RFC3339.text(contents.latestUpdateAt)) are not enforced, because \(cause)",
            advice: advice)
    }

    private var deltaWithoutBase: AuthorityProblem? {
        guard status.list?.contents.delta?.basis == .older else { return nil }
        let fetchesBoth: Bool = status.source != nil && status.list?.contents.deltaURLs.isEmpty == false
        let importing: String =
            "Put both current CRLs into one PEM file, and run \(words.command("import-crl", status.record, "FILE"))."
        return AuthorityProblem(
            kind: .deltaMissing,
            detail: "some revocations may not be enforced, because its delta CRL arrived before its complete CRL",
            advice: fetchesBoth ? words.adviceForList(ofIssuer: status.issuer) : importing)
    }

    private func causeOfMissingDelta(of contents: RevocationListContents) -> String? {
        if let error: String = status.source?.deltaFetchError { return "its delta CRL cannot be fetched: \(error)" }
        if let dueAt: Int64 = contents.delta?.nextUpdateAt {
            return now < dueAt ? nil : "its delta CRL has been overdue since \(RFC3339.text(dueAt))"
        }
        guard let points: [String] = contents.deltaPoints else { return nil }
        guard contents.deltaURLs.isEmpty else {
            // After a fetch without an error, the complete CRL is newer than the CA's last delta CRL.
            return status.source == nil ? "its delta CRL has not been imported" : nil
        }
        let usesLDAP: Bool = points.contains { $0.lowercased().hasPrefix("ldap") }
        return usesLDAP
            ? "its delta CRL is published only over LDAP, which is not supported"
            : "its delta CRL has no usable HTTP location"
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
