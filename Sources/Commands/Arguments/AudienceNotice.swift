import Tokens

/// Tells the user that a token meant for an application can also call the cluster's own API.
enum AudienceNotice {
    static let text = """
        Note: This token has no audience and its scopes include read access, so it can also list the cluster's tokens, \
        clients and certificates.
        To prevent that, pass --audience, or set the cluster setting api_audience to required (the default is optional).
        """

    static func applies(scopes: [String], audience: [String]) -> Bool {
        audience.isEmpty && ScopeSet(scopes).permits("read")
    }
}
