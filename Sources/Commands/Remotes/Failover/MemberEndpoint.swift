import HTTP
import HTTPTypes
import TLS

/// One address of a cluster, and the ways to authenticate the member there.
struct MemberEndpoint: Sendable {
    enum Credential: Equatable {
        case ofRemote
        /// Each entry of `CREDENCE_API_INFO` has a token of its own, or none.
        case own(token: String?)
    }

    let address: String
    /// If the cluster CA is known, this asks through ALPN for the member certificate, which that CA issued.
    let preferred: HTTPEndpoint
    /// The same address without that request. It shows the server certificate, which an operator may have replaced.
    var withServerCertificate: HTTPEndpoint?
    var credential: Credential = .ofRemote

    func authorized(_ request: ClientRequest) -> ClientRequest {
        guard case .own(let token) = credential else { return request }
        var authorized: ClientRequest = request
        authorized.fields[.authorization] = token.map { "Bearer \($0)" }
        return authorized
    }

    /// Runs `exchange`. If the member certificate is not trusted, as after a CA rotation, nothing was sent, and the
    /// exchange is repeated with the server certificate.
    func reach(_ exchange: (HTTPEndpoint) async throws(HTTPClientError) -> ClientResponse) async -> MemberResult {
        do throws(HTTPClientError) {
            return .success(try await exchange(preferred))
        } catch {
            guard error.isServerUntrusted, let withServerCertificate else { return .failure(error) }
            return await MemberEndpoint(address: address, preferred: withServerCertificate).reach(exchange)
        }
    }
}

typealias MemberResult = Result<ClientResponse, HTTPClientError>

extension HTTPClientError {
    var isServerUntrusted: Bool {
        if case .tls(.peerNotTrusted) = self { true } else { false }
    }

    /// Whether the server cannot have received the request.
    var isBeforeRequest: Bool {
        switch self {
        case .unreachable, .tls, .invalidRequest: true
        case .connectionLost, .timedOut, .malformedResponse: false
        }
    }
}
