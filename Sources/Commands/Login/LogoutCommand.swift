import ArgumentParser
import SignIn

/// `credence logout`.
struct LogoutCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "logout",
        abstract: "Sign out: delete the local sign-in and revoke it at the cluster and the identity provider.")

    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let cluster = try connection.anonymous()
        let remote = cluster.remote
        let store = LoginStore()
        let login = try await store.locked { () async throws(CommandFailure) -> SignedIn? in
            guard let login = try store.login(at: cluster.place) else { return nil }
            try store.remove(login)
            return login
        }
        guard let login else { throw .refused("you are not signed in to \(remote.name)") }
        // The sign-in is already deleted locally. Tokens that cannot be revoked remotely expire on their own.
        var failures: [String] = []
        do throws(CommandFailure) { try await remote.revoke(login.token) } catch { failures.append(error.message) }
        do throws(CommandFailure) { try await Self.revokeRefreshToken(of: login) } catch {
            failures.append(error.message)
        }
        Terminal.error("\(Table.printable(login.user)) is signed out")
        for reason in failures {
            Terminal.error("the sign-in was deleted locally but could not be revoked remotely: \(reason)")
        }
    }

    private static func revokeRefreshToken(of login: SignedIn) async throws(CommandFailure) {
        guard let token = login.refreshToken else { return }
        let isRevoked: Bool = try await ProviderSession.with(login.provider, secret: login.secret) {
            (client) async throws(SignInError) in
            try await client.revoke(refreshToken: token, at: try await client.document())
        }
        if !isRevoked {
            Terminal.error(
                "\(Table.printable(login.provider.name)) cannot revoke refresh tokens, so a copy of yours works until you sign out there"
            )
        }
    }
}
