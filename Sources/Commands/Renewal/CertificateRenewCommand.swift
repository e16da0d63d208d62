import ArgumentParser
import Bodies
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import TrustStore

/// `credence trust renew`.
///
/// KEY.next holds the new key from before the request until the hook has succeeded. A run that finds this file
/// continues where the last one stopped.
struct CertificateRenewCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "renew", abstract: "Renew the client certificate in --cert when a third of its lifetime is left.",
        discussion: """
            The certificate must have been issued with --renewable. The command asks the cluster whether it is due, \
            which is also the case after a CA rotation or a restore. If so, it generates a new key, replaces both \
            files and runs --then. It also keeps the file in --ca current. Run it from a timer, such as \
            credence-renew@.timer.

            It fails if the cluster will not renew the certificate. An unreachable cluster is only a warning while \
            the certificate is not due.

            Example:
              credence trust renew --remote prod --cert sensor7.crt --key sensor7.key \\
                --then 'systemctl reload app'
            """)
    @Flag(
        help:
            "Renew now, and immediately reject the current certificate and its tokens. Use it if the key may have leaked."
    )
    var force: Bool = false
    @OptionGroup var hook: RenewalHook
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        guard let certificatePath = connection.clientCertificate else {
            throw .usage("pass the certificate to renew with --cert, and its private key with --key")
        }
        let files = try RenewableFiles(
            certificatePath: certificatePath, keyPath: connection.clientKey ?? certificatePath)
        // Most runs find that nothing is due, and need no lock.
        var schedule: RenewalSchedule?
        if !force, !PrivateFile.exists(files.nextKeyPath) {
            schedule = try await RenewalSchedule(of: files, connection)
        }
        if let schedule, !schedule.isDue {
            try updateAuthorities(from: schedule)
            return outcome(schedule.certificate, dueAt: schedule.dueAt, isRenewed: false).show(as: connection.format)
        }
        let lock = try RenewalLock(for: files.keyPath)
        defer { lock.release() }
        try await renew(files, knowing: schedule).show(as: connection.format)
    }

    /// Finishes an interrupted renewal, renews the certificate if that is due or forced, and runs the hook. The caller
    /// must hold the lock.
    ///
    /// - Parameter earlier: The schedule from before the lock was taken, or nil if none was requested.
    private func renew(_ files: RenewableFiles, knowing earlier: RenewalSchedule?) async throws(CommandFailure)
        -> RenewalOutcome
    {
        let current: Certificate = try files.certificate()
        var nextKey: PrivateKey? = try files.nextKey()
        var isRenewed: Bool = false
        if let key = nextKey, Self.belongs(key, to: current) {
            // An earlier run replaced the certificate, and may have stopped before the key or the hook.
            try files.install(current, key)
            nextKey = nil
            isRenewed = true
        }
        var schedule: RenewalSchedule
        if let earlier, earlier.certificate == current {
            schedule = earlier
        } else {
            schedule = try await RenewalSchedule(of: files, connection)
        }
        // The hook must see the new CA file, but a file that cannot be written must not prevent the renewal.
        var authorityFailure: CommandFailure?
        do throws(CommandFailure) { try updateAuthorities(from: schedule) } catch { authorityFailure = error }

        var result: RenewalOutcome = outcome(current, dueAt: schedule.dueAt, isRenewed: false)
        // The cluster may have granted the request of an earlier run, so its key is never dropped without asking.
        if nextKey != nil || (schedule.isDue && !force) {
            result = try await exchange(files, for: nextKey, at: schedule.remote, isForced: false)
            isRenewed = isRenewed || result.isRenewed
        }
        if force {
            // The application is told about a renewal above before the forced one starts.
            if isRenewed { try? hook.run() }
            // The next request must present the new certificate.
            if result.isRenewed { schedule = try await RenewalSchedule(of: files, connection) }
            result = try await exchange(files, for: nil, at: schedule.remote, isForced: true)
        }
        result.isRenewed = result.isRenewed || isRenewed
        if result.isRenewed { try hook.run() }
        try? PrivateFile.discard(files.nextKeyPath)
        if let authorityFailure { throw authorityFailure }
        return result
    }

    /// Requests the next certificate and installs it. If the member rejects an unforced renewal as too early, the
    /// outcome has the current certificate.
    ///
    /// - Parameter nextKey: Nil generates a new key.
    private func exchange(_ files: RenewableFiles, for nextKey: PrivateKey?, at remote: Remote, isForced: Bool)
        async throws(CommandFailure) -> RenewalOutcome
    {
        try files.checkReplaceable()
        let key: PrivateKey
        if let nextKey {
            key = nextKey
        } else {
            key = try files.createNextKey()
        }
        let response = try await remote.send(try Self.request(for: key, isForced: isForced))
        if !isForced, let wait = Self.secondsUntilDue(in: response) {
            return outcome(try files.certificate(), dueAt: WallClock.nowSeconds() + Int64(wait), isRenewed: false)
        }
        if let rejection: CommandFailure = RenewalSchedule.rejection(in: response) { throw rejection }
        let issued = try remote.metadata(of: response).decoded(as: IssuedCertificateFields.self)
        guard let renewed = try? Certificate(pem: issued.certificate), Self.belongs(key, to: renewed) else {
            throw .refused("the response from \(remote.name) has no certificate for the new key; nothing was changed")
        }
        try files.install(renewed, key)
        RecoveryCertificate(files).save(issued.recoveryCertificate)
        let dueAt: Int64 = CertificateRenewalRules.dueAt(notBefore: renewed.notBeforeAt, notAfter: renewed.notAfterAt)
        return outcome(renewed, dueAt: dueAt, isRenewed: true)
    }

    private func updateAuthorities(from schedule: RenewalSchedule) throws(CommandFailure) {
        if connection.ca == nil, schedule.authorities.count > 1, !schedule.remote.usesSystemAuthorities {
            Terminal.error(
                "WARNING: the cluster CA is being rotated, and only a file in --ca is updated; a fingerprint or a saved remote may stop working when the overlap ends"
            )
        }
        try AuthorityFile(outdated: connection.ca, authorities: schedule.authorities)?.update()
    }

    private func outcome(_ certificate: Certificate, dueAt: Int64, isRenewed: Bool) -> RenewalOutcome {
        RenewalOutcome(
            path: connection.clientCertificate ?? "", isRenewed: isRenewed, expiresAt: certificate.notAfterAt,
            dueAt: dueAt)
    }

    /// Nil unless the member rejected the renewal as too early.
    private static func secondsUntilDue(in response: ClientResponse) -> Int32? {
        guard response.status == .conflict, let retryAfter = response.fields[.retryAfter] else { return nil }
        return Int32(retryAfter)
    }

    private static func belongs(_ key: PrivateKey, to certificate: Certificate) -> Bool {
        (try? certificate.publicKey) == key.publicKey
    }

    private static func request(for key: PrivateKey, isForced: Bool) throws(CommandFailure) -> ClientRequest {
        var body = Body<CertificateRenewalRequestFields>()
        // The member uses only the public key of the request, so the common name is a placeholder.
        body.request.certificateRequest = try ClientKey.signingRequest(for: key, commonName: "renewal")
        if isForced { body.force = true }
        return ClientRequest(
            method: .post, target: "/1.0/certificates/renew",
            fields: [.contentType: "application/json"], body: .bytes(body.json.encoded()))
    }
}
