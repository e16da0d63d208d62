#if Hummingbird
    import HTTPTypes
    import Hummingbird

    /// Stops writing when its task is cancelled, even if the body that calls it ignores cancellation.
    ///
    /// It is safe to send, because only the task that runs the body uses it, while the original owner waits for that task.
    struct CancellableWriter: ResponseBodyWriter, @unchecked Sendable {
        private var writer: any ResponseBodyWriter

        init(_ writer: any ResponseBodyWriter) { self.writer = writer }

        @concurrent mutating func write(_ buffer: ByteBuffer) async throws {
            try Task.checkCancellation()
            try await writer.write(buffer)
        }

        /// Many sequences end normally when they are cancelled. Their response must not look complete.
        @concurrent consuming func finish(_ trailingHeaders: HTTPFields?) async throws {
            try Task.checkCancellation()
            try await writer.finish(trailingHeaders)
        }
    }
#endif
