import Bodies
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// The items and warnings in the responses of the access routes.
enum AccessReport {
    static let itemsMax = 1_000

    /// Items that have ended come last. If not all of the others fit, their tokens follow the other kinds, because there
    /// can be very many.
    static func list(_ items: [AccessItem], in state: TrustState) -> [Body<AccessItemFields>] {
        var remaining: [AccessItem] = items.filter { !$0.standing.hasEnded }
        if remaining.count > itemsMax {
            let tokens: [AccessItem] = remaining.filter { $0.kind == .token }
            remaining.removeAll { $0.kind == .token }
            remaining += tokens.filter { $0.standing == .works }
            remaining += tokens.filter { $0.standing != .works }
        }
        let ordered: [AccessItem] = remaining + items.filter(\.standing.hasEnded)
        return ordered.prefix(itemsMax).map { describe($0, in: state) }
    }

    private static func describe(_ item: AccessItem, in state: TrustState) -> Body<AccessItemFields> {
        Body {
            $0.kind = item.kind.rawValue
            $0.id = item.kind == .oauthClient ? state.oauthClients[item.id]?.subject ?? item.id : item.id
            $0.name = item.name
            $0.subject = item.subject
            $0.scopes = item.scopes
            $0.state = item.standing == .works ? "works" : TokenStatus(item.standing).rawValue
            $0.own = !item.isMade
            $0.createdAt = item.createdAt
            $0.createdBy = item.createdBy
            $0.createdByName = state.name(ofActor: item.createdBy)
            $0.expiresAt = item.expiresAt
            $0.use = Body<ClientUseFields>(ofKind: item.kind.rawValue, id: item.id, in: state)
            $0.blockedBy = item.standing.obstacle?.rawValue
        }
    }

    /// Nil if every token that can still be valid, and that was issued at `since` or later, has a trace.
    static func untracedWarning(since: Int64, in view: TokenView, at now: Int64) -> String? {
        guard let until = view.untracedTokensIssuedUntil(at: now), since <= until else { return nil }
        let time = RFC3339.text(until)
        return
            "Unnamed tokens issued until \(time) by a version before 0.3.0 have no trace of their issuer and stay valid. `credence revoke everything --before \(time)` revokes them, together with all other tokens of that age."
    }

    static func unknownHolderWarning(_ holder: String) -> String {
        "No stored credential belongs to \(QuotedText.quoted(holder)), so only tokens with exactly this subject are revoked. Check the spelling. To revoke a certificate that a trusted CA issued, give its full fingerprint."
    }

    static let unstoredAdministratorsWarning: String =
        "On the machine of a member, root and the member's own user are administrators too. So is anyone with a signing key that was imported."

    static let sharedItemsWarning =
        "Trusted CAs, issuers, roles, imported keys or members that the owner added are still active, because others may depend on them. Each of them can give access. Review them, and remove them with `credence authority remove`, `credence issuer remove`, `credence role remove`, `credence key remove` or `credence cluster remove`."
}
