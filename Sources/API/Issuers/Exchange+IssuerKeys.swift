import Cluster

extension Exchange {
    /// For a token with a key that is not known here. Afterwards `member.view` has what the issuer said.
    func refreshKeys(of issuer: String) async throws(Problem) {
        do throws(ProposeError) { try await member.refreshedKeys(of: issuer) } catch {
            // Strangers read this, so it has nothing of disks or members.
            throw .unavailable("busy: the token's issuer cannot be asked for a new key now; try again, on any member")
        }
    }
}
