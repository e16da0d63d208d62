/// Carries a value that belongs to one loop through code that runs elsewhere.
///
/// Safe to send: every access to `value` first traps unless it runs on `loop`'s thread, and the
/// value is released there as well.
@usableFromInline package final class LoopBound<Value>: @unchecked Sendable {
    package let loop: EventLoop
    /// Nil only once `deinit` has handed it to the loop.
    @usableFromInline var stored: Value?

    /// May be made on any thread: `sending` proves that nothing else still reaches the value.
    package init(_ value: sending Value, on loop: EventLoop) {
        stored = value
        self.loop = loop
    }

    /// The value, when already on its loop and therefore not provably disconnected from it.
    package init(confined value: Value, on loop: EventLoop) {
        loop.preconditionOnLoop()
        stored = value
        self.loop = loop
    }

    /// For a `deinit` off the loop, which owns the last reference to `value` and only passes it on.
    init(unchecked value: Value, on loop: EventLoop) {
        stored = value
        self.loop = loop
    }

    /// Inlined, since code for any `Value` would look its type up at each access.
    @inlinable package var value: Value {
        get {
            preconditionOnLoop()
            guard let stored else { preconditionFailure("read after its end") }
            return stored
        }
        set {
            preconditionOnLoop()
            stored = newValue
        }
    }

    @usableFromInline func preconditionOnLoop() { loop.preconditionOnLoop() }

    deinit {
        if loop.isCurrent { return }
        // The last reference may die on any thread; what it guards must not.
        let released = Released()
        // Moved, not copied: the loop may be done before this thread is.
        swap(&released.value, &stored)
        loop.execute { released.value = nil }
    }

    /// Safe to send: nothing reads `value`; it exists to be dropped on the loop.
    private final class Released: @unchecked Sendable {
        var value: Value?
    }
}
