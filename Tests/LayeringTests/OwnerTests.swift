import Testing

/// Checks the rules that keep each part of a member understandable on its own (docs/architecture.md).
@Suite("Owners")
struct OwnerTests {
    /// The folder of each owner inside `MemberCore`.
    private static let coreOwners: [String: String] = [
        "StateMachine": "State", "Proposals": "Proposals", "Reads": "Reads", "Propagation": "Propagation",
        "PeerReports": "PeerReports", "Discovery": "Discovery", "Integrity": "Integrity", "Leadership": "Leadership",
        "Timekeeper": "Clock", "TickSchedule": "Clock", "StatusMonitor": "Status", "UseReporting": "Usage",
        "Detours": "Detours", "AuditBackfill": "Audit", "WriteBacklog": "Backlog", "FeatureFloor": "Floor",
    ]

    /// The folder of every owner, relative to `Sources`.
    private static let folders: [String: String] = coreOwners.mapValues { "MemberCore/\($0)/" }.merging(
        [
            "MemberCore": "MemberCore/Routing/", "MemberDriver": "Cluster/Driver/",
            "PeerTransport": "Cluster/Transport/",
            "StateApplier": "Cluster/Applying/", "DutyRunner": "Cluster/Duties/", "Fetches": "Cluster/Fetching/",
        ], uniquingKeysWith: { first, _ in first })

    private let sources = SourceTree.ofThisPackage

    @Test("an owner is declared and extended only in its own folder")
    func extendedInOwnFolder() throws {
        let declaration = /^(?:\w+ )*(?:struct|class|actor|extension) (\w+)(?:[ :]|$)/
        var found: Set<String> = []
        for file in try ["MemberCore", "Cluster", "API", "credence"].flatMap(sources.files) {
            for name in file.lines.compactMap({ $0.firstMatch(of: declaration).map { String($0.1) } }) {
                guard let folder = Self.folders[name] else { continue }
                found.insert(name)
                #expect(file.name.hasPrefix(folder), "\(file.name) declares or extends \(name)")
            }
        }
        #expect(found == Set(Self.folders.keys))
    }

    @Test("no other code can change the stored properties of an owner in the core")
    func stateIsPrivate() throws {
        let files = try sources.files(of: "MemberCore")
        for (owner, folder) in Self.coreOwners {
            let file = try #require(files.first { $0.name == "MemberCore/\(folder)/\(owner).swift" })
            let body = file.lines.drop { !$0.trimmingPrefix("package ").hasPrefix("struct \(owner) ") }.prefix {
                $0 != "}"
            }
            #expect(body.count > 1)
            // A computed property has a body that starts on its first line.
            for line in body where line.hasPrefix("    var ") { #expect(line.contains("{"), "\(owner):\(line)") }
        }
    }

    @Test("only the routing code holds or receives an owner")
    func ownersDoNotCallEachOther() throws {
        let typeOrInitializer = /: (?:inout )?(\w+)(?:[,) ]|$)|= (\w+)\(/
        for file in try sources.files(of: "MemberCore") where !file.name.hasPrefix("MemberCore/Routing/") {
            // A nested type with an owner's name, such as `PendingProposal.Leadership`, hides that owner in its file.
            let owners = Self.coreOwners.keys.filter { name in
                !file.lines.contains { $0.hasPrefix("    struct \(name):") }
            }
            for line in file.lines where !line.contains("//") {
                let names = line.matches(of: typeOrInitializer).compactMap { ($0.1 ?? $0.2).map(String.init) }
                #expect(names.allSatisfy { !owners.contains($0) }, "\(file.name):\(line)")
            }
        }
    }

    /// The standard library offers clocks and randomness without an import, so the layer rules cannot exclude them.
    @Test("the core uses no clock, task or unseeded randomness from the standard library")
    func coreIsDeterministic() throws {
        let forbidden = [
            "ContinuousClock", "SuspendingClock", "SystemRandom", ".random(", ".shuffled()", ".randomElement()",
            "Task {", "async",
        ]
        for file in try sources.files(of: "MemberCore") {
            for line in file.lines { #expect(!forbidden.contains { line.contains($0) }, "\(file.name):\(line)") }
        }
    }
}
