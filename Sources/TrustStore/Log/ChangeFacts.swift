import HashTreeCollections

/// What one change means for access and for trust. Every kind declares both, so that no report can overlook a new kind.
struct ChangeFacts {
    enum Access {
        /// Losing the change gives no caller access.
        case kept
        case removed
        /// Access is removed if the resource exists in both states and has become narrower.
        case edited(narrows: (_ before: TrustState, _ after: TrustState) -> Bool)
    }

    enum Trust {
        case unchanged
        /// It adds an administrator or a source of trust, which has a trace of its own.
        case added
        /// It adds the certificate that its result names, which is an administrator unless it is restricted.
        case certificate
        /// It gives access that no revocation ends, so a `TrustChangeRecord` stores who made it.
        case recorded(TrustChangeRecord.Kind)

        /// For a credential with these scopes.
        static func granting(_ scopes: [String]) -> Trust {
            scopes.contains(where: RoleScope.isNeverDelegated) ? .added : .unchanged
        }
    }

    /// The facts of a change that neither removes access nor adds trust.
    static var neutral: ChangeFacts { ChangeFacts(access: .kept, trust: .unchanged) }
    /// The facts of a change that only removes access.
    static var removal: ChangeFacts { ChangeFacts(access: .removed, trust: .unchanged) }

    let access: Access
    let trust: Trust

    var recordedKind: TrustChangeRecord.Kind? { if case .recorded(let kind) = trust { kind } else { nil } }
}

/// What a restore that grants nothing does with a change from after its backup.
package struct Repetition {
    /// The restore has the same effect, or derives it from the difference between the two states.
    static var implied: Repetition { Repetition() }

    /// They refer to no versions or roles.
    package var changes: [any Change] = []
    /// The part that is not repeated. If it removed access, the restore is refused.
    package var lost: (any Change)?
}

/// A change that a role can make. Any other kind requires the admin scope.
protocol DelegableChange: AppliedChange {
    /// The time, and the ID of the actor.
    typealias RoleContext = (now: Int64, author: String)

    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal)

    /// The number of entries that it adds to each table in which a role has a share.
    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)]
}

extension Command {
    /// Judges by the command alone. The members' own changes do not count, because a new leader makes them again.
    package var mayRemoveAccess: Bool {
        if case .kept = change.applied.facts.access { false } else { actor.method != "member" }
    }

    package func removesAccess(from before: TrustState, to after: TrustState) -> Bool {
        guard mayRemoveAccess, case .edited(let narrows) = change.applied.facts.access else { return mayRemoveAccess }
        return narrows(before, after)
    }

    /// Whether it adds or edits an administrator or a source of trust. Its actor could be forged, and is ignored.
    package func addsTrust(result: CommandResult, after state: TrustState) -> Bool {
        switch change.applied.facts.trust {
        case .unchanged, .recorded(.backup), .recorded(.resumption): false
        case .added, .recorded: true
        case .certificate: state.certificates[result.id]?.isRestricted != true
        }
    }

    /// - Parameter state: the state before the command.
    package func repetition(in state: TrustState) -> Repetition { change.applied.repetition(in: state) }
}

extension [String] {
    func lacksAny(of others: [String]) -> Bool { !others.allSatisfy(contains) }
}
