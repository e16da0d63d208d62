package import TrustStore

/// When the audit log will have filled a member's disk.
package struct DiskForecast: Sendable, Equatable {
    /// How the audit archive has grown.
    package struct Growth: Sendable {
        var entryCount: Double
        var byteCount: Double
        var entriesPerDay: Double
    }

    package let freeBytes: UInt64
    package let bytesPerDay: Double
    /// Nil if the audit log does not grow, or if its retention stops it in time.
    package let daysLeft: Double?

    package init(freeBytes: UInt64, growth: Growth, retention: AuditRetention) {
        let entryBytes: Double = growth.entryCount > 0 ? growth.byteCount / growth.entryCount : 0
        let entriesMax: Double =
            switch retention {
            case .everything: .infinity
            case .entries(let count): Double(count)
            case .seconds(let seconds): growth.entriesPerDay * Double(seconds) / 86_400
            }
        self.freeBytes = freeBytes
        bytesPerDay = growth.entriesPerDay * entryBytes
        let fillsDisk: Bool = bytesPerDay > 0 && (entriesMax - growth.entryCount) * entryBytes > Double(freeBytes)
        daysLeft = fillsDisk ? Double(freeBytes) / bytesPerDay : nil
    }
}
