package import Cluster
import Tokens

/// What `credence serve` was told, checked.
package struct ServerOptions: Sendable {
    package var member: MemberOptions
    /// `HOST:PORT`; the host may be a name.
    package var listen: String
    /// A clear-text listener on 127.0.0.1 and ::1, for a proxy on this machine.
    package var loopbackPort: UInt16?
    /// One request loop per core.
    package var requestLoops: Int
    package var ownUserID: UInt32
    package var listener = ListenerOptions()
    package var console = ConsoleSource.embedded
    package var signatureCacheMebibytes: Int = SharedSignatureCache.mebibytesDefault
    /// With a secret, an empty data directory creates or joins a cluster as the listed peers decide (`ClusterFormation`).
    package var clusterSecret: ClusterSecret?
    /// How long such a member waits for its peers. Nil means indefinitely.
    package var peerWaitMax: Duration?

    package init(member: MemberOptions, listen: String, loopbackPort: UInt16?, requestLoops: Int, ownUserID: UInt32) {
        self.member = member
        self.listen = listen
        self.loopbackPort = loopbackPort
        self.requestLoops = max(1, requestLoops)
        self.ownUserID = ownUserID
    }
}
