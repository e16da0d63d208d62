import HashTreeCollections
import JOSE

/// Classifies logged changes for an operator who is about to replay them or to lose them.
package enum AccessEffect {
    /// Losing one of these changes gives nobody access. Any other kind, including a new one, counts as a restriction.
    private static let neverRestricting: Set<ChangeKind> = [
        FoundCluster.kind, RaiseFeatureLevel.kind, RecordBackup.kind, JoinMember.kind, ChangeMemberAddresses.kind,
        RenewMemberCertificate.kind, SettlePreviousMembers.kind, AddJoinToken.kind, NewSigningKey.kind,
        ActivateSigningKey.kind, RemoveSigningKey.kind, WithdrawRevocation.kind, NoteIssuedToken.kind, NoteUse.kind,
        RecordToken.kind, ImportAPIKeys.kind, NewCertificate.kind, NewAddToken.kind, RedeemAddToken.kind,
        NewOAuthClient.kind, ImportKey.kind, NewIssuer.kind, NoteIssuerFetch.kind, AskForIssuerKeys.kind,
        AddIssuerRule.kind, NewAuthority.kind, BeginRevocationList.kind, RevokedSerialsRecord.kind,
        RemoveRevocationList.kind, IssueCertificate.kind, ClusterListRecord.kind,
    ]

    /// These settings do not decide which existing credentials are accepted.
    private static let neutralSettings: Set<ClusterSetting> = [
        .joinTokenSeconds, .addTokenSeconds, .tokenSecondsDefault, .keyRotationSeconds, .votersMax,
        .replaceAfterSeconds,
        .forgetAfterSeconds, .tokenAlgorithm, .auditTokens, .trackUse, .useReportSeconds,
    ]

    /// Judges by the command alone. The members' own changes do not count, because a new leader makes them again.
    package static func mayRemoveAccess(_ command: Command) -> Bool {
        guard command.actor.method != "member", !neverRestricting.contains(command.kind) else {
            return false
        }
        switch command.change {
        case let role as PutRole: return role.newID == nil
        case let member as ChangeMember: return member.isLeaving == true
        case let renewal as RenewCertificate: return renewal.terms.isForced
        case let change as ChangeSettings: return !neutralSettings.isSuperset(of: change.settings.values.keys)
        default: return true
        }
    }

    /// Like `mayRemoveAccess`, but an edit counts only if its resource exists in both states and has become narrower.
    package static func removesAccess(_ command: Command, from before: TrustState, to after: TrustState) -> Bool {
        guard mayRemoveAccess(command) else { return false }
        switch command.change {
        case let edit as ChangeCertificate where edit.replacement == nil:
            guard let new = after.certificateEntry(everNamed: edit.fingerprint),
                let old = before.certificateEntry(everNamed: new.firstFingerprint)
                    ?? before.certificates[edit.fingerprint]
            else { return false }
            return new.isRestricted && (!old.isRestricted || lacks(new.projects, old.projects))
                || old.isRenewable && !new.isRenewable
        case let edit as ChangeAuthority:
            guard let old = before.authorities[edit.fingerprint], let new = after.authorities[edit.fingerprint] else {
                return false
            }
            return new.isRestricted && (!old.isRestricted || lacks(new.projects, old.projects))
                || new.overdue != old.overdue || new.listURL != old.listURL
        case let edit as ChangeOAuthClient where edit.secret == nil:
            guard let old = before.oauthClients[edit.id], let new = after.oauthClients[edit.id] else { return false }
            return lacks(new.scopes, old.scopes) || new.audiences != old.audiences
                || new.exchangeFrom != old.exchangeFrom
        case let edit as PutRole:
            guard let old = before.role(named: edit.name), let new = after.roles[old.id] else { return false }
            return isNarrower(new.limits, than: old.limits)
        case let edit as ChangeIssuer: return before.issuers[edit.name] != nil && after.issuers[edit.name] != nil
        case is CommitRevocationList:
            return before.authorities.keys.contains {
                before.revocationList(ofAuthority: $0) != after.revocationList(ofAuthority: $0)
            }
        default: return true
        }
    }

    /// Whether the change adds or edits an administrator or a source of trust. Its actor could be forged, and is ignored.
    package static func addsTrust(_ change: any Change, result: CommandResult, after state: TrustState) -> Bool {
        func delegates(_ scopes: [String]) -> Bool {
            scopes.contains { $0 == "admin" || RoleScope.name(in: $0) != nil }
        }
        switch change {
        case let token as RecordToken: return delegates(token.scopes)
        case let client as NewOAuthClient: return delegates(client.scopes)
        case is NewCertificate, is IssueCertificate, is RedeemAddToken, is RenewCertificate:
            return state.certificates[result.id]?.isRestricted != true
        case is ImportKey, is SetIssuerKeys, is RotateAuthority, is RemoveRevocationList, is JoinMember,
            is RebuildCluster:
            return true
        case is RecordBackup: return false
        default: return TrustChangeRecord.resource(of: change) != nil
        }
    }

    private static func isNarrower(_ new: RoleLimits, than old: RoleLimits) -> Bool {
        lacks(new.allow.map(\.rawValue), old.allow.map(\.rawValue)) || lacks(new.subjects, old.subjects)
            || lacks(new.scopes, old.scopes) || lacks(new.audiences, old.audiences) || lacks(new.projects, old.projects)
            || new.secondsMax != 0 && (old.secondsMax == 0 || new.secondsMax < old.secondsMax)
    }

    private static func lacks(_ new: [String], _ old: [String]) -> Bool { !old.allSatisfy(new.contains) }
}
