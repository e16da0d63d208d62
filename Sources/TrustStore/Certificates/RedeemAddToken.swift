import HashTreeCollections

/// Redeems an enrollment token. One log entry removes the token and adds the certificate, so only one of several
/// concurrent attempts succeeds.
package struct RedeemAddToken: AppliedChange {
    static let kind = ChangeKind("redeem_add_token", event: "certificate-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .certificate) }

    /// SHA-256 of the secret.
    package var secretHash: [UInt8] = []
    /// The fingerprint of the certificate whose key the caller has proved to possess.
    package var fingerprint = ""
    /// DER.
    package var certificate: [UInt8] = []
    /// When the certificate expires. Set for a token of a role, which limits the lifetime.
    package var expiresAt: Int64?

    init() {}

    package init(secretHash: [UInt8], fingerprint: String, certificate: [UInt8]) {
        self.secretHash = secretHash
        self.fingerprint = fingerprint
        self.certificate = certificate
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("secret_hash", &secretHash, .hash)
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("certificate", &certificate, .blob)
        visit("expires_at", &expiresAt, .time)
    }

    func remnant(in state: TrustState) -> TrustChangeRecord? {
        guard let token = state.addTokens.values.first(where: { $0.secretHash == secretHash }) else { return nil }
        return TrustChangeRecord(kind: .enrollment, id: token.roleID ?? "", name: fingerprint, trace: token.trace)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    /// Validates the token and the certificate before changing either, so a rejected attempt does not consume the
    /// token.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let token = step.state.addTokens.values.first(where: { Step.isEqual($0.secretHash, secretHash) }) else {
            if let entry = entryOfEarlierAttempt(in: step.state) {
                return CommandResult(id: entry.fingerprint, index: entry.version)
            }
            throw CommandRefusal(.addTokenUnknown, "No matching certificate add operation found")
        }
        guard !token.isExpired(at: step.now) else { throw CommandRefusal(.addTokenExpired, "Token has expired") }
        let entry = NewCertificate(
            fingerprint: fingerprint, certificate: certificate, type: .client, name: token.name,
            isRestricted: token.isRestricted, projects: token.projects)
        // A token that was issued through a role adds only a certificate that the role still allows.
        try token.checkRole(adding: entry, expiresAt: expiresAt, in: step.state, at: step.now)
        let inviter: String? = step.state.follows(.enrollmentAuthors) ? token.createdBy : nil
        let result = try entry.trust(
            in: &step, tokenHash: token.secretHash, invitedBy: inviter, trace: token.trace, roleID: token.roleID)
        step.remove(AddTokenRecord.self, token.id)
        return result
    }

    /// The entry that this token has already created for this certificate. It exists if the caller retries a successful
    /// attempt whose response was lost.
    private func entryOfEarlierAttempt(in state: TrustState) -> TrustedCertificateRecord? {
        guard let entry = state.certificates[fingerprint], let tokenHash = entry.tokenHash else { return nil }
        return Step.isEqual(tokenHash, secretHash) ? entry : nil
    }
}
