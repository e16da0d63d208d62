import Crypto
import HashTreeCollections
import JOSE
import TrustStore

/// A provider's statement that a user signed out or was signed out (OpenID Connect Back-Channel Logout 1.0 §2.4).
///
/// The `jti` is not stored for replay detection. The token revokes what was issued up to its `iat`, so a replay has no
/// further effect.
struct LogoutToken {
    static let event = "http://schemas.openid.net/event/backchannel-logout"
    /// The lifetime of a token without `exp`, and also how far ahead the provider's clock may be.
    static let usableSecondsMax: Int64 = 600

    enum Flaw: Error {
        case malformed(String)
        case unknownIssuer
        /// The issuer may have published a new key.
        case unknownKey(IssuerRecord)
        /// The issuer may have reused the `kid` for a new key.
        case badSignature(IssuerRecord)
        case claim(String)
    }

    let issuer: IssuerRecord
    /// The subject's tokens up to `iat`, or the session if the token has no `sub`.
    let target: Revoke.Target
    /// The session, if the token names one in addition to the subject.
    let session: Revoke.Target?

    /// Validates the token in the order of §2.6.
    init(_ text: String, in state: TrustState, at now: Int64) throws(Flaw) {
        let bytes = Array(text.utf8)
        let token: JWSCompact
        let claims: JWTClaims
        do throws(JWSError) { token = try JWSCompact(parsing: bytes.span) } catch { throw .malformed("\(error)") }
        do throws(JWTClaimsError) { claims = try JWTClaims(parsing: token.payload) } catch {
            throw .malformed("\(error)")
        }
        guard let issuer = claims.issuer.flatMap(state.issuer(of:)), let clientID = issuer.clientID else {
            throw .unknownIssuer
        }
        self.issuer = issuer
        guard let algorithm = token.header.algorithm else { throw .malformed("its alg is not supported") }
        let keys = issuer.keys(named: token.header.keyID, for: algorithm)
        guard !keys.isEmpty else { throw .unknownKey(issuer) }
        guard keys.contains(where: { Self.isSigned(token, bytes: bytes, by: $0, with: algorithm) }) else {
            throw .badSignature(issuer)
        }
        target = try Self.target(of: claims, from: issuer, clientID: clientID, at: now)
        let sessionID = claims.object["sid"]?.stringValue ?? ""
        let hasSubject = claims.subject?.isEmpty == false
        session = hasSubject && !sessionID.isEmpty ? .session(sessionID, issuer: issuer.name) : nil
    }

    private static func isSigned(_ token: JWSCompact, bytes: [UInt8], by key: IssuerKey, with algorithm: JWSAlgorithm)
        -> Bool
    {
        guard let publicKey = try? PublicKey(spki: key.publicKey),
            let verifier = try? JWSVerificationKey(publicKey, algorithm: algorithm)
        else { return false }
        return verifier.isValidSignature(token.signature.span, for: bytes.span.extracting(0..<token.signedByteCount))
    }

    private static func target(of claims: JWTClaims, from issuer: IssuerRecord, clientID: String, at now: Int64)
        throws(Flaw) -> Revoke.Target
    {
        guard claims.audiences?.contains(where: { $0.hasSameBytes(as: clientID) }) ?? false else {
            throw .claim("aud must be the client ID \"\(clientID)\"")
        }
        guard let issuedAt = claims.issuedAt, issuedAt <= now + usableSecondsMax else {
            throw .claim("iat is required and must not be in the future")
        }
        let expiresAt = claims.expiresAt ?? (issuedAt + usableSecondsMax)
        guard expiresAt > now else { throw .claim("the token has expired") }
        guard case .object? = claims.object["events"]?[event] else { throw .claim("events must contain \(event)") }
        // ID tokens have a nonce, and must never be accepted as logout tokens.
        guard claims.object["nonce"] == nil else { throw .claim("nonce must not be present") }
        guard claims.tokenID?.isEmpty == false else { throw .claim("jti is required") }
        if let subject = claims.subject, !subject.isEmpty {
            return .subject("\(issuer.name):\(subject)", before: issuedAt)
        }
        guard let session = claims.object["sid"]?.stringValue, !session.isEmpty else {
            throw .claim("sub or sid is required")
        }
        return .session(session, issuer: issuer.name)
    }
}

extension LogoutToken.Flaw: CustomStringConvertible {
    var description: String {
        switch self {
        case .malformed(let why): "logout_token is not a valid JWT: \(why)"
        case .unknownIssuer: "logout_token: its iss is not an identity provider configured for sign-in"
        case .unknownKey: "logout_token: the signing key is not one of the issuer's keys"
        case .badSignature: "logout_token: the signature is invalid"
        case .claim(let rule): "logout_token: \(rule)"
        }
    }
}
