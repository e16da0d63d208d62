internal import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import Raft
internal import TrustStore

/// Algorithm, key and signature.
extension ExplainerWalk {
    /// - Returns: by whom the claims are read then, also when that one has not signed them; nil when they are not worth it.
    mutating func checkSigner(_ jws: JWSCompact) -> TokenSigner? {
        let unknown = TokenSigner.cluster(keyID: "", version: .zero)
        guard let algorithm = checkAlgorithm(jws.header) else { return unknown }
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
            pass(.issuer, claims.issuer == nil ? "no iss claim, as expected for a token signed with a client certificate's key" : "empty iss claim, as expected for a token signed with a client certificate's key")
        }
        do {
            let (signer, key) = try view.signer(asked, of: jws, algorithm, token.span, at: now)
            tellKey(signer, jws, algorithm)
            checkSignature(jws, key, of: signer)
            return signer
        } catch .secretRequired {
            fail(
                .key, .secretRequired, "\(algorithm.rawValue) requires a shared secret, and verifiers do not hold secrets",
                hint: "use a member that is not a verifier, or sign tokens with a key pair: `credence key default ES256`")
            skip(.signature, "there is no key to verify the signature with")
            return nil
        } catch {
            switch asked {
            case .cluster:
                failKey(error, jws, algorithm)
                return unknown
            case .certificate(let claims):
                failCertificateKey(error, claims, algorithm)
                pass(.claims, "all checked claims have the correct types")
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
                    "unsigned tokens are never accepted"
                } else {
                    supported.first { $0.lowercased() == name.lowercased() }.map { "algorithm names are case-sensitive; use \($0)" }
                }
            fail(.algorithm, .unsupportedAlgorithm, "\(QuotedText.quoted(name)) is not a supported algorithm (\(supported.joined(separator: ", ")))", hint: hint)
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
            pass(.key, "kid \(Self.shown(jws.header.keyID)) is a cluster signing key for \(algorithm.rawValue) (\(state))")
        case .certificate(let record, _, _):
            let rights = record.isRestricted ? "restricted" : "unrestricted"
            pass(.key, "sub identifies certificate \(QuotedText.quoted(record.name)) (\(rights)), whose key signs with \(algorithm.rawValue)")
        case .issuer(let record, _, _, _):
            let age = record.fetchedAt.map { ", fetched at \(Self.instant($0))" } ?? ""
            pass(.key, "kid \(Self.shown(jws.header.keyID)) is a key of the issuer \(record.name) for \(algorithm.rawValue)\(age)")
        case .imported(let keyID, _):
            let record = view.state.importedKeys[keyID]
            let origin = record.map { ", \($0.origin.rawValue)" + ($0.name.map { " " + QuotedText.quoted($0) } ?? "") } ?? ""
            pass(.key, "HS256 token without a kid, signed with the imported key \(QuotedText.quoted(keyID))\(origin)")
        }
    }

    // MARK: - No key

    /// A token of a trusted issuer that asks to be checked by a secret.
    private mutating func failSecret(_ jws: JWSCompact, _ algorithm: JWSAlgorithm) {
        let issuer = (try? view.claims(jws.payload))?.issuer
        fail(
            .key, .algorithmMismatch, "iss \(Self.shown(issuer)) is a trusted issuer, whose tokens are verified only with its public keys and never with \(algorithm.rawValue)",
            hint: "configure the issuer to sign with RS256, ES256 or another asymmetric algorithm")
        skip(.signature, "there is no key to verify the signature with")
    }

    private mutating func failIssuerKey(_ reason: RejectionReason, _ record: IssuerRecord, _ jws: JWSCompact, _ algorithm: JWSAlgorithm) {
        let keyID = jws.header.keyID
        let known = Self.list(record.keys.compactMap(\.keyID))
        if reason == .algorithmMismatch {
            fail(.key, reason, "kid \(Self.shown(keyID)) is a key of the issuer \(record.name), but not for \(algorithm.rawValue)")
        } else if record.keys.isEmpty {
            fail(.key, reason, "no keys have been fetched from the issuer \(record.name) yet", hint: "run `credence issuer show \(ShellWord.quoted(record.name))` to see why")
        } else if view.issuerKeyCandidates(of: record, for: jws.header).count > 1 {
            fail(
                .key, reason, "the header does not identify one key, and the issuer \(record.name) has several possible keys",
                hint: "only the first \(StateLimits.issuerKeyCandidatesMax) are tried; remove old keys, or give each key a kid that its tokens use")
        } else if keyID == nil {
            fail(.key, reason, "the token has no kid, and the issuer \(record.name) has no key for \(algorithm.rawValue)")
        } else {
            fail(
                .key, reason, "kid \(Self.shown(keyID)) is not a key of the issuer \(record.name), whose keys are \(known)"
                    + (record.skippedKeys.first { !$0.isForOtherUse }.map { "; skipped \($0.reason)" } ?? ""),
                hint: record.source == .file
                    ? "if the issuer has new keys, upload them with `credence issuer edit \(ShellWord.quoted(record.name)) --keys FILE`"
                    : "the issuer removed the key, or the key is new and has not been fetched yet; try again in 30 seconds")
        }
        skip(.signature, "there is no key to verify the signature with")
    }

    /// What to do about a token of somebody who is not trusted here.
    private func strangerHint(_ issuer: String?) -> String? {
        guard let issuer, !issuer.isEmpty, !TokenRules.isIssued(by: view.state.cluster, issuer) else { return nil }
        func withoutSlash(_ text: String) -> Substring { text.hasSuffix("/") ? text.dropLast() : text[...] }
        if let near = view.state.issuers.values.first(where: { withoutSlash($0.issuer) == withoutSlash(issuer) }) {
            return "iss \(QuotedText.quoted(issuer)) differs from the URL of the issuer \(near.name) by a trailing slash; they must match exactly"
        }
        return "iss \(QuotedText.quoted(issuer)) is not a trusted issuer; add it with `credence issuer add`"
    }

    private mutating func failKey(_ reason: RejectionReason, _ jws: JWSCompact, _ algorithm: JWSAlgorithm) {
        let keyID = jws.header.keyID
        let shown = Self.shown(keyID)
        let record = keyID.flatMap { view.signingKey(named: $0) }
        switch reason {
        case .issuerMismatch:
            let issuer = (try? JWTClaims(parsing: jws.payload))?.issuer
            fail(
                .key, reason, "the token has no kid, and iss is \(Self.shown(issuer))",
                hint: "a token signed with a client certificate's key must not have an iss claim; " + (strangerHint(issuer) ?? "tokens from other issuers are not accepted"))
        case .keyRetired:
            let since = record.flatMap { $0.retiredAt ?? $0.retireAfter }
            let age = since.map { ", retired at \(Self.instant($0)) (\(now - $0) s ago)" } ?? ""
            fail(.key, reason, "kid \(shown) is a retired key\(age)", hint: "request a new token; tokens signed with a retired key are permanently rejected")
        case .algorithmMismatch:
            let wanted = record?.algorithm.rawValue ?? "another algorithm"
            fail(
                .key, reason, "kid \(shown) is a key for \(wanted), but the header specifies \(algorithm.rawValue)",
                hint: "each key has one algorithm; sign with \(wanted), or use a key for \(algorithm.rawValue)")
        default:
            fail(
                .key, reason, "kid \(shown) does not match any key of this cluster",
                hint: keyID == nil
                    ? "tokens issued by the cluster have a kid, so this token was created elsewhere"
                    : strangerHint((try? view.claims(jws.payload))?.issuer)
                        ?? "the key was deleted, belongs to another cluster, or has not been replicated to this member yet")
        }
        skip(.signature, "there is no key to verify the signature with")
    }

    private mutating func failCertificateKey(_ reason: RejectionReason, _ claims: JWTClaims, _ algorithm: JWSAlgorithm) {
        let subject = claims.subject ?? ""
        let record = try? CertificateToken.record(claims, in: view)
        let name = "certificate \(QuotedText.quoted(record?.name ?? ""))"
        if reason == .missingClaim {
            fail(
                .key, reason, "the token has neither a kid nor a sub",
                hint: "in a token signed with a client certificate's key, sub must be the SHA-256 of the certificate's DER in lowercase hex")
        } else if let record, reason == .algorithmMismatch {
            let fitting = view.keys.trustedKey(for: record)?.open()?.key.map { key in JWSAlgorithm.allCases.filter { $0.fits(key.type) } } ?? []
            let names = fitting.map(\.rawValue).joined(separator: ", ")
            fail(
                .key, reason, "the key of \(name) signs with \(names.isEmpty ? "no JWS algorithm" : names), but the header specifies \(algorithm.rawValue)",
                hint: names.isEmpty ? "create a certificate with a P-256, P-384, P-521, RSA or Ed25519 key" : "set alg to \(names)")
        } else if record != nil {
            fail(.key, reason, "the stored data of \(name) is not a valid certificate", hint: "remove the entry and add the certificate again")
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
                .key, reason, "the token has no kid, and no HS256 secret has been imported",
                hint: "tokens issued by the cluster have a kid; to accept tokens of a Forest or Lotus node, import its secret with `credence key import`")
            return skip(.signature, "there is no key to verify the signature with")
        }
        let count = view.state.importedKeys.count
        pass(.key, "HS256 token without a kid, checked against \(count) imported \(count == 1 ? "key" : "keys")")
        fail(
            .signature, reason, "the signature does not match any imported key",
            hint: "the secret of the issuing node has not been imported (`credence key import`) or was deleted, or the token was modified")
    }

    // MARK: - The signature

    private mutating func checkSignature(_ jws: JWSCompact, _ key: JWSVerificationKey, of signer: TokenSigner) {
        let expected = key.signatureByteCount
        if key.isValidSignature(jws.signature.span, for: token.span.extracting(0..<jws.signedByteCount)) {
            return pass(.signature, "valid \(key.algorithm.rawValue) signature (\(expected) bytes) over \(jws.signedByteCount) bytes")
        }
        if jws.signature.count != expected {
            let hint = Self.isDERSignature(jws.signature)
                ? "this looks like a DER signature, as written by openssl; JWS requires R and S concatenated, \(expected / 2) bytes each (RFC 7518 §3.4)"
                : "the token is truncated, or was signed with a different algorithm"
            return fail(.signature, .badSignature, "the signature has \(jws.signature.count) bytes, but \(key.algorithm.rawValue) requires \(expected)", hint: hint)
        }
        let mistake = SignatureMistake(signed: Array(token[..<jws.signedByteCount]), signature: jws.signature, key: key).hint
        let owner = if case .certificate = signer { "the certificate in sub" } else { "this kid" }
        fail(
            .signature, .badSignature, "the signature does not match this key and the \(jws.signedByteCount) signed bytes",
            hint: mistake ?? "the token was modified after signing, or was not signed with the key of \(owner)")
    }

    /// SEQUENCE of two INTEGERs that fill the whole.
    private static func isDERSignature(_ bytes: [UInt8]) -> Bool {
        guard bytes.count >= 8, bytes[0] == 0x30, Int(bytes[1]) == bytes.count - 2, bytes[2] == 0x02 else { return false }
        let second = 4 + Int(bytes[3])
        return second + 1 < bytes.count && bytes[second] == 0x02 && second + 2 + Int(bytes[second + 1]) == bytes.count
    }
}
