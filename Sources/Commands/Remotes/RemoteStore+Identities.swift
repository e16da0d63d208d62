import EventLoop
import TLS

/// All remotes share one client certificate. A remote has its own only if its cluster no longer accepts that one.
extension RemoteStore {
    /// Nil if the remote uses the shared certificate.
    func ownIdentityPath(of name: String) -> String? {
        let own: String = path(of: name, extension: "pem")
        return PrivateFile.exists(own) ? own : nil
    }

    func identity(for name: String) throws(CommandFailure) -> TLSIdentity? {
        guard let own: String = ownIdentityPath(of: name) else { return try identity() }
        return try ClientIdentity.read(certificate: own, key: own)
    }

    func makeIdentity(for name: String) async throws(CommandFailure) -> TLSIdentity {
        if let identity: TLSIdentity = try identity(for: name) { return identity }
        return try await locked(makeIdentity)
    }

    /// - Returns: The path of the file, which has the certificate and its key.
    func save(_ identity: TLSIdentity, for name: String) throws(CommandFailure) -> String {
        let own: String = path(of: name, extension: "pem")
        try write(Array((identity.certificatePEM + identity.keyPEM).utf8), to: own)
        return own
    }
}
