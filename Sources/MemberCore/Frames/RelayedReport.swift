import Instants
package import Raft

/// A member's status report as a voter relays it to a replica, which has no connection to that member.
package struct RelayedReport: Equatable, Sendable {
    package let member: MemberID
    /// The time since the voter received the report.
    package let ageMilliseconds: UInt64
    package let report: PeerReport
    package let connectivity: PeerConnectivity?

    /// The limit for all reports in one frame. The reports of 1,024 members take a third of it.
    static let bytesMax = 2 << 20
    private static let reportBytesMax = 1_024
    /// The largest accepted age is a century.
    private static let ageMaxMilliseconds: UInt64 = 100 * 366 * 86_400_000

    package init(member: MemberID, ageMilliseconds: UInt64, report: PeerReport, connectivity: PeerConnectivity?) {
        self.member = member
        self.ageMilliseconds = ageMilliseconds
        self.report = report
        self.connectivity = connectivity
    }

    private func encode(into bytes: inout [UInt8]) {
        bytes.appendMember(member)
        bytes.appendInteger(ageMilliseconds)
        var reportBytes: [UInt8] = []
        report.encode(into: &reportBytes)
        bytes.appendInteger(UInt64(reportBytes.count))
        bytes += reportBytes
        bytes.append(connectivity == nil ? 0 : 1)
        connectivity?.encode(into: &bytes)
    }

    /// Encodes as many reports as fit into one frame.
    static func encode(_ reports: [RelayedReport], into bytes: inout [UInt8]) {
        var encoded: [[UInt8]] = []
        var bytesLeft = bytesMax
        for relayed in reports.prefix(Peer.countMax) {
            var encodedReport: [UInt8] = []
            relayed.encode(into: &encodedReport)
            bytesLeft -= encodedReport.count
            guard bytesLeft >= 0 else { break }
            encoded.append(encodedReport)
        }
        bytes.appendInteger(UInt64(encoded.count))
        for encodedReport in encoded { bytes += encodedReport }
    }

    static func list(from reader: inout FrameFieldReader) -> [RelayedReport]? {
        guard let count = reader.integer(), count <= UInt64(Peer.countMax) else { return nil }
        var reports: [RelayedReport] = []
        for _ in 0..<count {
            guard let relayed = RelayedReport(from: &reader) else { return nil }
            reports.append(relayed)
        }
        return reports
    }

    private init?(from reader: inout FrameFieldReader) {
        guard let member = reader.member() else { return nil }
        guard let age = reader.integer(), age <= Self.ageMaxMilliseconds else { return nil }
        guard let length = reader.integer(), length <= UInt64(Self.reportBytesMax) else { return nil }
        guard let reportBytes = reader.bytes(Int(length)) else { return nil }
        var reportReader = FrameFieldReader(reportBytes[...])
        guard let report = PeerReport(from: &reportReader), reportReader.isAtEnd else { return nil }
        guard let hasConnectivity = reader.flag() else { return nil }
        var connectivity: PeerConnectivity?
        if hasConnectivity {
            guard let decoded = PeerConnectivity(from: &reader) else { return nil }
            connectivity = decoded
        }
        self.init(member: member, ageMilliseconds: age, report: report, connectivity: connectivity)
    }
}

extension RelayedReport {
    init(member: MemberID, age: Duration, report: PeerReport, connectivity: PeerConnectivity?) {
        self.init(member: member, ageMilliseconds: age.wholeMilliseconds, report: report, connectivity: connectivity)
    }
}

extension Duration {
    /// The duration in whole milliseconds, or zero if it is negative.
    var wholeMilliseconds: UInt64 { UInt64(clamping: nanosecondsClamped / 1_000_000) }
}
