package import HTTP

/// The options of `credence serve` that concern the connections of clients.
package struct ListenerOptions: Equatable, Sendable {
    package var trustedProxies = TrustedProxies()
    package var allowsTLS12 = false

    package init() {}

    var serverSettings: HTTPServerSettings {
        var settings = HTTPServerSettings()
        settings.trustedProxies = trustedProxies
        settings.allowsTLS12 = allowsTLS12
        // Envoy appends the original request's URL to these routes. That URL is another server's, and is not decoded.
        settings.limits.opaqueTargetPrefix = ForwardAuth.envoyRoutesPrefix
        return settings
    }
}
