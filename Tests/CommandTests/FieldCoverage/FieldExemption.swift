/// Says why some places do not know some fields of a resource.
struct FieldExemption {
    enum Reason {
        case notNeeded(String)
        /// A fault that remains to be fixed, with its consequence.
        case gap(String)
    }

    let fields: [String]
    let places: [FieldPlace]
    let reason: Reason

    private init(_ fields: String, in places: FieldPlace..., reason: Reason) {
        self.fields = fields.split(separator: " ").map(String.init)
        self.places = places.isEmpty ? FieldPlace.allCases : places
        self.reason = reason
    }

    private static func recorded(_ fields: String) -> FieldExemption {
        FieldExemption(fields, reason: .notNeeded("The cluster records it, and no user sets it."))
    }

    private static let displayOnly = Reason.notNeeded("It is only displayed, and grants no access.")
    private static let immutable = Reason.notNeeded("It cannot be edited.")
    private static let freeText = Reason.notNeeded("It is long free text.")
    private static let shownAsFingerprint = Reason.notNeeded("The fingerprint stands for it.")
    private static let derived = Reason.notNeeded("It is computed from the certificate.")
    private static let identifier = Reason.notNeeded("It identifies the resource, so it cannot be edited.")
    private static let secret = Reason.notNeeded("It is the hash of a secret.")
    private static let rotation = Reason.notNeeded(
        "A rotation sets it, and `SecretEnds` compares it with the other secrets.")

    static let all: [String: [FieldExemption]] = [
        "authority": [
            recorded("created_at created_by trace version crl_fetch_failure crl_delta_error succeeds_checked_key"),
            FieldExemption(
                "requires_crl", reason: .notNeeded("It is computed whenever `crl_url` or `crl_overdue` changes.")),
            FieldExemption("fingerprint", in: .export, .apply, reason: derived),
            FieldExemption("certificate", in: .apply, reason: identifier),
            FieldExemption("certificate", in: .audit, .restore, reason: shownAsFingerprint),
            FieldExemption("name summary", in: .restore, reason: displayOnly),
            FieldExemption("summary", in: .audit, reason: freeText),
        ],
        "certificate": [
            recorded(
                "token_hash created_at created_by trace previous_names version last_used_on"
            ),
            FieldExemption("renewal history", reason: .notNeeded("A renewal sets it, together with the fingerprint.")),
            FieldExemption("fingerprint", in: .export, .apply, reason: derived),
            FieldExemption("certificate", in: .audit, .restore, reason: shownAsFingerprint),
            FieldExemption("summary", in: .restore, reason: displayOnly),
            FieldExemption(
                "role_id is_renewed_through_role",
                reason: .notNeeded("It is set together with a new fingerprint, or with `renews_for_seconds`.")),
            FieldExemption("summary", in: .audit, reason: freeText),
            FieldExemption(
                "renews_for_seconds", in: .export, .apply,
                reason: .notNeeded("The file does not manage renewable entries.")),
            FieldExemption(
                "renews_for_seconds", in: .audit,
                reason: .notNeeded("An edit shows `renewable`, and `IssueCertificate` shows the field.")),
        ],
        "client": [
            recorded("secret_since last_used_on created_at created_by trace previous_names version"),
            FieldExemption("id", in: .apply, reason: identifier),
            FieldExemption("chosen_id", in: .export, .apply, reason: .notNeeded("The file has it as `client_id`.")),
            FieldExemption("chosen_id", in: .restore, reason: identifier),
            recorded("role_id"),
            FieldExemption("secret_hash", in: .export, .apply, .audit, reason: secret),
            FieldExemption("former_secret earlier_secrets", reason: rotation),
            FieldExemption("name", in: .restore, reason: displayOnly),
        ],
        "role": [
            recorded("created_at created_by trace version"),
            FieldExemption("id", in: .export, .apply, reason: .notNeeded("The cluster generates it.")),
            FieldExemption("id", in: .audit, reason: .notNeeded("The creation shows it as `role_id`.")),
            FieldExemption("name", in: .apply, .restore, reason: identifier),
        ],
        "issuer": [
            recorded(
                "skipped_keys fetched_at fetch created_at created_by trace source_version version versions narrowed_version"
            ),
            FieldExemption("name", in: .apply, reason: identifier),
            FieldExemption("rules", in: .apply, reason: .notNeeded("A new issuer gets them in an edit.")),
            FieldExemption("source", in: .export, .apply, reason: .notNeeded("It follows from `keys` and `keys_url`.")),
        ],
        "token": [
            recorded("key_id issued_at created_at created_by trace status_index last_used_on origin_claims"),
            FieldExemption("name", in: .restore, reason: displayOnly),
            FieldExemption("api_key", reason: .notNeeded("Its fields are a resource of their own here.")),
            FieldExemption("certificate_fingerprint", in: .restore, reason: immutable),
        ],
        "API key": [
            recorded("awaits_current complete"),
            FieldExemption("sha512", reason: .notNeeded("It names the algorithm of `hash`, and changes only with it.")),
            FieldExemption("hash", in: .audit, reason: secret),
            FieldExemption("hash", in: .restore, reason: rotation),
            FieldExemption("previous", reason: rotation),
            FieldExemption("prefix last_four", in: .restore, reason: displayOnly),
            FieldExemption(
                "disabled", in: .audit, reason: .notNeeded("An edit shows it, and a new key is never disabled.")),
            FieldExemption(
                "metadata", in: .audit, reason: .notNeeded("It is free text, and an edit shows `metadata_changed`.")),
        ],
    ]
}
