/// Lists every replicated resource, with the records that store it and the changes that create, update and remove it.
/// To add a resource, define it in its own file and add a line here.
enum Registry {
    /// One resource, with the types of its rows and of its changes. Either list can be empty.
    /// A type that is in both lists is a change that stores itself as a row.
    struct Thing: Sendable {
        let rows: [any Row.Type]
        let changes: [any AppliedChange.Type]

        init(_ rows: any Row.Type..., changes: any AppliedChange.Type...) {
            self.rows = rows
            self.changes = changes
        }
    }

    static let things = [
        Thing(MetaRecord.self, changes: RaiseFeatureLevel.self, SetTime.self),
        Thing(
            ClusterRecord.self, changes: FoundCluster.self, RebuildCluster.self, ChangeSettings.self,
            SetServerCertificate.self, RotateDataKey.self),
        Thing(changes: RotateAuthority.self, EndAuthorityOverlap.self),
        Thing(changes: RecordBackup.self),
        Thing(
            MemberRecord.self, RemovedMemberRecord.self, changes: JoinMember.self, ChangeMemberAddresses.self,
            ChangeMember.self, RemoveMember.self, RenewMemberCertificate.self),
        Thing(changes: SettlePreviousMembers.self, RemovePreviousVerifier.self),
        Thing(changes: MarkTestCopy.self),
        Thing(changes: ConfirmStalenessPolicy.self),
        Thing(ReviewedHistoryRecord.self, changes: ReviewHistory.self),
        Thing(changes: ForgetVerifiers.self),
        Thing(JoinTokenRecord.self, changes: AddJoinToken.self, RemoveJoinToken.self),
        Thing(
            SigningKeyRecord.self, changes: NewSigningKey.self, ActivateSigningKey.self, RetireSigningKey.self,
            RemoveSigningKey.self),
        Thing(RevocationRecord.self, changes: RevokeToken.self, RevokeTokens.self, ForgetRevocations.self),
        Thing(BroadRevocationRecord.self, changes: Revoke.self, WithdrawRevocation.self, ForgetBroadRevocations.self),
        Thing(DescendantRevocationRecord.self, TracingStartRecord.self, changes: RevokeDescendants.self),
        Thing(changes: NoteIssuedToken.self),
        Thing(TrustChangeRecord.self),
        Thing(UseTrackingRecord.self, changes: NoteUse.self),
        Thing(NamedTokenRecord.self, changes: RecordToken.self, RemoveNamedToken.self),
        Thing(changes: RotateAPIKey.self, ImportAPIKeys.self, EditAPIKeys.self, RecordKeyExport.self),
        Thing(changes: ImportKeyRotations.self),
        Thing(KeyDeletionRecord.self, changes: ForgetAPIKeys.self),
        Thing(SuspensionRecord.self, changes: SuspendSubject.self, ResumeSubject.self),
        Thing(
            TrustedCertificateRecord.self, changes: NewCertificate.self, ChangeCertificate.self, RemoveCertificate.self),
        Thing(AddTokenRecord.self, changes: NewAddToken.self, RemoveAddToken.self, RedeemAddToken.self),
        Thing(OAuthClientRecord.self, changes: NewOAuthClient.self, ChangeOAuthClient.self, RemoveOAuthClient.self),
        Thing(RoleRecord.self, RoleRevocationRecord.self, changes: PutRole.self, RemoveRole.self),
        Thing(ImportedKeyRecord.self, RemovedSecretRecord.self, changes: ImportKey.self, RemoveImportedKey.self),
        Thing(
            IssuerRecord.self, changes: NewIssuer.self, ChangeIssuer.self, RemoveIssuer.self, SetIssuerKeys.self,
            NoteIssuerFetch.self, AskForIssuerKeys.self, AddIssuerRule.self, RemoveIssuerRule.self),
        Thing(RemovedIssuerRecord.self),
        Thing(PersonRecord.self, PeopleStartRecord.self, changes: NoteSignIn.self, ForgetPeople.self),
        Thing(AuthorityRecord.self, changes: NewAuthority.self, ChangeAuthority.self, RemoveAuthority.self),
        Thing(
            RevocationListRecord.self, RevokedSerialsRecord.self, changes: BeginRevocationList.self,
            RevokedSerialsRecord.self, CommitRevocationList.self, RemoveRevocationList.self
        ),
        Thing(changes: ActivateRevocationLists.self),
        Thing(RevokedSerialsAmendment.self, changes: ReviseRevokedSerials.self, NoteRevocationListFetch.self),
        Thing(IssuedCertificateRecord.self, changes: IssueCertificate.self, ForgetIssuedCertificates.self),
        Thing(SupersededCertificateRecord.self, changes: RenewCertificate.self, NoteRenewalConflict.self),
        Thing(ClusterListRecord.self, changes: ClusterListRecord.self),
        Thing(ClusterListEntry.self, changes: ReviseClusterList.self),
        Thing(RequestRecord.self, changes: NoteRequest.self),
    ]

    /// Keyed by the name of the kind.
    static let changes = Dictionary(uniqueKeysWithValues: things.flatMap(\.changes).map { ($0.kind.name, $0) })
    /// Keyed by the name of the collection.
    static let rows = Dictionary(uniqueKeysWithValues: things.flatMap(\.rows).map { ($0.collection.rawValue, $0) })
}

extension ChangeKind {
    package static let all = Registry.changes.values.map { $0.kind }
}
