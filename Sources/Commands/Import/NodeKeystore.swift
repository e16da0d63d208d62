import Crypto
import Intake
import JOSE
import Notation

/// The one secret in a Forest or Lotus node's keystore that signs its tokens. The rest of a keystore, wallets above all, is
/// read past and never leaves this process.
enum NodeKeystore {
    /// Forest's name for it; Lotus's too.
    static let entryName = "auth-jwt-private"
    /// The entry's name in base32, which is what Lotus calls the file.
    static let lotusFileName = "MF2XI2BNNJ3XILLQOJUXMYLUMU"
    static let lotusKeyType = "jwt-hmac-secret"

    enum Failure: Error, Equatable {
        case notAKeystore(String)
        case noEntry
        case wrongPassphrase
        case passphraseTooLong
    }
}

extension NodeKeystore.Failure: CustomStringConvertible {
    var description: String {
        switch self {
        case .notAKeystore(let what): what
        case .noEntry: "the keystore has no \(NodeKeystore.entryName) entry; the node has not issued any tokens yet, or stores its key elsewhere"
        case .wrongPassphrase: "the passphrase is wrong, or the file is corrupt"
        case .passphraseTooLong: "the passphrase is longer than Forest allows"
        }
    }
}

// MARK: - Forest

extension NodeKeystore {
    /// The plain one is JSON; random bytes never are.
    static func isEncryptedForest(_ bytes: [UInt8]) -> Bool {
        (try? JSON(parsing: PlainText.searchable(bytes))) == nil
    }

    /// `keystore.json`: names to `{"key_type", "private_key"}`, the key in base64.
    static func forest(_ bytes: [UInt8]) throws(Failure) -> SecretBytes {
        guard let json = try? JSON(parsing: PlainText.searchable(bytes)), case .object(let entries) = json else {
            throw .notAKeystore("the file is not a Forest keystore.json; expected a JSON object")
        }
        guard let entry = entries[entryName] else { throw .noEntry }
        guard let text = (entry["private_key"] ?? entry["PrivateKey"])?.stringValue, let secret = Base64.decode(text) else {
            throw .notAKeystore("the \(entryName) entry has no base64-encoded private_key")
        }
        return SecretBytes(secret)
    }

    /// `keystore`: a salt of 16 bytes, the tag and ciphertext of XSalsa20-Poly1305, its nonce of 24 bytes. The key comes from
    /// the passphrase by Argon2id; the message is DAG-CBOR, names to `{"key_type", "private_key"}`.
    static func encryptedForest(_ bytes: [UInt8], passphrase: SecretBytes) throws(Failure) -> SecretBytes {
        let saltCount = Argon2id.saltByteCount, nonceCount = XSalsa20Poly1305.nonceByteCount
        guard bytes.count >= saltCount + XSalsa20Poly1305.tagByteCount + nonceCount else {
            throw .notAKeystore("the file is too short to be an encrypted Forest keystore")
        }
        let message = try open(
            bytes[saltCount..<(bytes.count - nonceCount)], salt: Array(bytes.prefix(saltCount)), nonce: Array(bytes.suffix(nonceCount)),
            passphrase)
        guard let keystore = CBOR(parsing: message.withSpan { span in span.indices.map { span[$0] } }), case .map = keystore else {
            throw .notAKeystore("the decrypted data is not a Forest keystore")
        }
        guard let entry = keystore[entryName] else { throw .noEntry }
        guard let secret = entry["private_key"]?.byteList else {
            throw .notAKeystore("the \(entryName) entry has no private_key")
        }
        return SecretBytes(secret)
    }

    private static func open(
        _ sealed: ArraySlice<UInt8>, salt: [UInt8], nonce: [UInt8], _ passphrase: SecretBytes
    ) throws(Failure) -> SecretBytes {
        do throws(CryptoError) {
            let key = try Argon2id.derive(
                passphrase: passphrase, salt: salt, parameters: .interactive, count: XSalsa20Poly1305.keyByteCount)
            return try XSalsa20Poly1305.open(sealed.span, key: key, nonce: nonce)
        } catch {
            switch error {
            case .authenticationFailed: throw .wrongPassphrase
            case .outOfBounds(.derivationParameters): throw .passphraseTooLong
            default: throw .notAKeystore("cannot decrypt the keystore: \(error)")
            }
        }
    }
}

// MARK: - Lotus

extension NodeKeystore {
    /// `{"Type":"jwt-hmac-secret","PrivateKey":"…"}`, or the same in hexadecimal, as `lotus-shed` writes it.
    static func lotus(_ bytes: [UInt8]) throws(Failure) -> SecretBytes {
        let text = PlainText.searchable(bytes)
        let plain = Hex.decode(PlainText.visible(text).filter { !$0.isWhitespace }) ?? Array(text.utf8)
        guard let json = try? JSON(parsing: plain), case .object(let key) = json else {
            throw .notAKeystore("the file is not a Lotus key; expected JSON or hex-encoded JSON")
        }
        guard key["Type"] == .string(lotusKeyType) else {
            // A wallet's key, most likely. It has no business here.
            throw .notAKeystore("the key's Type is not \(lotusKeyType), so it is not the token signing key")
        }
        guard let text = key["PrivateKey"]?.stringValue, let secret = Base64.decode(text) else {
            throw .notAKeystore("the key has no base64-encoded PrivateKey")
        }
        return SecretBytes(secret)
    }
}
