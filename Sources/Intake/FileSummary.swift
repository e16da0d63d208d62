import Crypto

/// Identifies a file in an archive, without keeping its content.
package struct FileSummary: Sendable, Equatable {
    /// How many bytes `start` has at most.
    package static let startBytesMax: Int = 256

    /// A tar archive may omit the directories of a long path here.
    package let path: String
    /// Unix seconds.
    package let modifiedAt: Int64
    package let byteCount: UInt64
    /// The first bytes, which show the format.
    package let start: [UInt8]
    package let sha256: [UInt8]

    package struct Builder: ~Copyable {
        private var hash = SHA256Stream()
        private var byteCount: UInt64 = 0
        private var start: [UInt8] = []

        package init() {}

        package mutating func add(_ bytes: ArraySlice<UInt8>) {
            hash.update(bytes)
            byteCount += UInt64(bytes.count)
            start += bytes.prefix(FileSummary.startBytesMax - start.count)
        }

        /// Returns the summary, and begins the next file.
        package mutating func finish(path: String, modifiedAt: Int64) -> FileSummary {
            let digest: InlineArray<32, UInt8> = hash.finalizeAndRestart()
            let summary = FileSummary(
                path: path, modifiedAt: modifiedAt, byteCount: byteCount, start: start,
                sha256: digest.indices.map { digest[$0] })
            byteCount = 0
            start = []
            return summary
        }
    }
}
