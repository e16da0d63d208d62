import ArgumentParser
import Bodies
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation
import TrustStore

/// `credence trust renew`.
///
/// KEY.next holds the new key from before the request until the hook has succeeded. A run that finds this file
/// continues where the last one stopped.
struct CertificateRenewCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "renew", abstract: "Renew the client certificate in --cert when a third of its lifetime is left.",
        discussion: """
            The certificate must have been issued with --renewable. If it is not due yet, the command does nothing and \
            exits with code 0. Otherwise it generates a new key, replaces both files and runs --then. Run it from a \
            timer, such as credence-renew@.timer.

            Example:
              credence trust renew --remote prod --cert sensor7.crt --key sensor7.key \\
                --then 'systemctl reload app'
            """)
    @OptionGroup var hook: RenewalHook
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        guard let certificatePath = connection.clientCertificate else {
            throw .usage("pass the certificate to renew with --cert, and its private key with --key")
        }
        let files = try RenewableFiles(
            certificatePath: certificatePath, keyPath: connection.clientKey ?? certificatePath)
        var outcome = self.outcome(try files.certificate(), isRenewed: false)
        if outcome.dueAt <= WallClock.nowSeconds() || PrivateFile.exists(files.nextKeyPath) {
            let lock = try RenewalLock(for: files.keyPath)
            defer { lock.release() }
            outcome = try await renew(files)
        }
        outcome.show(as: connection.format)
    }

    private func renew(_ files: RenewableFiles) async throws(CommandFailure) -> RenewalOutcome {
        let current = try files.certificate()
        var outcome = self.outcome(current, isRenewed: false)
        let isDue = outcome.dueAt <= WallClock.nowSeconds()
        var nextKey = try files.nextKey()
        if let key = nextKey, Self.belongs(key, to: current) {
            try files.install(current, key)
            // A hook that keeps failing must not prevent the next renewal.
            if !isDue { try hook.run() }
            outcome.isRenewed = true
            nextKey = nil
        }
        guard isDue else {
            Terminal.remove(files.nextKeyPath)
            return outcome
        }

        let remote = try connection.remote()
        if case .unix = remote.endpoint {
            throw .usage("a renewal needs a TLS connection; pass --remote, or --address with --ca or --fingerprint")
        }
        try files.checkReplaceable()
        let key: PrivateKey
        if let nextKey { key = nextKey } else { key = try files.createNextKey() }
        let response = try await remote.send(try Self.request(for: key))
        if response.status == .conflict, let wait = response.fields[.retryAfter].flatMap({ Int32($0) }) {
            // The cluster's clock decides. Also, a certificate that was made renewable later does not show its lifetime.
            Terminal.remove(files.nextKeyPath)
            return RenewalOutcome(
                path: files.certificatePath, isRenewed: false, expiresAt: current.notAfterAt,
                dueAt: WallClock.nowSeconds() + Int64(wait))
        }
        let renewed = try Self.certificate(in: response, from: remote)
        guard Self.belongs(key, to: renewed) else {
            throw .refused("the certificate from \(remote.name) does not match the new key; nothing was changed")
        }
        try files.install(renewed, key)
        try hook.run()
        Terminal.remove(files.nextKeyPath)
        return self.outcome(renewed, isRenewed: true)
    }

    private func outcome(_ certificate: Certificate, isRenewed: Bool) -> RenewalOutcome {
        RenewalOutcome(
            path: connection.clientCertificate ?? "", isRenewed: isRenewed, expiresAt: certificate.notAfterAt,
            dueAt: CertificateRenewalRules.dueAt(notBefore: certificate.notBeforeAt, notAfter: certificate.notAfterAt))
    }

    private static func belongs(_ key: PrivateKey, to certificate: Certificate) -> Bool {
        (try? certificate.publicKey) == key.publicKey
    }

    private static func request(for key: PrivateKey) throws(CommandFailure) -> ClientRequest {
        let der: [UInt8]
        do throws(CryptoError) {
            der = try CertificateRequest.make(commonName: "renewal", uriNames: [], key: key)
        } catch {
            throw .refused("cannot create a certificate request: \(error)")
        }
        let body = Body<RenewalRequestFields> { $0.certificateRequest = PEM.encode(label: "CERTIFICATE REQUEST", der) }
            .json
        return ClientRequest(
            method: .post, target: "/1.0/certificates/renew",
            fields: [.userAgent: "credence", .contentType: "application/json"], body: .bytes(body.encoded()))
    }

    private static func certificate(in response: ClientResponse, from remote: Remote) throws(CommandFailure)
        -> Certificate
    {
        // The usual advice for a 403 is to pass a token, which does not help here.
        if response.status == .forbidden, let reason = (try? JSON(trusting: response.body))?["error"]?.stringValue {
            throw .refused(Table.printable(reason))
        }
        let pem = try remote.metadata(of: response).decoded(as: IssuedCertificateFields.self).certificate
        guard let certificate = try? Certificate(pem: pem)
        else { throw .refused("the response from \(remote.name) does not contain a certificate; nothing was changed") }
        return certificate
    }
}
