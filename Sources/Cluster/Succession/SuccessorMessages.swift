package import JOSE
import Notation
import Raft
import TrustStore

/// The body of `POST /1.0/cluster/successor`, with which a member asks whether another member belongs to the successor of
/// its cluster. Unknown fields are ignored, so that later versions can add some.
package struct SuccessorRequest: Equatable, Sendable {
    package static let path: String = "/1.0/cluster/successor"
    static let idBytesMax: Int = 64

    let member: MemberID
    let name: String
    /// The member certificate in DER.
    let certificate: [UInt8]
    /// A signature with the member's key, which covers the channel binding of the TLS connection.
    let proof: [UInt8]
    /// The address that the member dialed.
    let address: String
    /// The latest restore or recovery that the member's cluster may have had. An earlier one cannot supersede it.
    let generation: Generation
    /// True if the member has already stopped verifying tokens.
    let isSuperseded: Bool
    /// The last index of a verifier's log. Nil for other members.
    var verifierIndex: LogIndex?
    /// Set once a verifier has compared its log with the successor's. False requests a join token.
    var hasLostRevocations: Bool?
    /// Nil if the member runs a version before 0.6.0.
    var history: RebuildHistory?
    var testCopyID: String?
    /// Set by an ephemeral verifier, which can follow only a successor that has this token.
    var joinTokenID: String?
    /// The earlier identities of a permanent verifier, with the newest first.
    var predecessors: [Predecessor] = []
    var keptExport: KeptExport?
    /// Set if the member looks for a second cluster instead of a successor.
    var claim: SecondClusterClaim?
}

extension SuccessorRequest {
    package init(json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json)
        member = try reader.memberID()
        name = try reader.memberName()
        certificate = try reader.base64URL("certificate", maxBytes: StateLimits.blobBytesMax)
        proof = try reader.base64URL("proof", maxBytes: SuccessionProof.bytesMax)
        address = try reader.string("address", max: MemberAddress.lengthMax)
        guard MemberAddress.isValid(address) else { throw reader.error("address", "must be HOST:PORT") }
        generation = Generation(rebuiltAt: try reader.integer("rebuilt_at"), index: try reader.integer("rebuilt_index"))
        isSuperseded = try reader.bool("superseded")
        verifierIndex = try reader.logIndex("verifier_index")
        hasLostRevocations = try reader.optionalBool("lost_revocations")
        history = try reader.rebuildHistory()
        testCopyID = try reader.optionalString("test_copy", max: Self.idBytesMax)
        joinTokenID = try reader.optionalString("join_token_id", max: Self.idBytesMax)
        predecessors = try reader.predecessors()
        let keptPath: String? = try reader.optionalString("kept_export", max: KeptExport.pathBytesMax)
        let keptThrough: LogIndex = try reader.logIndex("kept_through") ?? .zero
        keptExport = keptPath.map { KeptExport(path: $0, lastChangeIndex: keptThrough) }
        claim = try SecondClusterClaim.read(from: &reader)
        try reader.finish(unknown: .ignore)
    }

    var json: JSON {
        var object: JSONObject = [
            "member_id": .string(member.description), "server_name": .string(name),
            "certificate": .string(Base64URL.encode(certificate)), "proof": .string(Base64URL.encode(proof)),
            "address": .string(address), "rebuilt_at": .integer(generation.rebuiltAt),
            "rebuilt_index": .integer(generation.index), "superseded": .bool(isSuperseded),
        ]
        object["verifier_index"] = verifierIndex.map { .integer(Int64(clamping: $0.rawValue)) }
        object["lost_revocations"] = hasLostRevocations.map(JSON.bool)
        object["rebuilds"] = history.map { .strings($0.texts) }
        object["test_copy"] = testCopyID.map(JSON.string)
        object["join_token_id"] = joinTokenID.map(JSON.string)
        if !predecessors.isEmpty { object["predecessors"] = .strings(predecessors.map(\.text)) }
        object["kept_export"] = keptExport.map { .string($0.path) }
        object["kept_through"] = keptExport.map { .integer(Int64(clamping: $0.lastChangeIndex.rawValue)) }
        object[SecondClusterClaim.fieldName] = claim?.json
        return .object(object)
    }
}

/// The response to a `SuccessorRequest`.
package struct SuccessorResponse: Equatable, Sendable {
    static let proofsMax: Int = 8

    let member: MemberID
    let name: String
    /// One proof for each key of the responder that the requester may recognize. Empty if the responder does not
    /// supersede the requester.
    let proofs: [[UInt8]]
    /// Set for a verifier that may follow the successor.
    var offer: FollowOffer?
    var testCopyID: String?
    /// True if the requester is a verifier that cannot join the successor without an operator.
    var needsNewToken: Bool = false
    /// Set if the request has a claim, unless the responder belongs to a test copy.
    var claim: SecondClusterClaim?
}

extension SuccessorResponse {
    init(json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json)
        member = try reader.memberID()
        name = try reader.memberName()
        proofs = try reader.proofs()
        if let index = try reader.logIndex("common_index") {
            offer = FollowOffer(
                commonIndex: index, commonChain: try reader.optionalBase64URL("common_chain", maxBytes: 64),
                discardThrough: try reader.logIndex("discard_through") ?? .zero,
                joinToken: try reader.optionalString("join_token", max: SuccessorSearch.responseBytesMax))
        }
        testCopyID = try reader.optionalString("test_copy", max: SuccessorRequest.idBytesMax)
        needsNewToken = try reader.optionalBool("needs_new_token") ?? false
        claim = try SecondClusterClaim.read(from: &reader)
        try reader.finish(unknown: .ignore)
    }

    package var json: JSON {
        var object: JSONObject = [
            "member_id": .string(member.description), "server_name": .string(name),
            "proofs": .strings(proofs.map { Base64URL.encode($0) }),
        ]
        object["test_copy"] = testCopyID.map(JSON.string)
        if needsNewToken { object["needs_new_token"] = true }
        object[SecondClusterClaim.fieldName] = claim?.json
        guard let offer else { return .object(object) }
        object["common_index"] = .integer(Int64(clamping: offer.commonIndex.rawValue))
        object["common_chain"] = offer.commonChain.map { .string(Base64URL.encode($0)) }
        object["discard_through"] = .integer(Int64(clamping: offer.discardThrough.rawValue))
        object["join_token"] = offer.joinToken.map(JSON.string)
        return .object(object)
    }
}

extension JSONObjectReader {
    mutating func proofs() throws(JSONFieldError) -> [[UInt8]] {
        let texts: [String] = try strings(
            "proofs", max: SuccessorResponse.proofsMax, each: 2 * SuccessionProof.bytesMax)
        let proofs: [[UInt8]] = texts.compactMap { Base64URL.decode($0) }
        guard proofs.count == texts.count else { throw error("proofs", "must be in unpadded base64url") }
        return proofs
    }

    mutating func rebuildHistory() throws(JSONFieldError) -> RebuildHistory? {
        guard
            let texts = try optionalStrings("rebuilds", max: RebuildHistory.countMax, each: RebuildHistory.textBytesMax)
        else { return nil }
        guard let history = RebuildHistory(texts: texts) else { throw error("rebuilds", "must be SECONDS.INDEX") }
        return history
    }

    fileprivate mutating func predecessors() throws(JSONFieldError) -> [Predecessor] {
        let texts: [String] =
            try optionalStrings("predecessors", max: Predecessor.countMax, each: Predecessor.textBytesMax) ?? []
        let predecessors: [Predecessor] = texts.compactMap(Predecessor.init)
        guard predecessors.count == texts.count else { throw error("predecessors", "must be ID.KEY.SIGNATURE") }
        return predecessors
    }

    fileprivate mutating func logIndex(_ name: String) throws(JSONFieldError) -> LogIndex? {
        try optionalInteger(name, in: 0...Int64.max).map { LogIndex(UInt64($0)) }
    }

    fileprivate mutating func memberID() throws(JSONFieldError) -> MemberID {
        guard let id = MemberID(try string("member_id")) else {
            throw error("member_id", "must be 32 hexadecimal digits")
        }
        return id
    }

    fileprivate mutating func memberName() throws(JSONFieldError) -> String {
        let name: String = try string("server_name")
        guard MemberName.isValid(name) else { throw error("server_name", "must be a valid member name") }
        return name
    }
}
