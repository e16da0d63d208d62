import HTTP

extension HTTPServerSettings {
    /// Long timeouts for tests that are not about timeouts. These tests share threads with CPU-heavy tests, so a long
    /// time can pass between connecting and sending.
    static var patient: HTTPServerSettings {
        var settings = HTTPServerSettings()
        settings.timeouts.handshake = .seconds(240)
        settings.timeouts.handshakeQueue = .seconds(240)
        settings.timeouts.header = .seconds(240)
        settings.timeouts.body = .seconds(240)
        settings.timeouts.idle = .seconds(240)
        return settings
    }
}
