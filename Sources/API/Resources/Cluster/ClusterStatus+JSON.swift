import Cluster
import JOSE
import Notation
import Raft

extension ClusterStatus {
    static let schema: Schema = .component(
        "ClusterStatus", "The status of the cluster as one member sees it. Unknown values are null.",
        [
            .required("leader", .nullable(.string)), .required("term", .integer), .required("commit_index", .integer),
            .required("applied_index", .integer), .required("feature_level", .integer), .required("halted", .nullable(.string)),
            .required("out_of_service", .nullable(.string)), .required("time", .nullable(.time)),
            .required("log_ahead_ms", .nullable(.integer)), .required("recovering", .boolean),
            .required("snapshot", .nullable(SnapshotProgress.schema)),
            .required("storage_trouble", .nullable(.string)),
            .required("members", .array(MemberStatus.schema)),
        ])

    /// What `GET /1.0/cluster/status` answers with. Unknown is null, never zero.
    var json: JSON {
        .object([
            "leader": leader.flatMap { id in members.first { $0.id == id } }.map { .string($0.name) } ?? .null,
            "term": .integer(Int64(clamping: term.rawValue)),
            "commit_index": .integer(Int64(clamping: commitIndex.rawValue)),
            "applied_index": .integer(Int64(clamping: appliedIndex.rawValue)),
            "feature_level": .integer(featureLevel), "halted": haltedReason.map(JSON.string) ?? .null,
            "out_of_service": quarantine.map(JSON.string) ?? .null,
            "time": timeText, "log_ahead_ms": logAhead,
            "recovering": .bool(isRecovering), "snapshot": snapshot.map(\.json) ?? .null,
            "storage_trouble": storageTrouble.map(JSON.string) ?? .null,
            "members": .array(members.map(\.json)),
        ])
    }

    private var timeText: JSON { clusterTimeMilliseconds.map { JSON.string(RFC3339.text($0 / 1_000)) } ?? .null }

    private var logAhead: JSON { clusterTimeMilliseconds.map { JSON.integer(max(0, logTimeMilliseconds - $0)) } ?? .null }
}

extension SnapshotProgress {
    fileprivate static let schema: Schema = .component(
        "SnapshotProgress", "The progress of a snapshot transfer.",
        [
            .required("index", .integer), .required("bytes", .integer), .required("bytes_total", .integer),
        ])

    fileprivate var json: JSON {
        .object([
            "index": .integer(Int64(clamping: index.rawValue)), "bytes": .integer(Int64(clamping: bytesDone)),
            "bytes_total": .integer(Int64(clamping: bytesTotal)),
        ])
    }
}

extension MemberStatus {
    static let schema: Schema = .component(
        "MemberStatus", "The status of a member. Unknown values are null.",
        [
            .required("name", .string), .required("id", .string), .required("role", .string), .required("leader", .boolean),
            .required("state", .string),
            .required("snapshot", .nullable(SnapshotProgress.schema)),
            .required("match_index", .nullable(.integer)), .required("lag", .nullable(.integer)), .required("age_ms", .nullable(.integer)),
            .required("version", .nullable(.string)), .required("clock_skew_ms", .nullable(.integer)),
            .required("clock_error_ms", .nullable(.integer)), .required("addresses", .strings),
            .required("certificate_expires_at", .nullable(.time)), .required("last_contact_ms", .nullable(.integer)),
            .required("hears", .nullable(.strings), "The members from which this member receives heartbeats."),
            .required("accepted_total", .nullable(.integer)), .required("refused_total", .nullable(.integer)),
            .required("use_reported_at", .nullable(.time), "When the member last reported the use of credentials to a leader."),
        ])

    var json: JSON {
        .object([
            "name": .string(name), "id": .string(id.description), "role": .string(role.rawValue),
            "leader": .bool(isLeader), "state": .string(state.rawValue),
            "snapshot": snapshot.map(\.json) ?? .null,
            "match_index": Self.number(appliedIndex?.rawValue), "lag": Self.number(lag),
            "age_ms": Self.number(ageMilliseconds), "version": version.map(JSON.string) ?? .null,
            "clock_skew_ms": clockSkewMilliseconds.map(JSON.integer) ?? .null,
            "clock_error_ms": clockErrorMilliseconds.map(JSON.integer) ?? .null,
            "addresses": .strings(addresses),
            "certificate_expires_at": certificateExpiresAt.map { .string(RFC3339.text($0)) } ?? .null,
            "last_contact_ms": Self.number(lastContactMilliseconds), "hears": hears.map(JSON.strings) ?? .null,
            "accepted_total": Self.number(judged?.accepted), "refused_total": Self.number(judged?.refused),
            "use_reported_at": useReportedAt.map { .string(RFC3339.text($0)) } ?? .null,
        ])
    }

    private static func number(_ value: UInt64?) -> JSON {
        value.map { .integer(Int64(clamping: $0)) } ?? .null
    }
}
