internal import Intake
package import TrustStore

/// Resolves a list of token IDs in which some entries may be the hashes or names of stored tokens. It uses only indexes.
package struct TokenList: Sendable {
    /// The IDs to revoke. They begin with one for each entry, in the same order.
    package private(set) var ids: [String] = []
    /// The positions of the entries that identify several tokens that have not ended, or an owner. Those tokens stay valid.
    package private(set) var ambiguous: [Int] = []

    /// The length of the token IDs that Credence assigns.
    private static let assignedIDLength: Int = 22

    /// - Parameter roles: the caller's roles, or nil for an administrator.
    package init(_ entries: [String], in view: TokenView, at now: Int64, roles: [RoleRecord]?) {
        func isVisible(_ record: NamedTokenRecord) -> Bool {
            Resolver.isVisible(view.item(of: record), to: roles, in: view.state)
        }
        // The entries that resolved to a stored token, and that are also revoked exactly as they were given.
        var literalIDs: [String] = []
        ids = entries
        for (position, text) in entries.enumerated() where Self.needsResolving(text, in: view.state) {
            let found: [NamedTokenRecord] = Resolver.storedTokens(text, in: view, at: now, where: isVisible)
            if found.count == 1 {
                ids[position] = found[0].id
                // The text can also be the ID of a token that was signed elsewhere. A role cannot revoke such a token by its ID.
                if roles == nil, found[0].id != text, Self.isValidTokenID(text) { literalIDs.append(text) }
            }
            let identifiedTokens = [AnySequence(found), view.state.tokens(ofSubject: text)].joined()
            let leavesOtherTokens: Bool = identifiedTokens.contains {
                $0.id != ids[position] && isVisible($0) && !view.standing(of: $0, at: now).hasEnded
            }
            if leavesOtherTokens { ambiguous.append(position) }
        }
        ids += literalIDs
    }

    /// False for an entry that can only be used as the ID that it is.
    private static func needsResolving(_ text: String, in state: TrustState) -> Bool {
        // Users choose names, so a name never takes the place of an ID that Credence assigned.
        let isAssignedID = text.utf8.count == assignedIDLength && TokenIDText.isStandard(text)
        if isAssignedID { return false }
        return state.mayHaveTokens(withNameOrSubject: text) || Identifier.token(for: text, in: state) != nil
    }

    private static func isValidTokenID(_ text: String) -> Bool {
        (try? RevokeToken(tokenID: text, expiresAt: nil, reason: nil).check()) != nil
    }
}
