import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import Tokens
import TrustStore

/// Finds the CA of each CRL and URL in an `AuthorityChainRequest`, and commits them together with the new CAs.
struct ChainRevocationLists {
    private let exchange: Exchange
    private let body: Body<NewAuthorityFields>
    private let chain: [Certificate]
    private var additions: [NewAuthority]
    /// The new CRL URLs of CAs that are trusted already.
    private var edits: [ChangeAuthority] = []
    private var bundle: RevocationListBundle = RevocationListBundle()
    private var fetches: [AuthorityIdentity: (fingerprint: String, url: String, fetch: FirstRevocationListFetch)] = [:]
    private var notes: [AuthorityWarning] = []
    /// The state with the new CAs, but without their CRLs.
    private let planned: MemberView

    init(
        for chain: [Certificate], adding additions: [NewAuthority], _ body: Body<NewAuthorityFields>,
        _ exchange: Exchange
    ) throws {
        self.exchange = exchange
        self.body = body
        self.chain = chain
        self.additions = additions
        let trial = Rehearsal(startingFrom: exchange.newestView)
        for addition in additions {
            _ = try trial.apply(addition, by: exchange.actor, at: exchange.member.time.roughSeconds)
        }
        planned = trial.view
    }

    /// Verifies the files, and downloads the URLs. This changes nothing.
    mutating func read() async throws {
        let files: [String] = body.crls ?? []
        let urls: Set<String> = Set((body.crlURLs ?? []) + [body.crlURL?.unlessEmpty].compactMap(\.self))
        guard !urls.contains("") else { throw body.problem(\.crlURLs, "must not contain an empty URL") }

        let trusted: [Certificate] = planned.tokens.authorityCertificates.filter { !chain.contains($0) }
        for text in files {
            let found: RevocationListBundle = try await RevocationListIntake(exchange: exchange).bundle(
                Array(text.utf8), issuers: chain + trusted)
            if let failure: String = found.failures.first { throw Problem.badRequest(failure) }
            try checkIsAnchored(skipping: found.remainders.map(\.issuer))
            for part in found.parts { bundle.add(part.file.all, of: part.issuer) }
            notes += found.notes
        }

        // A URL is downloaded once for each candidate, so only the CAs of the chain and those above it are tried.
        var seen: Set<AuthorityIdentity> = []
        let candidates: [Certificate] = (chain.reversed() + ancestors).filter {
            seen.insert($0.issuerIdentity).inserted
        }
        for url in urls.sorted() { try await fetch(url, forAny: candidates) }
    }

    var isEmpty: Bool { bundle.parts.isEmpty }

    /// The CRL of an issuer that is not trusted cannot be verified, although it may revoke the chain.
    private func checkIsAnchored(skipping issuers: [ClaimedIssuer]) throws(Problem) {
        let known: [Certificate] = planned.tokens.authorityCertificates
        let tops: [Certificate] = (chain + ancestors).filter { !known.contains(where: $0.isSigned) }
        guard let issuer: ClaimedIssuer = issuers.first(where: { tops.contains(where: $0.isIssuer) }) else { return }
        throw .badRequest(
            "nothing was changed, because the CRL of \(issuer.label) could revoke the chain, but that CA is not trusted; pass the chain with its root, or omit that CRL"
        )
    }

    /// The trusted CAs above the chain.
    private var ancestors: [Certificate] {
        var seen: Set<String> = Set(chain.map(\.fingerprint))
        return chain.flatMap { planned.tokens.keys.authorities.certificates(from: $0.fingerprint) }.filter {
            seen.insert($0.fingerprint).inserted
        }
    }

    /// Throws if the rehearsed state lacks a revocation that the request has passed.
    func checkAreEnforced(in view: TokenView) async throws(Problem) {
        let displaced: String? = fetches.values.first { !view.canRefresh($0.fingerprint, from: $0.fetch.file) }?
            .fingerprint
        let incomplete: String? = try await exchange.offLoop { [bundle, now = exchange.member.time.roughSeconds] in
            bundle.parts.first { view.omitsRevocations(of: $0.file, by: $0.issuer.fingerprint, at: now) }?.issuer
                .fingerprint
        }
        guard let record: AuthorityRecord = (incomplete ?? displaced).flatMap({ view.state.authorities[$0] }) else {
            return
        }
        let label: String = AuthorityWords(in: view, at: exchange.member.time.roughSeconds).label(of: record)
        throw .badRequest(
            "nothing was changed, because the CRLs of CA \(label) cannot be combined, so some of their revocations would not be enforced; "
                + "pass one current CRL for that CA, with at most the delta CRL that belongs to it")
    }

    /// One URL may serve the CRLs of several CAs.
    private mutating func fetch(_ url: String, forAny candidates: [Certificate]) async throws {
        var signers: [Certificate] = []
        var named: [Certificate] = []
        for candidate in candidates {
            let edit: ChangeAuthority = try edit(of: candidate, setting: url)
            let trial = Rehearsal(startingFrom: planned)
            _ = try trial.apply(edit, by: exchange.actor, at: exchange.member.time.roughSeconds)
            guard let record: AuthorityRecord = trial.view.state.authorities[candidate.fingerprint] else { continue }

            let fetch = await FirstRevocationListFetch(for: record, into: exchange.destination, by: exchange.member)
            switch fetch.error {
            case nil:
                signers.append(candidate)
                try keep(fetch, of: candidate, edit, url: url)
            case .refused(.unfit(.wrongIssuer))?: continue
            case .refused(.unfit(.badSignature))?: named.append(candidate)
            case let error?:
                throw Problem.badRequest("nothing was changed, because the CRL cannot be fetched from \(url): \(error)")
            }
        }
        // As in a file, a bad signature is tolerated only beside a valid CRL of the same name.
        guard named.allSatisfy({ candidate in signers.contains { $0.issuerName == candidate.issuerName } }) else {
            throw Problem.badRequest(
                "nothing was changed, because a CRL at \(url) was rejected: \(RevocationListError.badSignature)")
        }
        guard !signers.isEmpty else {
            throw Problem.badRequest("nothing was changed, because no CA in the chain signed the CRL at \(url)")
        }
    }

    private func edit(of certificate: Certificate, setting url: String) throws(Problem) -> ChangeAuthority {
        var edit = ChangeAuthority(
            fingerprint: certificate.fingerprint, listURL: url, listRefreshSeconds: body.crlRefreshSeconds)
        edit.listServerAuthorities = try body.serverAuthorities(\.crlCA)
        return edit
    }

    private mutating func keep(
        _ fetch: FirstRevocationListFetch, of certificate: Certificate, _ edit: ChangeAuthority, url: String
    ) throws(Problem) {
        try checkIsAnchored(skipping: fetch.file.foreignIssuers)
        bundle.add(fetch.file.all, of: certificate)
        // A CA above the chain keeps its own URL, because this one may serve only a copy of its CRL.
        let certificates: [String] =
            [certificate.fingerprint] + planned.tokens.keys.authorities.siblings(of: certificate.fingerprint)
        let ownURL: String? = certificates.compactMap { planned.state.authorities[$0]?.listURL }.first
        if let ownURL, !chain.contains(certificate) {
            let text: String = "The CA \(CertificateFile.name(certificate)) keeps its CRL URL \(ownURL)."
            if ownURL != url { notes.append(AuthorityWarning(text, isNote: true)) }
            return
        }

        if let other: String = fetches[certificate.issuerIdentity]?.url {
            throw .badRequest(
                "nothing was changed, because one CA signed the CRLs at \(other) and at \(url), and a CA can have only one CRL URL"
            )
        }
        fetches[certificate.issuerIdentity] = (certificate.fingerprint, url, fetch)
        if let position: Int = additions.firstIndex(where: { $0.fingerprint == certificate.fingerprint }) {
            additions[position].listURL = url
        } else {
            edits.append(edit)
        }
    }

    /// Stores the CRLs before any CA is added. Returns what the imports have left out.
    func commit(in exchange: Exchange) async throws(Problem) -> [AuthorityWarning] {
        let words = AuthorityWords(in: planned.tokens, at: exchange.member.time.roughSeconds)
        let intake = RevocationListIntake(exchange: exchange, additions: additions)
        var warnings: [AuthorityWarning] = notes
        for part in bundle.parts {
            guard let record: AuthorityRecord = planned.state.authorities[part.issuer.fingerprint] else { continue }
            warnings += try await intake.store(part.file, of: record.fingerprint, label: words.label(of: record))
        }
        try await exchange.propose(inOrder: additions + edits)
        return warnings
    }

    /// Records the result of each download, after its URL is committed.
    func noteFetches() async {
        for (_, _, fetch) in fetches.values { await fetch.note() }
    }
}
