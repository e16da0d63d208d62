package import Crypto

/// Parses the private key in a file or string. Accepts PKCS #8, PKCS #1 and SEC 1 (PEM or DER, encrypted or not) and
/// PKCS #12. Surrounding certificates and text are ignored.
package enum KeyFile {
    package enum Flaw: Error, Equatable, Sendable {
        case unreadable
        /// The PEM data is truncated or damaged.
        case broken
        /// Describes what the input contains instead.
        case holdsOther(String)
        case several(Int)
        case ofOpenSSH
        case passphraseWanted
        case wrongPassphrase
        case unusable(CryptoError)
    }

    /// Parses untrusted input. It must be unencrypted PEM, because the sender controls how long decryption would take.
    package static func key(sent text: String) throws(Flaw) -> PrivateKey {
        guard case .blocks? = EncodedFile(Array(text.utf8)) else { throw .unreadable }
        return try key(Array(text.utf8))
    }

    /// Parses a file that the local user provided.
    package static func key(_ bytes: [UInt8], passphrase: SecretBytes? = nil) throws(Flaw) -> PrivateKey {
        switch EncodedFile(bytes) {
        case nil: throw EncodedFile.isBroken(bytes) ? .broken : .unreadable
        case .blocks(let blocks)?: return try key(inBlocks: blocks, passphrase: passphrase)
        case .der(let der)?: return try key(inDER: der, passphrase: passphrase)
        }
    }

    /// The same key may occur more than once.
    private static func key(inBlocks blocks: [PEM.Block], passphrase: SecretBytes?) throws(Flaw) -> PrivateKey {
        let keys = blocks.filter { $0.label.hasSuffix("PRIVATE KEY") }
        guard let first = keys.first else { throw .holdsOther(EncodedFile.names(blocks)) }
        guard keys.allSatisfy({ $0 == first }) else { throw .several(keys.count) }
        return try key(inBlock: first, passphrase: passphrase)
    }

    private static func key(inDER der: [UInt8], passphrase: SecretBytes?) throws(Flaw) -> PrivateKey {
        if let block = PrivateKey.block(ofDER: der) { return try key(inBlock: block, passphrase: passphrase) }
        if PKCS12.isLikely(der) { return try key(inPKCS12: der, passphrase: passphrase) }
        let isCertificate: Bool = (try? Certificate(der: der)) != nil
        throw isCertificate ? .holdsOther("a certificate") : .unreadable
    }

    private static func key(inBlock block: PEM.Block, passphrase: SecretBytes?) throws(Flaw) -> PrivateKey {
        guard block.label != "OPENSSH PRIVATE KEY" else { throw .ofOpenSSH }
        if PrivateKey.isEncrypted(block), passphrase == nil { throw .passphraseWanted }
        do throws(CryptoError) {
            return try PrivateKey(block, passphrase: passphrase)
        } catch {
            throw flaw(for: error, hasPassphrase: passphrase != nil)
        }
    }

    private static func key(inPKCS12 der: [UInt8], passphrase: SecretBytes?) throws(Flaw) -> PrivateKey {
        do throws(CryptoError) {
            let file = try PKCS12(der, passphrase: passphrase ?? SecretBytes([]))
            guard let key = file.key else { throw .malformed(.privateKey) }
            return key
        } catch {
            throw flaw(for: error, hasPassphrase: passphrase != nil)
        }
    }

    private static func flaw(for error: CryptoError, hasPassphrase: Bool) -> Flaw {
        guard case .authenticationFailed = error else { return .unusable(error) }
        return hasPassphrase ? .wrongPassphrase : .passphraseWanted
    }
}

extension KeyFile.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .broken: EncodedFile.brokenText
        case .unreadable: "the data is not a private key; expected PEM, DER or PKCS #12"
        case .holdsOther(let what): "expected a private key, but found \(what)"
        case .several(let count): "found \(count) private keys; provide only the one that you want to use"
        case .ofOpenSSH: "the OpenSSH key format is not supported; convert the key to PEM: ssh-keygen -p -m PEM -f FILE"
        case .passphraseWanted: "the key is encrypted, and no passphrase was given"
        case .wrongPassphrase: "the passphrase is wrong"
        case .unusable(let error): "cannot use the key: \(error)"
        }
    }
}
