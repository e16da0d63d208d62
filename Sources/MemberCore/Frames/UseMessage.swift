package import Raft
package import TrustStore

/// What members tell each other about the use of credentials.
package enum UseMessage: Equatable, Sendable {
    /// To the leader: credentials that were used on one day. An empty report shows that the sender is still reporting.
    case report(NoteUse)
    /// From the leader: when each member last reported, in Unix seconds.
    case reportTimes([MemberID: Int64])
}

extension UseMessage {
    private static let reportTag: UInt8 = 1
    private static let reportTimesTag: UInt8 = 2

    func encode(into bytes: inout [UInt8]) {
        switch self {
        case .report(let note):
            let credentials: [UsedCredential] = note.credentials
            bytes.append(Self.reportTag)
            bytes.appendInteger(UInt64(note.day.start))
            bytes.appendInteger(UInt64(credentials.count))
            for credential in credentials {
                bytes.append(credential.kind.rawValue)
                bytes.appendText(credential.id, bytesMax: StateLimits.tokenIDBytesMax)
            }
        case .reportTimes(let times):
            bytes.append(Self.reportTimesTag)
            bytes.appendInteger(UInt64(times.count))
            for (member, time) in times.sorted(by: { $0.key < $1.key }) {
                bytes.appendMember(member)
                bytes.appendInteger(UInt64(clamping: time))
            }
        }
    }

    init?(from reader: inout FrameFieldReader) {
        let message: UseMessage? =
            switch reader.byte() {
            case Self.reportTag: Self.report(from: &reader)
            case Self.reportTimesTag: Self.reportTimes(from: &reader)
            default: nil
            }
        guard let message else { return nil }
        self = message
    }

    private static func report(from reader: inout FrameFieldReader) -> UseMessage? {
        guard let start: Int64 = reader.integer().flatMap(Int64.init(exactly:)),
            UTCDay(containing: start).start == start,
            let count: UInt64 = reader.integer(), count <= NoteUse.credentialsMax
        else { return nil }
        var credentials: [UsedCredential] = []
        for _ in 0..<count {
            guard let kind: UsedCredential.Kind = reader.byte().flatMap(UsedCredential.Kind.init(rawValue:)),
                let id: String = reader.text(bytesMax: StateLimits.tokenIDBytesMax)
            else { return nil }
            credentials.append(UsedCredential(kind, id))
        }
        // One ID that the log rejects would make it reject the uses of all the others in the same entry.
        guard credentials.allSatisfy(\.isWellFormed) else { return nil }
        return .report(NoteUse(credentials, on: UTCDay(containing: start)))
    }

    private static func reportTimes(from reader: inout FrameFieldReader) -> UseMessage? {
        guard let count: UInt64 = reader.integer(), count <= StateLimits.membersMax else { return nil }
        var times: [MemberID: Int64] = [:]
        for _ in 0..<count {
            guard let member: MemberID = reader.member(),
                let time: Int64 = reader.integer().flatMap(Int64.init(exactly:))
            else { return nil }
            times[member] = time
        }
        return .reportTimes(times)
    }
}
