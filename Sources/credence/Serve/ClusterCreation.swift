import Commands

/// The values of `--create-cluster`: when an empty data directory may become a new cluster.
enum ClusterCreation: Equatable {
    case never
    /// The default: unless the member's options name an address at which a cluster is running.
    case ifNoneIsRunning
    case always

    static let option: String = "create-cluster"

    init(_ text: String?) throws(CommandFailure) {
        switch try ServeSettings.flag(Self.option, text) {
        case nil: self = .ifNoneIsRunning
        case true?: self = .always
        case false?: self = .never
        }
    }
}
