import Crypto
import JOSE
import Notation

@testable import Intake

enum JOSETargets {
    static func json(_ input: [UInt8]) {
        guard let value = try? JSON(parsing: input) else { return }
        let encoded: [UInt8] = value.encoded()
        Reference.confirm("json_text", [input, encoded])
        require((try? JSON(parsing: encoded)) == value, "the value does not round-trip")
        require((try? JSON(trusting: input)) == value, "the two modes of the parser disagree")
    }

    /// Random changes to base64 rarely give valid JSON, so two lines of input are also encoded as header and payload.
    static func jws(_ input: [UInt8]) {
        check(token: input)
        let lines: [[UInt8]] = input.lines
        guard lines.count == 2 else { return }
        check(token: Array((lines.map { Base64URL.encode($0) } + ["AAAA"]).joined(separator: ".").utf8))
    }

    private static func check(token: [UInt8]) {
        guard let jws = try? JWSCompact(parsing: token.span) else { return }
        // A second spelling of a signed token could evade a revocation of its hash.
        let rest: String = "." + Base64URL.encode(jws.payload) + "." + Base64URL.encode(jws.signature)
        require(token.suffix(rest.utf8.count).elementsEqual(rest.utf8), "the token has a second spelling")
        require(token.lastIndex(of: UInt8(ascii: ".")) == jws.signedByteCount, "the signature covers other bytes")
        let known = KnownHeader(of: jws, token.span)
        require((try? JWSCompact(parsing: token.span, known: known)) == jws, "a cached header changes the result")
        _ = try? JWTClaims(parsing: jws.payload)
    }

    static func jwk(_ input: [UInt8]) {
        guard let json = try? JSON(parsing: input) else { return }
        _ = (try? JWKSet(json), try? PublicKeyFile(json), try? KeySetFile.key(json))
        _ = (try? JWSVerificationKey(importing: json), try? JWSSigningKey(importing: json))
        guard let key = try? JWK(PublishedJWK.normalized(json)) else { return }
        let again: JWK? = try? JWK(key.json)
        require(again?.json == key.json && again?.publicKey == key.publicKey, "the key does not round-trip")
    }
}
