package import Crypto

/// The certificates in a file or string. Accepts PEM (with a chain, a key or surrounding text), `TRUSTED CERTIFICATE`,
/// DER, base64, PKCS #7 and PKCS #12. Only certificates are returned, never a private key from the same input.
package struct CertificateFile: Sendable {
    package enum Flaw: Error, Equatable, Sendable {
        case unreadable
        /// The PEM data is truncated or damaged.
        case broken
        /// Describes what the input contains instead, and whether that includes a private key.
        case holdsOther(String, hasPrivateKey: Bool)
        case damaged(CryptoError)
        /// PKCS #12 is encrypted as a whole.
        case passphraseWanted
        case wrongPassphrase
        /// No certificate matches the given key.
        case foreignKey
        case tooMany
        /// Carries the names of the certificates.
        case severalClients([String])
        case severalAuthorities([String])
    }

    /// The certificates in file order, without duplicates.
    package let certificates: [Certificate]
    package let holdsPrivateKey: Bool
    /// The public keys of those private keys in the file that can be read.
    private let keys: [[UInt8]]

    /// Parses a file that the local user provided.
    ///
    /// - Parameter passphrase: The passphrase of a PKCS #12 file.
    package init(_ bytes: [UInt8], passphrase: SecretBytes? = nil) throws(Flaw) {
        switch EncodedFile(bytes) {
        case nil: throw EncodedFile.isBroken(bytes) ? .broken : .unreadable
        case .blocks(let blocks)?: self.init(try Parts(blocks, readsKeys: true))
        case .der(let der)?: self.init(try Parts(der, passphrase))
        }
    }

    /// Parses untrusted input. It reads no keys and decrypts nothing, because the sender controls how long that would
    /// take.
    package init(sent text: String) throws(Flaw) {
        switch EncodedFile(Array(text.utf8)) {
        case nil: throw EncodedFile.isBroken(Array(text.utf8)) ? .broken : .unreadable
        case .blocks(let blocks)?: self.init(try Parts(blocks, readsKeys: false))
        case .der(let der)?:
            guard !PKCS12.isLikely(der) else { throw .holdsOther("a private key", hasPrivateKey: true) }
            self.init(try Parts(der, nil))
        }
        // The count is limited because finding the issuers compares all pairs.
        guard certificates.count <= Self.sentCountMax else { throw .tooMany }
    }

    package static let sentCountMax = 8

    private init(_ parts: Parts) {
        var seen: Set<String> = []
        certificates = parts.certificates.filter { seen.insert($0.fingerprint).inserted }
        holdsPrivateKey = parts.holdsPrivateKey
        keys = parts.keys
    }

    /// Returns the client certificate: the one that matches the key in the file, or else the one that issued none of
    /// the others.
    package func client() throws(Flaw) -> Certificate {
        let owned = certificates.filter { keys.contains($0.subjectPublicKeyInfo) }
        if owned.count == 1 { return owned[0] }
        let ends = certificates.filter { certificate in
            !certificates.contains { $0 != certificate && $0.isIssued(by: certificate) }
        }
        let clients = ends.filter { !$0.isAuthority }
        let found = clients.isEmpty ? ends : clients
        guard found.count == 1 else { throw .severalClients(found.map(Self.name)) }
        return found[0]
    }

    /// Returns the leaf certificate followed by its issuers, as far as the file contains them.
    ///
    /// - Parameter key: The leaf's public key, if known.
    package func chain(of key: PublicKey? = nil) throws(Flaw) -> [Certificate] {
        var chain: [Certificate] = []
        if let key {
            guard let owned = certificates.first(where: { $0.subjectPublicKeyInfo == key.spki }) else {
                throw .foreignKey
            }
            chain = [owned]
        } else {
            chain = [try client()]
        }
        while let last = chain.last,
            let issuer = certificates.first(where: { !chain.contains($0) && last.isIssued(by: $0) })
        { chain.append(issuer) }
        return chain
    }

    /// Returns the only CA certificate, or the leaf certificate if the file has no CA.
    package func authority() throws(Flaw) -> Certificate {
        let authorities = certificates.filter(\.isAuthority)
        guard authorities.count <= 1 else { throw .severalAuthorities(authorities.map(Self.name)) }
        if let authority = authorities.first { return authority }
        return try client()
    }

    private static func name(_ certificate: Certificate) -> String {
        let name = certificate.subjectCommonName ?? ""
        let isPlain = !name.isEmpty && name.utf8.count <= 64 && name.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7F }
        return "\(isPlain ? name : "certificate") (\(certificate.fingerprint.prefix(12)))"
    }
}

extension CertificateFile {
    private struct Parts {
        var certificates: [Certificate] = []
        var keys: [[UInt8]] = []
        var holdsPrivateKey = false

        init(_ blocks: [PEM.Block], readsKeys: Bool) throws(Flaw) {
            do throws(CryptoError) {
                for block in blocks {
                    switch block.label {
                    case "CERTIFICATE", "X509 CERTIFICATE": certificates.append(try Certificate(der: block.bytes))
                    case "TRUSTED CERTIFICATE": certificates.append(try Certificate(trusted: block.bytes))
                    case "PKCS7", "CMS": certificates += try PKCS7.certificates(in: block.bytes) ?? []
                    case _ where block.label.hasSuffix("PRIVATE KEY"):
                        holdsPrivateKey = true
                        if readsKeys, let key = try? PrivateKey(block) { keys.append(key.publicKey.spki) }
                    default: continue
                    }
                }
            } catch {
                throw .damaged(error)
            }
            guard !certificates.isEmpty else {
                throw .holdsOther(EncodedFile.names(blocks), hasPrivateKey: holdsPrivateKey)
            }
        }

        init(_ der: [UInt8], _ passphrase: SecretBytes?) throws(Flaw) {
            if let certificate = try? Certificate(der: der) {
                certificates = [certificate]
            } else if PKCS12.isLikely(der) {
                try open(der, passphrase)
            } else if let certificate = try? Certificate(trusted: der) {
                certificates = [certificate]
            } else if let found = try? PKCS7.certificates(in: der), !found.isEmpty {
                certificates = found
            } else if PrivateKey.block(ofDER: der) != nil {
                throw .holdsOther("a private key", hasPrivateKey: true)
            } else {
                throw .unreadable
            }
        }

        private mutating func open(_ der: [UInt8], _ passphrase: SecretBytes?) throws(Flaw) {
            do throws(CryptoError) {
                let file = try PKCS12(der, passphrase: passphrase ?? SecretBytes([]))
                certificates = file.certificates
                holdsPrivateKey = file.key != nil
                keys = file.key.map { [$0.publicKey.spki] } ?? []
            } catch .authenticationFailed {
                throw passphrase == nil ? .passphraseWanted : .wrongPassphrase
            } catch {
                throw .damaged(error)
            }
            guard !certificates.isEmpty else { throw .holdsOther("a private key", hasPrivateKey: true) }
        }
    }
}

extension CertificateFile.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .broken: EncodedFile.brokenText
        case .unreadable: "the data is not a certificate; expected PEM, DER, base64, PKCS #7 or PKCS #12"
        case .holdsOther(let what, _): "expected a certificate, but found \(what)"
        case .damaged(let error): "cannot parse the certificate: \(error)"
        case .passphraseWanted: "the PKCS #12 file requires a passphrase"
        case .wrongPassphrase: "the passphrase is wrong"
        case .foreignKey: "no certificate in the file matches the private key"
        case .tooMany: "found more than the maximum of \(CertificateFile.sentCountMax) certificates"
        case .severalClients(let names):
            "found \(names.count) certificates that do not form a chain: \(names.joined(separator: ", ")); provide only the one that you want to use"
        case .severalAuthorities(let names):
            "found \(names.count) CA certificates: \(names.joined(separator: ", ")); provide only the one that you want to use"
        }
    }
}
