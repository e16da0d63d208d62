import Crypto
import HashTreeCollections
import JOSE
import Testing
import Tokens
import TrustStore

@Suite("Certificates that the cluster CA renews")
struct ClusterRenewalTests {
    private static let day: Int64 = 86_400

    /// One renewable entry named sensor, with every certificate that it has had.
    private struct Sensor {
        var history: TrustHistory
        var clients: [World.Client] = []
        let lifetime: Int64
        let authority: Certificate
        private let authorityKey: PrivateKey

        init(lifetime: Int64 = 30 * day, by actor: TrustStore.Actor? = nil) throws {
            self.lifetime = lifetime
            history = TrustHistory(
                now: World.now, signing: try TestKeys.make(.es256))
            authorityKey = try PrivateKey.generate(.p256)
            authority = try Certificate.issue(
                CertificateTemplate(commonName: "CA", notBeforeAt: 0, notAfterAt: 4_000_000_000, isAuthority: true),
                publicKey: authorityKey.publicKey, issuer: nil, key: authorityKey)
            let first = try sign()
            var change = IssueCertificate(
                entry: NewCertificate(
                    fingerprint: first.fingerprint, certificate: first.certificate.der, type: .client, name: "sensor"),
                serial: first.certificate.serial, expiresAt: first.certificate.notAfterAt)
            change.renewsForSeconds = lifetime
            history.apply(change, by: actor ?? TrustStore.Actor(id: "a", method: "unix", address: nil))
            clients = [first]
        }

        var current: World.Client { clients[clients.count - 1] }
        var record: TrustedCertificateRecord? { history.state.certificates[current.fingerprint] }

        private func sign() throws -> World.Client {
            var client = try World.Client(try JWSSigningKey.generate(.es256))
            client.certificate = try Certificate.issue(
                CertificateTemplate(
                    commonName: "sensor", notBeforeAt: history.now - 1, notAfterAt: history.now + lifetime,
                    usages: [.clientAuth]),
                publicKey: try client.certificate.publicKey, issuer: authority, key: authorityKey)
            return client
        }

        /// - Returns: whether the renewal was applied.
        @discardableResult
        mutating func renew(after seconds: Int64? = nil, from old: World.Client? = nil, isForced: Bool = false) throws
            -> Bool
        {
            history.now += seconds ?? lifetime * 2 / 3
            let new = try sign()
            var change = RenewCertificate(
                fingerprint: (old ?? current).fingerprint, newFingerprint: new.fingerprint,
                certificate: new.certificate.der,
                serial: new.certificate.serial, expiresAt: new.certificate.notAfterAt)
            change.terms.isForced = isForced
            guard case .done = history.apply(change) else { return false }
            clients.append(new)
            return true
        }

        mutating func undoRevocations() {
            for record in history.state.broadRevocations.values { history.apply(WithdrawRevocation(id: record.id)) }
        }

        func entry(of client: World.Client) -> TrustedCertificateRecord? {
            try? CertificateVerifier.entry(of: client.certificate, in: history.view, now: history.now)
        }

        /// A token that the client signs with its own key.
        func signed(by client: World.Client) throws -> [UInt8] {
            try client.token(claims: [
                "iat": .integer(history.now), "nbf": nil, "exp": .integer(history.now + 10 * day),
            ])
        }

        /// A token that the client obtains at the token endpoint, or that it issues to `subject`.
        func minted(by client: World.Client, for subject: String? = nil) throws -> [UInt8] {
            var request = MintRequest(subject: subject ?? client.fingerprint, scopes: ["write"])
            request.lifetimeSeconds = 20 * day
            if subject == nil { request.client = MintRequest.Client(id: client.fingerprint) }
            request.trace = history.view.trace(ofCaller: client.fingerprint, at: history.now)
            return try mint(request)
        }

        /// A token that an administrator binds to the client's certificate.
        func bound(to client: World.Client) throws -> [UInt8] {
            var request = MintRequest(subject: "app", scopes: ["write"])
            request.certificateFingerprint = client.fingerprint
            return try mint(request)
        }

        private func mint(_ request: MintRequest) throws -> [UInt8] {
            let draft = try TokenMinter.draft(request, in: history.view, now: history.now)
            return Array(try TokenMinter.sign(draft, statusIndex: nil, in: history.view).token.utf8)
        }

        func accepts(_ token: [UInt8], with client: World.Client? = nil) -> Bool {
            history.view.power(of: token, boundTo: client?.fingerprint, at: history.now).rank > 0
        }
    }

    @Test(
        "the previous certificate and its signatures are trusted for a day, or until it expires",
        arguments: [(30 * day, day), (30, 10)])
    func overlap(lifetime: Int64, overlap: Int64) throws {
        var sensor = try Sensor(lifetime: lifetime)
        try #require(try sensor.renew())
        try sensor.history.restart()
        let old = sensor.clients[0]
        let signed = try sensor.signed(by: old)
        let obtained = try sensor.minted(by: old)
        sensor.history.now += overlap
        #expect(sensor.entry(of: old)?.fingerprint == old.fingerprint && sensor.accepts(signed))
        sensor.history.now += 1
        #expect(sensor.entry(of: old) == nil && !sensor.accepts(signed))
        #expect(
            try sensor.entry(of: sensor.current)?.name == "sensor" && sensor.accepts(sensor.signed(by: sensor.current)))
        #expect(sensor.accepts(obtained), "a token outlives the certificate that obtained it")
    }

    @Test("a restriction of the entry applies to the previous certificate and its tokens")
    func restriction() throws {
        var sensor = try Sensor()
        try sensor.renew()
        let old = sensor.clients[0]
        let obtained = try sensor.minted(by: old)
        sensor.history.apply(
            ChangeCertificate(fingerprint: sensor.current.fingerprint, isRestricted: true, projects: ["p"]))
        #expect(sensor.entry(of: old)?.isRestricted == true && !sensor.accepts(obtained))
        #expect(
            sensor.history.view.power(of: try sensor.signed(by: old), boundTo: nil, at: sensor.history.now).rank == 1)
    }

    @Test("a renewal is rejected early, late, twice, and for an entry that is revoked or not renewable")
    func rejections() throws {
        var sensor = try Sensor(lifetime: 100)
        #expect(try !sensor.renew(after: 49))
        #expect(try sensor.renew(after: 1))
        #expect(try !sensor.renew(after: 50, from: sensor.clients[0]))
        var expired = sensor
        var revoked = sensor
        var stopped = sensor
        #expect(try !expired.renew(after: 51))
        revoked.history.apply(Revoke(.certificate(fingerprint: sensor.clients[0].fingerprint), reason: nil))
        #expect(try !revoked.renew(after: 0))
        var change = ChangeCertificate(fingerprint: sensor.current.fingerprint)
        change.isRenewable = false
        stopped.history.apply(change)
        #expect(try !stopped.renew(after: 0))
        change.isRenewable = true
        stopped.history.apply(change)
        #expect(stopped.record?.renewsForSeconds == 100)
        #expect(try stopped.renew(after: 0))
    }

    @Test("a certificate whose issuer was revoked with its descendants cannot renew")
    func revokedIssuer() throws {
        var actor = TrustStore.Actor(id: "thief", method: "token", address: nil)
        actor.trace = try Sensor().history.view.trace(ofCaller: "thief", at: World.now)
        var sensor = try Sensor(by: actor)
        try #require(try sensor.renew())
        sensor.history.apply(
            RevokeDescendants([.init(name: "thief", principal: Principal.digest(of: "thief"), since: 0)], reason: nil))
        #expect(try !sensor.renew())
    }

    @Test("neither the trace nor the state grows with the number of renewals")
    func boundedGrowth() throws {
        var sensor = try Sensor(lifetime: 30)
        for _ in 0..<IssuanceTrace.stepsMax + 6 { try #require(try sensor.renew()) }
        let state = sensor.history.state
        #expect(
            sensor.history.view.trace(ofCaller: sensor.current.fingerprint, at: sensor.history.now).steps.count == 3)
        #expect(state.certificates.count == 1 && state.issuedCertificates.count == 2 && state.broadRevocations.isEmpty)
        #expect(sensor.clients.count { state.certificateEntry(everNamed: $0.fingerprint) != nil } == 3)
        let resolver = Resolver(in: sensor.history.view, at: sensor.history.now)
        let found = sensor.clients.map { resolver.resolve($0.fingerprint).map(\.id) == [sensor.current.fingerprint] }
        #expect(
            found.indices.filter { !found[$0] } == [1, 2, 3, 4], "the first and the latest 66 fingerprints are known")
    }

    @Test(
        "revoking the first, previous or current fingerprint rejects both certificates and their tokens",
        arguments: [0, 2, 3])
    func revocation(generation: Int) throws {
        var sensor = try Sensor()
        for _ in 0..<3 { try sensor.renew() }
        let both = sensor.clients.suffix(2)
        let tokens = try both.flatMap {
            [(try sensor.signed(by: $0), $0), (try sensor.minted(by: $0), $0), (try sensor.bound(to: $0), $0)]
        }
        #expect(tokens.allSatisfy { sensor.accepts($0.0, with: $0.1) })
        #expect(sensor.history.view.certificatesToDisconnect(after: [sensor.clients[2].fingerprint]).isEmpty)
        let named = sensor.clients[generation].fingerprint
        sensor.history.apply(Revoke(.certificate(fingerprint: named), reason: nil))
        #expect(both.allSatisfy { sensor.entry(of: $0) == nil })
        #expect(!tokens.contains { sensor.accepts($0.0, with: $0.1) })
        #expect(sensor.history.view.certificatesToDisconnect(after: [named]).isSuperset(of: both.map(\.fingerprint)))
    }

    @Test(
        "access revocation by name or fingerprint reaches what every generation issued", arguments: [nil, 0, 1, 3, 4])
    func accessRevocation(generation: Int?) throws {
        var sensor = try Sensor(lifetime: 300)
        var tokens = [try sensor.minted(by: sensor.current, for: "child")]
        for _ in 0..<4 {
            try sensor.renew()
            tokens.append(try sensor.minted(by: sensor.current, for: "child"))
        }
        #expect(tokens.allSatisfy { sensor.accepts($0) })
        sensor.history.now += 5
        var plan = AccessRevocation(
            of: .holder(generation.map { sensor.clients[$0].fingerprint } ?? "sensor"), extent: .ownAndDescendants)
        while case let actions = plan.nextRound(in: sensor.history.view, at: sensor.history.now), !actions.isEmpty {
            for action in actions { sensor.history.apply(action.change) }
        }
        #expect(!tokens.contains { sensor.accepts($0) })
        #expect(sensor.clients.allSatisfy { sensor.entry(of: $0) == nil })
    }

    @Test("removing the entry revokes both certificates")
    func removal() throws {
        var sensor = try Sensor()
        try sensor.renew()
        let tokens = try sensor.clients.map { (try sensor.bound(to: $0), $0) }
        for change in sensor.history.view.removal(of: try #require(sensor.record), expecting: nil) {
            sensor.history.apply(change)
        }
        #expect(sensor.clients.allSatisfy { sensor.history.state.certificateEntry(everNamed: $0.fingerprint) == nil })
        #expect(!tokens.contains { sensor.accepts($0.0, with: $0.1) })
    }

    @Test("a trusted CA does not admit a superseded certificate")
    func authority() throws {
        var sensor = try Sensor()
        try sensor.renew()
        let trust = NewAuthority(
            fingerprint: sensor.authority.fingerprint, certificate: sensor.authority.der, name: "own")
        var unrenewed = try Sensor()
        sensor.history.apply(trust)
        unrenewed.history.apply(trust)
        let old = sensor.clients[0].certificate
        #expect(unrenewed.history.view.power(of: old, sent: [], at: sensor.history.now).rank == 2)
        #expect(throws: RejectionReason.certificateRevoked) {
            try CertificateVerifier.vouched(old, sent: [], in: sensor.history.view, now: sensor.history.now, paths: nil)
        }
    }

    @Test("only an administrator can replace the certificate of a renewing entry, which ends its renewal")
    func replacement() throws {
        var sensor = try Sensor()
        try sensor.renew()
        let record = try #require(sensor.record)
        let other = try World.Client(.es256)
        for isByHolder in [true, false] {
            let replacement = sensor.history.view.replacement(of: record, by: other.certificate, isRenewal: isByHolder)
            sensor.history.apply(ChangeCertificate(fingerprint: record.fingerprint, replacement: replacement))
            #expect(sensor.clients.allSatisfy { (sensor.entry(of: $0) != nil) == isByHolder })
        }
        #expect(sensor.history.state.certificates[other.fingerprint]?.isRenewable == false)
    }

    @Test("a forced renewal ends the tokens of the old key, and lists its certificate", arguments: [false, true])
    func forced(isForced: Bool) throws {
        var sensor = try Sensor()
        let old = sensor.current
        sensor.history.now += 15 * Self.day
        let tokens = try [sensor.signed(by: old), sensor.minted(by: old), sensor.bound(to: old)]
        try #require(try sensor.renew(after: 1, isForced: isForced))
        try sensor.history.restart()
        #expect(tokens.map { sensor.accepts($0, with: old) } == [!isForced, !isForced, !isForced])
        #expect(try sensor.accepts(sensor.minted(by: sensor.current)))
        let state = sensor.history.state
        let listed = state.certificateRevocations().flatMap(state.issuedCertificates(endedBy:))
        #expect(listed.map(\.fingerprint) == (isForced ? [old.fingerprint] : []))
    }

    @Test("a certificate can still raise a conflict after two forced renewals")
    func twoForcedRenewals() throws {
        var sensor = try Sensor()
        for _ in 0..<2 { try #require(try sensor.renew(after: 1, isForced: true)) }
        let permit = try RenewalPermit(
            for: sensor.clients[0].certificate, isForced: false, in: sensor.history.view, at: sensor.history.now)
        #expect(permit.cause == .superseded && permit.record.fingerprint == sensor.current.fingerprint)
    }

    @Test("a conflict blocks the entry until an undo, which the other party cannot overrule")
    func blockedEntry() throws {
        var sensor = try Sensor()
        for _ in 0..<2 {
            let conflict = NoteRenewalConflict(fingerprint: sensor.current.fingerprint)
            try #require(try sensor.renew())
            sensor.history.apply(conflict)
            #expect(try sensor.entry(of: sensor.current) == nil && !sensor.renew(after: 0, isForced: true))
            #expect(sensor.history.state.isBlockedByConflict(try #require(sensor.record)))
            sensor.undoRevocations()
            sensor.history.apply(conflict)
            #expect(sensor.entry(of: sensor.current) != nil)
        }
    }

    @Test("a conflict outlasts renewals until an administrator turns renewal off")
    func conflict() throws {
        var sensor = try Sensor()
        try sensor.renew()
        sensor.history.apply(NoteRenewalConflict(fingerprint: sensor.clients[0].fingerprint))
        let noted = sensor.history.now
        sensor.undoRevocations()
        try #require(try sensor.renew())
        #expect(sensor.record?.history?.conflictAt == noted)
        var change = ChangeCertificate(fingerprint: sensor.current.fingerprint)
        change.isRenewable = false
        sensor.history.apply(change)
        #expect(sensor.record?.history != nil && sensor.record?.history?.conflictAt == nil)
    }

    @Test(
        "the holder can tell from the certificate when a third of its lifetime is left",
        arguments: [30, 39, 2_999, 3_001, 825 * day])
    func dueTime(lifetime: Int64) {
        let notBefore = World.now - CertificateRenewalRules.backdatedSeconds(lifetime: lifetime)
        #expect(
            CertificateRenewalRules.dueAt(notBefore: notBefore, notAfter: World.now + lifetime) == World.now + lifetime
                - lifetime / 3)
    }
}
