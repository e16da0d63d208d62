import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import JOSE
import Tokens
import TrustStore

/// Trusts a chain of one or more CAs together with their CRLs. Sources/Tokens/Authorities/DESIGN.md explains the steps.
struct AuthorityAddition {
    private let body: Body<NewAuthorityFields>
    /// Each CA follows its issuers.
    private let chain: [Certificate]
    /// The CRL files, including those inside the file of the chain.
    private let files: [String]
    private let notes: [AuthorityWarning]
    private let now: Int64
    /// True for one certificate with at most `crl_url`. Such a CA may wait for its CRL, and cannot be added twice.
    private let isLoneCertificate: Bool

    /// Step 1.
    init(_ body: Body<NewAuthorityFields>, at now: Int64) throws(Problem) {
        self.body = body
        self.now = now
        let certificates: [Certificate] = try PastedCertificate.authorityChain(body.certificate)
        // Some CAs hand out their earlier certificates too.
        let outdated: [Certificate] = certificates.filter { old in
            old.notAfterAt < now && certificates.contains { $0.issuerName == old.issuerName && $0.isValid(at: now) }
        }
        chain = certificates.filter { !outdated.contains($0) }
        notes = outdated.map {
            .note("The expired CA certificate \(CertificateFile.name($0)) was skipped.")
        }
        let embedded: String? = CertificateFile.revocationLists(in: Array(body.certificate.utf8))
        files = (body.crls ?? []) + [embedded].compactMap(\.self)
        isLoneCertificate = certificates.count == 1 && embedded == nil && body.crls == nil && body.crlURLs == nil

        guard body.name?.unlessEmpty == nil || Set(chain.filter(isIssuing).map(\.issuerIdentity)).count == 1 else {
            throw .badRequest(
                "the chain has several issuing CAs, so one name is not enough; omit the name, and rename them afterwards"
            )
        }
    }

    func run(_ change: inout AuthorityChange) async throws -> Answer {
        let exchange: Exchange = change.exchange
        if try await exchange.earlierResult() != nil { return await answer(exchange).noting(Notice.repeatedRequest) }
        let before: TokenView = exchange.newestView.tokens
        change.subjects = chain.map(\.fingerprint)
        change.remarks = notes

        // Step 2.
        var additions: [NewAuthority] = []
        for certificate in chain {
            let settings: NewAuthority = try settings(of: certificate, in: before)
            if !isLoneCertificate, let trusted: AuthorityRecord = before.state.authorities[certificate.fingerprint] {
                change.remarks += try compare(trusted, with: settings, isIssuing: isIssuing(certificate), in: before)
            } else {
                additions.append(settings)
            }
        }
        var lists = try ChainRevocationLists(for: chain, adding: additions, exchange)

        // Step 3.
        try await lists.read(files)
        try await lists.download(from: body, mayFail: isLoneCertificate)

        // Step 4.
        let trial: Exchange = exchange.with(rehearsal: Rehearsal(startingFrom: exchange.newestView))
        _ = try await lists.commit(in: trial)
        if !isLoneCertificate {
            try checkClientsAreChecked(from: before, to: trial.newestView.tokens, hasLists: lists.hasLists)
        }

        // Step 5.
        change.remarks += try await lists.commit(in: exchange)
        for fetch in lists.fetches { await fetch.note() }
        if isLoneCertificate { change.fetch = lists.fetches.first }
        return await answer(exchange)
    }

    /// Whether the chain has no CA below this one.
    private func isIssuing(_ certificate: Certificate) -> Bool {
        !chain.contains { $0.issuerIdentity != certificate.issuerIdentity && $0.isSigned(by: certificate) }
    }

    /// They have no CRL URL yet.
    private func settings(of certificate: Certificate, in view: TokenView) throws(Problem) -> NewAuthority {
        do throws(Problem) {
            _ = try body.checked(certificate, at: now)
        } catch {
            throw chain.count == 1 ? error : .badRequest("\(CertificateFile.name(certificate)): \(error.message)")
        }
        var own: Body<NewAuthorityFields> = body
        own.crlURL = nil
        if !isIssuing(certificate) { own.name = nil }
        var settings: NewAuthority = try own.change(adding: certificate)
        settings.succeedsCheckedKey = view.succeedsCheckedKey(certificate.issuerIdentity)
        return settings
    }

    /// A trusted CA keeps its access and its overdue policy. A root serves other CAs too, so it may differ.
    private func compare(_ trusted: AuthorityRecord, with settings: NewAuthority, isIssuing: Bool, in view: TokenView)
        throws(Problem) -> [AuthorityWarning]
    {
        let access = ClientAccess(of: trusted)
        let wanted = ClientAccess(type: settings.type, isRestricted: settings.isRestricted, projects: settings.projects)
        if access == wanted, trusted.overdue == settings.overdue { return [] }

        let words = AuthorityWords(in: view, at: now)
        let fact: String =
            "CA \(words.label(of: trusted)) is already trusted with \(access) and --crl-overdue \(trusted.overdue.rawValue)"
        guard !isIssuing else {
            throw .conflict(
                "\(fact), so nothing was changed. Pass the same settings, or first change them with \(words.command("edit", trusted))"
            )
        }
        let staysAdministrator: Bool = trusted.access == .administrator && access != wanted
        return [AuthorityWarning("\(fact), and keeps those settings.", isNote: !staysAdministrator)]
    }

    /// Throws if the CRLs miss an issuing CA, or if clients would be rejected for lack of a CRL.
    private func checkClientsAreChecked(from before: TokenView, to after: TokenView, hasLists: Bool) throws(Problem) {
        let words = AuthorityWords(in: after, at: now)
        let issuing: [AuthorityRecord] = chain.filter(isIssuing).compactMap { after.state.authorities[$0.fingerprint] }
        for record in issuing where hasLists && after.authority(ofCertificate: record.fingerprint).crls.isEmpty {
            throw .badRequest(
                "nothing was changed, because the key of CA \(words.label(of: record)) signed none of the CRLs; also pass a CRL that this key signed"
            )
        }
        let working: [AuthorityRecord] = before.state.authorities.values.filter {
            AuthorityStatus(of: $0, in: before, at: now).acceptsClients
        }
        for record in issuing + working.sorted(by: { $0.fingerprint < $1.fingerprint }) {
            guard let missing = words.missingList(for: AuthorityStatus(of: record, in: after, at: now)) else {
                continue
            }
            throw .badRequest(
                "nothing was changed, because the clients of CA \(words.label(of: record)) would be rejected: \(missing)"
            )
        }
    }

    private func answer(_ exchange: Exchange) async -> Answer {
        let location: String = "/1.0/authorities/\(chain.last?.fingerprint ?? "")"
        guard !isLoneCertificate else { return Answer.created(.null, location: location) }
        let view: TokenView = exchange.newestView.tokens
        let records: [AuthorityRecord] = chain.compactMap { view.state.authorities[$0.fingerprint] }
        var result = Body<AuthorityWarningFields> {
            $0.warning = ""
            $0.authorities = records.map { AuthorityLookup(exchange: exchange).describe($0, in: view).body }
        }
        if exchange.rehearsal == nil { result.propagation = await exchange.effect(default: .committed) }
        return Answer.created(result.json, location: location)
    }
}
