import Cluster
import JOSE
import Raft
import TrustStore

/// The commands for one family of credentials.
protocol RevivalSteps {
    associatedtype Step: CaseIterable, Equatable

    /// Further entries for the random choice of a step.
    static var frequent: [Step] { get }
    /// These steps withdraw trust without a revocation, and an administrator may grant it again.
    static var reversible: [Step] { get }

    /// Returns false if the step found nothing to act on, or if a command that must succeed was rejected.
    func take(_ step: Step) async throws -> Bool
}

/// Records the credentials of one cluster, and which of them have ended.
final class RevivalLedger {
    struct Entry {
        /// Unique, and the same in each run of a seed.
        let name: String
        /// The key, secret, certificate entry, client or user that the credential belongs to.
        let owner: String
        let secret: ModelCredential.Secret
    }

    let caller: ModelCaller
    /// What the current step has chosen, for the report of a violation.
    var details: [String] = []
    private(set) var entries: [Entry] = []
    /// The names of the credentials that were accepted after the previous step.
    private(set) var working: Set<String> = []
    private(set) var ended: Set<String> = []
    /// These owners' future credentials must be rejected too.
    var endedOwners: Set<String> = []
    private var checkedIndex = LogIndex.zero
    private var checkedCount = 0

    init(_ caller: ModelCaller) { self.caller = caller }

    @discardableResult func add(_ secret: ModelCredential.Secret, as kind: String, of owner: String) -> String {
        let name = "\(owner)/\(kind)\(entries.count)"
        entries.append(Entry(name: name, owner: owner, secret: secret))
        details.append("+\(name)")
        return name
    }

    func end(_ names: some Sequence<String>) { ended.formUnion(names) }

    /// Ends the credentials that the owner has now.
    func end(allOf owner: String) { end(entries.filter { $0.owner == owner }.map(\.name)) }

    /// Nil if there are no elements.
    func pick<Element>(_ elements: [Element], named name: (Element) -> String = { "\($0)" }) -> Element? {
        guard !elements.isEmpty else { return nil }
        let element = caller.pick(elements)
        details.append(name(element))
        return element
    }

    /// Sends the request as the operator, and returns whether it succeeded.
    @discardableResult func succeeds(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> Bool {
        let response = try await caller.served.send(method, path, body: body?.encodedString, over: ServedMember.root)
        let isAccepted = response.status < 300
        if !isAccepted { details.append("(\(response.status))") }
        return isAccepted
    }

    func revokeWorkingToken() async throws -> Bool {
        let tokens: [(name: String, text: String)] = entries.compactMap { entry in
            guard case .token(let text) = entry.secret, working.contains(entry.name) else { return nil }
            return (entry.name, text)
        }
        guard let token = pick(tokens, named: { $0.name }),
            try await succeeds("POST", "/1.0/revocations", ["token": .string(token.text)])
        else { return false }
        end([token.name])
        return true
    }

    /// Presents every credential, and returns those that work although they have ended.
    ///
    /// - Parameter endsRejected: Whether a credential has ended if the last step made it stop working.
    func check(endsRejected: Bool) async throws -> [String] {
        for owner in endedOwners { end(allOf: owner) }
        // Many steps are rejected. An unchanged state gives the same verdicts.
        let index = caller.served.member.view.state.lastCommandIndex
        let unchangedCount = index == checkedIndex ? checkedCount : 0
        var accepted = working.intersection(entries.prefix(unchangedCount).map(\.name))
        for entry in entries.dropFirst(unchangedCount) where try await accepts(entry.secret) {
            accepted.insert(entry.name)
        }
        checkedIndex = index
        checkedCount = entries.count
        if endsRejected { end(working.subtracting(accepted)) }
        working = accepted
        return accepted.intersection(ended).sorted()
    }

    /// Unlike `ModelCredential.works`, this counts a suspension and the end of a previous certificate.
    func accepts(_ secret: ModelCredential.Secret) async throws -> Bool {
        let served = caller.served
        switch secret {
        case .token(let token):
            return try await KeyKit(served: served).works(token)
        case .certificate(let certificate):
            return try await served.send("GET", "/1.0", over: .tlsWith(certificate)).metadata["auth"] == "trusted"
        case .client, .enrollment, .join, .lasting:
            return try await ModelCredential(secret: secret, id: "", owner: "").works(at: served)
        }
    }
}
