import HashTreeCollections

/// What one change means for access and for trust. Every kind declares both, so that no report can overlook a new kind.
struct ChangeFacts {
    /// Whether the change takes access away. A restore from an older backup would give that access back.
    enum Access {
        /// Losing the change gives no caller access.
        case kept
        /// The change always counts as removing access.
        case removed
        /// Access is removed if the resource exists in both states and has become narrower.
        case edited(narrows: (_ before: TrustState, _ after: TrustState) -> Bool)
    }

    /// Whether the change adds to what the cluster trusts.
    enum Trust {
        case unchanged
        /// It adds an administrator or a source of trust, which has a trace of its own.
        case added
        /// It adds the certificate that its result names, which is an administrator unless it is restricted.
        case certificate
        /// It gives access that no revocation removes, so a `TrustChangeRecord` stores who made it.
        case recorded(TrustChangeRecord.Kind)

        /// The trust that a new credential with these scopes adds. Only the admin scope and the scopes of roles count.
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

    /// The kind of `TrustChangeRecord` that the change leaves, if any.
    var recordedKind: TrustChangeRecord.Kind? {
        guard case .recorded(let kind) = trust else { return nil }
        return kind
    }
}

extension Command {
    /// Whether the command can remove access, judged without a state.
    package var mayRemoveAccess: Bool {
        switch change.applied.facts.access {
        case .kept: false
        // The members' own changes do not count, because a new leader makes them again.
        case .removed, .edited: actor.method != "member"
        }
    }

    /// Whether only the states before and after the command show if it removed access.
    package var isEdit: Bool {
        guard case .edited = change.applied.facts.access else { return false }
        return true
    }

    /// Whether the command removed access, given the states before and after it.
    package func removesAccess(from before: TrustState, to after: TrustState) -> Bool {
        guard mayRemoveAccess else { return false }
        guard case .edited(let narrows) = change.applied.facts.access else { return true }
        return narrows(before, after)
    }

    /// Whether the cluster accepts everything after the command that it accepted before.
    ///
    /// Unlike `removesAccess`, this ignores the metadata of API keys, which only services interpret.
    package func keepsVerdicts(from before: TrustState, to after: TrustState) -> Bool {
        guard let edit = change as? EditAPIKeys else { return !removesAccess(from: before, to: after) }
        return !edit.narrows(from: before, to: after, ignoringMetadata: true)
    }

    /// Whether it adds or edits an administrator or a source of trust. Its actor could be forged, and is ignored.
    package func addsTrust(result: CommandResult, after state: TrustState) -> Bool {
        switch change.applied.facts.trust {
        case .unchanged, .recorded(.backup), .recorded(.resumption): false
        case .added, .recorded: true
        case .certificate: state.certificates[result.id]?.isRestricted != true
        }
    }
}

extension [String] {
    /// Whether at least one of `others` is missing from this list.
    func lacksAny(of others: [String]) -> Bool { !others.allSatisfy(contains) }
}
