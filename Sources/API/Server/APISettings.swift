import Cluster
import Crypto
import SignIn
import Tokens

/// What the handlers of all loops have in common besides the member.
package struct APISettings: Sendable {
    /// The user this process runs as; it and root are administrators on the Unix socket.
    package var ownUserID: UInt32
    /// For callers without a credential, per source address and loop.
    package var strangers: RequestRateLimit.Settings
    package var console = ConsoleSource.embedded
    /// Nil without a cluster secret.
    var bootstrap: BootstrapAdmission?
    /// See `MemberOptions`.
    var mayCreateCluster: Bool = true

    let counters = RequestCounters()
    var catchUp: CatchUp = CatchUp()
    let keySets = KeySetCache()
    let expiries = ExpiryCache()
    let clusterList: ClusterListCache = ClusterListCache()
    var shutdown = ShutdownState()
    let handshakeFailures = HandshakeFailures()
    let repeatedFailures: RepeatedFailures = RepeatedFailures()
    let history = History()
    let memory: MemoryTrimmer = MemoryTrimmer()
    let providers = ProviderConnections()
    let events: EventHub
    let signatures: SharedSignatureCache

    package init(ownUserID: UInt32, events: EventHub = EventHub(), signatureCacheMebibytes: Int = SharedSignatureCache.mebibytesDefault) {
        signatures = SharedSignatureCache(bytesMax: signatureCacheMebibytes << 20, salt: SecureRandom.bytes(SharedSignatureCache.saltByteCount))
        self.ownUserID = ownUserID
        self.events = events
        // 200 signature checks a second are about one hundredth of a core.
        strangers = RequestRateLimit.Settings(perSecond: 200, burst: 400, sourcesMax: 4096)
    }
}
