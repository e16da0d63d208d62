import Bodies
import Intake
import Tokens
import TrustStore

/// What the text or the secrets of a request to `POST /1.0/revoke` identify.
struct RevokeResolution: Sendable {
    /// The most meanings of an ambiguous text, or unknown secrets, that a response lists.
    private static let choicesMax: Int = 20
    private static let secretOutsideRole: Problem = Problem(
        roleRefusal:
            "the input has a credential that your role cannot revoke, and that still works; ask an administrator")

    /// What to revoke. It is empty in a dry run whose input matches nothing or is ambiguous.
    private(set) var targets: [Match] = []
    /// The beginning of the response. It is complete if there are no targets.
    private(set) var response = Body<RevokeResultFields>()

    /// About parts of the input that could be secrets, but match nothing.
    private(set) var warnings: [String] = []
    /// The error to report after the targets are revoked, if the input also has a secret that the caller cannot revoke.
    private(set) var roleRefusal: Problem?

    /// Throws if the input matches nothing or is ambiguous, unless the request is a dry run.
    ///
    /// - Parameter roles: The roles that limit the caller. Nil for an administrator.
    init(of request: Body<RevokeRequestFields>, in view: TokenView, at now: Int64, roles: [RoleRecord]?) throws(Problem)
    {
        let resolver = Resolver(in: view, at: now, roles: roles)
        var matches = request.matches(by: resolver)
        // A role's resolver omits the secrets that the role cannot revoke. The request must not appear to succeed while
        // one of them still works. A list of secrets may be one of several batches, so it is always checked.
        if roles != nil, !matches.isEmpty || request.secrets != nil {
            let unlimitedResolver = Resolver(in: view, at: now)
            let usableCount: Int = request.usableSecretsCount(by: unlimitedResolver, in: view.state)
            if usableCount > request.usableSecretsCount(by: resolver, in: view.state) {
                var refusal: Problem = Self.secretOutsideRole
                guard !matches.isEmpty, !matches.isAmbiguous else { throw refusal }
                guard !request.dryRun else {
                    refusal.message += ". Without a dry run, the request revokes: \(RevocationRuns.list(matches))"
                    throw refusal
                }
                roleRefusal = refusal
            }
        }
        var unrevoked: [String] = LeakRemainder(
            among: request.candidates, matches: matches, in: view, at: now, isAdministrator: roles == nil
        ).descriptions
        if let kind: Match.Kind = request.wantedKind, request.secrets != nil {
            let others: [Match] = resolver.secrets(among: request.candidates).filter {
                $0.kind != kind && !$0.standing.hasEnded
            }
            unrevoked += others.map { "The \(RevocationRuns.list([$0])) is of another kind, and still works." }
        }
        warnings = Array(unrevoked.prefix(Self.choicesMax))
        if unrevoked.count > warnings.count {
            warnings.append("The input has \(unrevoked.count - warnings.count) more such secrets.")
        }
        if !unrevoked.isEmpty { response.unrevokedCount = Int64(unrevoked.count) }
        if let warning: String = request.text.flatMap({ LeakedText($0).skippedCertificatesWarning }) {
            warnings.append(warning)
        }
        skipClusterAuthority(among: &matches, of: request, in: view.state)
        response.outcome = .planned
        let listedMax = matches.isAmbiguous ? Self.choicesMax : PlanEntryFields.listedMax
        response.matches = matches.prefix(listedMax).map(PlanReport.describe)
        if matches.isEmpty {
            try reportNoMatch(for: request, by: resolver)
        } else if matches.isAmbiguous {
            try reportAmbiguity(of: matches, isDryRun: request.dryRun)
        } else {
            targets = matches
        }
    }

    /// A client's configuration often begins with the cluster's CA. If the CA is all that the request names, it remains,
    /// and the run rejects it. The plan for a list of secrets is an exception, because other batches may follow.
    private mutating func skipClusterAuthority(
        among matches: inout [Match], of request: Body<RevokeRequestFields>, in state: TrustState
    ) {
        let others: [Match] = matches.filter { !$0.isClusterAuthority(in: state) }
        let mayHaveOtherBatches: Bool = request.dryRun && request.secrets != nil
        guard others.count < matches.count, !others.isEmpty || mayHaveOtherBatches else { return }
        matches = others
        warnings.append("The certificate of the cluster's own CA is not a secret, so it was skipped.")
    }

    private mutating func reportNoMatch(for request: Body<RevokeRequestFields>, by resolver: Resolver) throws(Problem) {
        let adviceForText = request.text.map { resolver.advice(forUnmatched: $0, kind: request.wantedKind) }
        let advice = adviceForText?.text ?? "No secret of this cluster was found in the input."
        let message: String = (["No credential matches, so nothing was revoked.", advice] + warnings).joined(
            separator: " ")
        guard request.dryRun else { throw .notFound(message) }
        response.nearMatches = request.text.map(resolver.nearMatches)
        response.outcome = .noMatch
        response.warnings = warnings.unlessEmpty
        response.message = message
        response.serialMatches = adviceForText?.serial.unlessEmpty?.map { finding in
            Body {
                $0.summary = finding.summary
                $0.owner = finding.owner?.label
                $0.fingerprint = finding.owner?.fingerprint
            }
        }
    }

    private mutating func reportAmbiguity(of matches: [Match], isDryRun: Bool) throws(Problem) {
        let message = "The text has \(matches.count) possible meanings, so nothing was revoked."
        guard isDryRun else {
            let choices = matches.prefix(Self.choicesMax).map { "\($0.kind.rawValue) \($0.id)" }
            throw .conflict("\(message) Give one kind and ID: \(choices.joined(separator: ", "))")
        }
        response.outcome = .ambiguous
        response.message = message
    }
}

extension Match {
    fileprivate func isClusterAuthority(in state: TrustState) -> Bool {
        kind == .certificate && state.isClusterAuthority(id)
    }
}

extension Body<RevokeRequestFields> {
    fileprivate var wantedKind: Match.Kind? { self.kind.flatMap(Match.Kind.init) }

    fileprivate func matches(by resolver: Resolver) -> [Match] {
        guard let text = self.text else { return matchingSecrets(by: resolver) }
        return resolver.resolve(
            text, kind: wantedKind, acceptsUnseen: self.unseen, withDescendants: self.withDescendants)
    }

    fileprivate func usableSecretsCount(by resolver: Resolver, in state: TrustState) -> Int {
        matchingSecrets(by: resolver).count { !$0.standing.hasEnded && !$0.isClusterAuthority(in: state) }
    }

    fileprivate var candidates: [String] { self.secrets ?? Resolver.candidates(in: self.text ?? "") }

    /// The cluster's secrets that the request lists, or that its text contains.
    private func matchingSecrets(by resolver: Resolver) -> [Match] {
        let matches = resolver.secrets(among: candidates)
        guard let wantedKind else { return matches }
        return matches.filter { $0.kind == wantedKind }
    }
}
