package import Crypto
package import JOSE
import Notation

/// The public keys that verify an external issuer's tokens. Accepts a JWKS, a single JWK, public keys or certificates
/// in PEM, or one public key or certificate in DER.
package struct PublicKeyFile: Sendable {
    package struct Key: Sendable, Equatable {
        /// Nil if the file gives no key ID.
        package let keyID: String?
        /// Nil for an RSA key that does not specify one of the six RSA algorithms.
        package let algorithm: JWSAlgorithm?
        package let publicKey: PublicKey
        /// `x5t` and `x5t#S256` of the key's certificate.
        package var sha1Thumbprint: String?
        package var sha256Thumbprint: String?
    }

    package enum Flaw: Error, Equatable, Sendable {
        case unreadable
        case encoding
        case brokenJSON(JSONError)
        case holdsPrivateKey
        case tooMany(Int)
        /// The file has no usable key. Carries the reason why each key was skipped.
        case none([String])
    }

    package static let keysMax: Int = 64

    package let keys: [Key]
    /// The name of each unusable key, with the reason why it was skipped.
    package let leftOut: [String]
    /// Keys that were skipped because they have another purpose, which is normal.
    package let forOtherUses: [String]

    package init(_ bytes: [UInt8]) throws(Flaw) {
        if let json: JSON = try Self.parsedJSON(bytes) {
            try self.init(json)
            return
        }
        switch EncodedFile(bytes) {
        case nil: throw .unreadable
        case .blocks(let blocks)?: try self.init(blocks)
        case .der(let der)?:
            let isCertificate: Bool = (try? Certificate(der: der)) != nil
            try self.init([PEM.Block(label: isCertificate ? "CERTIFICATE" : "PUBLIC KEY", bytes: der)])
        }
    }

    package init(_ json: JSON) throws(Flaw) {
        let elements: [JSON] = try Self.webKeys(in: json)
        // This larger limit includes the keys that are skipped. `keysMax` applies to the usable keys that remain.
        guard elements.count <= JWKSet.keysCountMax else { throw .tooMany(elements.count) }
        var found: [Key] = []
        var leftOut: [String] = []
        var forOtherUses: [String] = []
        for (position, element) in elements.enumerated() {
            let name = element["kid"]?.stringValue.map { "key \(QuotedText.quoted($0))" } ?? "key \(position + 1)"
            if let use = PublishedJWK.otherUse(of: element) {
                forOtherUses.append("\(name): the key is for \(use)")
                continue
            }
            do throws(JWKError) {
                found.append(try Self.key(PublishedJWK.normalized(element)))
            } catch {
                let isSharedSecret: Bool = element["kty"] == "oct"
                let reason: String = isSharedSecret ? Self.sharedSecretReason : "\(error)"
                leftOut.append("\(name): \(reason)")
            }
        }
        try self.init(found: found, leftOut: leftOut, forOtherUses: forOtherUses)
    }

    private init(_ blocks: [PEM.Block]) throws(Flaw) {
        var found: [Key] = []
        var leftOut: [String] = []
        for (position, block) in blocks.enumerated() {
            guard !block.label.hasSuffix("PRIVATE KEY") else { throw .holdsPrivateKey }
            do throws(CryptoError) {
                found.append(try Self.key(block))
            } catch {
                leftOut.append("key \(position + 1): \(error)")
            }
        }
        try self.init(found: found, leftOut: leftOut, forOtherUses: [])
    }

    private init(found: [Key], leftOut: [String], forOtherUses: [String]) throws(Flaw) {
        var distinct: [Key] = []
        for key in found where !distinct.contains(key) { distinct.append(key) }
        keys = distinct
        self.leftOut = leftOut
        self.forOtherUses = forOtherUses
        guard !keys.isEmpty else { throw .none(leftOut + forOtherUses) }
        guard keys.count <= Self.keysMax else { throw .tooMany(keys.count) }
    }

    private static let sharedSecretReason: String =
        "a shared secret (\"oct\") is not accepted, because anyone who can verify tokens with it can also forge them"

    /// Returns nil if the input is not JSON. Input that mentions `"kty"` is meant as a JWK, so its error is reported.
    private static func parsedJSON(_ bytes: [UInt8]) throws(Flaw) -> JSON? {
        let text = PlainText.searchable(bytes)
        let json: JSON
        do throws(JSONError) {
            json = try JSON(parsing: text)
        } catch {
            guard !text.contains("\"kty\"") else { throw .brokenJSON(error) }
            return .none
        }
        // A key's ID can have any character.
        guard (try? PlainText.of(bytes)) != nil else { throw .encoding }
        return .some(json)
    }

    /// Returns the elements of a JWKS, or a single JWK as the only element.
    private static func webKeys(in json: JSON) throws(Flaw) -> [JSON] {
        guard case .object(let object) = json else { throw .unreadable }
        switch object["keys"] {
        case .array(let keys)?: return keys
        case nil where object["kty"] != nil: return [json]
        default: throw .unreadable
        }
    }

    private static func key(_ block: PEM.Block) throws(CryptoError) -> Key {
        let key: PublicKey
        switch block.label {
        case "PUBLIC KEY": key = try PublicKey(spki: block.bytes)
        case "RSA PUBLIC KEY": key = try PublicKey(spki: spki(ofRSA: block.bytes))
        case "CERTIFICATE": key = try Certificate(der: block.bytes).publicKey
        default: throw .unsupported(.publicKey)
        }
        // Each curve has one algorithm. An RSA key has six, so its algorithm stays nil.
        let algorithm: JWSAlgorithm? = .only(for: key.type)
        guard algorithm != nil || JWSAlgorithm.rs256.fits(key.type) else { throw .unsupported(.publicKey) }
        let thumbprint = block.label == "CERTIFICATE" ? Base64URL.encode(SHA256.hash(block.bytes)) : nil
        return Key(keyID: nil, algorithm: algorithm, publicKey: key, sha256Thumbprint: thumbprint)
    }

    private static func key(_ json: JSON) throws(JWKError) -> Key {
        let keyID = json["kid"]?.stringValue
        let sha1 = PublishedJWK.thumbprint("x5t", of: json)
        let sha256 = PublishedJWK.thumbprint("x5t#S256", of: json)
        do throws(JWKError) {
            let key = try JWK(json)
            return Key(
                keyID: keyID, algorithm: key.algorithm, publicKey: key.publicKey, sha1Thumbprint: sha1,
                sha256Thumbprint: sha256)
        } catch .algorithmMissing {
            // Microsoft and other issuers omit `alg`. The token must then specify an RSA algorithm.
            guard case .object(var object) = json else { throw .algorithmMissing }
            object["alg"] = .string(JWSAlgorithm.rs256.rawValue)
            return Key(
                keyID: keyID, algorithm: nil, publicKey: try JWK(.object(object)).publicKey, sha1Thumbprint: sha1,
                sha256Thumbprint: sha256)
        }
    }

    /// Wraps an RSAPublicKey (RFC 8017 §A.1.1) in a SubjectPublicKeyInfo (RFC 5280 §4.1.2.7).
    private static func spki(ofRSA key: [UInt8]) -> [UInt8] {
        let sequenceTag: UInt8 = 0x30
        let bitStringTag: UInt8 = 0x03
        // The AlgorithmIdentifier of rsaEncryption (1.2.840.113549.1.1.1), with NULL parameters.
        let algorithm: [UInt8] = [
            0x30, 0x0D, 0x06, 0x09, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x01, 0x05, 0x00,
        ]
        let unusedBitCount: UInt8 = 0
        let subjectPublicKey: [UInt8] = derElement(tag: bitStringTag, content: [unusedBitCount] + key)
        return derElement(tag: sequenceTag, content: algorithm + subjectPublicKey)
    }

    /// Writes the length in short form, or else in long form with two bytes.
    private static func derElement(tag: UInt8, content: [UInt8]) -> [UInt8] {
        let count: Int = content.count
        if count < 0x80 { return [tag, UInt8(count)] + content }
        return [tag, 0x82, UInt8(truncatingIfNeeded: count >> 8), UInt8(truncatingIfNeeded: count)] + content
    }
}

extension PublicKeyFile {
    /// The keys as a JWKS, without any private parameters.
    package var json: JSON { ["keys": .array(keys.compactMap(\.json))] }
}

extension PublicKeyFile.Key {
    package var json: JSON? {
        // A JWK needs an algorithm, so RS256 is a placeholder that is removed again.
        guard let jwk = try? JWK(publicKey, algorithm: algorithm ?? .rs256, keyID: keyID),
            case .object(var object) = jwk.json
        else { return nil }
        if algorithm == nil { object["alg"] = nil }
        if keyID == nil { object["kid"] = nil }
        object["x5t"] = sha1Thumbprint.map(JSON.string)
        object["x5t#S256"] = sha256Thumbprint.map(JSON.string)
        return .object(object)
    }
}

extension PublicKeyFile.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreadable:
            "found no public keys; expected a JSON Web Key Set, or public keys or certificates in PEM format"
        case .encoding: PlainText.EncodingError().description
        case .brokenJSON(let error): "cannot parse the JSON Web Key: \(error)"
        case .holdsPrivateKey:
            "found a private key, which only the issuer should have; provide the public key instead (openssl pkey -pubout)"
        case .tooMany(let count): "found \(count) keys, but the maximum is \(PublicKeyFile.keysMax)"
        case .none(let reasons):
            "found no key that can verify signatures"
                + (reasons.isEmpty ? "" : " (\(reasons.prefix(4).joined(separator: "; ")))")
        }
    }
}
