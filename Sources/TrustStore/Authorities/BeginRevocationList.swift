import HashTreeCollections

/// Begins the upload of a CRL. The index of this log entry becomes the CRL's ID.
package struct BeginRevocationList: AppliedChange {
    static let kind = ChangeKind("begin_revocation_list", event: "crl-begun")
    var facts: ChangeFacts { .neutral }

    /// The fingerprint of the CA.
    package var authority = ""
    package var contents = RevocationListContents()
    /// The CA's name and key, if the CRL is staged.
    package var stagedFor: String?
    /// Set in every entry from `Feature.lastingRevocations` on.
    package var merged: MergedCRLs?

    /// Before `Feature.lastingRevocations`, only the list of a certificate that is not trusted yet can be staged.
    package var canStageForTrustedCA: Bool { merged != nil }

    init() {}

    package init(authority: String, contents: RevocationListContents) {
        self.authority = authority
        self.contents = contents
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("authority", &authority, .fingerprint, shown: true)
        visit("contents", &contents)
        visit("staged_for", &stagedFor, .text)
        visit("merged", &merged, since: Feature.lastingRevocations.level)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", authority) }

    /// A CA has at most one upload in progress. A new upload replaces an abandoned one.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let isStaged: Bool = stagedFor != nil && (canStageForTrustedCA || step.state.authorities[authority] == nil)
        if isStaged {
            step.makeRoomForStagedList()
        } else {
            _ = try step.authority(authority)
        }
        // The proposer of merged CRLs has compared each of them.
        if merged == nil { try step.checkIsNotOlder(contents, thanListOf: authority) }
        step.forgetLists { $0.authority == authority && !$0.isInForce }
        guard step.makeRoom(forSerials: contents.count) else {
            throw CommandRefusal(
                .limitReached,
                "the lists held, and those on their way, may have \(StateLimits.revokedSerialsTotalMax) serial numbers together"
            )
        }
        var record = RevocationListRecord(
            index: step.index, authority: authority, contents: contents, changedAt: step.now, createdBy: step.author)
        record.merged = merged
        if isStaged { record.inactiveFor = stagedFor }
        step.put(record)
        return step.done(record.id)
    }
}
