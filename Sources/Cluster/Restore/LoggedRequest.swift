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

    /// The entries of a mistake.
    struct Extent {
        var last: LogIndex
        /// The entries of other requests that were logged before `last`.
        var interleaved: Set<LogIndex> = []
    }

    /// The request that begins at `first`.
    static func extent(beginningAt first: LogIndex, in entries: ArraySlice<Entry>, after state: TrustState) -> Extent {
        var extent = Extent(last: first)
        var request: LoggedRequest?
        var others: [LogIndex] = []
        for (index, command) in changes(in: entries) where index >= first {
            guard request != nil else {
                request = LoggedRequest(command, after: state)
                continue
            }
            switch request?.take(command) {
            case .part:
                extent.last = index
                extent.interleaved.formUnion(others)
                others = []
            case .possiblePart: continue
            case .interleaved: others.append(index)
            case .other, nil: return extent
            }
        }
        return extent
    }

    /// Everything that the caller of the first change has done, up to `last`.
    static func extent(through last: LogIndex, in entries: ArraySlice<Entry>) -> Extent {
        let changes = changes(in: entries.prefix { $0.index <= last })
        let caller: String? = changes.first?.command.actor.id
        return Extent(last: last, interleaved: Set(changes.filter { $0.command.actor.id != caller }.map(\.index)))
    }

    private static func changes(in entries: ArraySlice<Entry>) -> some Collection<(index: LogIndex, command: Command)> {
        entries.lazy.compactMap { entry in
            guard entry.kind == .command, let command = try? Command(decoding: entry.payload),
                EntrySignificance.of(command, at: entry.index.rawValue).isChange
            else { return nil }
            return (entry.index, command)
        }
    }

    private enum Relation {
        case part, other
        /// It is dropped too if another part follows.
        case possiblePart
        /// It belongs to another request, and a further part can follow.
        case interleaved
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
        if link != nil { return .interleaved }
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
