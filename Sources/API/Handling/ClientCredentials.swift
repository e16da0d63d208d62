import HTTP
import HTTPTypes
import JOSE
import Notation

/// A client ID and secret, from the `Authorization` header or the form body (RFC 6749 §2.3.1).
struct ClientCredentials {
    let id: String
    let secret: String

    /// Returns nil if the request has no secret. The header takes precedence over the form.
    init?(_ request: IncomingRequest) {
        if let header = request.head.value(of: .authorization), let basic = Self.basic(header) {
            self = basic
            return
        }
        guard request.head.method == .post, let form = try? FormBody(request), let id = try? form.value("client_id"),
            let secret = try? form.value("client_secret")
        else { return nil }
        self.init(id: id, secret: secret)
    }

    private init(id: String, secret: String) {
        self.id = id
        self.secret = secret
    }

    /// A malformed Basic header yields credentials that match no client. It must not be treated as a missing
    /// credential.
    private static func basic(_ header: String) -> ClientCredentials? {
        let parts = header.split(separator: " ", maxSplits: 1)
        guard let scheme = parts.first, scheme.lowercased() == "basic" else { return nil }
        let encoded = parts.count == 2 ? String(Substring(parts[1]).trimmingSpaces) : ""
        let bytes = Base64.decode(encoded) ?? []
        let fields = bytes.split(separator: UInt8(ascii: ":"), maxSplits: 1, omittingEmptySubsequences: false)
        let pair = fields.map(formDecoded)
        return ClientCredentials(id: pair.first ?? "", secret: pair.count == 2 ? pair[1] : "")
    }

    /// The ID and the secret are each form-encoded.
    private static func formDecoded(_ bytes: ArraySlice<UInt8>) -> String {
        (try? PercentEncoding.decode(bytes, plusIsSpace: true)) ?? ""
    }
}
