import HTTPTypes
import Logging
import Synchronization

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

extension CredenceClient {
    /// Creates a source of tokens with which this application can call other services.
    ///
    /// - Parameters:
    ///   - clientID: The ID that `credence client create` printed.
    ///   - secret: The client's secret.
    ///   - scopes: The scopes to request. The default is all of the client's scopes.
    ///   - audiences: The audiences of the services to call.
    public func makeTokenSource(
        clientID: String, secret: String, scopes: [String] = [], audiences: [String] = []
    ) throws -> TokenSource {
        try TokenSource(
            failover: failover, clientID: clientID, secret: Secret(secret), scopes: scopes, audiences: audiences)
    }

    /// Gets a token with the OAuth `client_credentials` grant, and renews it before it expires.
    ///
    /// Keep one source, and call ``token()`` for each outgoing request. Concurrent callers share one request to the
    /// cluster. An idle source sends no requests.
    public final class TokenSource: Sendable, CustomStringConvertible, CustomReflectable {
        /// The minimum time between a failed background renewal and the next one.
        static let renewalRetryInterval: Duration = .seconds(5)
        /// A token is not handed out in the last tenth of its lifetime, up to this margin.
        static let expiryMarginMax: Duration = .seconds(30)

        private struct Current: Sendable {
            let token: Secret
            var renewAt: Duration
            let usableUntil: Duration
        }

        private struct State {
            var current: Current?
            var isFetching = false
            var waiters: [UUID: AsyncThrowingStream<Secret, any Error>.Continuation] = [:]

            func usableToken(now: Duration) -> Secret? {
                guard let current, now < current.usableUntil else { return nil }
                return current.token
            }

            /// True if there is no usable token, or if it is time to renew the current one.
            func needsNewToken(now: Duration) -> Bool {
                guard let current, now < current.usableUntil else { return true }
                return now >= current.renewAt
            }
        }

        private struct Grant: Decodable {
            let accessToken: String
            let expiresIn: Int64
        }

        private let failover: Failover
        private let request: MemberRequest
        private let state = Mutex(State())

        init(failover: Failover, clientID: String, secret: Secret, scopes: [String], audiences: [String]) throws {
            guard !clientID.isEmpty, !secret.value.isEmpty, !audiences.contains("") else {
                throw CredenceError(.invalidConfiguration, "the client ID, secret and audiences must not be empty")
            }
            var form: [(name: String, value: String?)] = [
                ("grant_type", "client_credentials"), ("client_id", clientID), ("client_secret", secret.value),
                ("scope", try MemberRequest.list(scopes, of: "scopes")),
            ]
            for audience in audiences { form.append(("audience", audience)) }
            // The request counts as a read, because a token that is lost or requested twice leaves nothing to clean up.
            var request = MemberRequest(.read, .post, "/oauth2/token")
            request.fields[.contentType] = "application/x-www-form-urlencoded"
            request.body = Data(PercentEncoding.encode(form).utf8)
            request.secrets = [secret, Secret(PercentEncoding.encode(secret.value))]
            self.request = request
            self.failover = failover
        }

        /// A description without the secret or the token.
        public var description: String { "CredenceClient.TokenSource" }

        /// A mirror without the secret or the token.
        public var customMirror: Mirror { Mirror(self, children: []) }

        /// Returns a token that has not expired.
        ///
        /// After two thirds of the token's lifetime, the call starts a renewal in the background and still returns the
        /// current token. It waits only if there is no usable token. Cancelling one caller does not affect the others.
        public func token() async throws -> String {
            try Task.checkCancellation()
            let now: Duration = failover.timing.now
            let id = UUID()
            let (results, waiter) = AsyncThrowingStream.makeStream(of: Secret.self)
            let (usable, startsFetch): (Secret?, Bool) = state.withLock { state in
                let usable: Secret? = state.usableToken(now: now)
                let startsFetch: Bool = !state.isFetching && state.needsNewToken(now: now)
                if startsFetch { state.isFetching = true }
                if usable == nil { state.waiters[id] = waiter }
                return (usable, startsFetch)
            }
            // The task belongs to no caller, so that it survives their cancellation. The request's deadline ends it.
            if startsFetch { Task { await self.renew() } }
            if let usable { return usable.value }
            defer { state.withLock { $0.waiters[id] = nil } }
            for try await token in results { return token.value }
            throw CancellationError()
        }

        /// Forgets a token that a service rejected with 401, so that the next call of ``token()`` gets a new one.
        /// It does nothing if that token has already been replaced.
        public func discard(_ token: String) {
            state.withLock { if $0.current?.token == Secret(token) { $0.current = nil } }
        }

        /// True while a request to the token endpoint is in progress.
        var isFetching: Bool { state.withLock { $0.isFetching } }

        private func renew() async {
            let result: Result<Current, any Error>
            do {
                result = .success(try await fetch())
            } catch {
                result = .failure(error)
                failover.configuration.logger?.warning(
                    "cannot get a token from Credence", metadata: ["error": "\(error)"])
            }
            let now: Duration = failover.timing.now
            let waiters = state.withLock { state in
                switch result {
                case .success(let current): state.current = current
                case .failure: state.current?.renewAt = now + Self.renewalRetryInterval
                }
                state.isFetching = false
                return exchange(&state.waiters, with: [:])
            }
            for waiter in waiters.values { waiter.yield(with: result.map(\.token)) }
        }

        /// The lifetime is counted on the local monotonic clock, so the wall clocks need not agree.
        private func fetch() async throws -> Current {
            try await failover.send(request) { response in
                let grant: Grant = try response.decode(Grant.self)
                guard grant.expiresIn > 0, Secret(grant.accessToken).fitsInHeader else {
                    throw MemberResponse.Unusable(description: "the token endpoint returned an unusable token")
                }
                let lifetime: Duration = .seconds(grant.expiresIn)
                return Current(
                    token: Secret(grant.accessToken), renewAt: response.requestedAt + lifetime * 2 / 3,
                    usableUntil: response.requestedAt + lifetime - min(lifetime / 10, Self.expiryMarginMax))
            }
        }
    }
}
