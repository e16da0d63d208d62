import JOSE
import Notation
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Random sequences of restores and recoveries")
    struct RecoveryModelTests {
        private static let seeds: [UInt64] = SuiteSize.current == .long ? Array(1...6) : [1]

        @Test(
            "every change stays restorable, no revocation is undone unnoticed, and each verifier serves or is named",
            .ci, arguments: seeds)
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
        case restoreTruncated, restoreMisplaced, restoreCompressed
    }

    var site: RecoverySite
    var random: SplitMix64
    /// The last change that was made on each voter, by the voter's name. Restoring it restores all earlier ones.
    private var lastChanges: [String: (index: Int64, chain: String)] = [:]
    private var keyCount = 0
    /// The revoked keys that only the running members know.
    private var unsavedRevocations: Set<String> = []
    /// The revoked keys that some file in the backup directory knows, in any history.
    private var savedRevocations: Set<String> = []
    /// The keys whose revocation a restore with --until has dropped.
    private var droppedRevocations: Set<String> = []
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
        // Each step has a new revocation to lose.
        var commands = ["key k\(keyCount)", "key r\(keyCount)", "credence revoke - < r\(keyCount).key"]
        unsavedRevocations.insert("r\(keyCount)")
        if let key = working.randomElement(using: &random) {
            let edits = ["credence revoke - < \(key).key", "credence token edit \(key) --metadata '{}'", "true"]
            let edit = try #require(edits.randomElement(using: &random))
            if edit == edits[0] { unsavedRevocations.insert(key) }
            commands.append(edit)
        }
        try await site.run(commands.joined(separator: "\n"))
        lastChanges[site.voter.name] = try await head()
        try await site.awaitFollowing([site.ephemeral, site.replica])
    }

    mutating func take(_ step: Step) async throws {
        switch step {
        case .saveBackup, .export:
            try await site.run(step == .export ? "timer export" : "timer save")
            savedRevocations.formUnion(unsavedRevocations)
        case .restore, .restoreUntil, .restoreAfterLosingDisks:
            try await stopMembers(keepingDisks: step != .restoreAfterLosingDisks)
            var source = try await anyHistory()
            if step == .restoreUntil { source += " --until \(try await earlierIndex(in: source))" }
            try await restore(source)
        case .restoreTruncated: try await restore(after: "truncate --size=$(($(stat -c %s $file) * 2 / 3)) $file")
        case .restoreMisplaced: try await restore(after: "mkdir -p backups/from/m1; mv $file backups/from/m1")
        case .restoreCompressed: try await restore(after: "gzip $file")
        case .recover:
            try await stopMembers(keepingDisks: Bool.random(using: &random))
            try await site.recoverReplica()
        case .testCopy: try await runTestCopy()
        }
    }

    private mutating func stopMembers(keepingDisks keepsDisks: Bool) async throws {
        try await site.stopMembers(keepingDisks: keepsDisks)
        if keepsDisks { savedRevocations.formUnion(unsavedRevocations) }
    }

    /// Damages the only export that has the newest revocation. The restore must use that file, or refuse to go on.
    private mutating func restore(after mishap: String) async throws {
        try await stopMembers(keepingDisks: true)
        try await site.run("file=$(ls -t backups/*.audit | head -n 1); rm -rf intact; cp -r backups intact; \(mishap)")
        let repair = "rm -r backups; mv intact backups"
        let check = try await site.attempt("credence snapshot inspect \(try await anyHistory())")
        if check.exitCode == 0 {
            try await restore(anyHistory())
            try await site.run(repair)
            return
        }
        let refusal = try await site.attempt("restore \(try await anyHistory()) --data refused --advertise 127.0.0.1:1")
        for command in [check, refusal] where command.exitCode != 1 || !command.errorOutput.contains("--accept-loss") {
            throw TestFailure("a loss is not refused with advice: \(command.transcript)")
        }
        try await site.run(repair)
        try await restore(anyHistory())
    }

    /// Checks that each revocation in the files is in effect afterwards, or is named as undone.
    private mutating func restore(_ source: String) async throws {
        let keepsRevocations = Bool.random(using: &random)
        let output = try await site.restore(
            source + (keepsRevocations ? "" : " --no-keep-revocations"), atReplica: Bool.random(using: &random))
        unsavedRevocations = []
        let undone = output.firstRange(of: "UNDONE").map { output[$0.upperBound...] } ?? ""
        let revived = savedRevocations.intersection(try await site.acceptedKeys(on: site.voter))
        for key in revived where !undone.contains("(\(key)) of \(key) was revoked") {
            throw TestFailure("the key \(key) works again, and the restore has not said so: \(output)")
        }
        let newlyRevived = revived.subtracting(droppedRevocations)
        let hasMistake = source.contains("--until")
        guard !keepsRevocations || newlyRevived.count <= (hasMistake ? 1 : 0) else {
            throw TestFailure("the revocations of \(newlyRevived) were not kept: \(output)")
        }
        if hasMistake { droppedRevocations.formUnion(revived) }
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
                    restore $file --until \(change.index) --no-keep-revocations --data trial --advertise 127.0.0.1:1 || continue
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
        let file = try #require(histories.randomElement(using: &random)).file
        return histories.count == 1 ? file : "backups --replay \(file)"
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
