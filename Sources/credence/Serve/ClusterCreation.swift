import Commands

/// The values of `--create-cluster`: when an empty data directory may become a new cluster.
enum ClusterCreation: Equatable {
    case never
    /// Unless the member's options name an address at which a cluster is running.
    case ifNoneIsRunning
    case always

    static let option: String = "create-cluster"

    init(_ text: String?) throws(CommandFailure) {
        guard text?.lowercased() != "always" else {
            self = .always
            return
        }
        do throws(CommandFailure) {
            self = try ServeSettings.flag(Self.option, text) == false ? .never : .ifNoneIsRunning
        } catch {
            throw .usage("--create-cluster must be true, false or always")
        }
    }
}
