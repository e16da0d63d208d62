package import EventLoop
import HTTP
import Synchronization

/// Bounds the work that console sign-ins cause. Their routes need no credential.
///
/// All requests share one client and one discovery fetch per provider. Connections run on the request loops, so no thread is started.
package final class ProviderConnections: Sendable {
    /// Concurrent calls to the token and revocation endpoints of one provider.
    static let callsMax = 16
    static let documentLifetime: Duration = .seconds(60)
    /// A failed discovery fetch is the response to all requests for this long.
    static let failureLifetime: Duration = .seconds(1)
    /// A client holds the system's CAs, which take about 40 ms to load.
    static let clientLifetime: Duration = .seconds(3_600)

    package struct Discovered: Sendable {
        package let client: ProviderClient
        package let document: ProviderDocument
    }

    /// The client of one provider, and its latest discovery fetch.
    private struct Entry {
        let provider: SignInProvider
        let client: Task<Result<ProviderClient, SignInError>, Never>
        let createdAt: MonotonicInstant
        var fetch: Task<Result<Discovered, SignInError>, Never>?
        /// Nil while the fetch is running.
        var fetchExpiresAt: MonotonicInstant?

        /// Returns the latest fetch if it is still running or its result has not expired.
        func reusableFetch(now: MonotonicInstant) -> Task<Result<Discovered, SignInError>, Never>? {
            if let fetchExpiresAt, fetchExpiresAt <= now { return nil }
            return fetch
        }
    }

    /// By provider name. Expired entries are removed on each use.
    private let entries = Mutex<[String: Entry]>([:])
    private let callCounts = Mutex<[String: Int]>([:])

    package init() {}

    /// Returns the provider's client and discovery document.
    ///
    /// - Parameter time: returns Unix seconds, to check the provider's certificate.
    package func discover(_ provider: SignInProvider, on loop: EventLoop, time: @escaping @Sendable () -> Int64)
        async throws(SignInError) -> Discovered
    {
        let now = MonotonicInstant.now()
        let fetch = entries.withLock { entries in
            entries = entries.filter { now - $0.value.createdAt < Self.clientLifetime }
            var entry: Entry
            // An entry is replaced when the provider's settings have changed.
            if let cached = entries[provider.name], cached.provider == provider {
                entry = cached
            } else {
                let client = Task { Self.client(for: provider, on: loop, time: time) }
                entry = Entry(provider: provider, client: client, createdAt: now)
            }
            if let fetch = entry.reusableFetch(now: now) { return fetch }
            let client = entry.client
            let fetch = Task { await self.fetchDocument(of: provider.name, by: client) }
            entry.fetch = fetch
            entry.fetchExpiresAt = nil
            entries[provider.name] = entry
            return fetch
        }
        return try await fetch.value.get()
    }

    /// Reserves one of the provider's concurrent calls. If it returns true, the caller must call `endCall`.
    package func beginCall(to name: String) -> Bool {
        callCounts.withLock { counts in
            guard counts[name, default: 0] < Self.callsMax else { return false }
            counts[name, default: 0] += 1
            return true
        }
    }

    package func endCall(to name: String) {
        callCounts.withLock { counts in
            let remaining = counts[name, default: 0] - 1
            counts[name] = remaining > 0 ? remaining : nil
        }
    }

    private static func client(for provider: SignInProvider, on loop: EventLoop, time: @escaping @Sendable () -> Int64)
        -> Result<ProviderClient, SignInError>
    {
        do throws(SignInError) {
            return .success(try ProviderClient(provider, secret: nil, on: loop, now: time))
        } catch {
            return .failure(error)
        }
    }

    /// Fetches the discovery document, and records in the entry how long the result may be reused.
    private func fetchDocument(of name: String, by task: Task<Result<ProviderClient, SignInError>, Never>) async
        -> Result<Discovered, SignInError>
    {
        let result: Result<Discovered, SignInError>
        let lifetime: Duration
        do throws(SignInError) {
            let client = try await task.value.get()
            let document = try await client.document()
            result = .success(Discovered(client: client, document: document))
            lifetime = Self.documentLifetime
        } catch {
            result = .failure(error)
            lifetime = Self.failureLifetime
        }
        entries.withLock { entries in
            // The entry may have been replaced during the fetch.
            if entries[name]?.client == task { entries[name]?.fetchExpiresAt = MonotonicInstant.now() + lifetime }
        }
        return result
    }
}
