package import Intake
package import JOSE
import Notation
import TrustStore

/// The body of `POST /1.0/cluster/bootstrap`. Unknown fields are ignored, so that later versions can add some.
package struct BootstrapRequest: Equatable, Sendable {
    package static let path = "/1.0/cluster/bootstrap"
    /// The limit for parsing. A valid proof is an HMAC-SHA256, which has 32 bytes.
    static let proofBytesMax = 64

    package let proof: [UInt8]
    /// The name to create a join token for. Without it, the request only queries the peer's state.
    package let joiningName: String?
    /// The address that the client dialed.
    package let address: String?

    package init(proof: [UInt8], joiningName: String?, address: String? = nil) {
        self.address = address
        self.proof = proof
        self.joiningName = joiningName
    }

    package init(json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json)
        proof = try reader.base64URL("proof", maxBytes: Self.proofBytesMax)
        joiningName = try reader.optionalString("server_name")
        if let joiningName, !MemberName.isValid(joiningName) {
            throw reader.error("server_name", "must be a valid member name")
        }
        address = try reader.optionalString("address", max: MemberAddress.lengthMax)
        if let address, !MemberAddress.isValid(address) { throw reader.error("address", "must be HOST:PORT") }
        try reader.finish(unknown: .ignore)
    }

    package var json: JSON {
        var object: JSONObject = ["proof": .string(Base64URL.encode(proof))]
        object["server_name"] = joiningName.map(JSON.string)
        object["address"] = address.map(JSON.string)
        return .object(object)
    }
}

/// The response to a `BootstrapRequest` with a valid proof. The TLS connection that `proof` is bound to authenticates the rest.
package struct BootstrapResponse: Equatable, Sendable {
    package enum Content: Equatable, Sendable {
        /// The peer has an empty data directory too.
        case empty(BootstrapPlan.Candidate)
        /// The peer is a member of the cluster with this ID.
        case member(cluster: String, isTestCopy: Bool = false)
        /// The peer has created a join token for the requested name.
        case admitted(JoinToken)
        case notAdmitted(reason: String)
    }

    package let proof: [UInt8]
    package let content: Content

    package init(proof: [UInt8], content: Content) {
        self.proof = proof
        self.content = content
    }

    package init(json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json)
        proof = try reader.base64URL("proof", maxBytes: BootstrapRequest.proofBytesMax)
        switch try reader.string("state") {
        case "empty":
            content = .empty(
                BootstrapPlan.Candidate(
                    instance: try reader.string("instance", min: 1, max: 64),
                    addresses: try reader.strings(
                        "addresses", max: StateLimits.addressesMax, each: MemberAddress.lengthMax),
                    peers: try reader.strings("peers", max: MemberOptions.peersMax, each: MemberAddress.lengthMax)))
        case "member":
            content = .member(
                cluster: try reader.string("cluster_id", min: 1, max: 64),
                isTestCopy: try reader.optionalBool("test_copy") ?? false)
        case "admitted":
            let text = try reader.string("join_token", max: JoinToken.textBytesMax)
            guard let token = try? JoinToken(text: text) else {
                throw reader.error("join_token", "must be a join token")
            }
            content = .admitted(token)
        case "not_admitted": content = .notAdmitted(reason: try reader.string("reason"))
        default: throw reader.error("state", "has a value that this version does not support")
        }
        try reader.finish(unknown: .ignore)
    }

    package var json: JSON {
        var object: JSONObject =
            switch content {
            case .empty(let peer):
                [
                    "state": "empty", "instance": .string(peer.instance), "addresses": .strings(peer.addresses),
                    "peers": .strings(peer.peers),
                ]
            case .member(let cluster, _): ["state": "member", "cluster_id": .string(cluster)]
            case .admitted(let token): ["state": "admitted", "join_token": .string(token.text)]
            case .notAdmitted(let reason): ["state": "not_admitted", "reason": .string(reason)]
            }
        if case .member(_, isTestCopy: true) = content { object["test_copy"] = true }
        object["proof"] = .string(Base64URL.encode(proof))
        return .object(object)
    }
}
