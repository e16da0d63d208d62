import Bodies
import Crypto
import EventLoop
import Intake
import JOSE
import Notation
import TLS

/// Makes a cluster trust this user's client certificate, by redeeming an enrollment token.
struct RemoteEnrollment {
    let grant: AddTokenText
    /// The remote to be saved.
    let entry: RemoteStore.Entry
    /// The remote of that name, if there is one.
    let previous: RemoteStore.Entry?
    let store: RemoteStore

    /// - Returns: A connection to the member that has accepted the certificate.
    func run() async throws(CommandFailure) -> Remote {
        let identity: TLSIdentity = try await store.makeIdentity(for: entry.name)
        let addresses: [String] = await addressesByHealth()
        guard WallClock.nowSeconds() <= identity.chain[0].notAfterAt else {
            return try await enrollNewCertificate(at: addresses, because: "has expired")
        }
        switch try await redeem(as: identity, at: addresses) {
        case (let remote, .enrolled): return remote
        case (_, .revoked): return try await enrollNewCertificate(at: addresses, because: "is revoked")
        case (let remote, .alreadyListed):
            guard try await remote.server(linearizable: true).auth == "trusted" else {
                return try await enrollNewCertificate(at: addresses, because: "is no longer accepted")
            }
            try await keepEntry(of: identity, at: remote)
            return remote
        }
    }

    private enum Outcome {
        case enrolled
        case alreadyListed
        case revoked
    }

    /// The token's addresses, with that of a healthy member first.
    private func addressesByHealth() async -> [String] {
        guard entry.addresses.count > 1, let remote = try? Remote(following: entry, as: nil, token: nil),
            (try? await remote.server()) != nil
        else { return entry.addresses }
        return entry.addresses.filter { $0 == remote.address } + entry.addresses.filter { $0 != remote.address }
    }

    /// A second attempt with the same token and certificate is harmless, so any fault of a member leads to the next.
    private func redeem(as identity: TLSIdentity, at addresses: [String]) async throws(CommandFailure) -> (
        Remote, Outcome
    ) {
        var last: CommandFailure = .unreachable("the enrollment token contains no address; ask for a new token")
        for address in addresses {
            var single: RemoteStore.Entry = entry
            single.addresses = [address]
            let remote = try Remote(single, named: address, as: identity, token: nil)
            do throws(CommandFailure) {
                let request = Body<NewCertificateFields> { $0.trustToken = grant.text }
                _ = try await remote.post("/1.0/certificates", request.object)
                return (remote, .enrolled)
            } catch {
                if error.code == .certificateExists { return (remote, .alreadyListed) }
                if error.code == .certificateRevoked { return (remote, .revoked) }
                guard error.status == .unreachable || RetryRule.isFaultOfMember(error.code) else { throw error }
                last = error
            }
        }
        throw last
    }

    /// Other remotes may still need the shared certificate, so the new one belongs to this remote alone.
    private func enrollNewCertificate(at addresses: [String], because predicate: String) async throws(CommandFailure)
        -> Remote
    {
        let identity: TLSIdentity = try ClientIdentity.generate()
        guard case (let remote, .enrolled) = try await redeem(as: identity, at: addresses) else {
            throw .refused("the cluster rejected a new client certificate; ask for a new token")
        }
        let path: String = try store.save(identity, for: entry.name)
        Terminal.error("your client certificate \(predicate), so this remote has a new one in \(path)")
        return remote
    }

    /// The entry keeps its name and its access. That is right only if the token was meant to repair a remote.
    private func keepEntry(of identity: TLSIdentity, at remote: Remote) async throws(CommandFailure) {
        let target: String = "/1.0/certificates/\(identity.chain[0].fingerprint)"
        let existing: Body<CertificateFields> = try await remote.get(target, as: CertificateFields.self)
        // Only an administrator can see what the token grants.
        let token: Body<OperationFields>? = try? await remote.operations().first { $0.metadata.secret == grant.secret }
        let hasSameName: Bool = existing.name == grant.name
        let isRepair: Bool
        if let request: Body<EnrollmentRequestFields> = token?.metadata.request {
            isRepair = existing.hasAccess(of: request) && (hasSameName || previous != nil)
        } else {
            let hasNewServerCertificate: Bool = previous.map { $0.fingerprint != entry.fingerprint } ?? false
            isRepair = hasSameName && hasNewServerCertificate
        }

        let fact: String =
            "the cluster already trusts your client certificate as \"\(Table.printable(existing.name))\""
        guard isRepair else {
            var words: [String] = [entry.name, remote.name, "--fingerprint", entry.fingerprint, "--failover"]
            if previous != nil { words.append("--force") }
            throw .refused(
                "\(fact), so the token was not used; to save the remote with the access of that entry, run "
                    + "`credence remote add \(words.map(ShellWord.quoted).joined(separator: " "))`. "
                    + "For a second identity, set CREDENCE_CONFIG_DIR to another directory")
        }
        Terminal.error("\(fact); you keep the access of that entry, and do not get that of the token")
        // Anyone who finds an unused token could enroll with it.
        if let token, (try? await remote.delete("/1.0/operations/\(token.id)")) != nil { return }
        let command: String = "credence trust revoke-token \(ShellWord.quoted(grant.name))"
        Terminal.error("WARNING: the token is still valid; ask an administrator to run `\(Table.printable(command))`")
    }
}

extension Body<CertificateFields> {
    fileprivate func hasAccess(of request: Body<EnrollmentRequestFields>) -> Bool {
        self.type == request.type && self.restricted == request.restricted
            && Set(self.projects) == Set(request.projects)
    }
}
