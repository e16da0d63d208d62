import Bodies
import HashTreeCollections
import TrustStore

extension Body<LastUseFields> {
    /// - Parameter use: nil if the cluster does not track use.
    init(_ use: LastUse?) {
        self.init()
        self.lastUsedOn = use?.day?.description
        self.useTrackedSince = use?.trackedSince.description
    }
}

extension Body<ClientUseFields> {
    init(ofClient use: LastUse?) {
        self.init()
        self.current = Body<LastUseFields>(use)
        self.previousSecretLastUsedOn = use?.previousSecretDay?.description
    }

    /// For an item of a list with several kinds of items. Other kinds than the three tracked ones get no fields.
    init(ofKind kind: String, id: String, in state: TrustState) {
        self.init()
        let tracking: UseTracking? = UseTracking(state)
        switch kind {
        case "token": self.current = Body<LastUseFields>(state.namedTokens[id].flatMap { tracking?.lastUse(of: $0) })
        case "certificate":
            self.current = Body<LastUseFields>(state.certificates[id].flatMap { tracking?.lastUse(of: $0) })
        case "client":
            self = Self(
                ofClient: (state.oauthClients[id] ?? state.oauthClient(withSubject: id)).flatMap {
                    tracking?.lastUse(of: $0)
                })
        default: break
        }
    }
}
