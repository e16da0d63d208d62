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

/// `POST /1.0/certificates/renew`: the holder of a renewable certificate gets the next one from the cluster CA.
///
/// Only the certificate of the TLS connection counts. A token signed with its key could have been made long ago.
struct RenewalEndpoint {
    static let all: [Endpoint] = [
        Endpoint(
            method: .post, path: PathPattern("/1.0/certificates/renew"), document: document,
            work: .waiting { (exchange) async throws(Problem) in try await RenewalEndpoint(exchange: exchange).answer()
            })
    ]

    private static let attemptsMax = 2
    private static let requestType = "application/pkcs10"
    private static let chainType = "application/pem-certificate-chain"

    private static let document = EndpointDocument(
        id: "renewCertificate", tag: .certificates, access: .proof(.renewableCertificate),
        result: IssuedCertificateFields.schema,
        summary:
            "Renew the client certificate of this TLS connection. The body may also be the request itself (\(requestType)). With Accept: \(chainType), the response is the certificate in PEM",
        body: RenewalRequestFields.requestProperties, statuses: [200, 409, 429], alternativeType: chainType)

    let exchange: Exchange

    private var member: Member { exchange.member }

    private func answer() async throws(Problem) -> Answer {
        try exchange.limitStrangers()
        guard let presented = exchange.request.connection.clientCertificate else {
            throw Problem(
                .forbidden, "not authorized: a renewal requires the current certificate on the TLS connection")
        }
        // Unknown clients must not cause work for the leader.
        guard exchange.state.certificateEntry(presented: presented.fingerprint) != nil else {
            throw member.freshness(of: exchange.view).isFresh ? Self.unknown : .memberStale
        }
        let record = try await renewWithRetry(presented)
        member.recordUse(of: record)
        let accepted = exchange.request.head.values(of: .accept).flatMap { $0.split(separator: ",") }
        guard accepted.contains(where: { Self.mediaType($0) == Self.chainType }) else {
            return .sync(IssuingResponses(exchange: exchange).describe(issued: record))
        }
        let pem = PEM.encode(label: "CERTIFICATE", record.certificate)
        return Answer(status: .ok, body: .plain(Array(pem.utf8), contentType: Self.chainType))
    }

    /// If the entry changed at the same time, usually by another renewal, the newer state has the answer.
    private func renewWithRetry(_ presented: Certificate) async throws(Problem) -> TrustedCertificateRecord {
        for _ in 0..<Self.attemptsMax {
            do throws(Problem) {
                return try await renew(presented)
            } catch {
                guard error.status == .preconditionFailed else { throw error }
            }
        }
        throw .unavailable("busy: the certificate's entry changed during the renewal; try again")
    }

    private func renew(_ presented: Certificate) async throws(Problem) -> TrustedCertificateRecord {
        do throws(ProposeError) { _ = try await member.readBarrier(timeout: exchange.conditions.timeout) } catch {
            throw Problem(error)
        }
        let view = member.view.tokens
        guard let now = member.time.seconds else { throw .clockUnsure }
        guard let held = view.state.certificateEntry(presented: presented.fingerprint),
            held.certificate == presented.der,
            let record = view.state.certificates[held.successor ?? held.fingerprint]
        else { throw Self.unknown }
        guard !view.isRevoked(record) else { throw Self.problem(.revoked, at: now) }
        let actor = Actor(
            id: presented.fingerprint, method: "certificate", address: exchange.request.connection.peerText)
        if held.successor != nil {
            return try await repeated(record, by: presented, for: try requestedKey(), actor, at: now)
        }
        if let obstacle = CertificateRenewalRules.obstacle(to: record, in: view.state, at: now) {
            throw Self.problem(obstacle, at: now)
        }
        let key = try requestedKey()
        do throws(ProposeError) {
            return try await member.renewCertificate(record, for: key, by: actor, timeout: exchange.conditions.timeout)
        } catch {
            throw Problem(error)
        }
    }

    /// The previous certificate asks. With the key of the current one, its holder lost the response, and gets it again
    /// even after the overlap: the request proves possession of that key, and certificates are public.
    private func repeated(
        _ record: TrustedCertificateRecord, by previous: Certificate, for key: PublicKey, _ actor: TrustStore.Actor,
        at now: Int64
    ) async throws(Problem) -> TrustedCertificateRecord {
        if (try? Certificate(der: record.certificate).publicKey) == key { return record }
        guard previous.isValid(at: now) else { throw Self.problem(.expired, at: now) }
        if record.history?.conflictAt == nil {
            do throws(ProposeError) {
                _ = try await member.propose(
                    NoteRenewalConflict(fingerprint: previous.fingerprint), by: actor,
                    timeout: exchange.conditions.timeout)
            } catch {
                throw Problem(error)
            }
        }
        throw Self.conflict(
            "this certificate was already renewed with another key, so another party may hold its private key; ask an administrator to revoke it and issue a new one"
        )
    }

    private func requestedKey() throws(Problem) -> PublicKey {
        let body = exchange.request.body
        let isRaw = exchange.request.head.value(of: .contentType).map { Self.mediaType($0[...]) } == Self.requestType
        let text =
            isRaw
            ? String(decoding: body, as: UTF8.self)
            : try exchange.body(RenewalRequestFields.self).certificateRequest
        let request: CertificateRequest
        do throws(CryptoError) {
            // RFC 5967 defines this media type as DER, which begins with a SEQUENCE. openssl writes PEM by default.
            request =
                isRaw && body.first == 0x30 ? try CertificateRequest(der: body) : try CertificateRequest(text: text)
        } catch {
            throw .field("certificate_request", "is not a PKCS #10 request signed with its own key: \(error)")
        }
        try CertificateFitness.check(request.publicKey)
        return request.publicKey
    }

    private static func mediaType(_ value: Substring) -> String {
        value.prefix { $0 != ";" }.trimmingSpaces.lowercased()
    }

    private static let unknown = Problem(
        .forbidden,
        "not authorized: this certificate has no trust store entry; ask an administrator for a new certificate")

    private static func problem(_ obstacle: CertificateRenewalRules.Obstacle, at now: Int64) -> Problem {
        switch obstacle {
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
                "this certificate has expired and cannot be renewed; ask an administrator for a new certificate")
        case .tooEarly(let earliestAt):
            var problem = conflict(
                "less than half of the certificate's lifetime has passed; it can be renewed from \(RFC3339.text(earliestAt))"
            )
            problem.retryAfterSeconds = Int(earliestAt - now)
            return problem
        }
    }

    private static func conflict(_ message: String) -> Problem {
        var problem = Problem.conflict(message)
        problem.isNewest = true
        return problem
    }
}
