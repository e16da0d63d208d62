import Instants

/// True time in the simulation, in microseconds since the start of the run. No member can read it.
typealias TrueTime = Int

extension Duration {
    var microseconds: Int { Int(nanosecondsClamped / 1_000) }
}

/// Holds future events in a binary heap. Events with the same time run in the order in which they were added.
final class EventQueue {
    private struct Key {
        let time: TrueTime
        let sequence: Int
        /// The position of the event's action in `actions`.
        let slot: Int

        func precedes(_ other: Key) -> Bool { time == other.time ? sequence < other.sequence : time < other.time }
    }

    private(set) var now: TrueTime = 0
    private var heap: [Key] = []
    private var actions: [(() -> Void)?] = []
    private var freeSlots: [Int] = []
    private var sequence = 0

    func schedule(after delay: Duration, _ action: @escaping () -> Void) {
        schedule(at: now + delay.microseconds, action)
    }

    func schedule(at time: TrueTime, _ action: @escaping () -> Void) {
        let slot = freeSlots.popLast() ?? actions.count
        if slot == actions.count { actions.append(action) } else { actions[slot] = action }
        sequence += 1
        heap.append(Key(time: max(time, now), sequence: sequence, slot: slot))
        var child = heap.count - 1
        while child > 0, heap[child].precedes(heap[(child - 1) / 2]) {
            heap.swapAt(child, (child - 1) / 2)
            child = (child - 1) / 2
        }
    }

    /// Runs the next event. If none is due by `limit`, it advances the time to `limit` and returns false.
    func runNext(until limit: TrueTime) -> Bool {
        guard let first = heap.first, first.time <= limit else {
            now = limit
            return false
        }
        removeFirst()
        now = first.time
        let action = actions[first.slot].take()
        freeSlots.append(first.slot)
        action?()
        return true
    }

    private func removeFirst() {
        heap.swapAt(0, heap.count - 1)
        heap.removeLast()
        var parent = 0
        while 2 * parent + 1 < heap.count {
            var child = 2 * parent + 1
            if child + 1 < heap.count, heap[child + 1].precedes(heap[child]) { child += 1 }
            guard heap[child].precedes(heap[parent]) else { return }
            heap.swapAt(parent, child)
            parent = child
        }
    }
}
