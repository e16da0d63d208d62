import EventLoop
import HTTP
import SignIn

/// Runs calls to an identity provider on a dedicated event loop, and converts their errors to `CommandFailure`.
enum ProviderSession {
    static func with<Value: Sendable>(
        _ provider: SignInProvider, secret: String?, _ body: (ProviderClient) async throws(SignInError) -> Value
    ) async throws(CommandFailure) -> Value {
        let loop = try Remote.makeLoop()
        defer { loop.shutdown() }
        do throws(SignInError) {
            return try await body(try ProviderClient(provider, secret: secret, on: loop, now: WallClock.nowSeconds))
        } catch {
            throw failure(error, at: provider)
        }
    }

    static func convertingErrors<Value>(of provider: SignInProvider, _ body: () throws(SignInError) -> Value)
        throws(CommandFailure) -> Value
    {
        do throws(SignInError) { return try body() } catch { throw failure(error, at: provider) }
    }

    static func failure(_ error: SignInError, at provider: SignInProvider) -> CommandFailure {
        let message = Table.printable("\(provider.name) (\(provider.issuer)): \(error)")
        if error.isTemporary { return .unreachable(message) }
        return .refused(message)
    }
}
