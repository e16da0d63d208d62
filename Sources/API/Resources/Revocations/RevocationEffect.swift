import Cluster
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// The part of a response that says whether every member enforces a revocation.
enum RevocationEffect {
    /// Longer than any staleness bound plus the difference between clocks.
    private static let removedSecondsMin = ClusterSettings.maxStalenessRange.upperBound / 1_000 + 60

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
            "effective_everywhere": .bool(waitsEverywhere || isAlone(member)),
        ]
        guard waitsEverywhere else { return answer }
        do throws(ProposeError) {
            let effects = try await member.untilEverywhere(index)
            answer["effective_everywhere"] = .bool(effects.allSatisfy(\.isCertain))
            answer["members"] = .array(
                effects.map { .object(["name": .string($0.member), "reason": .string($0.reason.rawValue)]) })
        } catch {
            // The revocation is committed. Only the wait could not be finished.
            answer["effective_everywhere"] = false
            answer["members"] = .array([])
        }
        return answer
    }

    /// True if there is no other member, and no recently removed one that could still accept tokens.
    private static func isAlone(_ member: Member) -> Bool {
        let view = member.view
        guard view.tokens.state.members.count <= 1 else { return false }
        let limit = member.time.roughSeconds - removedSecondsMin
        return view.tokens.state.removedMembers.values.allSatisfy { $0.removedAt < limit }
    }
}
