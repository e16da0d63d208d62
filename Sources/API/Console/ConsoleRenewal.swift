import Cluster
import Crypto
import JOSE
import Notation
import Tokens
import TrustStore

/// Lets a console session continue with the provider's refresh token.
///
/// The browser stores it encrypted. A copy of the cookie therefore works only through a member, which checks for revocations first.
struct ConsoleRenewal: Equatable {
    private static let idByteCount = 16
    private static let prefix = "r."

    let provider: String
    let refreshToken: String
    /// Stays the same for all renewals of one sign-in. Signing out revokes it like a token ID.
    let id: String
    /// The ID of the session token that was issued with this cookie.
    let sessionID: String
    let subject: String
    /// When the user signed in, in Unix seconds.
    let startedAt: Int64
    let expiresAt: Int64

    /// - Parameter previous: the renewal that led to this session, or nil for a new sign-in.
    init(provider: String, refreshToken: String, session: VerifiedToken, after previous: ConsoleRenewal?, now: Int64) {
        self.provider = provider
        self.refreshToken = refreshToken
        id = previous?.id ?? Base64URL.encode(SecureRandom.bytes(Self.idByteCount))
        sessionID = session.tokenID
        subject = session.subject
        // An unknown time counts as zero, so that every revocation of the subject covers the sign-in.
        startedAt = session.lineage.issuedAt ?? 0
        expiresAt = now + ConsoleSession.secondsMax
    }

    /// Returns nil unless this cluster created the cookie and it has not expired.
    init?(cookie: String, member: Member) {
        guard cookie.hasPrefix(Self.prefix),
            let ciphertext = Base64URL.decode(String(cookie.dropFirst(Self.prefix.count))),
            let plaintext = CookieCipher(of: member)?.decrypt(ciphertext), let json = try? JSON(parsing: plaintext)
        else { return nil }
        guard let provider = json["provider"]?.stringValue,
            let refreshToken = json["refresh_token"]?.stringValue,
            let id = json["id"]?.stringValue,
            let sessionID = json["session"]?.stringValue,
            let subject = json["sub"]?.stringValue,
            let startedAt = json["started_at"]?.integerValue,
            let expiresAt = json["exp"]?.integerValue
        else { return nil }
        guard member.time.roughSeconds < expiresAt else { return nil }
        self.provider = provider
        self.refreshToken = refreshToken
        self.id = id
        self.sessionID = sessionID
        self.subject = subject
        self.startedAt = startedAt
        self.expiresAt = expiresAt
    }

    /// Nil if this member cannot encrypt the cookie.
    func cookie(member: Member) -> String? {
        let json: JSON = [
            "provider": .string(provider), "refresh_token": .string(refreshToken), "id": .string(id),
            "session": .string(sessionID),
            "sub": .string(subject), "started_at": .integer(startedAt), "exp": .integer(expiresAt),
        ]
        return CookieCipher(of: member)?.encrypt(json.encoded()).map { Self.prefix + Base64URL.encode($0) }
    }

    var history: SignInHistory { SignInHistory(startedAt: startedAt, tokenIDs: [id, sessionID]) }

    /// The change that ends this sign-in. It lasts until every copy of the cookie has expired, including one that is being renewed.
    func revocation(now: Int64) -> RevokeToken {
        RevokeToken(
            tokenID: id, expiresAt: now + ConsoleSession.secondsMax + ProviderCookie.awaySecondsMax,
            reason: "signed out of the console")
    }
}
