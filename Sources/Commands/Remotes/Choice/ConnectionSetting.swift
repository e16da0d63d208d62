/// Anything that can select a cluster, or the credential for it. The raw value is its name in messages.
enum ConnectionSetting: String, CaseIterable {
    case remoteFlag = "--remote"
    case addressFlag = "--address"
    case dataFlag = "--data"
    case fingerprintFlag = "--fingerprint"
    case caFlag = "--ca"
    case tokenFlag = "--token"
    case certificateFlag = "--cert"

    case addressVariable = "CREDENCE_ADDRESS"
    case remoteVariable = "CREDENCE_REMOTE"
    case apiInfoVariable = "CREDENCE_API_INFO"
    case dataVariable = "CREDENCE_DATA"
    case forestVariable = "FULLNODE_API_INFO"
    case fingerprintVariable = "CREDENCE_FINGERPRINT"
    case tokenVariable = "CREDENCE_TOKEN"

    case defaultDirectory = "the default data directory"
    case defaultRemote = "the default remote"
    case signIn = "your sign-in"
    case savedToken = "the token saved with the remote"
    case savedCertificate = "the client certificate saved with the remote"
    case socketUser = "your user ID on the Unix socket"

    static let variables: [ConnectionSetting] = [
        .addressVariable, .remoteVariable, .apiInfoVariable, .dataVariable, .forestVariable, .fingerprintVariable,
        .tokenVariable,
    ]

    /// In the order of their precedence. `FULLNODE_API_INFO` belongs to another program, so it may be empty.
    static let destinationVariables: [ConnectionSetting] = [
        .addressVariable, .remoteVariable, .apiInfoVariable, .dataVariable,
    ]

    var isFlag: Bool { rawValue.hasPrefix("--") }

    /// The flag that selects the same destination when it gets this setting's value.
    var destinationFlag: ConnectionSetting? {
        switch self {
        case .remoteFlag, .remoteVariable: .remoteFlag
        case .addressFlag, .addressVariable: .addressFlag
        case .dataFlag, .dataVariable: .dataFlag
        default: nil
        }
    }
}

/// A setting that has no effect on a command, because another one takes precedence.
struct IgnoredSetting: Hashable {
    static let defaultRemoteForVariable: IgnoredSetting = IgnoredSetting(
        setting: .defaultRemote, winner: .remoteVariable)

    let setting: ConnectionSetting
    let winner: ConnectionSetting
}

/// What `ConnectionChoice` may ask about the user's files. A file is read only if the choice depends on it, so a
/// damaged one does not stop the commands that do not use it.
struct ConnectionFiles {
    var defaultDataDirectory: String
    /// Returns the subdirectory or parent that has the member, as `DataDirectory.occupied` does.
    var occupiedDirectory: (String) -> String
    var holdsMember: (_ directory: String) -> Bool
    var exists: (_ path: String) -> Bool
    /// Whether this user is root, or runs the member that listens on the socket.
    var isAdministrator: (_ socketPath: String) -> Bool
    var defaultRemote: () throws(CommandFailure) -> String?
    var remote: (_ name: String) throws(CommandFailure) -> RemoteStore.Entry
    var signIn: (Destination) throws(CommandFailure) -> SignedIn?
}
