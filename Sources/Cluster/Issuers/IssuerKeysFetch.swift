import Crypto
import EventLoop
import HTTP
package import Intake
import JOSE
package import TrustStore

/// Fetches one issuer's keys. It runs in the outbound pool, so that a slow response delays neither requests nor
/// heartbeats.
package struct IssuerKeysFetch: Sendable {
    /// Enough for hundreds of keys. A larger response is rejected.
    static let bodyBytesMax = 256 << 10
    private static let wellKnown = "/.well-known/openid-configuration"
    /// A Kubernetes API server offers only the second type (RFC 7517 §8.5), and responds with 406 unless it is listed.
    private static let keySetTypes: String = "application/json, application/jwk-set+json"

    let issuer: String
    /// Nil if the URL comes from the discovery document.
    let keysURL: String?
    /// DER; nil for the system's CAs.
    let authorities: [[UInt8]]?
    /// Nil for the standard location.
    let discoveryURL: String?

    package init(issuer: String, keysURL: String?, authorities: [[UInt8]]?, discoveryURL: String? = nil) {
        self.discoveryURL = discoveryURL
        self.issuer = issuer
        self.keysURL = keysURL
        self.authorities = authorities
    }

    init(_ record: IssuerRecord) {
        self.init(
            issuer: record.issuer, keysURL: record.keysURL, authorities: record.authorities,
            discoveryURL: record.discoveryURL)
    }

    /// - Parameter now: Returns Unix seconds, for checking certificate validity.
    package func run(at now: @escaping @Sendable () -> Int64) async throws(IssuerFetchError) -> IssuerKeyList {
        guard let loop = OutboundPool.shared.reserve() else { throw .noThread }
        defer { OutboundPool.shared.release() }
        let anchors: TrustAnchors = try trustAnchors()
        let client = WebClient(
            loop: loop, anchors: anchors, proxies: .ofProcess, bodyBytesMax: Self.bodyBytesMax, now: now)
        let url: WebURL
        if let keysURL {
            url = try Self.url(keysURL, "keys_url")
        } else {
            url = try await discoverKeysURL(by: client)
        }
        let bytes = try await Self.get(url, by: client)
        do throws(PublicKeyFile.Flaw) {
            return IssuerKeyList(try PublicKeyFile(bytes))
        } catch {
            throw .keys(url.description, error)
        }
    }

    private func trustAnchors() throws(IssuerFetchError) -> TrustAnchors {
        do throws(CryptoError) {
            return try .forServers(trusting: authorities)
        } catch {
            throw .unusableAuthorities(error)
        }
    }

    private func discoveryLocation() throws(IssuerFetchError) -> WebURL {
        guard let discoveryURL else { return try Self.discovery(of: issuer) }
        return try Self.url(discoveryURL, "discovery_url")
    }

    /// Fetches the issuer's discovery document, and returns its `jwks_uri`.
    private func discoverKeysURL(by client: WebClient) async throws(IssuerFetchError) -> WebURL {
        let location: WebURL = try discoveryLocation()
        let bytes: [UInt8]
        do throws(WebClientError) {
            bytes = try await client.getFollowingRedirects(location)
        } catch {
            throw .server(location.description, error)
        }
        guard case .object(let document)? = try? JSON(parsing: bytes) else { throw .noDocument(location.description) }
        // OpenID Connect Discovery 1.0 §4.3: the issuer must match byte for byte, because tokens are compared with it.
        guard let name = document["issuer"]?.stringValue, name.utf8.elementsEqual(issuer.utf8) else {
            throw .otherIssuer(document["issuer"]?.stringValue, location: location.description)
        }
        guard let text = document["jwks_uri"]?.stringValue else { throw .noKeysURL(location.description) }
        let url = try Self.url(text, "jwks_uri")
        // An HTTPS issuer must not point to plain HTTP on loopback, where any local process could respond.
        guard url.isSecure || !location.isSecure else { throw .malformedURL(field: "jwks_uri", .clearText) }
        return url
    }

    /// Returns the well-known discovery URL below the issuer. Uses HTTPS if the issuer has no scheme or a disallowed
    /// `http://`. The document then shows the correct issuer value.
    static func discovery(of issuer: String) throws(IssuerFetchError) -> WebURL {
        var text = issuer
        while text.hasSuffix("/"), !text.hasSuffix("://") { text.removeLast() }
        if !text.hasSuffix(wellKnown) { text += wellKnown }
        do throws(WebURLFlaw) {
            return try WebURL(text)
        } catch {
            var withoutScheme: Substring = text[...]
            if let separator = text.firstRange(of: "://") { withoutScheme = text[separator.upperBound...] }
            let needsHTTPS = error == .clearText || error == .noScheme
            guard needsHTTPS, let secure = try? WebURL("https://\(withoutScheme)") else {
                throw .malformedURL(field: "issuer", error)
            }
            return secure
        }
    }

    private static func get(_ url: WebURL, by client: WebClient) async throws(IssuerFetchError) -> [UInt8] {
        do throws(WebClientError) {
            return try await client.get(url, accept: keySetTypes)
        } catch {
            throw .server(url.description, error)
        }
    }

    private static func url(_ text: String, _ field: String) throws(IssuerFetchError) -> WebURL {
        do throws(WebURLFlaw) { return try WebURL(text) } catch { throw .malformedURL(field: field, error) }
    }
}

extension IssuerKey {
    package init(_ key: PublicKeyFile.Key) {
        self.init(keyID: key.keyID, algorithm: key.algorithm, publicKey: key.publicKey.spki)
        thumbprints = [key.sha1Thumbprint, key.sha256Thumbprint].compactMap(\.self)
    }
}

extension IssuerKeyList {
    /// - Parameter skipped: the keys that a client has already removed from the file.
    package init(_ file: PublicKeyFile, skipped: [SkippedIssuerKey] = []) {
        let unusable = file.leftOut.map { SkippedIssuerKey($0) }
        let others = file.forOtherUses.map { SkippedIssuerKey($0, isForOtherUse: true) }
        self.init(file.keys.map(IssuerKey.init), skipped: skipped + unusable + others)
    }
}
