import HTTP
import HTTPTypes
import Notation

/// Where `/auth/verify` reads the credential. A bearer token is always read, and the parameter `from` adds other places.
///
/// They are opt-in, because a browser sends a Basic password again by itself, also when another site causes the request.
struct CredentialPlaces: Sendable {
    /// The bytes that contain a credential, and its position in them.
    typealias Located = (bytes: [UInt8], range: Range<Int>)

    private static let keyHeader = HTTPField.Name("X-API-Key")!

    private var readsBasic: Bool = false
    private var readsKeyHeader: Bool = false
    /// Schemes of the Authorization header that are read like `Bearer`, in lower case.
    private var schemes: [String] = []

    init() {}

    /// - Parameter text: the value of `from`.
    init(_ text: String?) throws(Problem) {
        for name in text?.split(omittingEmptySubsequences: false, whereSeparator: { $0 == " " || $0 == "," }) ?? [] {
            switch name.lowercased() {
            case "basic": readsBasic = true
            case "x-api-key": readsKeyHeader = true
            case "token", "api-key": schemes.append(name.lowercased())
            default:
                throw .badRequest(
                    "query parameter from must list basic, x-api-key, token or api-key, separated by commas")
            }
        }
    }

    /// Finds the request's credential. Throws if there is none, or if `X-API-Key` conflicts with another one.
    func credential(in head: HTTPHead) throws(Problem) -> Located {
        let authorized: Located? = head.authorizationRange.flatMap { credential(at: $0, in: head) }
        if readsKeyHeader, let range: Range<Int> = head.range(of: Self.keyHeader) {
            let agreesWithAuthorization =
                head.authorizationRange == nil || authorized.map { $0.bytes[$0.range] } == head.bytes[range]
            // The application might read the other credential, and act for a caller that was never verified.
            guard head.count(of: Self.keyHeader) == 1, agreesWithAuthorization else {
                throw challenging(.notAuthorized(.invalidToken(hint: nil), message: "the request has two credentials"))
            }
            return (head.bytes, range)
        }
        if let authorized { return authorized }
        guard readsBasic || readsKeyHeader || !schemes.isEmpty else { throw ForwardAuth.noToken }
        throw challenging(.notAuthorized(.missing, message: "the request has no token or API key"))
    }

    /// Programs such as git send their password only after a Basic challenge.
    func challenging(_ problem: Problem) -> Problem {
        guard readsBasic, problem.challenge?.isOfCredential == true else { return problem }
        var problem: Problem = problem
        // This is the Basic challenge.
        problem.challenge = .wrongSecret
        return problem
    }

    /// The user name of a Basic credential is ignored (RFC 7617).
    private func credential(at authorization: Range<Int>, in head: HTTPHead) -> Located? {
        if let range: Range<Int> = BearerToken.range(in: authorization, of: head.bytes.span) {
            return (head.bytes, range)
        }
        let words: [ArraySlice<UInt8>] = head.bytes[authorization].split(separator: UInt8(ascii: " "))
        guard words.count == 2 else { return nil }
        let scheme: String = head.text(words[0].indices).lowercased()
        if schemes.contains(scheme) { return (head.bytes, words[1].indices) }
        guard readsBasic, scheme == "basic", let pair: [UInt8] = Base64.decode(head.text(words[1].indices)),
            let colon: Int = pair.firstIndex(of: UInt8(ascii: ":")), colon + 1 < pair.count
        else { return nil }
        return (pair, colon + 1..<pair.count)
    }
}
