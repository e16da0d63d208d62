import Crypto
import FoundationEssentials
import HashTreeCollections
import JOSE
import Notation
import TestTraits
import Testing
import Tokens
import TrustStore

/// Runs random histories in which trust is granted, narrowed, replaced, renewed, revoked, removed, expired and
/// restored. Removing trust must never give a principal more access, whatever other trust applies to that principal.
@Suite("Removing trust never grants access")
struct NobodyGainsTests {
    /// A credential that a client can present to a member.
    fileprivate enum Credential: Hashable {
        case certificate(Int)
        /// The token's index in creation order.
        case token(Int)
    }

    fileprivate struct Token {
        let bytes: [UInt8]
        /// The people whose certificates the token derives from, as indexes into `cast.people`.
        let makers: Set<Int>
        /// The person whose permissions the token has, who signed or requested the first token of its chain.
        let owner: Int
        let boundTo: Int?
    }

    /// Describes who may gain access in a step, and how much.
    fileprivate struct Allowance {
        var gainers: Set<Int> = []
        /// The most access that they may gain, or nil for no limit.
        var most: TrustHistory.Power?
        /// Whether certificates are checked too. Restoring a backup returns them to their earlier permissions.
        var certificatesCount = true
        /// The certificate that its owner gave up in a renewal. No one else may lose access in that step.
        var renewed: Int?

        /// The people whose certificates were renewed from a certificate that is now revoked.
        var heirs: Set<Int> = []

        var isRenewal: Bool { renewed != nil }
    }

    fileprivate struct Run {
        let cast: TrustCast
        var history: TrustHistory
        var random: SplitMix64
        var tokens: [Token] = []
        /// Maps each certificate to the certificates that it was renewed from.
        var formers: [Int: Set<Int>] = [:]
        var backup: (TrustHistory, [Int: Set<Int>])?
        var log: [String] = []
        let fault: Fault?

        static let tokensMax = 12

        init(seed: UInt64, cast: TrustCast, key: JWSSigningKey, fault: Fault?) {
            self.cast = cast
            self.fault = fault
            history = TrustHistory(
                now: cast.beginsAt, signing: key)
            random = SplitMix64(seed: seed)
        }

        func powers() -> [Credential: TrustHistory.Power] {
            let view = history.view
            let all = cast.people.indices.map(Credential.certificate) + tokens.indices.map(Credential.token)
            return Dictionary(uniqueKeysWithValues: all.map { ($0, power(of: $0, in: view)) })
        }

        func power(of credential: Credential, in view: TokenView) -> TrustHistory.Power {
            switch credential {
            case .certificate(let place):
                view.power(of: cast.people[place].certificate, sent: cast.chain, at: history.now)
            case .token(let place):
                view.power(
                    of: tokens[place].bytes, boundTo: tokens[place].boundTo.map { cast.people[$0].fingerprint },
                    at: history.now)
            }
        }
    }

    /// Safeguards that can be disabled, to show that the search finds violations.
    enum Fault: CaseIterable, Sendable {
        /// Removing a trust store entry, or replacing its certificate, leaves no record of the old certificate.
        case removalLeavesNothing, replacementLeavesNothing
        /// A renewal does not require proof of possession of the new key.
        case keyNotProved
        /// A renewed certificate is not linked to its predecessor.
        case renewalForgets
        /// A token issued to a client does not identify that client.
        case tokenWithoutMaker
        /// A CA is removed even if a client gains access as a result.
        case removalForced
    }

    fileprivate struct Count { var steps = 0, losses = 0 }

    /// - Returns: A description of the history if it violates an invariant, otherwise nil.
    private static func gain(
        seed: UInt64, cast: TrustCast, key: JWSSigningKey, without fault: Fault? = nil, count: inout Count
    ) throws -> String? {
        var run = Run(seed: seed, cast: cast, key: key, fault: fault)
        var before = run.powers()
        for _ in 0..<30 {
            let allowance = try run.step()
            for place in run.tokens.indices where before[.token(place)] == nil {
                before[.token(place)] = run.power(of: .token(place), in: run.history.view)
            }
            guard let allowance else { continue }
            let after = run.powers()
            count.steps += 1
            if let heir = allowance.heirs.first(where: { after[.certificate($0)]?.rank ?? 0 > 0 }) {
                return
                    "seed \(seed): \(cast.people[heir].name)'s, renewed from a revoked certificate, lives on after\n\(run.log.joined(separator: "\n"))"
            }
            for (credential, power) in after {
                guard let former = before[credential] else { continue }
                if former.isMore(than: power) { count.losses += 1 }
                let isHarmed = allowance.isRenewal && former.isMore(than: power) && !run.mayLose(credential, allowance)
                guard
                    isHarmed
                        || (power.isMore(than: former) && !run.mayGain(credential, from: former, to: power, allowance))
                else { continue }
                return
                    "seed \(seed): \(run.name(credential)) could do \(former), and now \(power), after\n\(run.log.joined(separator: "\n"))"
            }
            for (place, token) in run.tokens.enumerated() {
                guard let power = after[.token(place)], let own = after[.certificate(token.owner)], power.rank == 2,
                    own.rank < 2
                else { continue }
                return
                    "seed \(seed): the token \(place) may do everything, and \(cast.people[token.owner].name), whose it is, \(own), after\n\(run.log.joined(separator: "\n"))"
            }
            before = after
        }
        return nil
    }

    @Test("removing trust never grants access, and a renewal never takes access from others", .slow)
    func histories() async throws {
        let named = ProcessInfo.processInfo.environment["CREDENCE_TRUST_SEED"].flatMap(UInt64.init)
        try await Self.search(named.map { $0...$0 } ?? 1...15)
    }

    @Test("the invariants hold for many more seeds", .long)
    func withMoreSeeds() async throws { try await Self.search(16...50) }

    private static func search(_ seeds: ClosedRange<UInt64>) async throws {
        let cast = try await TrustCast.make()
        let key = try TestKeys.make(.es256)
        var count = Count()
        for seed in seeds {
            if let gain = try Self.gain(seed: seed, cast: cast, key: key, count: &count) { Issue.record("\(gain)") }
        }
        #expect(
            count.steps > seeds.count * 10 && count.losses > seeds.count * 5, "the histories take trust away: \(count)")
    }

    @Test("the search finds a violation for each disabled safeguard", .long)
    func faults() async throws {
        let cast = try await TrustCast.make()
        let key = try TestKeys.make(.es256)
        for fault in Fault.allCases {
            var count = Count()
            let found = try (1...400 as ClosedRange<UInt64>).first {
                try Self.gain(seed: $0, cast: cast, key: key, without: fault, count: &count) != nil
            }
            #expect(found != nil, "\(fault)")
        }
    }
}

extension NobodyGainsTests.Run {
    fileprivate typealias Allowance = NobodyGainsTests.Allowance
    fileprivate typealias Credential = NobodyGainsTests.Credential

    fileprivate func name(_ credential: Credential) -> String {
        switch credential {
        case .certificate(let place): cast.people[place].name
        case .token(let place): "the token \(place) of \(tokens[place].makers.sorted().map { cast.people[$0].name })"
        }
    }

    fileprivate func mayGain(
        _ credential: Credential, from former: TrustHistory.Power, to power: TrustHistory.Power, _ allowance: Allowance
    ) -> Bool {
        let makers: Set<Int>
        switch credential {
        case .certificate(let place):
            if !allowance.certificatesCount { return true }
            makers = [place]
        case .token(let place): makers = tokens[place].makers
        }
        guard !makers.isDisjoint(with: allowance.gainers) else { return false }
        return allowance.most.map { !power.isMore(than: $0.union(former)) } ?? true
    }

    /// Returns true if the credential may lose access in a renewal.
    fileprivate func mayLose(_ credential: Credential, _ allowance: Allowance) -> Bool {
        switch credential {
        case .certificate(let place): place == allowance.renewed
        case .token(let place): allowance.renewed.map(tokens[place].makers.contains) ?? true
        }
    }

    private mutating func entry() -> (place: Int, record: TrustedCertificateRecord)? {
        let known = cast.people.indices.filter { history.state.certificates[cast.people[$0].fingerprint] != nil }
        return known.randomElement(using: &random).flatMap { place in
            history.state.certificates[cast.people[place].fingerprint].map { (place, $0) }
        }
    }

    private mutating func isDone(_ what: String, _ body: any Change) -> Bool {
        guard case .done = history.apply(body) else { return false }
        log.append(what)
        return true
    }

    /// - Returns: nil if the step needs no check, because it failed or only created a token.
    fileprivate mutating func step() throws -> Allowance? {
        switch Int.random(in: 0..<20, using: &random) {
        case 0, 1, 2: trust()
        case 3, 4: trustAuthority()
        case 5: narrow()
        case 6, 7: try renew()
        case 8: replace()
        case 9, 10: remove()
        case 11: narrowAuthority()
        case 12: removeAuthority()
        case 13: revoke()
        case 14: try importList()
        case 15: withdraw()
        case 16, 17: try makeToken()
        case 18: pass()
        default: try restore()
        }
    }

    // MARK: Granting trust

    private mutating func trust() -> Allowance? {
        let place = cast.people.indices.randomElement(using: &random) ?? 0
        let person = cast.people[place]
        let isRestricted = Bool.random(using: &random)
        let new = NewCertificate(
            fingerprint: person.fingerprint, certificate: person.certificate.der, type: .client, name: person.name,
            isRestricted: isRestricted,
            projects: isRestricted ? ["p", "q"] : [])
        guard isDone("trust \(person.name), restricted: \(isRestricted)", new) else { return nil }
        formers[place] = nil
        return Allowance(gainers: [place])
    }

    private mutating func trustAuthority() -> Allowance? {
        let authority = cast.authorities.randomElement(using: &random) ?? cast.authorities[0]
        let isRestricted = Int.random(in: 0..<3, using: &random) == 0
        let name = authority.subjectCommonName ?? ""
        let new = NewAuthority(
            fingerprint: authority.fingerprint, certificate: authority.der, isRestricted: isRestricted,
            projects: isRestricted ? ["p"] : [], name: name,
            overdue: .refuse)
        return isDone("trust the CA \(name), restricted: \(isRestricted)", new) ? everybody : nil
    }

    private var everybody: Allowance { Allowance(gainers: Set(cast.people.indices)) }

    private mutating func withdraw() -> Allowance? {
        let revocations = history.state.broadRevocations.values.filter(\.canBeWithdrawn).sorted {
            $0.index < $1.index
        }
        guard let revocation = revocations.randomElement(using: &random) else { return nil }
        return isDone("withdraw \(revocation.target)", WithdrawRevocation(id: revocation.id)) ? everybody : nil
    }

    // MARK: Removing trust

    private mutating func narrow() -> Allowance? {
        guard let (place, record) = entry() else { return nil }
        let change = ChangeCertificate(
            fingerprint: record.fingerprint, isRestricted: true, projects: record.isRestricted ? [] : ["p"])
        return isDone("restrict \(cast.people[place].name)", change) ? Allowance() : nil
    }

    private func replacement(of record: TrustedCertificateRecord, by new: Certificate, isRenewal: Bool) -> any Change {
        var replacement = history.view.replacement(of: record, by: new, isRenewal: isRenewal)
        if fault == .replacementLeavesNothing { replacement.formerUntil = nil }
        return ChangeCertificate(fingerprint: record.fingerprint, replacement: replacement)
    }

    /// An owner renews their certificate with any known certificate, but does not have other people's keys.
    private mutating func renew() throws -> Allowance? {
        guard let (place, record) = entry(), let next = cast.people.indices.randomElement(using: &random) else {
            return nil
        }
        let holder = cast.people[place]
        let new = cast.people[next]
        guard history.view.power(of: holder.certificate, sent: [], at: history.now).rank > 0 else { return nil }
        // The self-signed certificates count as one owner's. The other people do not share their keys.
        let isOwnKey = holder.certificate.isSelfSigned && new.certificate.isSelfSigned
        let proof = try CertificateRequest(
            der: CertificateRequest.make(
                commonName: holder.fingerprint, uriNames: [], key: isOwnKey ? new.key : holder.key))
        guard fault == .keyNotProved || TokenView.proves(proof, keyIn: new.certificate, renewing: holder.fingerprint),
            TokenView.mayRenew(record, by: new.certificate, at: history.now)
        else { return nil }
        let most = history.view.power(of: holder.certificate, sent: cast.chain, at: history.now)
        guard
            isDone(
                "\(holder.name) renews his certificate: \(new.name)'s",
                replacement(of: record, by: new.certificate, isRenewal: fault != .renewalForgets))
        else { return nil }
        formers[next, default: []].formUnion(formers[place, default: []].union([place]))
        return Allowance(gainers: [next], most: most, renewed: place)
    }

    /// An administrator replaces a certificate.
    private mutating func replace() -> Allowance? {
        guard let (place, record) = entry(), let next = cast.people.indices.randomElement(using: &random) else {
            return nil
        }
        guard
            isDone(
                "put \(cast.people[next].name) in place of \(cast.people[place].name)",
                replacement(of: record, by: cast.people[next].certificate, isRenewal: false))
        else { return nil }
        formers[next] = nil
        return Allowance(gainers: [next])
    }

    private mutating func remove() -> Allowance? {
        guard let (place, record) = entry() else { return nil }
        let removal =
            fault == .removalLeavesNothing
            ? [RemoveCertificate(fingerprint: record.fingerprint, expectedVersion: nil)]
            : history.view.removal(of: record, expecting: nil)
        for command in removal {
            guard isDone("remove \(cast.people[place].name): \(command.kind)", command) else { return nil }
        }
        return Allowance()
    }

    private mutating func narrowAuthority() -> Allowance? {
        guard
            let record = history.state.authorities.values.sorted(by: { $0.fingerprint < $1.fingerprint }).randomElement(
                using: &random)
        else { return nil }
        let change = ChangeAuthority(
            fingerprint: record.fingerprint, isRestricted: true, projects: record.isRestricted ? [] : ["p"])
        return isDone("restrict the CA \(record.name)", change) ? Allowance() : nil
    }

    private mutating func removeAuthority() -> Allowance? {
        guard
            let record = history.state.authorities.values.sorted(by: { $0.fingerprint < $1.fingerprint }).randomElement(
                using: &random)
        else { return nil }
        let removal = history.view.removal(ofAuthority: record.fingerprint, at: history.now)
        guard fault == .removalForced || (removal.successors + removal.freed + removal.overdueEntries).isEmpty else {
            return nil
        }
        for command in removal.commands(removing: record) {
            guard isDone("remove the CA \(record.name): \(command.kind)", command) else { return nil }
        }
        return Allowance()
    }

    private mutating func revoke() -> Allowance? {
        let certificates =
            cast.people.map { ($0.name, $0.fingerprint) }
            + (cast.authorities + cast.chain).map { ($0.subjectCommonName ?? "", $0.fingerprint) }
        guard var (name, fingerprint) = certificates.randomElement(using: &random) else { return nil }
        // Few certificates have been renewed, so pick those more often.
        let renewed = formers.values.reduce(into: Set<Int>()) { $0.formUnion($1) }.sorted().randomElement(
            using: &random
        ).map { cast.people[$0] }
        if let renewed, Bool.random(using: &random) {
            name = renewed.name
            fingerprint = renewed.fingerprint
        }
        let target: Revoke.Target =
            Bool.random(using: &random) ? .certificate(fingerprint: fingerprint) : .subject(fingerprint, before: nil)
        guard isDone("revoke \(name): \(target)", Revoke(target, reason: nil)) else { return nil }
        guard case .certificate = target, let place = cast.people.firstIndex(where: { $0.fingerprint == fingerprint })
        else { return Allowance() }
        let heirs = formers.filter { heir, formers in
            formers.contains(place) && history.state.certificates[cast.people[heir].fingerprint] != nil
        }
        return Allowance(heirs: Set(heirs.keys))
    }

    /// A CA's first CRL can only remove access. A newer CRL may restore access if the previous one was overdue.
    private mutating func importList() throws -> Allowance? {
        guard let authority = cast.authorities.randomElement(using: &random),
            history.state.authorities[authority.fingerprint] != nil,
            let list = cast.lists[authority.fingerprint]?.randomElement(using: &random)
        else { return nil }
        let isFirst = history.state.revocationList(ofAuthority: authority.fingerprint) == nil
        try history.hold(list, of: authority)
        log.append("import a CRL of \(authority.subjectCommonName ?? "")")
        return isFirst ? Allowance() : everybody
    }

    private mutating func pass() -> Allowance? {
        history.now += [60, 3_600, 86_400 * 3, 86_400 * 8].randomElement(using: &random) ?? 60
        log.append("time passes: \(history.now - cast.beginsAt) s since the beginning")
        return Allowance()
    }

    private mutating func restore() throws -> Allowance? {
        if let backup, Int.random(in: 0..<4, using: &random) == 0 {
            history.restore(backup.0)
            formers = backup.1
            log.append("restore the backup, and revoke all tokens that there were")
            return Allowance(certificatesCount: false)
        }
        if Bool.random(using: &random) { backup = (history, formers) }
        try history.restart()
        log.append("start again")
        return Allowance()
    }

    // MARK: Tokens

    /// Creates a token that a client signs itself, requests with its certificate, or derives from an existing token.
    private mutating func makeToken() throws -> Allowance? {
        // No token is issued to a client whose tokens would be rejected.
        do { return try makeGoodToken() } catch MintError.dead { return nil }
    }

    private mutating func makeGoodToken() throws -> Allowance? {
        guard tokens.count < Self.tokensMax, let place = cast.people.indices.randomElement(using: &random) else {
            return nil
        }
        let person = cast.people[place]
        let view = history.view
        guard let record = history.state.certificates[person.fingerprint],
            view.power(of: person.certificate, sent: [], at: history.now).rank > 0
        else { return nil }
        let boundTo = Int.random(in: 0..<3, using: &random) == 0 ? place : nil
        func mint(
            _ scopes: [String], for subject: String, _ client: MintRequest.Client?, _ makers: Set<Int>, owner: Int
        ) throws -> NobodyGainsTests.Token {
            var request = MintRequest(subject: subject, scopes: scopes)
            request.lifetimeSeconds = 30 * 86_400
            request.client = client
            request.certificateFingerprint = boundTo.map { cast.people[$0].fingerprint }
            return NobodyGainsTests.Token(
                bytes: Array(try TokenMinter.mint(request, in: view, now: history.now).token.utf8), makers: makers,
                owner: owner, boundTo: boundTo)
        }
        switch Int.random(in: 0..<3, using: &random) {
        case 0:
            let claims: JSON = [
                "sub": .string(person.fingerprint), "iat": .integer(history.now), "nbf": .integer(history.now),
                "exp": .integer(history.now + 30 * 86_400),
            ]
            let signed =
                Base64URL.encode(Array(#"{"alg":"ES256","typ":"JWT"}"#.utf8)) + "." + Base64URL.encode(claims.encoded())
            let signature = try person.signing.sign(Array(signed.utf8).span)
            tokens.append(
                NobodyGainsTests.Token(
                    bytes: Array((signed + "." + Base64URL.encode(signature)).utf8), makers: [place], owner: place,
                    boundTo: nil))
            log.append("\(person.name) signs the token \(tokens.count - 1)")
        case 1:
            guard !record.isRestricted else { return nil }
            let isNamed = fault != .tokenWithoutMaker
            tokens.append(
                try mint(
                    ["admin"], for: isNamed ? person.fingerprint : "x",
                    isNamed ? MintRequest.Client(id: person.fingerprint) : nil, [place], owner: place))
            log.append("\(person.name) gets the token \(tokens.count - 1)")
        default:
            guard let origin = tokens.randomElement(using: &random),
                case .accepted(let parent) = verdict(
                    origin.bytes, view, now: history.now,
                    Expectation(clientCertificateThumbprint: origin.boundTo.map { cast.people[$0].fingerprint })),
                let client = MintRequest.Client(id: person.fingerprint, narrowing: parent, at: history.now)
            else { return nil }
            let scopes = parent.scopes.permits("admin") ? ["admin"] : parent.scopes.names
            guard !scopes.isEmpty else { return nil }
            tokens.append(
                try mint(scopes, for: parent.subject, client, origin.makers.union([place]), owner: origin.owner))
            log.append("\(person.name) makes the token \(tokens.count - 1) from another")
        }
        return nil
    }
}
