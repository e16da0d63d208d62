import Instants

/// A bounded list of waiting callers, in order of arrival. Each has a deadline and a value that says what it waits for.
struct WaitList<Value> {
    struct Wait {
        let call: CallID
        var value: Value
        let deadline: MonotonicInstant
    }

    let limit: Int
    private(set) var waits: [Wait] = []

    init(limit: Int) { self.limit = limit }

    var isEmpty: Bool { waits.isEmpty }

    /// Returns false, and adds nothing, if the list is full.
    mutating func add(_ call: CallID, _ value: Value, deadline: MonotonicInstant) -> Bool {
        guard waits.count < limit else { return false }
        waits.append(Wait(call: call, value: value, deadline: deadline))
        return true
    }

    /// Removes and returns the matching waits. The owner must answer each of them.
    mutating func remove(where isOver: (Wait) -> Bool) -> [Wait] {
        let removed = waits.filter(isOver)
        if !removed.isEmpty { waits.removeAll(where: isOver) }
        return removed
    }

    mutating func removeExpired(at now: MonotonicInstant) -> [Wait] { remove { $0.deadline <= now } }

    mutating func removeAll() -> [Wait] { exchange(&waits, with: []) }

    mutating func updateValues(_ update: (inout Value) -> Void) {
        for position in waits.indices { update(&waits[position].value) }
    }

    /// Answers the call with `cancelled` if it is in this list.
    mutating func cancel(_ call: CallID, _ effects: inout Effects) {
        for wait in remove(where: { $0.call == call }) { effects.fail(wait.call, .cancelled) }
    }

    mutating func failAll(with error: ProposeError, _ effects: inout Effects) {
        for wait in removeAll() { effects.fail(wait.call, error) }
    }
}
