internal import JOSE
internal import Notation
internal import TrustStore

/// Goes through a token as the verifier does, but to the end, and says what it found at each step.
/// Claims of a token whose signature did not hold are still looked at, because the mistake often
/// shows there; the verdict is that of the first step that failed.
package enum TokenExplainer {
    package static func explain(
        _ token: [UInt8], in view: TokenView, now: Int64, expecting expectation: Expectation = Expectation(),
        namingDeletions: Bool = true
    ) -> Explanation {
        let clock = TokenClock.now(wallClock: now, appliedAtMilliseconds: view.state.appliedAtMilliseconds)
        var walk = ExplainerWalk(token: token, view: view, wallClock: now, now: clock, expectation: expectation)
        walk.namesDeletions = namingDeletions
        walk.run()
        if clock != now {
            var own = ExplainerWalk(token: token, view: view, wallClock: now, now: now, expectation: expectation)
            own.run()
            if own.explanation.valid != walk.explanation.valid { walk.explanation.reason = .clockUnsure }
        }
        // A certificate's token is read before its key is known; it is shown in the order of all others.
        let order = Explanation.Check.allCases
        walk.explanation.steps.sort { first, second in
            order.firstIndex(of: first.check) ?? 0 < order.firstIndex(of: second.check) ?? 0
        }
        return walk.explanation
    }
}

/// One explanation under way. What is checked, and in which order, is the verifier's; here are the words for it.
struct ExplainerWalk {
    let token: [UInt8]
    let view: TokenView
    /// As this member knows the cluster's time.
    let wallClock: Int64
    /// By which this walk judges.
    let now: Int64
    let expectation: Expectation
    var explanation = Explanation()
    /// Whether the caller may learn who deleted an API key, when and why.
    var namesDeletions = true

    mutating func run() {
        guard checkSize() else { return skipRest() }
        if let lookup = APIKeyLookup(token.span, in: view, at: now) {
            guard let key: VerifiedToken = checkAPIKey(lookup) else { return skipRest() }
            return applyRules(to: key, fault: nil)
        }
        // A cluster without API keys reads an imported key as a malformed JWT.
        if failDeletedKey(at: .form, .malformed) { return skipRest() }
        guard let jws = checkForm() else { return skipRest() }
        guard let signer = checkSigner(jws) else { return skipRest() }
        let claims: JWTClaims
        do {
            claims = try view.claims(jws.payload)
        } catch {
            fail(.claims, .malformed, error.description)
            return skipRest()
        }
        var faults: [TokenFault] = []
        let read = VerifiedToken(claims, by: signer, id: signer.tokenID(claims, jws, token.span), faults: &faults)
        applyRules(to: read, fault: faults.first)
    }

    mutating func applyRules(to read: VerifiedToken, fault: TokenFault?) {
        var words = RuleWords(token: read, walk: self)
        words.tellClaims(fault)
        TokenRules.judge(read, in: view, at: now, expecting: expectation, telling: &words)
        self = words.walk
    }

    mutating func pass(_ check: Explanation.Check, _ detail: String, hint: String? = nil) {
        add(check, .pass, detail, hint)
    }

    mutating func fail(_ check: Explanation.Check, _ reason: RejectionReason, _ detail: String, hint: String? = nil) {
        add(check, .fail, detail, hint)
        if explanation.reason == nil { explanation.reason = reason }
    }

    /// Attaches the record to the step that was added last.
    mutating func found(_ record: Explanation.Record) {
        if let last = explanation.steps.indices.last { explanation.steps[last].record = record }
    }

    mutating func skip(_ check: Explanation.Check, _ detail: String, hint: String? = nil) {
        add(check, .skipped, detail, hint)
    }

    private mutating func add(
        _ check: Explanation.Check, _ outcome: Explanation.Outcome, _ detail: String, _ hint: String?
    ) {
        explanation.steps.append(Explanation.Step(check: check, outcome: outcome, detail: detail, hint: hint))
    }

    /// A claim's value, short enough to stand among others.
    static func brief(_ values: [String]) -> String {
        let charactersMax = 80
        return values.prefix(4).map { $0.count > charactersMax ? $0.prefix(charactersMax) + "…" : $0 }.joined(separator: ",") + (values.count > 4 ? ",…" : "")
    }

    private mutating func skipRest() {
        for check in Explanation.Check.ofEveryToken where !explanation.steps.contains(where: { $0.check == check }) {
            skip(check, "an earlier check failed")
        }
    }

    static func shown(_ text: String?) -> String {
        text.map(QuotedText.quoted) ?? "absent"
    }

    static func list(_ names: [String]?) -> String {
        guard let names, !names.isEmpty else { return "none" }
        let shownMax = 8
        let shown = names.prefix(shownMax).map(QuotedText.quoted).joined(separator: ", ")
        return names.count > shownMax ? "\(shown) and \(names.count - shownMax) more" : shown
    }

    /// Seconds since 1970 with the UTC calendar date, for reading.
    static func instant(_ seconds: Int64) -> String {
        guard (0...RFC3339.secondsMax).contains(seconds) else { return String(seconds) }
        return "\(seconds) (\(RFC3339.text(seconds)))"
    }
}

// MARK: - The bytes and the header

extension ExplainerWalk {
    private mutating func checkSize() -> Bool {
        guard token.count <= JWSCompact.bytesMax else {
            fail(.size, .malformed, "\(token.count) bytes, more than the limit of \(JWSCompact.bytesMax)")
            return false
        }
        pass(.size, "\(token.count) bytes (limit: \(JWSCompact.bytesMax))")
        return true
    }

    private mutating func checkForm() -> JWSCompact? {
        let jws: JWSCompact
        do {
            jws = try JWSCompact(parsing: token.span)
            if jws.payload.isEmpty { throw JWSError.emptySegment(.payload) }
            try view.checkType(of: jws)
        } catch let error as JWSError {
            let isPayloadEmpty = (try? JWSSegments(token.span))?.payload.isEmpty ?? false
            let error = error.isOfHeader && isPayloadEmpty ? .emptySegment(.payload) : error
            if error.isOfHeader {
                pass(.form, "three segments of unpadded base64url")
                fail(.header, .malformed, error.description)
            } else if case .emptySegment(.signature) = error {
                fail(.form, .malformed, error.description, hint: "unsigned tokens are never accepted; either alg is none or the token is truncated")
            } else {
                fail(.form, .malformed, error.description, hint: PastedText(token).hint(in: view, wallClock, expectation))
            }
            return nil
        } catch {
            pass(.form, "three segments of unpadded base64url")
            fail(.header, .malformed, "typ must be JWT or at+jwt, or JOSE for an external issuer")
            return nil
        }
        pass(.form, "three segments of unpadded base64url")
        let header = jws.header
        pass(.header, "alg \(QuotedText.quoted(header.algorithmName)), kid \(Self.shown(header.keyID)), typ \(Self.shown(header.type))")
        return jws
    }
}

extension JWSError {
    fileprivate var isOfHeader: Bool {
        switch self {
        case .tooLarge, .wrongSegmentCount, .emptySegment, .notBase64URL: false
        case .headerNotJSON, .headerNotAnObject, .invalidHeaderField, .criticalExtension, .unencodedPayload: true
        }
    }
}
