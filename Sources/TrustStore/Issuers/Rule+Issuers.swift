// The rules for the fields of issuers. A rule whose name ends in `OrNone` also accepts an empty value.

extension Rule<String> {
    static var issuerName: Self {
        Self { (value, field) throws(CommandRefusal) in
            guard IssuerName.isValid(value) else { throw .invalid(field, IssuerName.rule) }
        }
    }

    static var issuerNameOrNone: Self {
        Self { (value, field) throws(CommandRefusal) in
            if !value.isEmpty { try issuerName.check(value, field) }
        }
    }

    /// A StringOrURI (RFC 7519 §2), because not every `iss` is a URL.
    static var issuer: Self {
        Self { (value, field) throws(CommandRefusal) in
            try Check.key(value, field, bytesMax: StateLimits.issuerBytesMax)
        }
    }

    /// Checks only the length and the characters. The proposer validates the URL syntax.
    static var address: Self { issuer }

    static var addressOrNone: Self {
        Self { (value, field) throws(CommandRefusal) in
            if !value.isEmpty { try address.check(value, field) }
        }
    }

    static var claim: Self {
        Self { (value, field) throws(CommandRefusal) in
            guard ClaimPath(value) != nil else {
                throw .invalid(
                    field, "must name a claim in at most \(ClaimPath.bytesMax) bytes, one inside another as outer/inner"
                )
            }
        }
    }

    static var substituteClaim: Self {
        Self { (value, field) throws(CommandRefusal) in
            try claim.check(value, field)
            guard value != "iss" else {
                throw .invalid(field, "must not be iss, which is the same in every token of the issuer")
            }
        }
    }

    static var substituteClaimOrNone: Self {
        Self { (value, field) throws(CommandRefusal) in
            if !value.isEmpty { try substituteClaim.check(value, field) }
        }
    }
}

extension Rule<[String]> {
    static var audiences: Self {
        Self { (values, field) throws(CommandRefusal) in
            guard (1...StateLimits.audiencesMax).contains(values.count) else {
                throw .invalid(field, "must hold 1 to \(StateLimits.audiencesMax) audiences")
            }
            for value in values { try Check.text(value, field) }
        }
    }

    static var patterns: Self {
        Self { (values, field) throws(CommandRefusal) in
            guard (1...StateLimits.claimPatternsMax).contains(values.count) else {
                throw .invalid(field, "must hold 1 to \(StateLimits.claimPatternsMax) values")
            }
            guard values.allSatisfy({ $0.utf8.count <= ClaimPattern.bytesMax }) else {
                throw .invalid(field, "must hold values of at most \(ClaimPattern.bytesMax) bytes")
            }
        }
    }
}

extension Rule<[[UInt8]]> {
    static var issuerAuthoritiesOrNone: Self {
        Self { (value, field) throws(CommandRefusal) in
            if !value.isEmpty { try issuerAuthorities.check(value, field) }
        }
    }

    static var issuerAuthorities: Self {
        Self { (values, field) throws(CommandRefusal) in
            // Version 0.2.0 can decode these, so the stored refusals must be the same as its own.
            guard values.count > StateLimits.chainCountMax else { return try Check.chain(values, field) }
            guard values.count <= StateLimits.issuerAuthoritiesMax else {
                throw .invalid(field, "must contain at most \(StateLimits.issuerAuthoritiesMax) certificates")
            }
            for certificate in values { try Check.blob(certificate, field) }
        }
    }
}

extension Rule<[ClaimMatch]> {
    /// A rule needs at least one condition. Otherwise it would accept anyone who has an account at the issuer.
    static var matches: Self {
        Self { (values, field) throws(CommandRefusal) in
            guard (1...StateLimits.claimMatchesMax).contains(values.count) else {
                throw .invalid(
                    field,
                    "must say what 1 to \(StateLimits.claimMatchesMax) claims must be; sub=** is any token of the issuer"
                )
            }
        }
    }
}

extension Rule<SigningKeyAlgorithm> {
    /// Rejects HMAC algorithms, because anyone who can verify with a shared secret can also sign with it.
    static var publicAlgorithm: Self {
        Self { (value, field) throws(CommandRefusal) in
            guard value.hasPublicKey else { throw .invalid(field, "must be one of a key pair") }
        }
    }
}

extension Rule<[IssuerKey]> {
    static var issuerKeys: Self {
        Self { (values, field) throws(CommandRefusal) in
            guard (1...StateLimits.issuerKeysMax).contains(values.count) else {
                throw .invalid(field, "must hold 1 to \(StateLimits.issuerKeysMax) keys")
            }
        }
    }

    static var issuerKeysOrNone: Self {
        Self { (values, field) throws(CommandRefusal) in
            if !values.isEmpty { try issuerKeys.check(values, field) }
        }
    }
}
