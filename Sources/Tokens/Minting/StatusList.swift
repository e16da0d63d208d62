internal import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import TrustStore

/// What a verifier elsewhere asks instead of us: one bit for each named token, in a list that the cluster signs (IETF Token
/// Status List, draft-ietf-oauth-status-list).
///
/// Named tokens only, because only those are on record: of another one, nobody could tell here that its subject was revoked.
package enum StatusList {
    /// Tokens in one list: 4 KiB of bits, with which the signed list is no larger than the largest token.
    package static let entriesCount: Int64 = 32_768
    /// For how long a copy may be used. Much longer than the cluster's own promise about revocations, which holds for its
    /// members; whoever needs it asks a member.
    package static let secondsMax: Int64 = 60
    package static let mediaType = "application/statuslist+jwt"

    package static func path(_ number: Int64) -> String { "/statuslists/\(number)" }

    /// The claim that tells a token's place.
    ///
    /// - Parameter url: where the cluster's documents are.
    static func claim(_ index: Int64, at url: String, of cluster: ClusterRecord) -> JSON {
        let name = StatusListName(number: index / entriesCount, at: url, of: cluster)
        return ["status_list": ["idx": .integer(index % entriesCount), "uri": .string(url + name.path)]]
    }

    /// - Returns: nil for a list that was never begun, or of a name that the cluster does not have.
    package static func token(_ name: StatusListName, in view: TokenView, now: Int64) throws(MintError) -> String? {
        guard let cluster = view.state.cluster else { throw .noCluster }
        guard let url = name.url(in: view.state) else { return nil }
        let number = name.number
        guard (0...(view.state.statusIndexesUsed / entriesCount)).contains(number) else { return nil }
        let clock = TokenClock.now(wallClock: now, appliedAtMilliseconds: view.state.appliedAtMilliseconds)
        let list: JSONObject = ["bits": 1, "lst": .string(Base64URL.encode(ZlibStream.stored(bits(number, in: view, at: clock))))]
        let claims: JSONObject = [
            "iss": .string(cluster.issuer), "sub": .string(url + name.path), "iat": .integer(clock),
            "exp": .integer(clock + 5 * secondsMax), "ttl": .integer(secondsMax), "status_list": .object(list),
        ]
        let key = try TokenMinter.publicSigningKey(in: view, at: clock)
        do {
            return String(decoding: try JWSCompact.sign(payload: JSON.object(claims).encoded(), type: "statuslist+jwt", with: key), as: UTF8.self)
        } catch {
            throw .signingFailed
        }
    }

    /// 0 for a valid token, and 1 for a token that is revoked, expired or deleted. The lowest bit of the first byte is the first place.
    ///
    /// A place that is not assigned yet is 0, because its token may be issued while a copy of this list is still cached.
    static func bits(_ number: Int64, in view: TokenView, at now: Int64) -> [UInt8] {
        var bits = [UInt8](repeating: 0xFF, count: Int(entriesCount / 8))
        let range = (number * entriesCount)..<((number + 1) * entriesCount)
        let assignedCount = min(max(view.state.statusIndexesUsed - range.lowerBound, 0), entriesCount)
        for place in Int(assignedCount)..<Int(entriesCount) { bits[place / 8] &= ~(1 << UInt8(place % 8)) }
        for record in view.state.signedTokens(withStatusIndexIn: range) where view.standing(of: record, at: now) == .works {
            let place = Int(record.statusIndex - range.lowerBound)
            bits[place / 8] &= ~(1 << UInt8(place % 8))
        }
        return bits
    }
}
