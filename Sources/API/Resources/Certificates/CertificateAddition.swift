import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import Intake
import JOSE
import Raft
import Tokens
import TrustStore

/// Adds a certificate to the trust store, directly or through an enrollment token.
struct CertificateAddition {
    let exchange: Exchange

    /// Trusts the certificate in the body, or else the certificate of the connection. Only an administrator may do this.
    func addCertificate(_ body: CertificateBody) async throws(Problem) -> Answer {
        guard exchange.caller.holds(.admin) else {
            throw Problem(
                roleRefusal:
                    "a role cannot add a certificate without proof of its key; issue a certificate, or create an enrollment token"
            )
        }
        let now = exchange.member.time.roughSeconds
        guard let type: TrustedCertificateType = body.typeOfNewEntry else {
            throw .badRequest("Invalid certificate type; use client or metrics")
        }
        let certificate: Certificate
        if let sent = try body.parsedCertificate(at: now) {
            certificate = sent
        } else {
            guard let presented = exchange.request.connection.clientCertificate else {
                throw .badRequest("No client certificate provided")
            }
            guard exchange.state.certificates[presented.fingerprint] == nil else {
                throw .badRequest("Client is already trusted").with(.certificateExists)
            }
            certificate = try CertificateFitness.checked(presented, at: now)
        }
        try exchange.newestView.tokens.checkHasNoRevokedAuthority(certificate)
        let new = NewCertificate(
            fingerprint: certificate.fingerprint, certificate: certificate.der, type: type,
            name: body.name ?? defaultName(of: certificate), summary: body.summary ?? "",
            isRestricted: try Restriction.ofNewEntry(body.isRestricted, projects: body.projects),
            projects: body.projects ?? [])
        let committed = try await exchange.propose(new)
        return Answer.created(.null, location: "/1.0/certificates/\(committed.result.id)")
            .notingRejection(ofCertificate: committed.result.id, exchange)
            .noting(Notice.entryOfAuthority, if: certificate.isMeantAsAuthority)
    }

    /// As in Incus, this is the common name if it is usable, and otherwise the caller's address.
    private func defaultName(of certificate: Certificate) -> String {
        if let name = certificate.subjectCommonName, Self.isUsable(name: name) { return name }
        return exchange.request.connection.peerAddress?.hostText ?? String(certificate.fingerprint.prefix(12))
    }

    private static func isUsable(name: String) -> Bool {
        let hasControlCharacter = name.utf8.contains { $0 < 0x20 || $0 == 0x7F }
        return !name.isEmpty && name.utf8.count <= StateLimits.textBytesMax && !hasControlCharacter
    }

    /// Creates an enrollment token. The caller must be an administrator, or hold a role that allows the resulting
    /// entry.
    func createAddToken(_ body: CertificateBody) async throws -> Answer {
        let isRestricted: Bool = try Restriction.ofNewEntry(body.isRestricted, projects: body.projects)
        let exchange: Exchange = try await RoleAccess(exchange: exchange).acting(.certificates) {
            (role, _) throws(CommandRefusal) in
            try role.checkCertificate(
                name: body.name ?? "", isRestricted: isRestricted, projects: body.projects ?? [])
            guard body.typeOfNewEntry == .client else {
                throw role.refusal("the certificate must be of type client")
            }
        }
        guard body.certificate == nil else { throw Problem.badRequest("Can't use certificate if token is requested") }
        guard body.typeOfNewEntry == .client else {
            throw Problem.badRequest("Tokens can only be issued for client certificates")
        }
        guard let name = body.name else {
            throw Problem.field("name", "is required: the certificate that redeems the token is stored under this name")
        }
        let requestID = try exchange.requestID
        let grant: AddTokenGrant = try await exchange.member.createAddToken(
            name: name, isRestricted: isRestricted, projects: body.projects ?? [], into: exchange.destination,
            by: exchange.actor,
            requestID: requestID)
        let operation = TokenOperation(
            grant, addresses: JoinToken.fitting(exchange.state.joinAddresses), in: exchange.state,
            location: exchange.member.name)
        return Answer.operation(operation.json, at: operation.url)
    }

    /// Trusts the certificate of this connection for any caller that has an enrollment token. The new entry gets the name and
    /// the restrictions of the token, and those in the body are ignored.
    func redeemAddToken(_ text: String, _ body: CertificateBody) async throws(Problem) -> Answer {
        try exchange.limitStrangers()
        guard body.type != "server" else {
            throw Problem(
                .forbidden, "No matching cluster join operation found; members join with `credence serve --join`")
        }
        guard let token = AddTokenText(sent: text) else { throw .notAuthorized(.missing) }
        guard let certificate = exchange.request.connection.clientCertificate else {
            throw .badRequest("No client certificate provided")
        }
        _ = try CertificateFitness.checked(certificate, at: exchange.member.time.roughSeconds)
        try exchange.newestView.tokens.checkHasNoRevokedAuthority(certificate)
        do throws(ProposeError) {
            try await exchange.member.redeemAddToken(
                secret: token.secret, certificate: certificate, from: exchange.request.connection.peerText,
                into: exchange.destination)
        } catch .refused(let refusal) where refusal.code == .certificateExists {
            throw .badRequest("Client is already trusted").with(.certificateExists)
        } catch {
            throw Problem(error)
        }
        return Answer.created(.null, location: "/1.0/certificates/\(certificate.fingerprint)")
            .notingRejection(ofCertificate: certificate.fingerprint, exchange)
    }
}

extension TokenView {
    /// Throws if a revoked CA has or has issued a certificate that is about to get a trust store entry.
    func checkHasNoRevokedAuthority(_ certificate: Certificate) throws(Problem) {
        guard let cause: String = refusal(ofEntry: certificate) else { return }
        throw .conflict(cause).with(.certificateRevoked)
    }
}
