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
        case chainTooLong(count: Int)
        /// Carries the names of the certificates.
        case severalClients([String])
        case severalChains([String])
    }

    /// The certificates in file order, without duplicates.
    package let certificates: [Certificate]
    package let holdsPrivateKey: Bool
    /// The SubjectPublicKeyInfo of each private key in the file that can be read.
    private let publicKeys: [[UInt8]]

    /// Parses a file that the local user provided.
    ///
    /// - Parameter passphrase: The passphrase of a PKCS #12 file.
    package init(_ bytes: [UInt8], passphrase: SecretBytes? = nil) throws(Flaw) {
        switch EncodedFile(bytes) {
        case nil: throw EncodedFile.isBroken(bytes) ? .broken : .unreadable
        case .blocks(let blocks)?: self.init(try Parts(blocks, readsKeys: true))
        case .der(let der)?: self.init(try Parts(der: der, passphrase: passphrase))
        }
    }

    /// Parses untrusted input. It reads no keys and decrypts nothing, because the sender controls how long that would
    /// take.
    package init(sent text: String) throws(Flaw) {
        try self.init(reading: text, tooMany: { _ in .tooMany })
        // The count is limited because finding the issuers compares all pairs.
        guard certificates.count <= Self.sentCountMax else { throw .tooMany }
    }

    /// Like `init(sent:)`, for an administrator's chain of CAs, which `authorityChain` limits.
    package init(sentChain text: String) throws(Flaw) { try self.init(reading: text, tooMany: Flaw.chainTooLong) }

    private init(reading text: String, tooMany: (_ count: Int) -> Flaw) throws(Flaw) {
        let bytes = Array(text.utf8)
        switch EncodedFile(bytes) {
        case nil: throw EncodedFile.isBroken(bytes) ? .broken : .unreadable
        case .blocks(let blocks)?:
            guard blocks.count <= PEM.blocksMax else { throw tooMany(blocks.count) }
            self.init(try Parts(blocks, readsKeys: false))
        case .der(let der)?:
            // PKCS #12 would have to be decrypted. It usually contains a private key, so it is reported as one.
            guard !PKCS12.isLikely(der) else { throw .holdsOnlyPrivateKey }
            self.init(try Parts(der: der, passphrase: nil))
        }
    }

    /// The maximum number of certificates in untrusted input.
    package static let sentCountMax: Int = 8

    private init(_ parts: Parts) {
        var seen: Set<String> = []
        certificates = parts.certificates.filter { seen.insert($0.fingerprint).inserted }
        holdsPrivateKey = parts.holdsPrivateKey
        publicKeys = parts.publicKeys
    }

    /// Returns the client certificate: the one that matches the key in the file, or else the one that issued none of
    /// the others.
    package func client() throws(Flaw) -> Certificate {
        let matchingKey = certificates.filter { publicKeys.contains($0.subjectPublicKeyInfo) }
        if matchingKey.count == 1 { return matchingKey[0] }
        let leaves = certificates.filter { !hasIssuedAnother($0) }
        let clients = leaves.filter { !$0.isAuthority }
        // A self-signed client certificate is often marked as a CA, so a CA counts if there is no other leaf.
        let candidates = clients.isEmpty ? leaves : clients
        guard candidates.count == 1 else { throw .severalClients(candidates.map(Self.name)) }
        return candidates[0]
    }

    private func hasIssuedAnother(_ issuer: Certificate) -> Bool {
        certificates.contains { $0 != issuer && $0.isIssued(by: issuer) }
    }

    /// Returns the leaf certificate followed by its issuers, as far as the file contains them.
    ///
    /// - Parameter key: The leaf's public key, if known.
    package func chain(of key: PublicKey? = nil) throws(Flaw) -> [Certificate] {
        var chain: [Certificate] = [try leaf(of: key)]
        while let issuer = nextIssuer(of: chain) {
            chain.append(issuer)
        }
        return chain
    }

    private func leaf(of key: PublicKey?) throws(Flaw) -> Certificate {
        guard let key else { return try client() }
        guard let leaf = certificates.first(where: { $0.subjectPublicKeyInfo == key.spki }) else { throw .foreignKey }
        return leaf
    }

    /// Returns the issuer of the chain's last certificate, unless the chain already contains it.
    private func nextIssuer(of chain: [Certificate]) -> Certificate? {
        guard let last = chain.last else { return nil }
        return certificates.first { !chain.contains($0) && last.isIssued(by: $0) }
    }

    /// Names a certificate in an error message. The common name is used only if it is short, printable ASCII.
    package static func name(_ certificate: Certificate) -> String {
        let name = certificate.subjectCommonName ?? ""
        let isPlain = !name.isEmpty && name.utf8.count <= 64 && name.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7F }
        return "\(isPlain ? name : "certificate") (\(certificate.fingerprint.prefix(12)))"
    }
}

extension CertificateFile {
    /// The contents of a file, before duplicates are removed. It has at least one certificate.
    private struct Parts {
        var certificates: [Certificate] = []
        var publicKeys: [[UInt8]] = []
        var holdsPrivateKey = false

        init(_ blocks: [PEM.Block], readsKeys: Bool) throws(Flaw) {
            do throws(CryptoError) {
                for block in blocks {
                    switch block.label {
                    // AD CS labels its PKCS #7 chain as a certificate, and OpenSSL accepts that.
                    case "CERTIFICATE", "X509 CERTIFICATE":
                        if let chain: [Certificate] = try PKCS7.certificates(in: block.bytes) {
                            certificates += chain
                        } else {
                            certificates.append(try Certificate(der: block.bytes))
                        }
                    case "TRUSTED CERTIFICATE": certificates.append(try Certificate(trusted: block.bytes))
                    case "PKCS7", "PKCS #7 SIGNED DATA", "CMS":
                        certificates += try PKCS7.certificates(in: block.bytes) ?? []
                    case _ where block.label.hasSuffix("PRIVATE KEY"):
                        holdsPrivateKey = true
                        if readsKeys, let key = try? PrivateKey(block) { publicKeys.append(key.publicKey.spki) }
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

        init(der: [UInt8], passphrase: SecretBytes?) throws(Flaw) {
            if let certificate = try? Certificate(der: der) {
                certificates = [certificate]
            } else if PKCS12.isLikely(der) {
                try readPKCS12(der, passphrase: passphrase)
            } else if let certificate = try? Certificate(trusted: der) {
                certificates = [certificate]
            } else if let found = try? PKCS7.certificates(in: der), !found.isEmpty {
                certificates = found
            } else if PrivateKey.block(ofDER: der) != nil {
                throw .holdsOnlyPrivateKey
            } else {
                throw .unreadable
            }
        }

        private mutating func readPKCS12(_ der: [UInt8], passphrase: SecretBytes?) throws(Flaw) {
            do throws(CryptoError) {
                let file = try PKCS12(der, passphrase: passphrase ?? SecretBytes([]))
                certificates = file.certificates
                holdsPrivateKey = file.key != nil
                if let key = file.key { publicKeys = [key.publicKey.spki] }
            } catch .authenticationFailed {
                throw passphrase == nil ? .passphraseWanted : .wrongPassphrase
            } catch {
                throw .damaged(error)
            }
            guard !certificates.isEmpty else { throw .holdsOnlyPrivateKey }
        }
    }
}

extension CertificateFile.Flaw: CustomStringConvertible {
    fileprivate static var holdsOnlyPrivateKey: Self { .holdsOther("a private key", hasPrivateKey: true) }

    private static let namesMax: Int = 8

    private static func list(_ names: [String]) -> String {
        let more: String = names.count > namesMax ? " and \(names.count - namesMax) more" : ""
        return names.prefix(namesMax).joined(separator: ", ") + more
    }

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
            "found \(names.count) certificates that do not form a chain: \(Self.list(names)); provide only the one that you want to use"
        case .chainTooLong(let count):
            "found \(count) certificates, but a chain can have at most \(CertificateFile.chainCountMax); provide only your CA and the CAs above it"
        case .severalChains(let names):
            "found CA certificates that do not form one chain: \(Self.list(names)); add one chain at a time"
        }
    }
}
