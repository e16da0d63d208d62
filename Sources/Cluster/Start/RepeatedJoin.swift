import Crypto
import HashTreeCollections
import Intake
import Notation
import Storage
import TrustStore

/// Recognizes a join token of a member's own cluster. A container or a unit restarts with the same command line, token included.
enum RepeatedJoin {
    /// The token may be used or expired. It is only compared, and never redeemed.
    static func isForOwnCluster(_ token: JoinToken, file: MemberFile, directory: DataDirectory) -> Bool {
        let authorityFingerprint: String? = file.caCertificate.map { Hex.encode(SHA256.hash($0)) }
        if authorityFingerprint == token.fingerprint.lowercased() { return true }
        // The token may instead pin a server certificate that the operator supplied, which may have been renewed since.
        guard let state = storedState(of: file, in: directory), let record = state.members[file.memberID] else {
            // A joiner that has not replicated its own join knows only the name in its token. A first member has no peers.
            return !file.peers.isEmpty && file.name == token.serverName
        }
        let hasJoinedWithToken = record.joinTokenID == JoinSecret.tokenID(of: token.secret)
        let clusterFingerprints: [String?] = [state.cluster?.joinFingerprint, state.joinTokenFingerprint]
        return hasJoinedWithToken || clusterFingerprints.contains(token.fingerprint)
    }

    private static func storedState(of file: MemberFile, in directory: DataDirectory) -> TrustState? {
        guard let clusterID = file.clusterID,
            let store = try? StateStore.open(path: directory.statePath, clusterID: clusterID)
        else { return nil }
        defer { try? store.close() }
        return try? store.loadState()
    }
}
