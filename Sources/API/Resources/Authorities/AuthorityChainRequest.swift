import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import JOSE
import Tokens
import TrustStore

/// Trusts a chain of CAs together with their CRLs. Sources/Tokens/Authorities/DESIGN.md explains the order of the steps.
struct AuthorityChainRequest {
    private var exchange: Exchange
    private let body: Body<NewAuthorityFields>
    /// Each CA follows its issuers.
    private let chain: [Certificate]
    /// The settings of each CA, without a CRL URL.
    private var requested: [NewAuthority] = []
    private let notes: [AuthorityWarning]

    init(_ certificates: [Certificate], _ body: Body<NewAuthorityFields>, _ exchange: Exchange) throws(Problem) {
        self.exchange = exchange
        self.body = body
        let now: Int64 = exchange.member.time.roughSeconds
        // Some CAs hand out their earlier certificates too.
        let outdated: [Certificate] = certificates.filter { old in
            old.notAfterAt < now && certificates.contains { $0.issuerName == old.issuerName && $0.isValid(at: now) }
        }
        chain = certificates.filter { !outdated.contains($0) }
        notes = outdated.map {
            AuthorityWarning("The expired CA certificate \(CertificateFile.name($0)) was skipped.", isNote: true)
        }

        guard body.name?.unlessEmpty == nil || Set(chain.filter(isIssuing).map(\.issuerIdentity)).count == 1 else {
            throw .badRequest(
                "the chain has several issuing CAs, so one name is not enough; omit the name, and rename them afterwards"
            )
        }
        for certificate in chain { requested.append(try settings(of: certificate, at: now)) }
    }

    /// Whether the chain has no CA below this one.
    private func isIssuing(_ certificate: Certificate) -> Bool {
        !chain.contains { $0.issuerIdentity != certificate.issuerIdentity && $0.isSigned(by: certificate) }
    }

    private func settings(of certificate: Certificate, at now: Int64) throws(Problem) -> NewAuthority {
        do throws(Problem) {
            _ = try body.checked(certificate, at: now)
        } catch {
            throw .badRequest("\(CertificateFile.name(certificate)): \(error.message)")
        }
        var own: Body<NewAuthorityFields> = body
        own.crlURL = nil
        if !isIssuing(certificate) { own.name = nil }
        return try own.change(adding: certificate)
    }

    func answer() async throws -> Answer {
        try await AuthorityChange.perform(exchange: exchange) { change in
            var request: AuthorityChainRequest = self
            request.exchange = change.exchange
            return try await request.add(&change)
        }
    }

    private func add(_ change: inout AuthorityChange) async throws -> Answer {
        if try await exchange.earlierResult() != nil { return await result().noting(Notice.repeatedRequest) }
        change.subjects = chain.map(\.fingerprint)
        change.remarks = notes + (try checkTrustedCertificates())
        let additions: [NewAuthority] = requested.filter {
            exchange.newestView.state.authorities[$0.fingerprint] == nil
        }
        var lists = try ChainRevocationLists(for: chain, adding: additions, body, exchange)
        try await lists.read()

        try await rehearse(lists)
        change.remarks += try await lists.commit(in: exchange)
        await lists.noteFetches()
        return await result()
    }

    /// The request changes no CA that is trusted already. A root may have other settings, because it serves other CAs too.
    private func checkTrustedCertificates() throws(Problem) -> [AuthorityWarning] {
        let words = AuthorityWords(in: exchange.newestView.tokens, at: exchange.member.time.roughSeconds)
        var warnings: [AuthorityWarning] = []
        for (certificate, settings) in zip(chain, requested) {
            guard let record: AuthorityRecord = exchange.newestView.state.authorities[certificate.fingerprint] else {
                continue
            }
            let access = ClientAccess(of: record)
            let wanted = ClientAccess(
                type: settings.type, isRestricted: settings.isRestricted, projects: settings.projects)
            if access == wanted, record.overdue == settings.overdue { continue }

            let fact: String =
                "CA \(words.label(of: record)) is already trusted with \(access) and --crl-overdue \(record.overdue.rawValue)"
            guard !isIssuing(certificate) else {
                throw .conflict(
                    "\(fact), so nothing was changed. Pass the same settings, or first change them with \(words.command("edit", record))"
                )
            }
            let staysAdministrator: Bool = record.access == .administrator && access != wanted
            warnings.append(AuthorityWarning("\(fact), and keeps those settings.", isNote: !staysAdministrator))
        }
        return warnings
    }

    /// Throws if any step would fail, if clients would be rejected for lack of a CRL, or if the CRLs miss an issuing CA.
    private func rehearse(_ lists: ChainRevocationLists) async throws {
        let before: TokenView = exchange.newestView.tokens
        let trial = Rehearsal(startingFrom: exchange.newestView)
        _ = try await lists.commit(in: exchange.with(rehearsal: trial))

        let after: TokenView = trial.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        try await lists.checkAreEnforced(in: after)
        let words = AuthorityWords(in: after, at: now)
        for certificate in chain where isIssuing(certificate) && !lists.isEmpty {
            guard let record: AuthorityRecord = after.state.authorities[certificate.fingerprint],
                after.authority(ofCertificate: record.fingerprint).currentList == nil
            else { continue }
            throw Problem.badRequest(
                "nothing was changed, because the key of CA \(words.label(of: record)) signed none of the CRLs; also pass a CRL that this key signed"
            )
        }
        let others: [String] = before.state.authorities.values.filter {
            AuthorityStatus(of: $0, in: before, at: now).acceptsClients
        }.map(\.fingerprint)
        for fingerprint in chain.filter(isIssuing).map(\.fingerprint) + others.sorted() {
            guard let record: AuthorityRecord = after.state.authorities[fingerprint],
                let cause: String = words.causeOfMissingList(for: AuthorityStatus(of: record, in: after, at: now))
            else { continue }
            throw Problem.badRequest(
                "nothing was changed, because the clients of CA \(words.label(of: record)) would be rejected: \(cause). "
                    + "Pass the whole chain, with a current CRL of each CA (credence authority add --crl). "
                    + "If the root publishes none, trust only the issuing CA, and remove the root if it is trusted"
            )
        }
    }

    private func result() async -> Answer {
        let view: TokenView = exchange.newestView.tokens
        let lookup = AuthorityLookup(exchange: exchange)
        let records: [AuthorityRecord] = chain.compactMap { view.state.authorities[$0.fingerprint] }
        var result = Body<AuthorityWarningFields> {
            $0.warning = ""
            $0.authorities = records.map { lookup.describe($0, in: view).body }
        }
        if exchange.rehearsal == nil { result.propagation = await exchange.effect(default: .committed) }
        let issuing: String = chain.last?.fingerprint ?? ""
        return Answer.created(result.json, location: "/1.0/authorities/\(issuing)")
    }
}
