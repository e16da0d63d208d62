import Crypto
import HTTP
import HTTPTypes
import Notation
import TrustStore

/// Reads the client certificate that a proxy sends in a request header.
///
/// Only the header that the route names is read. Proxies pass on a client's own copies of the other usual headers,
/// and certificates are public.
enum ForwardedCertificate {
    static let valueBytesMax = 16 << 10

    /// The header that the path names after `prefix`.
    static func header(namedBy head: HTTPHead, after prefix: [UInt8]) throws(Problem) -> HTTPField.Name {
        guard let name = HTTPField.Name(head.text(head.pathRange.dropFirst(prefix.count))) else {
            throw .badRequest("the path must end with the name of the header that contains the client certificate")
        }
        return name
    }

    /// Nil if the header is absent.
    static func value(of name: HTTPField.Name, in head: HTTPHead) throws(Problem) -> ArraySlice<UInt8>? {
        guard head.count(of: name) <= 1 else { throw .badRequest("header \(name.rawName) is given more than once") }
        return head.range(of: name).map { head.bytes[$0] }
    }

    /// The first certificate of a value in one of three forms: base64 between colons (RFC 9440), bare base64 up to
    /// the first comma, or percent-encoded PEM. Nil for anything else.
    static func der(in value: ArraySlice<UInt8>) -> [UInt8]? {
        guard value.count <= valueBytesMax, let digits = base64(in: value),
            let der = Base64.decode(String(decoding: digits, as: UTF8.self)), !der.isEmpty,
            der.count <= StateLimits.blobBytesMax
        else { return nil }
        return der
    }

    private static let pemStart = Array("-----BEGIN CERTIFICATE-----".utf8)
    private static let pemEnd = Array("-----END CERTIFICATE-----".utf8)

    private static func base64(in value: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        let colon = UInt8(ascii: ":")
        let dash = UInt8(ascii: "-")
        let first = value.prefix { $0 != UInt8(ascii: ",") }
        switch first.first {
        case colon:
            return first.count > 1 && first.last == colon ? first.dropFirst().dropLast() : nil
        case dash, UInt8(ascii: "%"):
            guard let text = try? PercentEncoding.decode(first), text.utf8.starts(with: pemStart) else { return nil }
            let rest = Array(text.utf8).dropFirst(pemStart.count)
            let digits = rest.prefix { $0 != dash }
            guard rest.dropFirst(digits.count).starts(with: pemEnd) else { return nil }
            return digits.filter { $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r") }[...]
        default:
            return first
        }
    }

    /// The thumbprint to which `/auth/bound/HEADER` requires a token to be bound. It is that of the certificate in the header,
    /// because the certificate of the connection is the proxy's own.
    /// Nil if the header is absent or holds no readable certificate.
    static func thumbprint(in head: HTTPHead, after prefix: [UInt8]) throws(Problem) -> String? {
        let name = try header(namedBy: head, after: prefix)
        guard let value = try value(of: name, in: head), let der = der(in: value) else { return nil }
        return Hex.encode(SHA256.hash(der))
    }
}
