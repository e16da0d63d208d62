import JOSE

/// The sentence for each kind of audit log entry. A test compares them with those of the console.
///
/// `{field}` is a field of the entry's summary. A sentence that starts in lowercase follows the actor.
enum ChangeTemplate {
    /// Returns nil for a kind that only a newer version knows.
    static func of(kind: String, summary: JSONObject) -> String? {
        switch kind {
        case "revoke": revocations.first { summary[$0.field] != nil }?.template ?? "revoked credentials"
        case "record_token" where summary["last_four"] != nil: "created API key {token_id} for {subject}"
        case "edit_api_keys" where summary["token_id"] != nil: "edited API key {token_id} of {subject}"
        case "put_role" where summary["role_id"] != nil: "created role {name}"
        default: byKind[kind]
        }
    }

    /// The first of these fields that the summary has selects the sentence.
    private static let revocations: [(field: String, template: String)] = [
        ("keeps_api_keys", "revoked all JWTs"),
        ("everything", "revoked all tokens"),
        ("subject", "revoked all tokens of {subject}"),
        ("fingerprint", "revoked certificate {fingerprint}"),
        ("key_id", "revoked signing key {key_id}"),
        ("session", "revoked a session from issuer {issuer}"),
        ("issuer", "revoked all tokens from issuer {issuer}"),
    ]

    private static let byKind: [String: String] = [
        "found_cluster": "The cluster was bootstrapped",
        "rebuild_cluster": "restored the cluster from a backup",
        "forget_verifiers": "removed ephemeral verifiers",
        "settle_previous_members": "updated the status of members from before a restore",
        "remove_previous_verifier": "removed the verifier {name} from before a restore",
        "mark_test_copy": "marked the cluster as a test copy",
        "confirm_staleness_policy": "noted that every member has the staleness policy refuse",
        "review_history": "reviewed the entries of another history up to {read_through}",
        "record_backup": "downloaded a backup",
        "import_key_rotations": "imported new secrets for {count} API keys",
        "note_request": "noted a request, without any other effect",
        "record_key_export": "exported the hashes of API keys",
        "leader_began": "A new leader was elected",
        "disk_probe": "The leader tested the disks of the voters",
        "voters_changed": "The voters are now {voters}",
        "raise_feature_level": "The feature level was raised to {level}",
        "change_settings": "changed the settings: {settings}",
        "set_time": "corrected the cluster time",
        "set_server_certificate": "changed the server certificate",
        "rotate_data_key": "rotated the encryption key",
        "rotate_authority": "rotated the cluster CA",
        "end_authority_overlap": "retired the previous cluster CA",

        "add_join_token": "created a join token for {member_name}",
        "remove_join_token": "removed a join token",
        "join_member": "Member {member_name} joined the cluster",
        "change_member": "changed member {member}",
        "change_member_addresses": "changed the addresses of member {member} to {addresses}",
        "remove_member": "removed member {member}",
        "renew_member_certificate": "renewed the certificate of member {member}",

        "add_signing_key": "created signing key {key_id}",
        "activate_signing_key": "activated signing key {key_id}",
        "retire_signing_key": "retired signing key {key_id}",
        "remove_signing_key": "deleted signing key {key_id}",
        "import_key": "imported key {id}",
        "remove_imported_key": "deleted imported key {id}",

        "record_token": "created token {token_id} for {subject}",
        "rotate_api_key": "rotated API key {token_id} of {subject}",
        "edit_api_keys": "corrected {count} API keys",
        "suspend_subject": "suspended {subject}",
        "resume_subject": "resumed {subject}",
        "import_api_keys": "imported {count} API keys",
        "note_issued_token": "issued token {token_id} for {subject}",
        "note_use": "recorded the credentials that were used on {day}",
        "remove_named_token": "revoked token {token_id} of {subject}",
        "revoke_token": "revoked token {token_id} of {subject}",
        "revoke_tokens": "revoked {count} tokens",
        "revoke_descendants": "revoked everything issued by {of}",
        "withdraw_revocation": "undid revocation {id}",
        "forget_broad_revocations": "cleaned up obsolete revocations",
        "forget_api_keys": "deleted the records of {count} revoked API keys to make room",
        "forget_revocations": "cleaned up the revocations of expired tokens",

        "add_certificate": "added certificate {name}",
        "issue_certificate": "issued certificate {name}",
        "renew_certificate": "renewed certificate {fingerprint}",
        "note_renewal_conflict": "tried to renew the superseded certificate {fingerprint} with another key",
        "change_certificate": "changed certificate {fingerprint}",
        "remove_certificate": "removed certificate {fingerprint}",
        "forget_issued_certificates": "cleaned up the records of expired certificates",
        "add_add_token": "created an enrollment token for {name}",
        "remove_add_token": "removed an enrollment token",
        "redeem_add_token": "enrolled certificate {fingerprint}",

        "add_authority": "added trusted CA {name}",
        "change_authority": "changed trusted CA {fingerprint}",
        "remove_authority": "removed trusted CA {fingerprint}",
        "begin_revocation_list": "started to import a CRL",
        "add_revoked_serials": "imported part of a CRL",
        "note_revocation_list_fetch": "tried to fetch a CRL",
        "revise_revoked_serials": "imported the changes to a CRL",
        "commit_revocation_list": "imported a CRL",
        "activate_revocation_lists": "activated the first CRLs of several CAs",
        "remove_revocation_list": "removed a CRL",
        "publish_cluster_list": "published CRL number {number}",
        "revise_cluster_list": "updated the cluster’s CRL",

        "note_sign_in": "signed in as {subject}",
        "forget_people": "cleaned up the records of people who no longer sign in",
        "add_oauth_client": "created client {name}",
        "change_oauth_client": "changed client {client}",
        "remove_oauth_client": "removed client {client}",

        "put_role": "changed role {name}",
        "remove_role": "removed role {name}",

        "add_issuer": "added issuer {issuer}",
        "change_issuer": "changed issuer {issuer}",
        "remove_issuer": "removed issuer {issuer}",
        "add_issuer_rule": "added a rule to issuer {issuer} that grants {scopes}",
        "remove_issuer_rule": "removed rule {rule} from issuer {issuer}",
        "set_issuer_keys": "updated the keys of issuer {issuer}",
        "note_issuer_fetch": "tried to fetch the keys of issuer {issuer}",
        "ask_for_issuer_keys": "requested a key refresh for issuer {issuer}",
    ]
}
