import Bodies
import Cluster
import Crypto
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// `POST /1.0/certificates/renew`: the holder of a renewable certificate gets the next one from the cluster CA. `GET`
/// on the same path reports when that is due.
///
/// Only the certificate of the TLS connection counts. A token signed with its key could have been made long ago.
struct RenewalEndpoint {
    static let all: [Endpoint] = [
        .waiting(.post, path, document) { (exchange) async throws in
            try await RenewalEndpoint(exchange: exchange).answer()
        },
        .getWaiting(path, scheduleDocument) { (exchange) async throws in
            try await RenewalEndpoint(exchange: exchange).schedule()
        },
    ]

    private static let path = "/1.0/certificates/renew"
    private static let attemptsMax = 2
    private static let requestType = "application/pkcs10"
    private static let chainType = "application/pem-certificate-chain"

    private static let document = EndpointDocument(
        id: "renewCertificate", tag: .certificates, access: .proof(.renewableCertificate),
        result: IssuedCertificateFields.schema,
        summary:
            "Renew the client certificate of this TLS connection. The body may also be the request itself (\(requestType)). With Accept: \(chainType), the response is the certificate in PEM",
        body: CertificateRenewalRequestFields.requestProperties, statuses: [200, 409, 429], alternativeType: chainType,
        exceptions: [
            .effect: "The caller replaces its own certificate, and the response can be PEM.",
            .retry: "The key in the certificate request identifies a retry.",
        ])

    private static let scheduleDocument = EndpointDocument(
        id: "getCertificateRenewal", tag: .certificates, access: .proof(.renewableCertificate),
        result: RenewalScheduleFields.schema,
        summary:
            "Get the time at which the client certificate of this TLS connection should be renewed. The status is 403 if it cannot be renewed",
        statuses: [200, 429])

    let exchange: Exchange

    private var member: Member { exchange.member }

    /// Returns the client certificate of the connection. It applies the rate limit for unauthenticated clients, and
    /// rejects a certificate that has no entry and was not issued by the cluster CA.
    private func presentedCertificate() throws(Problem) -> Certificate {
        try exchange.limitStrangers()
        guard let presented = exchange.request.connection.clientCertificate else {
            throw Problem(
                .forbidden, "not authorized: a renewal requires the current certificate on the TLS connection")
        }
        guard RenewalPermit.mayConcernCluster(presented, in: exchange.state) else {
            // The time is not used for `unknown`.
            throw member.freshness(of: exchange.view).isFresh ? Self.problem(.unknown, at: 0) : .memberStale
        }
        return presented
    }

    /// Every client calls this every few minutes, so it writes nothing, and consults the leader only before a rejection.
    private func schedule() async throws(Problem) -> Answer {
        let presented: Certificate = try presentedCertificate()
        guard member.freshness(of: exchange.view).isFresh else { throw .memberStale }
        // Another member may just have issued the certificate.
        if (try? permit(for: presented, isForced: false)) == nil { try await catchUp() }
        let granted = try permit(for: presented, isForced: false)
        let cluster: ClusterRecord? = member.view.state.cluster
        let authorities: [[UInt8]] = [cluster?.caCertificate, cluster?.formerAuthority?.certificate].compactMap(\.self)
        var body = Body<RenewalScheduleFields>()
        body.time = granted.now
        body.renewAt = granted.permit.dueAt
        body.cause = granted.permit.cause.rawValue
        body.authorities = authorities.map { PEM.encode(label: "CERTIFICATE", $0) }
        return .sync(body.json)
    }

    private func catchUp() async throws(Problem) {
        do throws(ProposeError) { _ = try await member.readBarrier(timeout: exchange.conditions.timeout) } catch {
            throw Problem(error)
        }
    }

    /// A permit, and the cluster's time at which it was granted.
    private struct TimedPermit {
        let permit: RenewalPermit
        let now: Int64
    }

    private func permit(for presented: Certificate, isForced: Bool) throws(Problem) -> TimedPermit {
        guard let now = member.time.seconds else { throw .clockUnsure }
        do throws(CertificateRenewalRules.Obstacle) {
            let permit = try RenewalPermit(for: presented, isForced: isForced, in: member.view.tokens, at: now)
            return TimedPermit(permit: permit, now: now)
        } catch {
            throw Self.problem(error, at: now)
        }
    }

    private func answer() async throws(Problem) -> Answer {
        let presented: Certificate = try presentedCertificate()
        let record = try await renewWithRetry(presented)
        // After a restore, a conflict shows only when the renewal is applied.
        guard !member.view.state.isBlockedByConflict(record) else { throw Self.twoKeys }
        member.recordUse(of: record)
        let accepted = exchange.request.head.values(of: .accept).flatMap { $0.split(separator: ",") }
        guard accepted.contains(where: { Self.mediaType($0) == Self.chainType }) else {
            return .sync(
                IssuingResponses(exchange: exchange).describe(
                    issued: record, recovery: member.recoveryCertificate(for: record)))
        }
        let pem = PEM.encode(label: "CERTIFICATE", record.certificate)
        return Answer(status: .ok, body: .plain(Array(pem.utf8), contentType: Self.chainType))
    }

    /// Retries with the newer state if the entry changed concurrently, usually through another renewal.
    private func renewWithRetry(_ presented: Certificate) async throws(Problem) -> TrustedCertificateRecord {
        for _ in 0..<Self.attemptsMax {
            do throws(Problem) {
                return try await renew(presented)
            } catch {
                guard error.status == .preconditionFailed else { throw error }
            }
        }
        throw .unavailable(.busy, "the certificate's entry changed during the renewal; try again")
    }

    /// This converts its errors itself, because `renewWithRetry` decides by the status.
    private func renew(_ presented: Certificate) async throws(Problem) -> TrustedCertificateRecord {
        try await catchUp()
        // A malformed body is reported only to a client that may renew.
        let isForced: Bool = !isRaw && (try? exchange.body(CertificateRenewalRequestFields.self).force) == true
        let granted = try permit(for: presented, isForced: isForced)
        let permit = granted.permit
        let now = granted.now
        let actor = Actor(
            id: presented.fingerprint, method: "certificate", address: exchange.request.connection.peerText)
        if permit.cause == .superseded {
            return try await repeated(permit.record, by: presented, for: try requestedKey(), actor, at: now)
        }
        if let earliestAt = permit.earliestAt { throw Self.problem(.tooEarly(earliestAt: earliestAt), at: now) }
        let key = try requestedKey()
        if isForced, (try? presented.publicKey) == key {
            throw .field("certificate_request", "must have a new key for a forced renewal")
        }
        do throws(ProposeError) {
            return try await member.renewCertificate(permit, for: key, by: actor, timeout: exchange.conditions.timeout)
        } catch {
            throw Problem(error)
        }
    }

    /// Handles a request from a certificate that was already renewed.
    ///
    /// If the request has the key of the current certificate, the client lost the response. It gets the certificate again even
    /// after the overlap, because the request proves possession of that key, and certificates are public. Any other key is a conflict.
    private func repeated(
        _ record: TrustedCertificateRecord, by previous: Certificate, for key: PublicKey, _ actor: TrustStore.Actor,
        at now: Int64
    ) async throws(Problem) -> TrustedCertificateRecord {
        if (try? Certificate(der: record.certificate).publicKey) == key { return record }
        guard previous.isValid(at: now) else { throw Self.problem(.expired, at: now) }
        if !member.view.state.knowsConflict(of: record) {
            do throws(ProposeError) {
                _ = try await member.propose(
                    NoteRenewalConflict(fingerprint: previous.fingerprint), by: actor,
                    timeout: exchange.conditions.timeout)
            } catch {
                throw Problem(error)
            }
        }
        throw Self.twoKeys
    }

    private static let twoKeys: Problem = conflict(
        "this certificate was already renewed with another key, so another party may hold its private key; ask an administrator for a new certificate"
    )

    /// Whether the body is the certificate request itself, and not JSON.
    private var isRaw: Bool {
        exchange.request.head.value(of: .contentType).map { Self.mediaType($0[...]) } == Self.requestType
    }

    private func requestedKey() throws(Problem) -> PublicKey {
        let body = exchange.request.body
        let text: String
        if isRaw {
            text = String(decoding: body, as: UTF8.self)
        } else {
            text = try exchange.body(CertificateRenewalRequestFields.self).request.certificateRequest
        }
        // RFC 5967 defines this media type as DER, which begins with a SEQUENCE. openssl writes PEM by default.
        let isDER = isRaw && body.first == 0x30
        let request: CertificateRequest
        do throws(CryptoError) {
            request = if isDER { try CertificateRequest(der: body) } else { try CertificateRequest(text: text) }
        } catch {
            throw .field("certificate_request", "is not a PKCS #10 request signed with its own key: \(error)")
        }
        try CertificateFitness.check(request.publicKey)
        return request.publicKey
    }

    private static func mediaType(_ value: Substring) -> String {
        value.prefix { $0 != ";" }.trimmingSpaces.lowercased()
    }

    private static func problem(_ obstacle: CertificateRenewalRules.Obstacle, at now: Int64) -> Problem {
        switch obstacle {
        case .unknown:
            return Problem(
                .forbidden,
                "not authorized: this certificate has no trust store entry; ask an administrator for a new certificate")
        case .roleForbids:
            return Problem(
                .forbidden,
                "the role that issued this certificate was removed or no longer allows it; ask an administrator for a new certificate"
            )
        case .tooOften:
            return conflict(
                "this certificate has \(CertificateRenewalRules.forcedRenewalsMax) predecessors that have not expired, so a renewal cannot be forced; ask an administrator to revoke it and issue a new one"
            )
        case .notRenewable:
            return Problem(
                .forbidden,
                "this certificate is not renewable; an administrator can allow it with `credence trust edit NAME --renewable`"
            )
        case .revoked:
            return Problem(
                .forbidden,
                "this certificate, or a credential that issued it, is revoked; ask an administrator for a new certificate"
            )
        case .expired:
            return Problem(
                .forbidden,
                "this certificate has expired and cannot be renewed; ask an administrator for a new certificate, or to raise the setting renew_after_expiry_seconds"
            )
        case .tooEarly(let earliestAt):
            var problem = conflict(
                "less than half of the certificate's lifetime has passed; it can be renewed from \(RFC3339.text(earliestAt))"
            )
            problem.retryAfterSeconds = Int(earliestAt - now)
            return problem
        }
    }

    /// `isNewest` stops the API handler from catching up with the leader and trying the request again.
    private static func conflict(_ message: String) -> Problem {
        var problem = Problem.conflict(message)
        problem.isNewest = true
        return problem
    }
}
