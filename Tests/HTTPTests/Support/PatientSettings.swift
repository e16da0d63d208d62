import HTTP

extension HTTPServerSettings {
    /// For tests that are not about timeouts. They share their threads with tests that compute, so that long may pass between
    /// connecting and sending.
    static var patient: HTTPServerSettings {
        var settings = HTTPServerSettings()
        settings.timeouts.handshake = .seconds(240)
        settings.timeouts.header = .seconds(240)
        settings.timeouts.body = .seconds(240)
        settings.timeouts.idle = .seconds(240)
        return settings
    }
}
