extension Revoke {
    /// The target as it appears in the log: a kind, and the fields of that kind.
    struct FlatTarget {
        /// The kinds of target that a caller can request.
        enum Kind: String, FieldValue { case subject, certificate, key, everything, issuer, session }

        var kind: Kind
        var subject: String?
        var fingerprint: String?
        var kid: String?
        var issuer: String?
        var session: String?
        var before: Int64?

        init(_ target: Target) {
            switch target {
            case .subject(let subject, let before):
                kind = .subject
                self.subject = subject
                self.before = before
            case .certificate(let fingerprint):
                kind = .certificate
                self.fingerprint = fingerprint
            case .key(let kid):
                kind = .key
                self.kid = kid
            case .everything(let before):
                kind = .everything
                self.before = before
            case .issuer(let issuer, let before):
                kind = .issuer
                self.issuer = issuer
                self.before = before
            case .session(let session, let issuer):
                kind = .session
                self.session = session
                self.issuer = issuer
            }
        }

        /// A missing string becomes empty, which `Revoke.checkWhole` then rejects.
        var target: Target {
            switch kind {
            case .subject: .subject(subject ?? "", before: before)
            case .certificate: .certificate(fingerprint: fingerprint ?? "")
            case .key: .key(kid: kid ?? "")
            case .everything: .everything(before: before)
            case .issuer: .issuer(issuer ?? "", before: before)
            case .session: .session(session ?? "", issuer: issuer ?? "")
            }
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("kind", &kind)
            switch kind {
            case .subject:
                visit("subject", &subject, .text, shown: true)
                visit("before", &before, .time, shown: true)
            case .certificate:
                visit("fingerprint", &fingerprint, .fingerprint, shown: true)
            case .key:
                visit("kid", &kid, .key, shown: "key_id")
            case .everything:
                visit("before", &before, .time, shown: true)
            case .issuer:
                visit("issuer", &issuer, .issuerName, shown: true)
                visit("before", &before, .time, shown: true)
            case .session:
                visit("issuer", &issuer, .issuerName, shown: true)
                visit("session", &session, .text, shown: true)
            }
        }
    }
}
