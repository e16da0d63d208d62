internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// What a token of the cluster says about roles. Only the minter writes these claims.
final class TokenRoles: Sendable {
    /// The ID of the role through which the token, or the token that it was exchanged from, was issued.
    static let issuedClaim: String = "credence_role"
    /// The IDs of the roles that the token holds. A `role:NAME` scope alone holds nothing, because the token could be
    /// older than the role.
    static let heldClaim: String = "credence_holds"

    let issuedThrough: String?
    let held: [String]

    /// Nil for a token without these claims. A class keeps that usual case to one word in `VerifiedToken`.
    init?(_ claims: JSONObject) {
        let issued: JSON? = claims[Self.issuedClaim]
        let held: JSON? = claims[Self.heldClaim]
        guard issued != nil || held != nil else { return nil }
        // No role has an empty ID, so a claim that is not a string causes a rejection.
        issuedThrough = issued.map { $0.stringValue ?? "" }
        self.held = held?.arrayValue?.compactMap(\.stringValue) ?? []
    }

    /// For a token that is built from its stored record.
    init(issuedThrough id: String) {
        issuedThrough = id
        held = []
    }
}

extension TokenView {
    /// The roles that an accepted token holds, in the order of its scopes.
    package func roles(heldBy token: VerifiedToken) -> [RoleRecord] {
        // The cluster is not a project, so scopes that were granted for some projects do not apply to it.
        guard token.projects.isEmpty else { return [] }
        return roles(namedIn: token.scopes.names, among: token.holdableRoleIDs)
    }

    /// The roles that these scopes name.
    ///
    /// - Parameter ids: if given, only roles with these IDs count.
    package func roles(namedIn scopes: [String], among ids: [String]? = nil) -> [RoleRecord] {
        scopes.compactMap(RoleScope.name(in:)).compactMap { (name: String) -> RoleRecord? in
            guard let ids else { return state.role(named: name) }
            return ids.compactMap { state.roles[$0] }.first { $0.name == name }
        }
    }

    /// Why a token that was issued through a role does not fit that role now. Nil if it fits.
    func refusal(
        byRole id: String, subject: String, scopes: [String], audiences: [String], seconds: Int64
    ) -> CommandRefusal? {
        guard let role: RoleRecord = state.roles[id] else {
            return CommandRefusal(.roleForbids, "the role through which the token is issued has been removed")
        }
        do throws(CommandRefusal) {
            try role.checkToken(subject: subject, scopes: scopes, audiences: audiences, seconds: seconds)
            return nil
        } catch {
            return error
        }
    }

    func refusal(of token: VerifiedToken, byRole id: String) -> CommandRefusal? {
        refusal(
            byRole: id, subject: token.subject, scopes: token.scopes.names, audiences: token.audiences ?? [],
            seconds: token.lifetimeSeconds)
    }
}

extension RoleRecord {
    /// Whether a token that was issued through this role is within its limits.
    func allows(_ token: VerifiedToken) -> Bool {
        let checked: Void? = try? checkToken(
            subject: token.subject, scopes: token.scopes.names, audiences: token.audiences ?? [],
            seconds: token.lifetimeSeconds)
        return checked != nil
    }

    /// Whether an enrollment token that was issued through this role is within its limits.
    func allows(_ token: AddTokenRecord) -> Bool {
        let checked: Void? = try? checkCertificate(
            name: token.name, isRestricted: token.isRestricted, projects: token.projects)
        return checked != nil
    }
}

extension VerifiedToken {
    /// The IDs of the only roles that this token can hold. Nil for a token of an external issuer, whose scopes come from the
    /// issuer's current rules. A rule that names a role is always newer than the role.
    var holdableRoleIDs: [String]? {
        guard method != .issuer else { return nil }
        return roles?.held ?? []
    }

    /// The lifetime that a role limits. For an exchanged token, it counts from the issue time of the first token.
    fileprivate var lifetimeSeconds: Int64 {
        // A missing issue time or expiry counts as the longest possible lifetime.
        let start: Int64 = max(0, min(issuedAt ?? 0, lineage.issuedAt ?? .max))
        let end: Int64 = apiKey?.expiresAt ?? expiresAt ?? .max
        return max(end, start) - start
    }
}

extension MintRequest {
    private static let claimsRefusal: String = "additional claims require the admin scope"

    /// The role that limits the new token: the caller's, or that of the token being exchanged.
    var limitingRoleID: String? { roleID ?? client?.parentRoleID }

    /// Throws unless `role` allows this request. The minter checks the finished token again.
    package func check(against role: RoleRecord) throws(CommandRefusal) {
        // A request without a lifetime gets the default later. Zero passes every limit until then.
        try role.checkToken(subject: subject, scopes: scopes, audiences: audiences, seconds: lifetimeSeconds ?? 0)
        guard claims.members.isEmpty else { throw role.refusal(Self.claimsRefusal) }
    }

    /// Adds the claims about roles, and throws if the token would not fit the role that limits it.
    func addRoleClaims(
        to tokenClaims: inout JSONObject, audiences: [String], issuedAt: Int64, expiresAt: Int64, in view: TokenView
    ) throws(MintError) {
        let held: [String] = view.roles(namedIn: scopes, among: client?.parentHeldRoleIDs).map(\.id)
        if !held.isEmpty { tokenClaims[TokenRoles.heldClaim] = .strings(held) }
        guard let id: String = limitingRoleID else { return }
        let start: Int64 = min(issuedAt, client?.parentIssuedAt ?? issuedAt)
        if let refusal: CommandRefusal = view.refusal(
            byRole: id, subject: subject, scopes: scopes, audiences: audiences, seconds: expiresAt - start)
        {
            throw .roleForbids(refusal.message)
        }
        guard claims.members.isEmpty else { throw .roleForbids(Self.claimsRefusal) }
        tokenClaims[TokenRoles.issuedClaim] = .string(id)
    }
}
