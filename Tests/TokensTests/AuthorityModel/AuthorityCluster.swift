import Crypto
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Runs the commands for CAs on a replicated state, with the plans and the warnings that the API uses.
struct AuthorityCluster {
    let signingKey: PrivateKey
    var history: TrustHistory
    /// Keeps its parsed certificates between changes, as a running member does.
    private(set) var view: TokenView

    var now: Int64 { history.now }

    init(now: Int64) throws {
        signingKey = try PrivateKey.generate(.p256)
        let key = try JWSSigningKey(.es256, secret: signingKey.pkcs8())
        history = TrustHistory(now: now, signing: key)
        view = history.view
    }

    /// The view of a member that has only the stored rows.
    func restartedView() throws -> TokenView {
        var copy = history
        try copy.restart()
        return copy.view
    }

    /// Returns the ID in the result, or nil if the change is rejected.
    @discardableResult mutating func apply(_ change: any Change) -> String? {
        guard case .done(let result) = history.apply(change) else { return nil }
        var keys = view.keys
        if history.state.authorities != view.state.authorities {
            keys.follow(authoritiesIn: history.state)
        }
        if change is NewCertificate { keys.follow(certificates: [result.id], in: history.state) }
        view = TokenView(state: history.state, keys: keys)
        return result.id
    }

    mutating func trust(_ certificate: Certificate, as name: String, overdue: OverduePolicy = .refuse) {
        apply(
            NewAuthority(
                fingerprint: certificate.fingerprint, certificate: certificate.der, name: name, overdue: overdue))
    }

    /// Returns false if the removal is rejected.
    @discardableResult mutating func remove(_ certificate: Certificate, isForced: Bool = false) -> Bool {
        guard let record = view.state.authorities[certificate.fingerprint] else { return false }
        let removal = view.removal(ofAuthority: record.fingerprint, at: now)
        let gains = removal.successors + removal.freed + removal.overdueEntries
        guard isForced || (gains.isEmpty && removal.liftedRejection == nil) else {
            return false
        }
        for change in removal.commands(removing: record) { apply(change) }
        return true
    }

    /// Returns false if the import is rejected.
    @discardableResult mutating func importList(_ bytes: [UInt8], of certificate: Certificate) throws -> Bool {
        try importFile([bytes], of: certificate) != nil
    }

    /// Imports one PEM file with these CRLs. Returns nil if the import is rejected.
    @discardableResult mutating func importFile(
        _ lists: [[UInt8]], of certificate: Certificate, from source: RevocationListImport.Source = .request
    ) throws
        -> RevocationListImport?
    {
        let file = try RevocationListFile(lists.flatMap { PEM.encode(label: "X509 CRL", $0).utf8 }, issuer: certificate)
        guard let plan = try? RevocationListImport(file, of: certificate.fingerprint, from: source, in: view, at: now)
        else {
            return nil
        }
        guard plan.isNeeded else { return plan }
        guard let id = apply(BeginRevocationList(authority: plan.holder, contents: plan.contents)) else { return nil }
        let entries = plan.entries(asList: id, in: view.state)
        for part in entries.parts { apply(part) }
        return apply(entries.commit) == nil ? nil : plan
    }

    /// Stores a CRL for a CA that `addition` will add.
    mutating func stage(_ list: [UInt8], for addition: NewAuthority) throws {
        let certificate = try Certificate(der: addition.certificate)
        let plan = try RevocationListImport(
            RevocationListFile(list, issuer: certificate), of: certificate.fingerprint, from: .request,
            in: view.applying([addition], at: now), at: now)
        var begin = BeginRevocationList(authority: plan.holder, contents: plan.contents)
        begin.stagedFor = certificate.issuerIdentity.text
        guard plan.isNeeded, let id = apply(begin) else { return }
        let entries = plan.entries(asList: id, in: view.state)
        for change in entries.parts + [entries.commit] { apply(change) }
    }

    mutating func noteFetch(of certificate: Certificate, error: String?, deltaError: String? = nil) {
        guard let record = view.state.authorities[certificate.fingerprint],
            let note = NoteRevocationListFetch(
                error: error, deltaError: deltaError, fetching: record.listURL ?? "", of: record, by: "m1")
        else { return }
        apply(note)
    }

    /// Revokes what a name or a fingerprint identifies, and returns the plans.
    mutating func revoke(_ text: String, extent: AccessRevocation.Extent = .own) -> [RevocationPlan] {
        Resolver(in: view, at: now).resolve(text, acceptsUnseen: true).map { match in
            var revocation = AccessRevocation(of: match, extent: extent)
            let plan = RevocationPlan(of: revocation, in: view, at: now)
            for action in revocation.nextRound(in: view, at: now, plan: plan) { apply(action.change) }
            return plan
        }
    }

    func warnings(since before: TokenView) -> [String] { AuthorityImpact(from: before, to: view, at: now).warnings }

    func status(of certificate: Certificate, in other: TokenView? = nil) -> AuthorityStatus? {
        let view = other ?? view
        return view.state.authorities[certificate.fingerprint].map { AuthorityStatus(of: $0, in: view, at: now) }
    }
}

extension TokenView {
    /// The verdict on a TLS client. A proxy forwards no intermediates.
    func refusal(of certificate: Certificate, sent: [Certificate] = [], at now: Int64, paths: PathCache? = nil)
        -> RejectionReason?
    {
        do throws(RejectionReason) {
            if state.certificates[certificate.fingerprint] == nil {
                _ = try CertificateVerifier.vouched(certificate, sent: sent, in: self, now: now, paths: paths)
            } else {
                _ = try CertificateVerifier.entry(of: certificate, in: self, now: now)
            }
            return nil
        } catch {
            return error
        }
    }
}
