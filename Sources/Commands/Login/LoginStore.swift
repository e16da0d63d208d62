import EventLoop
import JOSE

/// This user's sign-ins, one per cluster. They are stored next to the remotes in `logins.json`, with mode 0600.
struct LoginStore {
    static let loginsMax = 256
    static let fileBytesMax = 16 << 20

    var directory = RemoteStore().directory

    private var path: String { directory + "/logins.json" }

    func logins() throws(CommandFailure) -> [SignedIn] {
        guard PrivateFile.exists(path) else { return [] }
        do {
            let json = try JSON(parsing: PrivateFile.read(path, bytesMax: Self.fileBytesMax, requiringPrivacy: true))
            var reader = try JSONObjectReader(json)
            return try reader.array("logins", max: Self.loginsMax).map { try SignedIn(json: $0) }
        } catch {
            throw .refused("cannot load \(path): \(error); move the file away and sign in again")
        }
    }

    /// Returns the sign-in with exactly this place, or else one whose token may be sent there.
    func login(at place: ClusterPlace) throws(CommandFailure) -> SignedIn? {
        let logins = try logins()
        return logins.first { $0.place == place } ?? logins.first { $0.place.covers(place) }
    }

    /// Replaces any sign-in to the same cluster. The caller must hold the lock.
    func put(_ login: SignedIn) throws(CommandFailure) {
        let others = try logins().filter { !$0.place.isSame(as: login.place) }
        guard others.count < Self.loginsMax else {
            throw .refused(
                "you are already signed in to the maximum of \(Self.loginsMax) clusters; sign out of one with `credence logout`"
            )
        }
        try write(others + [login])
    }

    /// The caller must hold the lock.
    func remove(_ login: SignedIn) throws(CommandFailure) {
        try write(try logins().filter { $0.place != login.place })
    }

    private func write(_ logins: [SignedIn]) throws(CommandFailure) {
        do throws(FileError) {
            try PrivateFile.write(JSON.object(["logins": .array(logins.map(\.json))]).encoded(), to: path)
        } catch {
            throw .refused("cannot write \(path): \(error)")
        }
    }

    /// Runs `body` under a lock that all of this user's commands share. Many providers allow a refresh token to be used
    /// only once.
    func locked<Value>(_ body: () async throws(CommandFailure) -> Value) async throws(CommandFailure) -> Value {
        try await CommandLock(directory: directory, name: "lock").locked(body)
    }
}
