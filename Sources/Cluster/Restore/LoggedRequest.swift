import HashTreeCollections
import Raft
import TrustStore

/// Finds the entries that one command has written. From feature level 8, those of one request share `Actor.request`.
///
/// For older entries, it guesses from the steps of `AccessRevocation`. The revocations of an owner and of its certificates share a group. The group of its descendants extends that ID.
struct LoggedRequest {
    /// A longer pause between two batches means that they belong to different lists.
    private static let batchGapMillisecondsMax: Int64 = 2_000

    private let actor: String
    private var link: String?
    /// The state before the request.
    private let state: TrustState
    /// The latest entry, if it is a full batch of a list of tokens.
    private var fullBatch: Command?
    private var group: String?
    /// True after a revocation without a group, such as that of a token. That of its descendants has a group of its own.
    private var mayOpenGroup: Bool
    /// The revoked subjects. One of them may be the ID or the name of an OAuth client, which the request also removes.
    private var subjects: Set<String> = []

    static func lastEntry(beginningAt first: LogIndex, in entries: ArraySlice<Entry>, after state: TrustState)
        -> LogIndex
    {
        var last: LogIndex = first
        var request: LoggedRequest?
        for entry in entries where entry.index >= first && entry.kind == .command {
            guard let command = try? Command(decoding: entry.payload),
                EntrySignificance.of(command, at: entry.index.rawValue).isChange
            else { continue }
            guard request != nil else {
                request = LoggedRequest(command, after: state)
                continue
            }
            switch request?.take(command) {
            case .part: last = entry.index
            case .possiblePart: continue
            case .other, nil: return last
            }
        }
        return last
    }

    private enum Relation {
        case part, other
        /// It is dropped too if another part follows.
        case possiblePart
    }

    private init(_ first: Command, after state: TrustState) {
        self.state = state
        fullBatch = Self.isFullBatch(first.change) ? first : nil
        actor = first.actor.id
        link = first.actor.request
        group = Self.group(of: first.change)
        mayOpenGroup = group == nil && (first.change is Revoke || first.change is RevokeToken)
        noteSubject(of: first.change)
    }

    private mutating func take(_ command: Command) -> Relation {
        let change: any Change = command.change
        let isLinked: Bool = link != nil && command.actor.request == link
        // The CLI divides a very long list among several requests.
        if isLinked || (command.actor.id == actor && continuesList(command)) {
            link = command.actor.request
            fullBatch = Self.isFullBatch(change) ? command : nil
            return .part
        }
        if link != nil {
            // Everything up to the last part is dropped, so another request's revocation ends the search.
            return command.mayRemoveAccess || change is BeginRevocationList ? .other : .possiblePart
        }
        guard command.actor.id == actor else { return .other }
        if mayOpenGroup, change is RevokeDescendants { group = Self.group(of: change) }
        mayOpenGroup = false
        if let removal = change as? RemoveOAuthClient, isRevoked(client: removal.id) { return .part }
        guard let group else { return .other }
        guard let id: String = Self.group(of: change) else { return Self.endsItems(change) ? .possiblePart : .other }
        guard id.hasPrefix(group) else { return .other }
        noteSubject(of: change)
        return .part
    }

    private mutating func noteSubject(of change: any Change) {
        if case .subject(let name, _)? = (change as? Revoke)?.target { subjects.insert(name) }
    }

    private func continuesList(_ command: Command) -> Bool {
        guard let fullBatch, let next = command.change as? RevokeTokens else { return false }
        let gap: Int64 = command.stampedAtMilliseconds - fullBatch.stampedAtMilliseconds
        return gap <= Self.batchGapMillisecondsMax && next.reason == (fullBatch.change as? RevokeTokens)?.reason
    }

    private func isRevoked(client id: String) -> Bool {
        subjects.contains(id) || state.oauthClients[id].map { subjects.contains($0.name) } == true
    }

    private static func isFullBatch(_ change: any Change) -> Bool {
        (change as? RevokeTokens)?.tokens.count == RevokeTokens.countMax
    }

    private static func group(of change: any Change) -> String? {
        ((change as? Revoke)?.group ?? (change as? RevokeDescendants)?.group)?.id
    }

    private static func endsItems(_ change: any Change) -> Bool {
        change is RevokeTokens || change is RemoveOAuthClient || change is RemoveAddToken || change is RemoveJoinToken
    }
}
