internal import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Raft
internal import TrustStore

/// Algorithm, key and signature.
extension ExplainerWalk {
    /// - Returns: by whom the claims are read then, also when that one has not signed them; nil when they are not worth it.
    mutating func checkSigner(_ jws: JWSCompact) -> TokenSigner? {
        let unknown = TokenSigner.cluster(keyID: "", version: .zero)
        guard let algorithm = checkAlgorithm(jws.header) else { return unknown }
        explanation.isForImportedKeys = TokenView.isForImportedKeys(jws.header)
        let asked: AskedSigner
        do {
            asked = try AskedSigner(jws, algorithm, in: view)
        } catch {
            // The claims are told of as they are read.
            guard error != .malformed else { return unknown }
            if error == .algorithmMismatch { failSecret(jws, algorithm) } else { failKey(error, jws, algorithm) }
            return unknown
        }
        if case .certificate(let claims) = asked {
            pass(.issuer, claims.issuer == nil ? "there is no iss, as for a client's own certificate" : "iss is empty, as for a client's own certificate")
        }
        do {
            let (signer, key) = try view.signer(asked, of: jws, algorithm, token.span, at: now)
            tellKey(signer, jws, algorithm)
            checkSignature(jws, key, of: signer)
            return signer
        } catch .secretRequired {
            fail(
                .key, .secretRequired, "\(algorithm.rawValue) is checked with a secret, and a verifier holds none",
                hint: "ask a member that is no verifier, or have tokens signed by a key pair: credence key default ES256")
            skip(.signature, "there is no key to check it with")
            return nil
        } catch {
            switch asked {
            case .cluster:
                failKey(error, jws, algorithm)
                return unknown
            case .certificate(let claims):
                failCertificateKey(error, claims, algorithm)
                pass(.claims, "all that are looked at have their types")
                return nil
            case .issuer(let record, _):
                failIssuerKey(error, record, jws, algorithm)
                return nil
            case .imported:
                failImportedKey(error)
                return .imported(keyID: "", version: .zero)
            }
        }
    }

    private mutating func checkAlgorithm(_ header: JOSEHeader) -> JWSAlgorithm? {
        let name = header.algorithmName
        guard let algorithm = header.algorithm else {
            let supported = JWSAlgorithm.allCases.map(\.rawValue)
            let hint: String? =
                if name.lowercased() == "none" {
                    "a token without a signature is never accepted"
                } else {
                    supported.first { $0.lowercased() == name.lowercased() }.map { "names are case-sensitive: write \($0)" }
                }
            fail(.algorithm, .unsupportedAlgorithm, "\(QuotedText.quoted(name)) is none of \(supported.joined(separator: ", "))", hint: hint)
            skip(.key, "the algorithm is not supported")
            skip(.signature, "the algorithm is not supported")
            return nil
        }
        pass(.algorithm, algorithm.rawValue)
        return algorithm
    }

    private mutating func tellKey(_ signer: TokenSigner, _ jws: JWSCompact, _ algorithm: JWSAlgorithm) {
        switch signer {
        case .cluster(let keyID, _):
            let state = view.state.signingKeys[keyID]?.state.rawValue ?? ""
            pass(.key, "kid \(Self.shown(jws.header.keyID)) is a key of the cluster for \(algorithm.rawValue), \(state)")
        case .certificate(let record, _, _):
            let rights = record.isRestricted ? "restricted" : "unrestricted"
            pass(.key, "sub names certificate \(QuotedText.quoted(record.name)), \(rights), whose key signs with \(algorithm.rawValue)")
        case .issuer(let record, _, _):
            let age = record.fetchedAt.map { ", as known at \(Self.instant($0))" } ?? ""
            pass(.key, "kid \(Self.shown(jws.header.keyID)) is a key of the issuer \(record.name) for \(algorithm.rawValue)\(age)")
        case .imported(let keyID, _):
            let record = view.state.importedKeys[keyID]
            let origin = record.map { ", \($0.origin.rawValue)" + ($0.name.map { " " + QuotedText.quoted($0) } ?? "") } ?? ""
            pass(.key, "no kid, HS256: tried with the imported keys; \(QuotedText.quoted(keyID)) made it\(origin)")
        }
    }

    // MARK: - No key

    /// A token of a trusted issuer that asks to be checked by a secret.
    private mutating func failSecret(_ jws: JWSCompact, _ algorithm: JWSAlgorithm) {
        let issuer = (try? view.claims(jws.payload))?.issuer
        fail(
            .key, .algorithmMismatch, "iss \(Self.shown(issuer)) is a trusted issuer, whose tokens are checked by its public keys, and never by \(algorithm.rawValue)",
            hint: "have the issuer sign with RS256, ES256 or another algorithm of key pairs")
        skip(.signature, "there is no key to check it with")
    }

    private mutating func failIssuerKey(_ reason: RejectionReason, _ record: IssuerRecord, _ jws: JWSCompact, _ algorithm: JWSAlgorithm) {
        let keyID = jws.header.keyID
        let known = Self.list(record.keys.compactMap(\.keyID))
        if reason == .algorithmMismatch {
            fail(.key, reason, "kid \(Self.shown(keyID)) is a key of the issuer \(record.name) for another algorithm than \(algorithm.rawValue)")
        } else if record.keys.isEmpty {
            fail(.key, reason, "no keys of the issuer \(record.name) have come yet", hint: "`credence issuer show \(record.name)` says why")
        } else if keyID == nil {
            fail(.key, reason, "there is no kid, and the issuer \(record.name) has several keys that it could mean: \(known)")
        } else {
            fail(
                .key, reason, "kid \(Self.shown(keyID)) names no key of the issuer \(record.name), which has \(known)",
                hint: record.source == .file
                    ? "if the issuer has new keys, give them with `credence issuer set \(record.name) --keys FILE`"
                    : "the key was withdrawn, or is so new that it has not been fetched: try again in half a minute")
        }
        skip(.signature, "there is no key to check it with")
    }

    /// What to do about a token of somebody who is not trusted here.
    private func strangerHint(_ issuer: String?) -> String? {
        guard let issuer, !issuer.isEmpty, !TokenRules.isIssued(by: view.state.cluster, issuer) else { return nil }
        func withoutSlash(_ text: String) -> Substring { text.hasSuffix("/") ? text.dropLast() : text[...] }
        if let near = view.state.issuers.values.first(where: { withoutSlash($0.issuer) == withoutSlash(issuer) }) {
            return "iss \(QuotedText.quoted(issuer)) differs from that of the issuer \(near.name) in a slash at the end, and so is another's"
        }
        return "iss is \(QuotedText.quoted(issuer)), which is no trusted issuer (`credence issuer add` makes one)"
    }

    private mutating func failKey(_ reason: RejectionReason, _ jws: JWSCompact, _ algorithm: JWSAlgorithm) {
        let keyID = jws.header.keyID
        let shown = Self.shown(keyID)
        let record = keyID.flatMap { view.signingKey(named: $0) }
        switch reason {
        case .issuerMismatch:
            let issuer = (try? JWTClaims(parsing: jws.payload))?.issuer
            fail(
                .key, reason, "there is no kid, and iss is \(Self.shown(issuer))",
                hint: "a token signed by a client's own certificate carries no iss; " + (strangerHint(issuer) ?? "one of another issuer is not accepted here"))
        case .keyRetired:
            let since = record.flatMap { $0.retiredAt ?? $0.retireAfter }
            let age = since.map { ", since \(Self.instant($0)) (\(now - $0) s ago)" } ?? ""
            fail(.key, reason, "kid \(shown) names a retired key\(age)", hint: "ask for a new token: a retired key never verifies again")
        case .algorithmMismatch:
            let wanted = record?.algorithm.rawValue ?? "another algorithm"
            fail(
                .key, reason, "kid \(shown) is a key for \(wanted), the header says \(algorithm.rawValue)",
                hint: "a key is used with one algorithm only: sign with \(wanted), or with a key made for \(algorithm.rawValue)")
        default:
            fail(
                .key, reason, "kid \(shown) names no key of this cluster",
                hint: keyID == nil
                    ? "tokens of the cluster carry a kid; this one was made by something else, or by hand"
                    : strangerHint((try? view.claims(jws.payload))?.issuer)
                        ?? "the key was removed, belongs to another cluster, or has not reached this member yet")
        }
        skip(.signature, "there is no key to check it with")
    }

    private mutating func failCertificateKey(_ reason: RejectionReason, _ claims: JWTClaims, _ algorithm: JWSAlgorithm) {
        let subject = claims.subject ?? ""
        let record = try? CertificateToken.record(claims, in: view)
        let name = "certificate \(QuotedText.quoted(record?.name ?? ""))"
        if reason == .missingClaim {
            fail(
                .key, reason, "there is neither a kid nor a sub",
                hint: "a client's own token names its certificate: sub is the SHA-256 of the certificate's DER in lower-case hex")
        } else if let record, reason == .algorithmMismatch {
            let fitting = view.keys.trustedKey(for: record)?.open()?.key.map { key in JWSAlgorithm.allCases.filter { $0.fits(key.type) } } ?? []
            let names = fitting.map(\.rawValue).joined(separator: ", ")
            fail(
                .key, reason, "the key of \(name) signs with \(names.isEmpty ? "no algorithm of JWS" : names), the header says \(algorithm.rawValue)",
                hint: names.isEmpty ? "make a certificate with a P-256, P-384, P-521, RSA or Ed25519 key" : "set alg to \(names)")
        } else if record != nil {
            fail(.key, reason, "the stored bytes of \(name) are no certificate", hint: "remove the entry and add the certificate again")
        } else {
            fail(
                .key, reason, "sub \(QuotedText.quoted(subject)) is not the fingerprint of a trusted client certificate",
                hint: MistakenSubject(subject, in: view.state).hint)
        }
    }

    /// Here the key is found by the signature, and so is its absence.
    private mutating func failImportedKey(_ reason: RejectionReason) {
        guard reason == .badSignature else {
            fail(
                .key, reason, "kid absent, and no HS256 secret is imported that it could be tried with",
                hint: "tokens of the cluster carry a kid; for those of a Forest or Lotus node, import its secret (credence key import)")
            return skip(.signature, "there is no key to check it with")
        }
        let count = view.state.importedKeys.count
        pass(.key, "no kid, HS256: tried with \(count) imported \(count == 1 ? "key" : "keys")")
        fail(
            .signature, reason, "no imported key made it",
            hint: "the secret of the node that made it is not imported (credence key import), or was removed, or the token was changed")
    }

    // MARK: - The signature

    private mutating func checkSignature(_ jws: JWSCompact, _ key: JWSVerificationKey, of signer: TokenSigner) {
        let expected = key.signatureByteCount
        if key.isValidSignature(jws.signature.span, for: token.span.extracting(0..<jws.signedByteCount)) {
            return pass(.signature, "\(key.algorithm.rawValue), \(expected) bytes, over the \(jws.signedByteCount) bytes received")
        }
        if jws.signature.count != expected {
            let hint = Self.isDERSignature(jws.signature)
                ? "this looks like a DER signature, as openssl writes it; JWS wants R and S as \(expected / 2) bytes each (RFC 7518 §3.4)"
                : "the token was cut, or its signature is of another kind"
            return fail(.signature, .badSignature, "\(jws.signature.count) bytes, \(key.algorithm.rawValue) has \(expected)", hint: hint)
        }
        let mistake = SignatureMistake(signed: Array(token[..<jws.signedByteCount]), signature: jws.signature, key: key).hint
        let owner = if case .certificate = signer { "the certificate that sub names" } else { "this kid" }
        fail(
            .signature, .badSignature, "does not fit the \(jws.signedByteCount) bytes received and this key",
            hint: mistake ?? "the token was changed after it was signed, or signed with another key than that of \(owner)")
    }

    /// SEQUENCE of two INTEGERs that fill the whole.
    private static func isDERSignature(_ bytes: [UInt8]) -> Bool {
        guard bytes.count >= 8, bytes[0] == 0x30, Int(bytes[1]) == bytes.count - 2, bytes[2] == 0x02 else { return false }
        let second = 4 + Int(bytes[3])
        return second + 1 < bytes.count && bytes[second] == 0x02 && second + 2 + Int(bytes[second + 1]) == bytes.count
    }
}
