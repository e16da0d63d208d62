import JOSE
import Notation
import Raft

/// A proposal or command that revokes one token, as `CommandEnvelope` writes it.
///
/// Read without a tree of JSON, since it is the one change that comes by the thousand a second, and every member reads it. As with
/// `RevocationRow`, `CommandEnvelope` reads the same from whatever this takes (a test compares them), and reads all the rest.
struct RevocationEntry {
    let proposal: Proposal
    /// Nil in a proposal.
    let stampedAtMilliseconds: Int64?

    private static var start: StaticString { #"{"v":1,"kind":"revoke_token""# }

    /// The command for a proposal that decodes; nil for one of another kind.
    static func stamped(_ proposal: [UInt8], atMilliseconds stamp: Int64) -> [UInt8]? {
        var text = PlainRecordText()
        guard text.skip(start, proposal.span) else { return nil }
        var command: [UInt8] = []
        command.reserveCapacity(proposal.count + Command.encodedBytesMax - Proposal.encodedBytesMax)
        command += proposal[..<text.position]
        command += #","stamped_at_milliseconds":"#.utf8
        JSON.integer(stamp).encode(into: &command)
        command += proposal[text.position...]
        return command
    }

    init?(_ bytes: Span<UInt8>) {
        var text = PlainRecordText()
        guard text.skip(Self.start, bytes) else { return nil }
        if text.skip(#","stamped_at_milliseconds":"#, bytes) {
            guard let stamp = text.number(bytes), stamp <= StateLimits.timeMillisecondsMax else { return nil }
            stampedAtMilliseconds = stamp
        } else {
            stampedAtMilliseconds = nil
        }
        guard let requestID = Self.requestID(&text, bytes),
            let after = text.number(after: #","proposed_after":"#, bytes), UInt64(after) <= LogIndex.max.rawValue,
            let actor = Self.actor(&text, bytes), let change = Self.change(&text, bytes),
            text.skip("}", bytes), text.position == bytes.count
        else { return nil }
        proposal = Proposal(requestID: requestID, proposedAfter: LogIndex(UInt64(after)), actor: actor, applied: change)
    }

    private static func requestID(_ text: inout PlainRecordText, _ bytes: Span<UInt8>) -> RequestID? {
        guard let range = text.text(after: #","request_id":""#, bytes), range.count == 32,
            let high = Hex.number(ofLowerDigits: bytes.extracting(range.prefix(16))),
            let low = Hex.number(ofLowerDigits: bytes.extracting(range.suffix(16)))
        else { return nil }
        return RequestID(high: high, low: low)
    }

    private static func actor(_ text: inout PlainRecordText, _ bytes: Span<UInt8>) -> Actor? {
        guard let id = string(text.text(after: #","actor":{"id":""#, bytes), bytes),
            let method = string(text.text(after: #","method":""#, bytes), bytes)
        else { return nil }
        var actor = Actor(id: id, method: method, address: nil)
        if text.skip(#","address":""#, bytes) {
            guard let address = string(text.text(bytes), bytes) else { return nil }
            actor.address = address
        }
        return text.skip("}", bytes) ? actor : nil
    }

    private static func change(_ text: inout PlainRecordText, _ bytes: Span<UInt8>) -> RevokeToken? {
        guard let tokenID = string(text.text(after: #","body":{"token_id":""#, bytes), bytes) else { return nil }
        var change = RevokeToken(tokenID: tokenID, expiresAt: nil, reason: nil)
        if text.skip(#","expires_at":"#, bytes) {
            guard let time = text.number(bytes) else { return nil }
            change.expiresAt = time
        }
        if text.skip(#","reason":""#, bytes) {
            guard let reason = string(text.text(bytes), bytes) else { return nil }
            change.reason = reason
        }
        return text.skip("}", bytes) ? change : nil
    }

    private static func string(_ range: Range<Int>?, _ bytes: Span<UInt8>) -> String? {
        guard let range, let valid = try? UTF8Span(validating: bytes.extracting(range)) else { return nil }
        return String(copying: valid)
    }
}
