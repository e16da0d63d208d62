import HTTP
import HTTPTypes
import Notation

/// Where `/auth/verify` reads the credential. A bearer token is always read, and the parameter `from` adds other places.
///
/// They are opt-in, because a browser sends a Basic password again by itself, also when another site causes the request.
struct CredentialPlaces: Sendable {
    private static let keyHeader = HTTPField.Name("X-API-Key")!

    private var readsBasic: Bool = false
    private var readsKeyHeader: Bool = false

    init() {}

    /// - Parameter text: the value of `from`.
    init(_ text: String?) throws(Problem) {
        for name in text?.split(omittingEmptySubsequences: false, whereSeparator: { $0 == " " || $0 == "," }) ?? [] {
            switch name.lowercased() {
            case "basic": readsBasic = true
            case "x-api-key": readsKeyHeader = true
            default: throw .badRequest("query parameter from must be basic, x-api-key, or both separated by a comma")
            }
        }
    }

    /// The bytes that contain the request's only credential, and its place in them.
    func credential(in head: HTTPHead) throws(Problem) -> (bytes: [UInt8], range: Range<Int>) {
        if readsKeyHeader, let range: Range<Int> = head.range(of: Self.keyHeader) {
            // The application might read the other one, and act for a caller that was never verified.
            guard head.authorizationRange == nil, head.count(of: Self.keyHeader) == 1 else {
                throw challenging(.notAuthorized(.invalidToken(hint: nil), message: "the request has two credentials"))
            }
            return (head.bytes, range)
        }
        if let authorization: Range<Int> = head.authorizationRange {
            if let range: Range<Int> = BearerToken.range(in: authorization, of: head.bytes.span) {
                return (head.bytes, range)
            }
            if readsBasic, let password: [UInt8] = Self.password(in: head.text(authorization)) {
                return (password, password.indices)
            }
        }
        guard readsBasic || readsKeyHeader else { throw ForwardAuth.noToken }
        throw challenging(.notAuthorized(.missing, message: "the request has no token or API key"))
    }

    /// Programs such as git send their password only after a Basic challenge.
    func challenging(_ problem: Problem) -> Problem {
        guard readsBasic, problem.challenge?.isOfCredential == true else { return problem }
        var problem: Problem = problem
        problem.challenge = .wrongSecret
        return problem
    }

    /// The user name is ignored (RFC 7617).
    private static func password(in authorization: String) -> [UInt8]? {
        let words: [Substring] = authorization.split(separator: " ")
        guard words.count == 2, words[0].lowercased() == "basic", let pair: [UInt8] = Base64.decode(String(words[1])),
            let colon: Int = pair.firstIndex(of: UInt8(ascii: ":")), colon + 1 < pair.count
        else { return nil }
        return Array(pair[(colon + 1)...])
    }
}
