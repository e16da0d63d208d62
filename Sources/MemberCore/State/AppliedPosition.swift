package import Raft
import TrustStore

/// The last applied entry, with the voters and the digest at that entry.
package struct AppliedPosition: Equatable, Sendable {
    package var position: LogPosition
    package var digest: AppliedDigest
    package var configuration: Configuration

    package init(position: LogPosition, digest: AppliedDigest, configuration: Configuration) {
        self.position = position
        self.digest = digest
        self.configuration = configuration
    }

    package var index: LogIndex { position.index }
}
