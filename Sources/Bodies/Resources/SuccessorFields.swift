import JOSE

/// `SuccessorRequest` in `Cluster` reads and writes this message between members.
package struct SuccessorRequestFields: Fields {
    package let memberID = Field("member_id", .string)
    package let serverName = Field("server_name", .string)
    package let certificate = Field("certificate", .string, "The caller's member certificate, in base64url.")
    package let proof = Field("proof", .string, "Signature of the TLS channel binding, in base64url.")
    package let address = Field("address", .string, "The address that the caller dialed.")
    package let rebuiltAt = Field("rebuilt_at", .integer, "When the caller's cluster may last have been rebuilt.")
    package let rebuiltIndex = Field("rebuilt_index", .integer, "The log index of that rebuild.")
    package let superseded = Field("superseded", .boolean, "Whether the caller has stopped verifying tokens.")
    package let verifierIndex = OptionalField("verifier_index", .integer, "The index of a verifier's last log entry.")
    package let lostRevocations = OptionalField(
        "lost_revocations", .boolean,
        "Whether a verifier has revocations that this cluster lacks. False requests a join token.")
    package let rebuilds = OptionalField("rebuilds", .strings, "The caller's recent rebuilds, as SECONDS.INDEX.")
    package let testCopy = OptionalField("test_copy", .string, "The ID of the caller's test copy.")
    package let joinTokenID = OptionalField("join_token_id", .string, "The join token of an ephemeral verifier.")
    package let predecessors = OptionalField(
        "predecessors", .strings, "Signatures that link a verifier's previous keys to its current one.")
    package let keptExport = OptionalField("kept_export", .string, "A file with changes that this cluster lacks.")
    package let keptThrough = OptionalField("kept_through", .integer, "The index of the last change in that file.")
    package let secondCluster = OptionalField(
        "second_cluster", .object(SecondClusterClaimFields.self),
        "Set if the caller looks for a second cluster instead of a successor.")

    package init() {}
}

package struct SuccessorResultFields: Fields {
    package static let summary: String = "Whether this cluster has replaced the caller's. Internal to Credence."

    package let memberID = Field("member_id", .string)
    package let serverName = Field("server_name", .string)
    package let proofs = Field("proofs", .strings, "Proofs of the cluster's keys. Empty if it has not.")
    package let commonIndex = OptionalField("common_index", .integer, "The last entry that both logs can have.")
    package let commonChain = OptionalField("common_chain", .string, "The hash at that entry, in base64url.")
    package let discardThrough = OptionalField(
        "discard_through", .integer, "The last entry that the verifier may discard.")
    package let joinToken = OptionalField("join_token", .string, "The token with which the verifier joins again.")
    package let testCopy = OptionalField("test_copy", .string, "The ID of this test copy.")
    package let needsNewToken = OptionalField(
        "needs_new_token", .boolean, "True if the verifier cannot join this cluster without an operator.")
    package let secondCluster = OptionalField(
        "second_cluster", .object(SecondClusterClaimFields.self),
        "Set if the caller looks for a second cluster, unless this is a test copy.")

    package init() {}
}

package struct SecondClusterClaimFields: Fields {
    package static let summary: String = "What a member says about its cluster to a second one. Internal to Credence."

    package let rebuilds = Field("rebuilds", .strings, "The cluster's recent rebuilds, as SECONDS.INDEX.")
    package let addresses = Field("addresses", .strings, "The member's addresses.")
    package let proofs = Field("proofs", .strings, "Proofs of the cluster's keys. Empty unless it accepts tokens.")

    package init() {}
}
