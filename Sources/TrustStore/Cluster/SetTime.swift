import HashTreeCollections

/// Sets the log's time back to the cluster time, after fast clocks have timestamped changes in the future.
///
/// All tokens issued so far are revoked. They may be timestamped in the future, and their revocations may have been
/// pruned.
package struct SetTime: AppliedChange {
    static let kind = ChangeKind("set_time", event: "cluster-time-set")
    var facts: ChangeFacts { .removal }

    /// Unix seconds.
    package var seconds: Int64 = 0
    /// The signing keys that stay in use. Every member already has them. All other keys are retired.
    package var keyIDs: [String] = []

    /// A smaller difference is not corrected, because the clock soon catches up.
    package static let aheadSecondsMin: Int64 = 60

    init() {}

    package init(seconds: Int64, keyIDs: [String]) {
        self.seconds = seconds
        self.keyIDs = keyIDs
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("seconds", &seconds, .time, shown: true)
        visit("key_ids", &keyIDs, .keys(1...StateLimits.signingKeysMax), shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    /// This is the only change that moves time backward. Records that depend on a future timestamp are removed or get
    /// the new time.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let previousTime: Int64 = step.now
        try check(in: step)

        // From here on, `step.now` is the corrected time.
        step.putMeta { $0.appliedAtMilliseconds = seconds * 1_000 }
        activateOrRetireKeys(&step)
        step.removeAll(JoinTokenRecord.self)
        step.removeAll(AddTokenRecord.self)
        redateRevocations(&step)
        step.redateDescendantRevocations()
        dropFormerSecrets(&step)
        step.redateUses()
        step.redateAPIKeys()
        redateAuthorityOverlap(previousTime: previousTime, &step)
        try revokeAllTokens(&step)
        return step.done("")
    }

    private func check(in step: Step) throws(CommandRefusal) {
        let aheadSeconds: Int64 = step.now - seconds
        guard aheadSeconds >= Self.aheadSecondsMin else {
            throw .invalid(
                "seconds",
                "must be \(Self.aheadSecondsMin) or more before the log's time: a difference of \(aheadSeconds) s passes by itself"
            )
        }
        for kid in keyIDs {
            guard let key = step.state.signingKeys[kid], key.state == .pending || key.state == .active else {
                throw CommandRefusal(.signingKeyUnknown, "a key that is to go on is not there any more; try again")
            }
        }
    }

    /// Activates the keys in `keyIDs`, and retires all others.
    private func activateOrRetireKeys(_ step: inout Step) {
        let now = step.now
        for key in step.state.signingKeys.values.sorted(by: { $0.kid < $1.kid }) {
            var changed = key
            if keyIDs.contains(key.kid) {
                changed.state = .active
                changed.activatedAt = now
                changed.activateAfter = nil
                changed.tokenSecondsMax = max(key.tokenSecondsMax, step.state.settings.tokenSecondsMax)
            } else {
                changed.state = .retired
                changed.retireAfter = now
                changed.retiringAt = min(key.retiringAt ?? now, now)
                changed.retiredAt = now
            }
            step.put(changed)
        }
    }

    /// Moves future cutoffs back to now. Otherwise a revoked subject could not get a valid token until the cutoff.
    private func redateRevocations(_ step: inout Step) {
        let now = step.now
        let futureRecords = step.state.broadRevocations.values.filter { record in
            (record.target.before ?? 0) > now || record.createdAt > now
        }
        for record in futureRecords.sorted(by: { $0.key < $1.key }) {
            var changed = record
            switch record.target {
            case .subject(let subject, let before): changed.target = .subject(subject, before: min(before, now))
            case .everything(let before): changed.target = .everything(before: min(before, now))
            case .issuer(let name, let before): changed.target = .issuer(name, before: min(before, now))
            case .session, .certificate, .key, .formerCertificate, .formerAuthority: break
            }
            changed.createdAt = min(record.createdAt, now)
            changed.absorbedCutoff = record.absorbedCutoff.map { min($0, now) }
            step.put(changed)
        }
    }

    /// Drops previous client secrets. Otherwise their overlap would be extended by the amount that the time was ahead.
    private func dropFormerSecrets(_ step: inout Step) {
        for record in step.state.oauthClients.values.sorted(by: { $0.id < $1.id }) where !record.formerSecrets.isEmpty {
            var changed = record
            changed.formerSecrets = []
            step.put(changed)
        }
    }

    /// The overlap of a CA rotation keeps its remaining duration.
    private func redateAuthorityOverlap(previousTime: Int64, _ step: inout Step) {
        guard var cluster = step.state.cluster, let formerAuthority = cluster.formerAuthority else { return }
        guard formerAuthority.overlapEndsAt > previousTime else { return }
        let remainingSeconds: Int64 = formerAuthority.overlapEndsAt - previousTime
        cluster.formerAuthority?.overlapEndsAt = seconds + remainingSeconds
        step.put(cluster)
    }

    private func revokeAllTokens(_ step: inout Step) throws(CommandRefusal) {
        // Remove the earlier revocations of all tokens. One may have the same cutoff by now, and `Revoke` would then
        // return it without revoking what was created after it.
        for record in step.state.revocations(named: RevocationTarget.nameOfEverything) {
            step.remove(BroadRevocationRecord.self, record.key)
        }
        _ = try Revoke(.everything(before: seconds), reason: "the cluster's time was set back").apply(to: &step)
    }
}
