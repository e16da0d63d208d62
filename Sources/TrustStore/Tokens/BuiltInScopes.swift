/// The scopes that grant access to Credence's own API.
package enum BuiltInScopes {
    /// Each scope includes the ones before it. The state machine rejects an API key that has one of them, so an addition
    /// needs a feature level.
    package static let all: [String] = ["read", "write", "sign", admin]
    package static let admin: String = "admin"
}
