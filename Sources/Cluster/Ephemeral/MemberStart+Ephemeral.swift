import EventLoop
import Intake
import Storage

extension MemberStart {
    /// After this time, the process exits and its supervisor starts it again.
    private static let joinWaitMax: Duration = .seconds(300)
    private static let joinRetryDelay: Duration = .seconds(2)

    /// An ephemeral verifier joins as a new member at every start, so it never depends on its previous data.
    mutating func joinAsEphemeral(_ token: JoinToken) async throws(StartError) -> Keystore {
        // Only the data of a verifier may be deleted.
        let wasEphemeral = PrivateFile.exists(directory.ephemeralPath)
        if !wasEphemeral, let file = try directory.readMemberFile(), !file.isVerifier {
            throw .alreadyMember(cluster: file.clusterID ?? "", path: directory.path)
        }
        let deadline: MonotonicInstant = .now() + Self.joinWaitMax
        var isCleared: Bool = false
        while true {
            do throws(StartError) {
                if !isCleared { try await clearForEphemeral(token) }
                isCleared = true
                return try await join(directory.readMemberFile(), token)
            } catch {
                guard case .joinUnreachable = error, .now() < deadline else { throw error }
                try? await Task.sleep(for: Self.joinRetryDelay)
            }
        }
    }

    private func clearForEphemeral(_ token: JoinToken) async throws(StartError) {
        if let file = try? directory.readMemberFile(), file.phase == .ready {
            try await prepareToLeave(file, for: token)
        }
        try directory.removeMember()
        try directory.removeMemberFile()
        do throws(FileError) {
            try PrivateFile.write([], to: directory.ephemeralPath)
        } catch {
            throw .dataDirectoryUnusable(path: directory.path, reason: "\(error)")
        }
    }
}
