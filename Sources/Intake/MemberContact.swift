/// The names that a member and its clients must agree on before the first request.
package enum MemberContact {
    /// A client that offers this ALPN protocol gets HTTP/1.1 with the member certificate instead of the server
    /// certificate. It can then authenticate the member with the cluster CA, even if the operator has installed a
    /// server certificate from another CA.
    package static let clusterCAMarker: String = "credence-cluster-ca"
    /// The ALPN protocols of a client that knows the cluster CA.
    package static let clusterCAProtocols: [String] = [clusterCAMarker, "http/1.1"]

    /// The Unix socket of the member that uses this data directory.
    package static func socketPath(dataDirectory: String) -> String {
        dataDirectory.hasSuffix("/") ? "\(dataDirectory)credence.sock" : "\(dataDirectory)/credence.sock"
    }
}
