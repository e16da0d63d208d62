import JOSE
import Notation
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Random sequences of restores and recoveries")
    struct RecoveryModelTests {
        private static let seeds: [UInt64] = SuiteSize.current == .long ? Array(1...6) : [1]

        @Test(
            "every change stays restorable, and each verifier serves or the doctor names it", .ci, arguments: seeds)
        func sequence(seed: UInt64) async throws {
            try await RecoverySite.with { site in
                var model = RecoveryModel(site: site, random: SplitMix64(seed: seed))
                // Every kind of step occurs in each sequence.
                let rounds = SuiteSize.current == .long ? 2 : 1
                let steps = repeatElement(RecoveryModel.Step.allCases, count: rounds).joined()
                var taken: [RecoveryModel.Step] = []
                for step in steps.shuffled(using: &model.random) {
                    taken.append(step)
                    do {
                        try await model.change()
                        try await model.take(step)
                        try await model.checkVerifiers()
                        try await model.checkChangesAreRestorable()
                    } catch {
                        throw TestFailure("seed \(seed), after \(taken): \(error)")
                    }
                }
            }
        }
    }
}

private struct RecoveryModel {
    enum Step: CaseIterable {
        case saveBackup, export, restore, restoreUntil, restoreAfterLosingDisks, recover, testCopy
    }

    var site: RecoverySite
    var random: SplitMix64
    /// The last change that was made on each voter, by the voter's name. Restoring it restores all earlier ones.
    private var lastChanges: [String: (index: Int64, chain: String)] = [:]
    private var keyCount = 0
    /// No restore goes back further, because every verifier has joined by then.
    private var firstIndex: Int64?

    init(site: RecoverySite, random: SplitMix64) {
        self.site = site
        self.random = random
    }

    mutating func change() async throws {
        if firstIndex == nil { firstIndex = try await head().index }
        let working = try await site.acceptedKeys(on: site.voter)
        keyCount += 1
        var commands = ["key k\(keyCount)"]
        if let key = working.randomElement(using: &random) {
            let edits = ["credence revoke - < \(key).key", "credence token edit \(key) --metadata '{}'", "true"]
            commands.append(try #require(edits.randomElement(using: &random)))
        }
        try await site.run(commands.joined(separator: "\n"))
        lastChanges[site.voter.name] = try await head()
        try await site.awaitFollowing([site.ephemeral, site.replica])
    }

    mutating func take(_ step: Step) async throws {
        switch step {
        case .saveBackup: try await site.run("timer save")
        case .export: try await site.run("timer export")
        case .restore, .restoreUntil, .restoreAfterLosingDisks:
            try await site.stopMembers(keepingDisks: step != .restoreAfterLosingDisks)
            var source = try await anyHistory()
            if step == .restoreUntil { source += " --until \(try await earlierIndex(in: source))" }
            try await site.restore(source, atReplica: Bool.random(using: &random))
        case .recover:
            try await site.stopMembers(keepingDisks: Bool.random(using: &random))
            try await site.recoverReplica()
        case .testCopy: try await runTestCopy()
        }
    }

    /// The ephemeral verifier always follows. The operator releases a permanent one that waits, or leaves it waiting.
    mutating func checkVerifiers() async throws {
        let site = site
        try await site.awaitFollowing([site.ephemeral])
        var serves: Bool = try await eventually("the permanent verifier follows or waits", within: .seconds(90)) {
            if try await site.isFollowing(site.permanent) { return true }
            return try await site.doctor().contains("web has revocations") ? false : nil
        }
        if !serves, Bool.random(using: &random) {
            try await site.run("credence cluster declare-gone web --discard-revocations")
            try await site.awaitFollowing([site.permanent])
            serves = true
        }
        let accepted = try await site.acceptedKeys(on: site.voter)
        for verifier in serves ? site.verifiers : [site.ephemeral] {
            let actual = try await site.acceptedKeys(on: verifier)
            guard actual == accepted else { throw TestFailure("\(verifier.name) accepts \(actual), not \(accepted)") }
        }
    }

    /// Uses the backup directory, the exports that the verifiers kept, and the logs of the running members.
    func checkChangesAreRestorable() async throws {
        try await site.run(
            """
            rm -rf all; cp -r backups all
            credence audit export all/voter.audit
            credence audit export all/permanent.audit --data \(site.permanent.data) || true
            find \(site.permanent.data) \(site.ephemeral.data) -name '*.audit' -exec cp {} all ';'
            """)
        let files = try await site.histories(in: "all").map(\.file)
        for (voter, change) in lastChanges.sorted(by: { $0.key < $1.key }) {
            let search = try await site.attempt(
                """
                for file in \(files.reversed().joined(separator: " ")); do
                    rm -rf trial trial.audit
                    restore $file --until \(change.index) --data trial --advertise 127.0.0.1:1 || continue
                    credence audit export trial.audit --from-directory trial
                    if grep -q \(change.chain) trial.audit; then exit 0; fi
                done
                exit 1
                """)
            guard search.exitCode == 0 else {
                throw TestFailure("entry \(change.index) of \(voter) cannot be restored: \(search.transcript)")
            }
        }
    }

    /// Runs a copy at the voter's address until the verifiers have queried it.
    private mutating func runTestCopy() async throws {
        let copy = site.newMember(at: site.voter)
        try await site.cluster.kill(site.voter)
        try await site.run(
            "restore \(try await anyHistory()) --test-copy --data \(copy.data) --advertise \(copy.address)")
        try await site.cluster.start(copy)
        _ = try await eventually("the ephemeral verifier asks the copy twice") {
            Files.text(copy.log).ranges(of: "/1.0/cluster/join").count >= 4 ? true : nil
        }
        let members = try await copy.callLocally("GET", "/1.0/cluster/members").metadata.arrayValue
        guard members?.count == 1 else { throw TestFailure("the copy has the members \(members ?? [])") }
        try await site.cluster.kill(copy)
        try await site.cluster.start(site.voter)
    }

    private mutating func anyHistory() async throws -> String {
        let histories = try await site.histories()
        return try #require(histories.randomElement(using: &random)).file
    }

    private mutating func earlierIndex(in source: String) async throws -> Int64 {
        let choice = try await site.run("credence snapshot inspect \(source) 2>&1")
        let last = try #require(choice.matches(of: /up to entry (\d+)\./).last.flatMap { Int64($0.1) })
        return min(last, max(firstIndex ?? 0, last - Int64.random(in: 1...8, using: &random)))
    }

    private func head() async throws -> (index: Int64, chain: String) {
        let head = try await site.voter.callLocally("GET", "/1.0/audit/head").metadata
        return (try #require(head["index"]?.integerValue), try #require(head["chain"]?.stringValue))
    }
}
