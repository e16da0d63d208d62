import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("The cluster's issuer name")
struct IssuerCommandTests {
    private static let founding = Fixtures.founding().issuer

    @Test("a previous name is kept for the maximum token lifetime, and can be set again")
    func change() throws {
        var log = Log.founded()
        #expect(log.apply(ChangeSettings(SettingsChange([.issuer: "https://auth.example:8443"]))).refusal == nil)
        let year = ClusterSettings().tokenSecondsMax
        #expect(
            log.state.cluster?.issuer == "https://auth.example:8443"
                && log.state.cluster?.foundingIssuer == Self.founding)
        #expect(
            log.state.cluster?.formerIssuers == [
                FormerIssuerRecord(issuer: Self.founding, goodUntil: Fixtures.startSeconds + year)
            ])
        log.apply(ChangeSettings(SettingsChange([.issuer: .string(Self.founding)])))
        #expect(
            log.state.cluster?.issuer == Self.founding
                && log.state.cluster?.formerIssuers.map(\.issuer) == ["https://auth.example:8443"])
        log.apply(ChangeSettings(SettingsChange([.issuer: "https://b"])), after: (year + 1) * 1_000)
        #expect(log.state.cluster?.formerIssuers.map(\.issuer) == [Self.founding], "tokens of the other one have ended")
        #expect(try log.reloaded() == log.state)
    }

    @Test(
        "the name must be an HTTPS URL without a path or a trailing slash",
        arguments: [
            "", "auth.example", "http://a", "https://", "https://a/", "https://a/b", "https://a:0", "https://a?x",
            "https://a b", "https://[::1%25lo]",
        ])
    func form(issuer: String) {
        var log = Log.founded()
        #expect(
            log.apply(ChangeSettings(SettingsChange([.votersMax: 5, .issuer: .string(issuer)]))).refusal == .invalid)
        #expect(log.state.cluster?.issuer == Self.founding && log.state.settings.votersMax == 3)
    }

    @Test("the number of previous names is limited, and none is dropped while its tokens may be valid")
    func bound() {
        var log = Log.founded()
        for number in 0..<StateLimits.formerIssuersMax {
            #expect(
                log.apply(ChangeSettings(SettingsChange([.issuer: .string("https://[::\(number)]")]))).refusal == nil)
        }
        #expect(log.apply(ChangeSettings(SettingsChange([.issuer: "https://more"]))).refusal == .limitReached)
        #expect(
            log.apply(ChangeSettings(SettingsChange([.issuer: "https://[::3]"]))).refusal == nil,
            "one that is known already")
    }
}
