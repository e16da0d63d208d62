import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import Tokens
import TrustStore

/// Finds the CA of each CRL and URL in an `AuthorityAddition`, and commits them together with the new CAs.
struct ChainRevocationLists {
    /// A CRL URL of the request, with the settings for fetching it.
    private struct Source {
        let url: String
        let refreshSeconds: Int64?
        let serverAuthorities: [[UInt8]]?

        func edit(of authority: Certificate) -> ChangeAuthority {
            var edit = ChangeAuthority(
                fingerprint: authority.fingerprint, listURL: url, listRefreshSeconds: refreshSeconds)
            edit.listServerAuthorities = serverAuthorities
            return edit
        }
    }

    private let exchange: Exchange
    private let chain: [Certificate]
    /// The state with the new CAs, but without their CRLs.
    private let planned: TokenView
    private var additions: [NewAuthority]
    /// The new CRL URLs of CAs that are trusted already.
    private var edits: [ChangeAuthority] = []
    private var bundle: RevocationListBundle = RevocationListBundle()
    private var urls: [AuthorityIdentity: String] = [:]
    private var notes: [AuthorityWarning] = []
    /// One for each CA that gets a URL.
    private(set) var fetches: [RevocationListFetch] = []

    /// Throws if one of the CAs cannot be added.
    init(for chain: [Certificate], adding additions: [NewAuthority], _ exchange: Exchange) throws {
        self.exchange = exchange
        self.chain = chain
        self.additions = additions
        let trial = Rehearsal(startingFrom: exchange.newestView)
        for addition in additions {
            _ = try trial.apply(addition, by: exchange.actor, at: exchange.member.time.roughSeconds)
        }
        planned = trial.view.tokens
        for certificate in chain where additions.contains(where: { $0.fingerprint == certificate.fingerprint }) {
            guard let cause = exchange.newestView.tokens.refusal(ofAuthority: certificate, in: planned) else {
                continue
            }
            throw Problem.conflict("cannot add \(CertificateFile.name(certificate)), because \(cause)").with(
                .certificateRevoked)
        }
    }

    var hasLists: Bool { !bundle.parts.isEmpty }

    /// The chain from the bottom up, and then the trusted CAs above it.
    private var lineage: [Certificate] {
        chain.reversed() + chain.flatMap { planned.keys.authorities.certificates(from: $0.fingerprint) }
    }

    mutating func read(_ files: [String]) async throws(Problem) {
        for text in files {
            let found: RevocationListBundle = try await RevocationListIntake(exchange: exchange).bundle(
                Array(text.utf8), issuers: lineage + planned.authorityCertificates)
            try check(found)
            for part in found.parts { bundle.add(part.lists, of: part.issuer) }
        }
    }

    /// Downloads each URL once. It becomes the URL of each CA that signed a CRL there.
    ///
    /// - Parameter mayFail: Gives the URL to the chain's only CA even if its server cannot be reached.
    mutating func download(from body: Body<NewAuthorityFields>, mayFail: Bool) async throws(Problem) {
        let locations: Set<String> = Set((body.crlURLs ?? []) + [body.crlURL?.unlessEmpty].compactMap(\.self))
        guard !locations.contains("") else { throw body.problem(\.crlURLs, "must not contain an empty URL") }
        let serverAuthorities: [[UInt8]]? = try body.serverAuthorities(\.crlCA)
        let download = RevocationListDownload(
            for: lineage, serverAuthorities: serverAuthorities?.unlessEmpty, into: exchange.destination)
        for url in locations.sorted() {
            let source = Source(url: url, refreshSeconds: body.crlRefreshSeconds, serverAuthorities: serverAuthorities)
            let found: RevocationListBundle
            do throws(RevocationListFetchError) {
                found = try await download.run(url)
            } catch {
                guard mayFail, !error.isUnsupportedSource else {
                    throw .badRequest("nothing was changed, because the CRL at \(url) cannot be used: \(error)")
                }
                try await assign(source, to: chain[0], downloaded: .failure(error))
                continue
            }
            try check(found)
            for part in found.parts {
                try await assign(source, to: part.issuer, downloaded: .success(found))
            }
        }
    }

    private mutating func check(_ found: RevocationListBundle) throws(Problem) {
        if let failure: String = found.failures.first { throw .badRequest("nothing was changed, because \(failure)") }
        // The CRL of an issuer that is not trusted cannot be verified, although it may revoke the chain.
        let tops: [Certificate] = lineage.filter { !planned.authorityCertificates.contains(where: $0.isSigned) }
        for issuer in found.foreign.map(\.issuer) where tops.contains(where: issuer.isIssuer) {
            throw .badRequest(
                "nothing was changed, because the CRL of \(issuer.label) could revoke the chain, but that CA is not trusted; pass the chain with its root, or omit that CRL"
            )
        }
        notes += found.notes
    }

    /// Takes one CA's complete CRLs from a download, fetches their delta CRLs, and gives the CA the URL.
    private mutating func assign(
        _ source: Source, to issuer: Certificate,
        downloaded: Result<RevocationListBundle, RevocationListFetchError>
    ) async throws(Problem) {
        // Nothing is committed here. The fetch of the delta CRLs only needs the CA's future record, with its `crl_ca`.
        let preview: TokenView = planned.applying([source.edit(of: issuer)], at: exchange.member.time.roughSeconds)
        guard let record: AuthorityRecord = preview.state.authorities[issuer.fingerprint] else { return }
        var fetch = RevocationListFetch(of: record, issuer, into: exchange.destination)
        fetch.take(downloaded)
        if fetch.error == nil {
            await fetch.downloadDeltas()
            bundle.add(fetch.lists, of: issuer)
        }
        if try setURL(source, of: issuer) { fetches.append(fetch) }
    }

    /// Returns false for a CA above the chain that has a URL already, because this one may serve only a copy of its CRL.
    private mutating func setURL(_ source: Source, of issuer: Certificate) throws(Problem) -> Bool {
        let url: String = source.url
        if !chain.contains(issuer), let ownURL: String = planned.authority(issuer.issuerIdentity).source?.listURL {
            if ownURL != url {
                notes.append(.note("The CA \(CertificateFile.name(issuer)) keeps its CRL URL \(ownURL)."))
            }
            return false
        }
        if let other: String = urls.updateValue(url, forKey: issuer.issuerIdentity) {
            throw .badRequest(
                "nothing was changed, because one CA signed the CRLs at \(other) and at \(url), and a CA can have only one CRL URL"
            )
        }
        if let position: Int = additions.firstIndex(where: { $0.fingerprint == issuer.fingerprint }) {
            // A `NewAuthority` has the request's other settings already.
            additions[position].listURL = url
        } else {
            edits.append(source.edit(of: issuer))
        }
        return true
    }

    /// Steps 5.1 to 5.3. The CRLs are stored before any CA is added.
    func commit(in exchange: Exchange) async throws(Problem) -> [AuthorityWarning] {
        var intake = RevocationListIntake(exchange: exchange)
        intake.importer.additions = additions
        let warnings: [AuthorityWarning] = try await intake.store(bundle, namedIn: planned)
        try await exchange.propose(inOrder: additions + edits)
        return notes + warnings
    }
}
