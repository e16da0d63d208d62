import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// One page of `GET /1.0/tokens`.
struct TokenListing: Sendable {
    private let exchange: Exchange
    private let view: TokenView
    private let now: Int64
    private let page: Page
    private let previous: NamedTokenRecord?
    private let isNewestFirst: Bool
    private let nameOrID: String?
    private let filter: CredentialFilter
    private let visible: VisibleRoles
    /// The roles that `issuing_for` selects. Nil without that parameter.
    private let namespaces: Set<String?>?

    init(_ exchange: Exchange) throws(Problem) {
        let view: TokenView = exchange.view.tokens
        self.exchange = exchange
        self.view = view
        now = exchange.member.time.roughSeconds
        page = try Page(exchange.query)
        previous = try page.previous { view.state.namedTokens[$0] }
        nameOrID = try exchange.query.value("name_or_id")
        isNewestFirst = try Page.isNewestFirst(exchange.query)
        guard !isNewestFirst || nameOrID == nil else {
            throw .badRequest("query parameter name_or_id cannot be combined with order=newest")
        }
        filter = try CredentialFilter(
            exchange.query, supporting: CredentialFilter.Parameter.ofTokens, state: view.state, now: now)
        // A caller with only a role must not learn which other roles exist.
        if filter.roleIDs?.isEmpty == true, exchange.caller.holds(.read) {
            throw .badRequest("query parameter role names no role; see `credence role list`")
        }
        visible = TokenEndpoints.visibleRoles(exchange)
        namespaces = try exchange.query.value("issuing_for").map(RoleTokenAccess(exchange: exchange).namespaces)
    }

    func respond() async throws(Problem) -> Answer {
        try await exchange.list(
            limit: page.limit, of: { candidates }, where: isListed,
            as: { TokenEndpoints.describe($0, in: view, at: now).json })
    }

    private func isListed(_ token: NamedTokenRecord) -> Bool {
        guard visible.includes(token.roleID), namespaces?.contains(token.roleID) ?? true else { return false }
        return filter.admits(token, in: view, at: now)
    }

    /// The tokens after `previous`, from the most selective index that the request allows.
    private var candidates: AnySequence<NamedTokenRecord> {
        let state: TrustState = view.state
        if let nameOrID {
            guard exchange.query.isGiven("resolve", as: "true") else {
                return state.tokens(withNameOrID: nameOrID, after: previous)
            }
            let resolved = RoleTokenAccess(exchange: exchange).storedTokens(identifiedBy: nameOrID, where: isListed)
            guard let previous else { return AnySequence(resolved) }
            return AnySequence(resolved.filter { (previous.createdAt, previous.id) < ($0.createdAt, $0.id) })
        }
        if let subject: String = filter.subject {
            return state.tokens(ofSubject: subject, after: previous, newestFirst: isNewestFirst)
        }
        if let lastFour: String = filter.lastFour {
            return state.apiKeys(endingIn: lastFour, after: previous, newestFirst: isNewestFirst)
        }
        if let name: String = filter.name, !isNewestFirst { return state.tokens(withNameOrID: name, after: previous) }
        if let roleIDs: [String] = filter.roleIDs ?? visible.ids.map(Array.init) {
            return state.tokens(issuedThrough: roleIDs, after: previous, newestFirst: isNewestFirst)
        }
        return state.tokensByCreation(after: previous, newestFirst: isNewestFirst)
    }
}
