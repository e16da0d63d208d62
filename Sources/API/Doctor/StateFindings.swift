import Cluster
import HashTreeCollections
import Health
import TrustStore

/// The doctor's checks that read the replicated state directly. The CLI gets them from `GET /1.0/doctor`.
enum StateFindings {
    static let warningPercent = 80
    private static let diskWarningDays: Double = 30
    /// A forecast beyond ten years is not shown.
    private static let forecastDaysMax: Double = 3_650

    static func all(in state: TrustState) -> [Finding] {
        capacity(TableUsage.all(in: state)) + issuerNames(in: state)
            + [IssuerURLFinding(state)?.finding, backup(of: state)].compactMap(\.self)
    }

    static func capacity(_ tables: [TableUsage]) -> [Finding] {
        let crowded = tables.filter { $0.count * 100 >= $0.limit * warningPercent }
        guard !crowded.isEmpty else {
            return [
                Finding(
                    check: StateCheck.capacity, outcome: .good,
                    detail: "all tables are less than \(warningPercent)% full")
            ]
        }
        return crowded.map { table in
            Finding(
                check: StateCheck.capacity, outcome: .warning,
                detail: "\(table.name): \(table.count) of \(table.limit) used",
                advice: table.remedy,
                alarm: "a-table-is-almost-full")
        }
    }

    /// Installing a snapshot needs memory for a second copy of the state, so the warning comes at half of the limit.
    static func memory(_ limits: ProcessLimits) -> [Finding] {
        guard let used: Int = limits.residentBytes, let limit: Int = limits.memoryBytes else { return [] }
        let detail: String = "this member uses \(used >> 20) of \(limit >> 20) MiB"
        guard used > limit / 2 else { return [Finding(check: StateCheck.memory, outcome: .good, detail: detail)] }
        return [
            Finding(
                check: StateCheck.memory, outcome: .warning, detail: detail,
                advice: "Raise the memory limit of every member and verifier.", alarm: "a-member-is-short-of-memory")
        ]
    }

    static func diskSpace(_ forecast: DiskForecast) -> Finding {
        let free: String = "this member has \(forecast.freeBytes >> 20) MiB free"
        guard let days: Double = forecast.daysLeft, days < forecastDaysMax else {
            return Finding(check: StateCheck.diskSpace, outcome: .good, detail: free)
        }
        let mebibytes = Int((forecast.bytesPerDay / Double(1 << 20)).rounded(.up))
        let when: String = days < 2 ? "within 2 days" : "in about \(Int(days)) days"
        let detail: String = "\(free); at \(mebibytes) MiB a day, the audit log fills that \(when)"
        guard days < diskWarningDays else {
            return Finding(check: StateCheck.diskSpace, outcome: .good, detail: detail)
        }
        return Finding(
            check: StateCheck.diskSpace, outcome: .warning, detail: detail,
            advice: "Enlarge the disk of every member, or export the audit log and limit it with --audit-keep.",
            alarm: "the-disk-will-be-full")
    }

    static func clusterList(in state: TrustState, at now: Int64) -> [Finding] {
        guard ClusterListDelay.lacksEntries(in: state, at: now) else { return [] }
        return [
            Finding(
                check: StateCheck.clusterList, outcome: .warning,
                detail: "the CRL lacks revoked or removed certificates, so other software may still accept them",
                advice: ClusterListDelay.advice, alarm: "the-clusters-own-crl")
        ]
    }

    private static func backup(of state: TrustState) -> Finding? {
        // A rotation of the encryption key sets this index until a backup contains the rotation.
        guard state.cluster?.backupNeededFrom != nil else { return nil }
        return Finding(
            check: StateCheck.backup, outcome: .warning,
            detail: "no backup has the current encryption key, so a restore would lose the newer secrets",
            advice: "run `credence snapshot save`", alarm: "a-backup-is-missing")
    }

    /// Earlier versions accepted names that are reserved now.
    private static func issuerNames(in state: TrustState) -> [Finding] {
        state.issuers.keys.sorted().compactMap { name in
            ReservedIssuerNames.conflict(of: name).map { conflict in
                Finding(
                    check: StateCheck.issuerName, outcome: .warning,
                    detail: "the issuer name \(name) is reserved: \(conflict)",
                    advice: "Remove the issuer and add it again with another name.",
                    alarm: "an-issuer-has-a-reserved-name")
            }
        }
    }
}
