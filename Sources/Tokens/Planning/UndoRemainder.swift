internal import Crypto
internal import HashTreeCollections
internal import Notation
internal import Raft
package import TrustStore

/// What stays revoked after an undo, in one sentence for each reason.
package struct UndoRemainder {
    package private(set) var warnings: [String] = []
    private let view: TokenView
    private let now: Int64

    /// - Parameter view: The view after the undo.
    package init(after undone: BroadRevocationRecord, in view: TokenView, at now: Int64) {
        self.view = view
        self.now = now
        addPermanentLoss(undone.hasRemovedClusterKey ? CredentialLoss.clusterKeyTokens : undone.group?.permanentLoss)
        if undone.target.kind != .certificate { addDeletedKeys(revokedAt: undone.createdAt) }
        if let other: BroadRevocationRecord = view.state.broadRevocations[undone.target.name] {
            let undoID: String? = other.canBeWithdrawn ? view.state.undoID(of: other) : nil
            warnings.append("Another revocation still applies. " + Self.advice(undoID: undoID))
        }
        switch undone.target {
        case .subject(let subject, _):
            if view.state.suspension(of: subject) != nil {
                let command: String = Remedy.resume(subject: subject).command
                warnings.append("The subject is suspended. To resume it, run `\(command)`.")
            }
            addRevokedItems(of: .holder(subject))
            addRevocationOfDescendants(of: subject)
        case .certificate(let fingerprint), .formerCertificate(let fingerprint, _):
            addRevokedItems(of: .known(.certificate, id: fingerprint))
            addRevocationOfDescendants(of: fingerprint)
            addEarlierRevocation(ofOwnerOf: fingerprint, after: undone)
            addRejection(
                of: undone.authority.map { view.authority(AuthorityIdentity($0)) }
                    ?? view.authority(ofCertificate: fingerprint))
        case .key, .everything, .issuer, .session, .formerAuthority: break
        }
    }

    /// - Parameter view: The view after the undo.
    package init(after undone: DescendantRevocationRecord, in view: TokenView, at now: Int64) {
        self.view = view
        self.now = now
        addPermanentLoss(undone.group?.permanentLoss)
        addDeletedKeys(revokedAt: undone.createdAt)
        addRevocationOfDescendants(of: undone.name)
        let graph = AccessGraph(of: .holder(undone.name), since: undone.periods.first?.since ?? 0, in: view, at: now)
        addRevoked(among: graph.items.filter(\.isMade), "the stored credentials that it issued")
    }

    private static func advice(undoID: String?) -> String {
        guard let undoID else { return "It is permanent." }
        return "To undo it too, run `credence revoke undo \(undoID)`."
    }

    private mutating func addRejection(of authority: TrustedCA) {
        guard !authority.certificates.isEmpty,
            let obstacle: CertificateObstacle = view.obstacle(forClientsOf: authority.identity, at: now)
        else { return }
        let words = AuthorityWords(in: view, at: now)
        warnings.append(
            "The CA's clients stay rejected, because \(words.cause(of: obstacle)). \(words.advice(for: obstacle))")
    }

    private mutating func addPermanentLoss(_ loss: String?) {
        guard let loss else { return }
        warnings.append("The same command permanently ended \(loss). The undo does not change that.")
    }

    private mutating func addDeletedKeys(revokedAt: Int64) {
        guard view.state.mayHaveDeletedKeys(revokedAt: revokedAt) else { return }
        warnings.append(
            "API keys that were revoked this long ago may have been deleted to make room. "
                + "The undo restores only those that `credence token list` shows.")
    }

    private mutating func addRevocationOfDescendants(of name: String) {
        let records: [DescendantRevocationRecord] = view.state.descendantRevocations(of: Principal.digest(of: name))
        guard let record = records.last(where: { $0.periods.contains { $0.since == 0 } }) else {
            // A revocation with a start time covers what a thief issued, so its undo is no advice.
            guard let since: Int64 = records.flatMap(\.periods).map(\.since).min() else { return }
            return warnings.append("The credentials that it issued since \(RFC3339.text(since)) stay revoked.")
        }
        let undoID: String? = record.group.flatMap { view.state.descendantRevocations(inGroup: $0.id).first?.id }
        let advice: String = Self.advice(undoID: undoID)
        warnings.append("A revocation of the credentials that it issued still applies. " + advice)
    }

    /// Below feature level 6, the revocation of an owner did not record that it covers the owner's certificates.
    private mutating func addEarlierRevocation(ofOwnerOf fingerprint: String, after undone: BroadRevocationRecord) {
        guard let entry = view.state.certificateEntry(everNamed: fingerprint), !view.isRevoked(entry, at: now) else {
            return
        }
        let later = view.state.revocations(named: RevocationTarget.name(ofSubject: entry.name)).last {
            $0.group == nil && $0.index > undone.index
        }
        guard let later else { return }
        warnings.append("The certificate works again, although revocation \(later.id) covers the subject of its name.")
    }

    private mutating func addRevokedItems(of holder: Match) {
        let items: [AccessItem] = AccessGraph(of: holder, in: view, at: now).items
        addRevoked(among: items.filter { !$0.isMade }, "its stored credentials")
    }

    /// Deleted certificates are not counted.
    private mutating func addRevoked(among items: [AccessItem], _ description: String) {
        let count: Int64 = items.filter { !$0.isDeleted && $0.standing == .revoked }.total
        guard count != 0 else { return }
        warnings.append("Other revocations still cover \(count) of \(description). See `credence revoke list`.")
    }
}
