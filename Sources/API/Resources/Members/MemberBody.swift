import Bodies
import JOSE
import TrustStore

extension Body<MemberChangeFields> {
    private static let leaderRole = "database-leader"
    private static let voterRole = "database"

    /// What the operator asks for, by the list of roles he sent back: the vote taken from it, or put into it. The leader is
    /// nobody's to set, and may have changed since he read the list.
    func wish(isVoter: Bool) throws(Problem) -> RoleWish? {
        if let role = self.role { return RoleWish(rawValue: role) }
        guard let roles = self.roles else { return nil }
        if let unknown = roles.first(where: { $0 != Self.leaderRole && $0 != Self.voterRole }) {
            throw .badRequest("roles: unknown role \"\(unknown)\"; the roles are database and database-leader (assigned by election)")
        }
        let wantsVote = roles.contains(Self.voterRole)
        return wantsVote == isVoter ? nil : wantsVote ? .voter : .replica
    }

    func checkRest() throws(Problem) {
        guard self.config.isEmpty else { throw .badRequest("config: members have no per-member configuration") }
        guard self.groups == nil || self.groups == ["default"] else { throw .badRequest("groups: the only cluster group is \"default\"") }
    }
}
