import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// The items and warnings in the responses of the access routes.
enum AccessReport {
    static let itemsMax = 1_000

    /// If not all items fit, working ones come first. Among those, tokens come last, because there can be very many.
    static func json(of items: [AccessItem], in state: TrustState) -> JSON {
        var working = items.filter { $0.standing == .works }
        if working.count > itemsMax {
            working = working.filter { $0.kind != .token } + working.filter { $0.kind == .token }
        }
        let ordered = working + items.filter { $0.standing != .works }
        return .array(ordered.prefix(itemsMax).map { json(of: $0, in: state) })
    }

    static let itemSchema: Schema = .component(
        "AccessItem", "A stored credential, or another item that grants access.",
        [
            .required("kind", .values(AccessItem.Kind.allCases.map(\.rawValue))),
            .required("id", .string), .required("name", .string), .optional("subject", .string),
            .optional("scopes", .strings),
            .required("state", .values(["works", "revoked", "expired"])),
            .required("own", .boolean, "True if the item belongs to the owner, and false if it is a descendant."),
            .required("created_at", .time), .required("created_by", .string),
            .required("created_by_name", .nullable(.string)),
            .required("expires_at", .nullable(.time)),
        ] + LastUseFields.clientProperties)

    private static func json(of item: AccessItem, in state: TrustState) -> JSON {
        var object: JSONObject = [
            "kind": .string(item.kind.rawValue), "id": .string(item.id), "name": .string(item.name),
        ]
        object["subject"] = item.subject.map(JSON.string)
        object["scopes"] = item.scopes.map(JSON.strings)
        object["state"] = .string(item.standing.rawValue)
        object["own"] = .bool(!item.isMade)
        object["created_at"] = .string(RFC3339.text(item.createdAt))
        object["created_by"] = .string(item.createdBy)
        object["created_by_name"] = state.certificates[item.createdBy].map { .string($0.name) } ?? .null
        object["expires_at"] = item.expiresAt.map { .string(RFC3339.text($0)) } ?? .null
        LastUseFields.add(ofKind: item.kind.rawValue, id: item.id, in: state, to: &object)
        return .object(object)
    }

    /// Nil if every token that can still be valid, and that was issued at `since` or later, has a trace.
    static func untracedWarning(since: Int64, in view: TokenView, at now: Int64) -> String? {
        guard let until = view.untracedTokensIssuedUntil(at: now), since <= until else { return nil }
        guard until != .max else {
            return
                "Some members still run a version before 0.3.0, so unnamed tokens cannot be revoked by their issuer. Upgrade all members and revoke again, or revoke all tokens with `credence revoke everything --before now`."
        }
        let time = RFC3339.text(until)
        return
            "Unnamed tokens issued until \(time) by a version before 0.3.0 have no trace of their issuer and stay valid. `credence revoke everything --before \(time)` revokes them, together with all other tokens of that age."
    }

    static func unknownHolderWarning(_ holder: String) -> String {
        "No stored credential belongs to \(QuotedText.quoted(holder)), so only tokens with exactly this subject are revoked. Check the spelling. To revoke a certificate that a trusted CA issued, give its full fingerprint."
    }

    static let sharedItemsWarning =
        "Trusted CAs, issuers, roles, imported keys or members that the owner added are still active, because others may depend on them. Each of them can give access. Review them, and remove them with `credence authority remove`, `credence issuer remove`, `credence role remove`, `credence key remove` or `credence cluster remove`."
}
