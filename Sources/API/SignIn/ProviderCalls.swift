import Bodies
import Cluster
import EventLoop
import HTTP
import SignIn

/// The calls that one console request makes to an identity provider.
struct ProviderCalls {
    /// The provider's error text arrives through the browser, so anyone can choose it.
    private static let loggedCharactersMax = 512

    private let exchange: Exchange
    private let provider: SignInProvider

    init(to name: String, for exchange: Exchange) throws(Problem) {
        guard let provider = SignInProviderList(exchange: exchange).signInProviders.first(where: { $0.name == name })
        else {
            throw .badRequest("no identity provider with this name is configured for sign-in")
        }
        self.exchange = exchange
        self.provider = provider
    }

    /// The URL at which the browser signs in.
    func location(for grant: CodeGrant) async throws(Problem) -> String {
        do throws(SignInError) { return try grant.location(at: try await discover().document, for: provider) } catch {
            throw problem(error)
        }
    }

    /// Runs `body` as one of the provider's limited concurrent calls.
    func call<Value: Sendable>(_ body: (ProviderClient, ProviderDocument) async throws(SignInError) -> Value)
        async throws(Problem) -> Value
    {
        let connections = exchange.settings.providers
        guard connections.beginCall(to: provider.name) else {
            throw .unavailable(.busy, "too many sign-ins are waiting for \(provider.name); try again")
        }
        defer { connections.endCall(to: provider.name) }
        do throws(SignInError) {
            let discovered = try await discover()
            return try await body(discovered.client, discovered.document)
        } catch {
            throw problem(error)
        }
    }

    private func discover() async throws(SignInError) -> ProviderConnections.Discovered {
        let time = exchange.member.time
        return try await exchange.settings.providers.discover(
            provider, on: exchange.workspace.loop, time: { time.roughSeconds })
    }

    private func problem(_ error: SignInError) -> Problem {
        let message = "\(provider.name): \(error)"
        if error.isTemporary { return .unavailable(withoutCode: message) }
        var problem = Problem.badRequest(message)
        problem.detail = "sign-in failed: \(message.prefix(Self.loggedCharactersMax))"
        return problem
    }
}
