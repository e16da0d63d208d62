/// The last use of a stored token, a trusted certificate or an OAuth client.
package struct LastUseFields: Fields {
    package let lastUsedOn = NullableField(
        "last_used_on", .string,
        "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field.",
        mayBeOmitted: true)
    package let useTrackedSince = NullableField(
        "use_tracked_since", .string,
        "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use.",
        mayBeOmitted: true)

    package init() {}
}

/// The last use of a credential that can be an OAuth client.
package struct ClientUseFields: Fields {
    package let current = Included<LastUseFields>()
    package let previousSecretLastUsedOn = NullableField(
        "previous_secret_last_used_on", .string,
        "The UTC day on which an OAuth client's previous secret was last used.", mayBeOmitted: true)

    package init() {}
}
