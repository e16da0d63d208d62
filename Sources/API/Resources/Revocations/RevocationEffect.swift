import Cluster
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// The part of a response that says whether every member enforces a revocation.
enum RevocationEffect {
    static let memberSchema: Schema = .component(
        "MemberEffect", "Whether one member enforces a revocation.",
        [
            .required("name", .string),
            .required("reason", .values(["applied", "stale", "unknown", "waiting"])),
            .optional("after_ms", .nullable(.integer), "Milliseconds that the member took to apply the revocation."),
        ])

    static let properties: [Schema.Property] = [
        .required("id", .string),
        .required("index", .integer, "The log index of the revocation."),
        .required("effective_everywhere", .boolean, "Whether it is certain that no member accepts the credential."),
        .optional("members", .array(memberSchema), "Present with wait=everywhere."),
    ]

    static func json(id: String, index: LogIndex, waitsEverywhere: Bool, at member: Member) async -> JSONObject {
        var answer: JSONObject = [
            "id": .string(id), "index": .integer(Int64(clamping: index.rawValue)),
            "effective_everywhere": false,
        ]
        guard waitsEverywhere else {
            // Other members have rarely reported a new entry yet, and collecting their reports would delay the response.
            guard member.view.tokens.state.members.count == 1 else { return answer }
            answer["effective_everywhere"] = .bool(await member.effectsByNow(of: index).allSatisfy(\.isCertain))
            return answer
        }
        do throws(ProposeError) {
            let effects = try await member.untilEverywhere(index)
            answer["effective_everywhere"] = .bool(effects.allSatisfy(\.isCertain))
            answer["members"] = .array(
                effects.map { .object(["name": .string($0.member), "reason": .string($0.standing.rawValue)]) })
        } catch {
            // The revocation is committed. Only the wait could not be finished.
            answer["effective_everywhere"] = false
            answer["members"] = .array([])
        }
        return answer
    }
}
