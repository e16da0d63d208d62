package import Crypto
import EventLoop
import HashTreeCollections
import Synchronization
package import TrustStore

extension Member {
    /// Why this member presents another certificate than the cluster's, or nil if it can load that one.
    package var serverCertificateProblem: String? { shared.serverCertificateProblem.withLock { $0 } }

    /// Shows an operator's own certificate to clients, on every member, from now on.
    ///
    /// - Parameters:
    ///   - chain: leaf first; what the leaf must be is checked by the caller.
    ///   - key: the leaf's.
    package func setServerCertificate(
        _ chain: [Certificate], key: PrivateKey, by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(ProposeError) {
        let sealed: [UInt8]
        do {
            sealed = try identity.custody.seal(key.pkcs8(), for: .serverKey)
        } catch {
            throw .keyUnavailable("cannot encrypt the certificate's key: \(error)")
        }
        _ = try await propose(
            SetServerCertificate(chain: chain.map(\.der), sealedKey: sealed, isOperators: true, fingerprint: chain.first?.fingerprint ?? ""), by: actor,
            requestID: requestID)
    }

    /// Goes back to a certificate of the cluster's CA, with a new key and the names of the issuer URL, the service addresses and all members.
    ///
    /// - Returns: The hosts that the previous certificate of that CA covered and this one does not, except those of removed members.
    @discardableResult
    package func resetServerCertificate(by actor: TrustStore.Actor, requestID: RequestID? = nil) async throws(ProposeError) -> [String] {
        // It is asked for when a member has just joined, of which this one may not have heard yet.
        try await readBarrier()
        guard let cluster = view.state.cluster else { throw .noLeader }
        let new: SetServerCertificate
        var dropped: [String] = []
        do {
            let custody = identity.custody
            let authority = try Certificate(der: cluster.caCertificate)
            let authorityKey = try PrivateKey(pkcs8: custody.open(cluster.sealedCAKey, for: .authorityKey))
            let key = try PrivateKey.generate(.p256)
            let leaf = try Founding.makeServerCertificate(
                key.publicKey, named: Founding.ServerNames(in: view.state, serviceAddresses: serviceAddresses), authority: authority,
                authorityKey, now: time.roughSeconds)
            if !cluster.isServerCertificateOperators, let previous = try cluster.serverCertificate.first.map(Certificate.init(der:)) {
                let removed = Founding.ServerNames(advertise: view.state.removedMembers.values.flatMap(\.addresses)).hosts(missingFrom: leaf)
                dropped = Founding.ServerNames(of: previous).hosts(missingFrom: leaf).filter { !removed.contains($0) }
            }
            new = SetServerCertificate(
                chain: [leaf.der, authority.der], sealedKey: try custody.seal(key.pkcs8(), for: .serverKey), isOperators: false,
                fingerprint: leaf.fingerprint)
        } catch {
            throw .keyUnavailable("cannot issue a certificate: \(error)")
        }
        _ = try await propose(new, by: actor, requestID: requestID)
        return dropped
    }
}
