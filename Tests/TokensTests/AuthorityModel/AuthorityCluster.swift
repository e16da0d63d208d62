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

    init(now: Int64, featureLevel: Int64 = TrustState.featureLevel) throws {
        signingKey = try PrivateKey.generate(.p256)
        let key = try JWSSigningKey(.es256, secret: signingKey.pkcs8())
        history = TrustHistory(now: now, signing: key, featureLevel: featureLevel)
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
        guard change.isKnown(at: view.state.featureLevel), case .done(let result) = history.apply(change) else {
            return nil
        }
        var keys = view.keys
        if history.state.authorities != view.state.authorities {
            keys.follow(authoritiesIn: history.state)
        }
        if change is NewCertificate { keys.follow(certificates: [result.id], in: history.state) }
        view = TokenView(state: history.state, keys: keys)
        return result.id
    }

    /// Returns false if the CA is rejected.
    @discardableResult mutating func trust(
        _ certificate: Certificate, as name: String, overdue: OverduePolicy = .refuse
    ) -> Bool {
        var addition = NewAuthority(
            fingerprint: certificate.fingerprint, certificate: certificate.der, name: name, overdue: overdue)
        addition.succeedsCheckedKey = view.succeedsCheckedKey(certificate.issuerIdentity)
        guard view.refusal(ofAuthority: certificate, in: view.applying([addition], at: now)) == nil else {
            return false
        }
        return apply(addition) != nil
    }

    /// Adds a trust store entry. Returns false if it is rejected.
    @discardableResult mutating func enter(_ certificate: Certificate, as name: String) -> Bool {
        guard view.refusal(ofEntry: certificate) == nil else { return false }
        let entry = NewCertificate(
            fingerprint: certificate.fingerprint, certificate: certificate.der, type: .client, name: name)
        return apply(entry) != nil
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
        _ lists: [[UInt8]], of certificate: Certificate, acceptsRemovals: Bool = false, isMoved: Bool = false
    ) throws -> RevocationListImport? {
        guard
            case .success(let plan) = try plan(
                lists, of: certificate, acceptsRemovals: acceptsRemovals, isMoved: isMoved, in: view)
        else { return nil }
        return upload(plan) ? plan : nil
    }

    /// Why an import would be rejected.
    func refusal(of lists: [[UInt8]], by certificate: Certificate, acceptsRemovals: Bool = false) throws
        -> RevocationListRefusal?
    {
        guard case .failure(let cause) = try plan(lists, of: certificate, acceptsRemovals: acceptsRemovals, in: view)
        else { return nil }
        return cause
    }

    /// Stores a CRL that is not active until its CA is added, or until `ActivateRevocationLists`.
    mutating func stage(_ list: [UInt8], of certificate: Certificate, adding additions: NewAuthority...) throws {
        let plan = try plan([list], of: certificate, in: view.applying(additions, at: now)).get()
        _ = upload(plan, stagedFor: plan.authority.currentList == nil ? certificate.issuerIdentity.text : nil)
    }

    private func plan(
        _ lists: [[UInt8]], of certificate: Certificate, acceptsRemovals: Bool = false, isMoved: Bool = false,
        in view: TokenView
    ) throws -> Result<RevocationListImport, RevocationListRefusal> {
        let file = lists.flatMap { PEM.encode(label: "X509 CRL", $0).utf8 }
        let verified = try RevocationListBundle(file, issuers: [certificate]).requiringPart().lists(of: certificate)
        var options = RevocationListImport.Options()
        options.acceptsRemovals = acceptsRemovals
        options.replacesScopes = isMoved
        return Result { () throws(RevocationListRefusal) in
            try RevocationListImport(
                verified, of: view.authority(certificate.issuerIdentity), options: options,
                in: view.state, at: now)
        }
    }

    private mutating func upload(_ plan: RevocationListImport, stagedFor identity: String? = nil) -> Bool {
        guard var begin = plan.begin else { return true }
        begin.stagedFor = identity
        guard let id = apply(begin) else { return false }
        let entries = plan.entries(asList: id, in: view.state)
        for part in entries.parts { apply(part) }
        return apply(entries.commit) != nil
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
        revoke(Resolver(in: view, at: now).resolve(text, acceptsUnseen: true), extent: extent)
    }

    /// Revokes a certificate that the cluster need not have stored.
    mutating func revoke(fileOf certificate: Certificate) -> [RevocationPlan] {
        let file = PEM.encode(label: "CERTIFICATE", certificate.der)
        return revoke(Resolver(in: view, at: now).secrets(among: [file]), extent: .own)
    }

    /// Undoes every revocation of this certificate.
    mutating func undoRevocations(of certificate: Certificate) {
        undoRevocations(named: RevocationTarget.name(ofCertificate: certificate.fingerprint))
    }

    /// Undoes the revocation that the removal of a revoked CA adds.
    mutating func undoRevocations(ofFormerAuthority certificate: Certificate) {
        undoRevocations(named: RevocationTarget.name(ofFormerAuthority: certificate.issuerName))
    }

    private mutating func undoRevocations(named name: String) {
        for record in view.state.revocations(named: name) { apply(WithdrawRevocation(id: record.id)) }
    }

    /// `AccessRevocation` calls `authority(revokedWith:given:)`.
    private mutating func revoke(_ matches: [Match], extent: AccessRevocation.Extent) -> [RevocationPlan] {
        matches.map { match in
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
