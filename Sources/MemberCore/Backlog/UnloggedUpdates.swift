package import Raft

/// Holds updates of the state file until their entries are in the log on disk. A member cannot start from a state that
/// is ahead of its log. Only a verifier applies entries that early, and `WriteBacklog` limits them.
package struct UnloggedUpdates<Update> {
    /// Oldest first.
    private var held: [(update: Update, index: LogIndex)] = []

    package init() {}

    /// - Parameter index: The last entry that the update contains.
    package mutating func add(_ update: Update, through index: LogIndex) { held.append((update, index)) }

    /// Removes and returns the updates that may be stored once the log on disk ends at this index.
    package mutating func take(loggedThrough last: LogIndex) -> [Update] {
        // A key path to a generic value would be instantiated for each call, which costs more than the rest.
        let logged: [Update] = held.prefix { $0.index <= last }.map { $0.update }
        held.removeFirst(logged.count)
        return logged
    }
}
