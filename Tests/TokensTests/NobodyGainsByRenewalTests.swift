import Crypto
import HashTreeCollections
import Notation
import TestTraits
import Testing
import Tokens
import TrustStore

/// Runs random histories with renewals, CA rotations, roles, expiry and restores. Every certificate that was ever
/// signed keeps trying to renew. A model, which knows the true order of all certificates, says which ones may.
@Suite("Renewing never grants access")
struct NobodyGainsByRenewalTests {
    @Test("only the latest certificate of an entry that is still trusted can renew", .long)
    func histories() throws { try Self.search(1...25) }

    @Test("the invariants hold for many more seeds", .long)
    func withMoreSeeds() throws { try Self.search(26...150) }

    private static func search(_ seeds: ClosedRange<UInt64>) throws {
        var ways: Set<String> = []
        for seed in seeds {
            var run = try RenewalRun(seed: seed)
            for _ in 0..<80 {
                guard let violation: String = try run.step() else { continue }
                Issue.record("seed \(seed): \(violation), after\n\(run.log.joined(separator: "\n"))")
                break
            }
            ways.formUnion(run.ways)
        }
        #expect(ways == ["age", "new_authority", "restore", "forced", "expired", "role", "copy", "takeover"])
    }
}

private struct RenewalRun {
    struct Signed {
        let certificate: Certificate
        let device: Int
        /// The position of the original certificate in `signed`.
        let order: Int
        let authority: Certificate
        /// A second form of the signature, which the cluster never issued.
        var isTwin: Bool = false
    }

    struct Device {
        /// Positions in `signed`.
        var known: [Int]
        var overlapping: Int?
        let hasRole: Bool
        var isOut: Bool = false
        var isRenewable: Bool = true

        var current: Int { known[known.count - 1] }
    }

    /// What a backup contains.
    struct Model {
        var devices: [Int: Device] = [:]
        var revoked: Set<Int> = []
        var roleAllows: Bool = true
        var graceSeconds: Int64 = 0
        /// The number of certificates that had been signed at the last restore, and the CA that it restored.
        var restore: (count: Int, authority: Certificate)?
    }

    private static let day: Int64 = 86_400

    private var world: RenewalWorld
    private var random: SplitMix64
    private var model = Model()
    private var signed: [Signed] = []
    private var backups: [(world: RenewalWorld, model: Model)] = []
    private(set) var log: [String] = []
    private(set) var ways: Set<String> = []

    init(seed: UInt64) throws {
        world = try RenewalWorld()
        random = SplitMix64(seed: seed)
        try issue(throughRole: false)
        try issue(throughRole: true)
        backups = [(world, model)]
    }

    /// - Returns: The invariant that the step violated, if any.
    mutating func step() throws -> String? {
        switch Int.random(in: 0..<40, using: &random) {
        case 0..<21: if let violation: String = try renew() { return violation }
        case 21: try issue(throughRole: Bool.random(using: &random))
        case 22, 23: withdrawTrust()
        case 24: changeRole()
        case 25..<29:
            try world.rotate()
            log.append("begin or end a CA rotation")
        case 29, 30:
            model.graceSeconds = [0, 5, 60].map { $0 * Self.day }.randomElement(using: &random) ?? 0
            world.allowRenewal(afterExpiry: model.graceSeconds)
            log.append("allow renewal for \(model.graceSeconds) s after expiry")
        case 31..<34:
            world.history.now += [1, 2, 16, 25].map { $0 * Self.day }.randomElement(using: &random) ?? 0
            world.history.apply(ForgetIssuedCertificates())
            log.append("the time is \(world.history.now)")
        case 34, 35:
            try world.history.restart()
            backups.append((world, model))
            log.append("save backup \(backups.count - 1)")
        default:
            let number = Int.random(in: max(0, backups.count - 2)..<backups.count, using: &random)
            world.restore(backups[number].world)
            model = backups[number].model
            model.restore = (signed.count, world.authority.certificate)
            log.append("restore backup \(number)")
        }
        return accessViolation()
    }

    private func accessViolation() -> String? {
        let view: TokenView = world.history.view
        for (place, item) in signed.enumerated() {
            let entry = try? CertificateVerifier.entry(of: item.certificate, in: view, now: world.history.now)
            let device: Device? = model.devices[item.device]
            let isLive: Bool = device?.isOut == false && world.history.now <= item.certificate.notAfterAt
            guard let entry else {
                if isLive, device?.current == place { return "the current certificate \(place) is rejected" }
                continue
            }
            guard isLive, device?.current == place || device?.overlapping == place, entry.isRestricted,
                entry.projects == ["p"], entry.name == "d\(item.device)"
            else { return "certificate \(place) has gained access" }
        }
        return nil
    }

    private func mayRenew(_ place: Int) -> Bool {
        let item: Signed = signed[place]
        guard let device = model.devices[item.device], !device.isOut, device.isRenewable,
            !device.hasRole || model.roleAllows, !item.isTwin, !model.revoked.contains(place),
            world.history.now <= item.certificate.notAfterAt + model.graceSeconds
        else { return false }
        if device.current == place { return true }
        guard let restore = model.restore, place < restore.count, item.authority == restore.authority,
            [world.authority.certificate, world.formerAuthority?.certificate].contains(item.authority)
        else { return false }
        return device.known.allSatisfy { $0 >= restore.count || signed[$0].order < item.order }
    }

    private mutating func renew() throws -> String? {
        let eligible: [Int] = signed.indices.filter(mayRenew)
        let candidates: [Int] = !eligible.isEmpty && Bool.random(using: &random) ? eligible : Array(signed.indices)
        let place: Int = candidates.randomElement(using: &random) ?? 0
        let item: Signed = signed[place]
        let isForced: Bool = Bool.random(using: &random)
        let isAllowed: Bool = mayRenew(place)
        let usual: RenewalPermit? = try? world.permit(item.certificate)
        if isAllowed, usual == nil || usual?.cause == .superseded { return "certificate \(place) is locked out" }
        guard let next: Certificate = try world.renew(item.certificate, isForced: isForced) else {
            return isAllowed && !isForced && usual?.earliestAt == nil ? "the log refused certificate \(place)" : nil
        }
        log.append("certificate \(place) of d\(item.device) renews to \(signed.count), forced: \(isForced)")
        guard isAllowed, var device = model.devices[item.device] else { return "certificate \(place) has renewed" }

        ways.insert(isForced ? "forced" : usual?.cause.rawValue ?? "")
        if world.history.now > item.certificate.notAfterAt { ways.insert("expired") }
        if device.hasRole { ways.insert("role") }
        if item.order != place { ways.insert("copy") }
        if device.current != place, device.current >= model.restore?.count ?? .max {
            ways.insert("takeover")
            let record: TrustedCertificateRecord? = world.history.state.certificates[next.fingerprint]
            guard record?.history?.conflictAt != nil else { return "a conflict is not recorded" }
            // Neither party may keep its access.
            device.isOut = true
        }
        device.known += [place, signed.count]
        device.overlapping = isForced ? nil : place
        model.devices[item.device] = device
        try add(next, of: item.device, isRenewed: true)
        return nil
    }

    private mutating func issue(throughRole: Bool) throws {
        let number: Int = signed.count
        guard let certificate: Certificate = try world.issue("d\(number)", throughRole: throughRole) else { return }
        model.devices[number] = Device(known: [number], hasRole: throughRole)
        log.append("issue certificate \(number), through the role: \(throughRole)")
        try add(certificate, of: number, isRenewed: false)
    }

    /// Also adds the other certificates that its holder has or can derive.
    private mutating func add(_ certificate: Certificate, of device: Int, isRenewed: Bool) throws {
        let order: Int = signed.count
        let authority: Certificate = world.authority.certificate
        signed.append(Signed(certificate: certificate, device: device, order: order, authority: authority))
        if let twin: Certificate = certificate.twin(issuer: authority) {
            signed.append(Signed(certificate: twin, device: device, order: order, authority: authority, isTwin: true))
        }
        guard isRenewed, let former = world.formerAuthority else { return }
        let copy: Certificate = try RenewalPermit.recoveryCertificate(
            for: certificate, formerAuthority: former.certificate, key: former.key)
        signed.append(Signed(certificate: copy, device: device, order: order, authority: former.certificate))
    }

    private mutating func withdrawTrust() {
        let place = Int.random(in: signed.indices, using: &random)
        let number: Int = signed[place].device
        guard let device = model.devices[number],
            let record = world.history.state.certificates[signed[device.current].certificate.fingerprint]
        else { return }
        switch Int.random(in: 0..<5, using: &random) {
        case 0:
            for change in world.history.view.removal(of: record, expecting: nil) { world.history.apply(change) }
            model.devices[number]?.isOut = true
            log.append("remove d\(number)")
        case 1:
            var change = ChangeCertificate(fingerprint: record.fingerprint)
            change.isRenewable = false
            world.history.apply(change)
            model.devices[number]?.isRenewable = false
            log.append("turn off the renewal of d\(number)")
        default:
            let target: Int = device.known.contains(place) ? device.current : place
            world.history.apply(Revoke(.certificate(fingerprint: signed[target].certificate.fingerprint), reason: nil))
            model.revoked.insert(target)
            if target == device.current { model.devices[number]?.isOut = true }
            log.append("revoke certificate \(target)")
        }
    }

    private mutating func changeRole() {
        var narrowing = PutRole(name: "plant")
        narrowing.projects = ["other"]
        let change: any Change = Bool.random(using: &random) ? narrowing : RemoveRole(name: "plant")
        world.history.apply(change)
        model.roleAllows = false
        log.append("narrow or remove the role")
    }
}
