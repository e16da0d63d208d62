import ArgumentParser
import Bodies
import HTTP
import Intake
import JOSE
import Notation
import TrustStore

/// Fetches a list of credentials that the member has filtered. Each optional property is the text of a command-line
/// option, and is nil if that option was not passed.
struct ListFilter {
    static var unusedForHelp: ArgumentHelp {
        "List only credentials that no member has accepted for this many days (90d). The cluster does not see programs that verify tokens with its public keys."
    }
    static var expiresBeforeHelp: ArgumentHelp {
        "List only credentials that expire before this time: a timestamp, a date, or a duration from now (30d)."
    }
    static var scopeHelp: ArgumentHelp {
        "List only credentials that grant this scope. For example, admin grants read."
    }

    /// The age of a member's last report at which the result may be incomplete.
    static let reportAgeSecondsMax: Int64 = 3_600

    var subject: String?
    var scope: String?
    var expiresBefore: String?
    var unusedFor: String?
    var lastFour: String?
    var name: String?
    var status: String?
    var role: String?

    func list<Item>(_ target: String, by id: KeyPath<Item, Field<String>>, at connection: ConnectionOptions)
        async throws(CommandFailure) -> [Body<Item>]
    {
        try await list(target, by: id, at: connection) { $0 }
    }

    /// - Parameter keep: Converts each item as it arrives, so that a long list need not be held as JSON.
    func list<Item, Row>(
        _ target: String, by id: KeyPath<Item, Field<String>>, at connection: ConnectionOptions,
        keeping keep: (Body<Item>) -> Row
    ) async throws(CommandFailure) -> [Row] {
        var parameters: [(name: String, value: String?)] = [
            ("subject", subject), ("scope", scope), ("last_four", lastFour), ("name", name), ("status", status),
            ("role", role),
        ]
        var warning: String?
        if let expiresBefore {
            let now: Int64 = try await Moment.now(for: expiresBefore, at: connection)
            let time: Int64 = try Moment.start(of: expiresBefore, option: "--expires-before", .future, now: now)
            parameters.append(("expires_before", RFC3339.text(time)))
        }
        if let unusedFor {
            let days: Int64 = try Lifetime.days(unusedFor, option: "--unused-for")
            let status: Body<ClusterTimeFields> = try await connection.remote().clusterTime()
            guard let now = status.time else { throw Moment.unknownClusterTime }
            parameters.append(("unused_since", UTCDay(containing: now - days * UTCDay.seconds).description))
            warning = Self.missingReportsWarning(members: status.members, now: now)
        }
        let query: [String] = parameters.compactMap { name, value in
            guard let value else { return nil }
            return "\(name)=\(PercentEncoding.encode(value))"
        }
        let filtered = Self.appending(query, to: target)
        let list: [Row] = try await connection.remote().list(filtered, id: Body.name(of: id)) {
            (item) throws(CommandFailure) in
            keep(try item.decoded(as: Item.self))
        }
        if let warning { Terminal.error(warning) }
        return list
    }

    private static func appending(_ query: [String], to target: String) -> String {
        guard !query.isEmpty else { return target }
        let separator = target.contains("?") ? "&" : "?"
        return target + separator + query.joined(separator: "&")
    }

    /// Nil if every member has reported recently.
    static func missingReportsWarning(members: [Body<MemberUseReportFields>], now: Int64) -> String? {
        let overdue = members.filter { member in
            guard let reportedAt = member.useReportedAt else { return true }
            return now - reportedAt >= reportAgeSecondsMax
        }
        let names = overdue.map { Table.printable($0.name) }
        guard !names.isEmpty else { return nil }
        return
            "WARNING: these members have not reported in the last hour, so credentials that they accepted may be listed as unused: \(names.joined(separator: ", "))"
    }
}
