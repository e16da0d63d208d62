public import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

/// Sends one HTTP request to one member. The client adds timeouts, retries and failover.
///
/// The `AsyncHTTPClient` package trait provides an implementation. Write your own to use another HTTP library, or to
/// test an application without a cluster. The client accepts only responses that have a `Credence-Member` header.
public protocol CredenceTransport: Sendable {
    /// Sends the request and returns the complete response, whatever its status is.
    ///
    /// An implementation must return promptly when its task is cancelled, because the client enforces timeouts by
    /// cancellation. It must verify the member's TLS certificate, and it must not follow redirects. It must not log
    /// the request or the response, because both can contain tokens.
    ///
    /// - Parameters:
    ///   - request: The method, the headers, and the path with its percent-encoded query.
    ///   - body: The request body, if there is one.
    ///   - member: The destination.
    func send(
        _ request: HTTPRequest, body: Data?, to member: CredenceClient.Address
    ) async throws -> (HTTPResponse, Data)
}
