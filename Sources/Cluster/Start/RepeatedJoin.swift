import Crypto
import HashTreeCollections
import Intake
import Notation
import Storage
import TrustStore

/// Recognizes a join token of a member's own cluster. A container or a unit restarts with the same command line, token included.
enum RepeatedJoin {
    /// The token may be used or expired. It is only compared, and never redeemed.
    static func isForOwnCluster(_ token: JoinToken, file: MemberFile, directory: DataDirectory, trustsName: Bool)
        -> Bool
    {
        let authorityFingerprint: String? = file.caCertificate.map { Hex.encode(SHA256.hash($0)) }
        if authorityFingerprint == token.fingerprint.lowercased() { return true }
        // The token may instead pin a server certificate that the operator supplied, which may have been renewed since.
        guard let state = storedState(of: file, in: directory), let record = state.members[file.memberID] else {
            // A joiner that has not replicated its own join knows only the name in its token. A first member has no peers.
            return trustsName && !file.peers.isEmpty && file.name == token.serverName
        }
        let hasJoinedWithToken = record.joinTokenID == JoinSecret.tokenID(of: token.secret)
        let clusterFingerprints: [String?] = [state.cluster?.joinFingerprint, state.joinTokenFingerprint]
        return hasJoinedWithToken || clusterFingerprints.contains(token.fingerprint)
    }

    /// Whether the token has the name with which this member joined. `member.json` keeps that name after a rename.
    static func hasOwnName(_ token: JoinToken, file: MemberFile) -> Bool { file.name == token.serverName }

    /// Whether a token of this member's cluster is meant for this member, and not for a new one.
    ///
    /// A member's name is available for another token only after its removal. Members that share a token have names of
    /// their own, so that token may be replaced at any time.
    static func isForThisMember(_ token: JoinToken, file: MemberFile, directory: DataDirectory) -> Bool {
        guard hasOwnName(token, file: file) else { return false }
        guard let record = storedState(of: file, in: directory)?.members[file.memberID] else { return true }
        let isForReplacement: Bool =
            record.name == token.serverName && record.joinTokenID != JoinSecret.tokenID(of: token.secret)
        return !isForReplacement
    }

    /// Returns false until the member has replicated its own join.
    static func hasJoinedWithSharedToken(_ file: MemberFile, directory: DataDirectory) -> Bool {
        let name: String? = storedState(of: file, in: directory)?.members[file.memberID]?.name
        return name == Admission(replicas: 1).name(of: file.memberID, after: file.name)
    }

    /// The addresses at which the original runs if this directory is a copy. A token lacks the members that joined later.
    static func addressesOfOriginal(_ token: JoinToken, file: MemberFile, directory: DataDirectory) -> [String] {
        token.addresses + (storedState(of: file, in: directory)?.members[file.memberID]?.addresses ?? [])
    }

    private static func storedState(of file: MemberFile, in directory: DataDirectory) -> TrustState? {
        guard let clusterID = file.clusterID,
            let store = try? StateStore.open(path: directory.statePath, clusterID: clusterID)
        else { return nil }
        defer { try? store.close() }
        return try? store.loadState()
    }
}
