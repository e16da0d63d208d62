import Bodies
import Crypto
import Intake
import Tokens
import TrustStore

/// The query parameters that narrow the lists of tokens, certificates and OAuth clients.
struct CredentialFilter: Sendable {
    enum Parameter: String, CaseIterable {
        case subject, name, scope, status, role
        case expiresBefore = "expires_before"
        case lastFour = "last_four"
        case unusedSince = "unused_since"

        static let ofTokens: [Parameter] = [
            .subject, .scope, .expiresBefore, .unusedSince, .lastFour, .status, .role, .name,
        ]
        static let ofCertificates: [Parameter] = [.expiresBefore, .unusedSince]
        static let ofClients: [Parameter] = [.name, .scope, .unusedSince]

        var document: EndpointDocument.Parameter { EndpointDocument.Parameter(name: rawValue, summary: summary) }

        private var summary: String {
            switch self {
            case .subject: "Return only tokens with exactly this subject."
            case .lastFour: "Return only API keys that have a secret with these last four characters."
            case .name: "Return only items with exactly this name."
            case .status: "Return only tokens with this status: \(TokenStatus.namesText)."
            case .role: "Return only tokens that belong to the role with this name."
            case .scope: "Return only items that grant this scope. For example, admin also grants read."
            case .expiresBefore:
                "Return only items that expire before this time: an RFC 3339 time, a UTC date, Unix seconds, or a duration from now such as 30d."
            case .unusedSince:
                "Return only items that have not been used on this UTC day (YYYY-MM-DD) or later. Items that have been tracked only since a later day are omitted. The status is 409 if the cluster does not track use."
            }
        }
    }

    private let values: [Parameter: String]
    private let expiresBefore: Int64?
    private let unusedSince: UTCDay?
    private let status: TokenStatus?
    private let tracking: UseTracking?
    /// The ID of the role that `role` names, or no ID if there is no such role. Nil without the parameter.
    let roleIDs: [String]?

    /// A filter that cannot be applied is rejected, because the caller may go on to revoke everything in the list.
    init(_ query: QueryParameters, supporting supported: [Parameter], state: TrustState, now: Int64) throws(Problem) {
        var values: [Parameter: String] = [:]
        for parameter in Parameter.allCases where query.isGiven(parameter.rawValue) {
            guard supported.contains(parameter) else {
                throw .badRequest("query parameter \(parameter.rawValue) is not supported by this list")
            }
            guard let value: String = try query.value(parameter.rawValue) else {
                throw .badRequest("query parameter \(parameter.rawValue) must not be empty")
            }
            values[parameter] = value
        }
        self.values = values
        expiresBefore = try values[.expiresBefore].map { (text) throws(Problem) in try Self.time(text, now: now) }
        unusedSince = try values[.unusedSince].map { (text) throws(Problem) in try Self.day(text, in: state) }
        status = try values[.status].map { (text) throws(Problem) in try Self.status(text) }
        tracking = UseTracking(state)
        roleIDs = values[.role].map { name in [state.role(named: name)?.id].compactMap(\.self) }
    }

    var subject: String? { values[.subject] }
    var lastFour: String? { values[.lastFour] }
    var name: String? { values[.name] }

    func admits(_ token: NamedTokenRecord, in view: TokenView, at now: Int64) -> Bool {
        matches(.subject, token.subject) && matches(.name, token.name) && hasRole(token) && grantsScope(token.scopes)
            && expiresInTime(token.expiresAt)
            && isUnused(tracking?.lastUse(of: token))
            && hasLastFour(token) && (status == nil || TokenStatus(of: token, in: view, at: now) == status)
    }

    func admits(_ client: OAuthClientRecord) -> Bool {
        matches(.name, client.name) && grantsScope(client.scopes) && isUnused(tracking?.lastUse(of: client))
    }

    /// Any filter omits the certificates of members, which the cluster manages automatically.
    func admits(_ certificate: CertificateDescription) -> Bool {
        guard case .entry(let record) = certificate.owner else { return values.isEmpty }
        return isUnused(tracking?.lastUse(of: record))
            && expiresInTime(CertificateEnd.seconds(ofDER: record.certificate) ?? .max)
    }

    // Each of the following checks passes if its parameter is absent.

    private func matches(_ parameter: Parameter, _ text: String) -> Bool {
        guard let wanted = values[parameter] else { return true }
        return wanted == text
    }

    private func grantsScope(_ scopes: [String]) -> Bool {
        guard let scope = values[.scope] else { return true }
        return ScopeSet(scopes).permits(scope)
    }

    private func expiresInTime(_ expiresAt: @autoclosure () -> Int64) -> Bool {
        guard let expiresBefore else { return true }
        return expiresAt() < expiresBefore
    }

    private func isUnused(_ use: LastUse?) -> Bool {
        guard let unusedSince else { return true }
        return use?.isUnused(since: unusedSince) == true
    }

    private func hasRole(_ token: NamedTokenRecord) -> Bool {
        guard let roleIDs else { return true }
        return roleIDs.contains { $0 == token.roleID }
    }

    private func hasLastFour(_ token: NamedTokenRecord) -> Bool {
        guard let lastFour else { return true }
        return token.apiKey?.hasSecret(endingIn: lastFour) == true
    }

    private static func status(_ text: String) throws(Problem) -> TokenStatus {
        guard let status = TokenStatus(rawValue: text) else {
            throw .badRequest("query parameter status must be one of \(TokenStatus.namesText)")
        }
        return status
    }

    private static func time(_ text: String, now: Int64) throws(Problem) -> Int64 {
        do throws(TimeText.Flaw) {
            return try TimeText.seconds(text, now: now, .future).lowerBound
        } catch {
            throw Problem(error, inQueryParameter: Parameter.expiresBefore.rawValue)
        }
    }

    private static func day(_ text: String, in state: TrustState) throws(Problem) -> UTCDay {
        guard let day = UTCDay(text) else {
            throw .badRequest("query parameter unused_since must be a date in the format YYYY-MM-DD")
        }
        guard state.tracksUse else {
            throw .conflict("the cluster does not track the use of credentials; set track_use=true to start tracking")
        }
        return day
    }
}
