import Bodies
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation
import TrustStore

/// When a certificate should be renewed. The cluster decides if it can be asked. Otherwise the local clock does.
struct RenewalSchedule {
    private static let timeout: Duration = .seconds(10)
    private static let clockSkewSecondsMax: Int64 = 300

    /// The certificate that the schedule applies to.
    let certificate: Certificate
    /// The connection on which the cluster recognizes the client.
    private(set) var remote: Remote
    private(set) var dueAt: Int64
    private(set) var isDue: Bool
    /// The cluster's CAs, the current one first. Empty if the cluster could not be asked.
    private(set) var authorities: [Certificate] = []

    /// Throws if the cluster will not renew the certificate, even if it is not due yet.
    init(of files: RenewableFiles, _ connection: ConnectionOptions) async throws(CommandFailure) {
        let certificate: Certificate = try files.certificate()
        let now: Int64 = WallClock.nowSeconds()
        let localDueAt: Int64 = CertificateRenewalRules.dueAt(
            notBefore: certificate.notBeforeAt, notAfter: certificate.notAfterAt)
        self.certificate = certificate
        remote = try connection.remote(provesCertificate: true)
        dueAt = localDueAt
        isDue = localDueAt <= now
        if case .unix = remote.endpoint {
            throw .usage("a renewal needs a TLS connection; pass --remote, or --address with --ca or --fingerprint")
        }

        var response: ClientResponse
        do throws(CommandFailure) {
            response = try await Self.ask(remote)
        } catch {
            try handleUnreachableCluster(error, at: now)
            return
        }
        // A cluster that was restored from an earlier backup may recognize only the recovery certificate.
        if response.status == .forbidden, let recovering: Remote = RecoveryCertificate(files).remote(connection),
            let second: ClientResponse = try? await Self.ask(recovering), second.status == .ok
        {
            remote = recovering
            response = second
        }
        if let rejection: CommandFailure = Self.rejection(in: response) { throw rejection }
        guard response.status == .ok else {
            try handleErrorResponse(response, at: now)
            return
        }
        try adopt(try remote.metadata(of: response).decoded(as: RenewalScheduleFields.self))
    }

    /// Throws if the certificate is due or the server is not trusted. Otherwise the local clock decides, unless it is
    /// earlier than the start of the certificate.
    private func handleUnreachableCluster(_ failure: CommandFailure, at now: Int64) throws(CommandFailure) {
        guard failure.isServerUntrusted || isDue else { return try useLocalClock(because: failure.message, at: now) }
        guard now < certificate.notBeforeAt else { throw failure }
        throw CommandFailure(status: failure.status, message: "\(failure.message); also, \(slowClock(at: now))")
    }

    private func handleErrorResponse(_ response: ClientResponse, at now: Int64) throws(CommandFailure) {
        // `metadata` throws the member's own explanation.
        if response.status == .misdirectedRequest { _ = try remote.metadata(of: response) }
        if !isDue {
            try useLocalClock(because: "\(remote.name) responded with status \(response.status.code)", at: now)
        }
    }

    /// Returns the member's own explanation of a 403, or nil for any other response. The usual advice for a 403 is to
    /// pass a token, which does not help here.
    static func rejection(in response: ClientResponse) -> CommandFailure? {
        guard response.status == .forbidden else { return nil }
        let reason: String? = (try? JSON(trusting: response.body))?["error"]?.stringValue
        return reason.map { .refused(Table.printable($0)) }
    }

    private static func ask(_ remote: Remote) async throws(CommandFailure) -> ClientResponse {
        let request = ClientRequest(
            method: .get, target: "/1.0/certificates/renew", body: .none)
        return try await remote.send(request, timeout: timeout)
    }

    private mutating func adopt(_ schedule: Body<RenewalScheduleFields>) throws(CommandFailure) {
        dueAt = schedule.renewAt
        isDue = schedule.renewAt <= schedule.time
        do throws(CryptoError) {
            for pem in schedule.authorities { authorities.append(try Certificate(pem: pem)) }
        } catch {
            throw .refused("the response from \(remote.name) has an invalid CA certificate; nothing was changed")
        }
        let skew: Int64 = WallClock.nowSeconds() - schedule.time
        guard abs(skew) > Self.clockSkewSecondsMax else { return }
        Terminal.error(
            "WARNING: this machine's clock is \(abs(skew)) s \(skew < 0 ? "behind" : "ahead of") the cluster's; the cluster's clock was used"
        )
    }

    /// Warns that the schedule from the local clock stays in effect. Throws if that clock is earlier than the start of
    /// the certificate, because it is then wrong.
    private func useLocalClock(because reason: String, at now: Int64) throws(CommandFailure) {
        guard now >= certificate.notBeforeAt else {
            throw .unreachable("cannot tell whether the certificate is due: \(slowClock(at: now)), and \(reason)")
        }
        Terminal.error("WARNING: could not check that the cluster still accepts the certificate: \(reason)")
    }

    private func slowClock(at now: Int64) -> String {
        "this machine's clock (\(RFC3339.text(now))) is earlier than the start of the certificate"
    }
}
