import HashTreeCollections
import JOSE
import Raft
import Testing
@testable import TrustStore

@Suite("The cluster's settings")
struct SettingsTests {
    @Test("a change touches what it names and nothing else, and is stored with the state")
    func change() throws {
        var log = Log.founded()
        #expect(log.apply(ChangeSettings(SettingsChange([.nbfLeewaySeconds: 7, .votersMax: 5]))).refusal == nil)
        #expect(log.state.settings == ClusterSettings([.nbfLeewaySeconds: 7, .votersMax: 5, .addTokenSeconds: 0]))
        #expect(try log.reloaded() == log.state)
    }

    @Test("a change is whole or refused: one bad value, also one that is bad only beside another, changes nothing")
    func whole() {
        var log = Log.founded()
        let wrong = [
            SettingsChange(),
            SettingsChange([.nbfLeewaySeconds: 7, .maxStalenessMilliseconds: 999]),
            SettingsChange([.nbfLeewaySeconds: 7, .votersMax: 4]),
            // Longer than the longest.
            SettingsChange([.nbfLeewaySeconds: 7, .tokenSecondsMax: 60]),
        ]
        for change in wrong { #expect(log.apply(ChangeSettings(change)).refusal == .invalid) }
        #expect(log.state.settings == Fixtures.founding().settings)
        #expect(log.apply(ChangeSettings(SettingsChange([.tokenSecondsDefault: 60, .tokenSecondsMax: 60]))).refusal == nil)
    }

    @Test("of two who saw the same settings one changes them")
    func expected() throws {
        var log = Log.founded()
        let seen = log.state.cluster.map(ExpectedSettings.init)
        #expect(log.apply(ChangeSettings(SettingsChange([.votersMax: 5]), expecting: seen)).refusal == nil)
        #expect(log.apply(ChangeSettings(SettingsChange([.votersMax: 7]), expecting: seen)).refusal == .settingsChanged)
        #expect(log.state.settings.votersMax == 5)
        let later = log.state.cluster.map(ExpectedSettings.init)
        log.apply(ChangeSettings(SettingsChange([.issuer: "https://other.example"])))
        #expect(log.apply(ChangeSettings(SettingsChange([.votersMax: 7]), expecting: later)).refusal == .settingsChanged)
    }

    @Test("only a change of the bound or the policy of staleness is remembered as one")
    func freshnessSince() throws {
        var log = Log.founded()
        log.apply(ChangeSettings(SettingsChange([.nbfLeewaySeconds: 7])))
        log.apply(ChangeSettings(SettingsChange([.maxStalenessMilliseconds: 5_000, .stalenessPolicy: "refuse"])))
        #expect(log.state.cluster?.freshnessSince == .zero, "they were so before")
        log.apply(ChangeSettings(SettingsChange([.stalenessPolicy: "serve"])))
        let policy = LogIndex(log.index)
        #expect(log.state.cluster?.freshnessSince == policy)
        log.apply(ChangeSettings(SettingsChange([.maxStalenessMilliseconds: 6_000])))
        #expect(log.state.cluster?.freshnessSince == LogIndex(log.index) && LogIndex(log.index) > policy)
        #expect(try log.reloaded() == log.state)
    }

    @Test("every setting can be read by its name, has a meaning, and can be changed by its name alone", arguments: ClusterSetting.allCases.filter { $0 != .issuer })
    func names(setting: ClusterSetting) throws {
        let usual = ClusterSettings()
        #expect(!setting.summary.isEmpty && !setting.summary.hasSuffix("."))
        let chosen: [ClusterSetting: JSON] = [.stalenessPolicy: "serve", .tokenAlgorithm: "RS256", .votersMax: 5, .apiAudience: "required", .clientAudiences: "required", .auditTokens: "all", .trackUse: false]
        let other: JSON = chosen[setting] ?? .integer((usual[setting].integerValue ?? 0) + 10)
        var reader = try JSONObjectReader(.object([setting.rawValue: other]))
        let change = try SettingsChange(from: &reader)
        try reader.finish()
        let changed = try change.applied(to: usual)
        for each in ClusterSetting.allCases { #expect(changed[each] == (each == setting ? other : usual[each])) }
    }

    @Test("a shorter longest lifetime shortens no promise to tokens that were signed under the longer one")
    func tokensOutliveTheSetting() throws {
        var log = Log.founded()
        let year = ClusterSettings().tokenSecondsMax
        #expect(log.state.signingKeys["k0"]?.tokenSecondsMax == year)
        log.apply(ChangeSettings(SettingsChange([.tokenSecondsDefault: 60, .tokenSecondsMax: 60])))
        log.apply(Fixtures.key("k1", .es256, .pending(activateInSeconds: nil)))
        log.apply(ActivateSigningKey(kid: "k1", retiringSeconds: 60))
        let old = try #require(log.state.signingKeys["k0"])
        #expect(old.state == .retiring && old.retireAfter == (old.retiringAt ?? 0) + year)
        #expect(log.state.signingKeys["k1"]?.tokenSecondsMax == 60)
        log.apply(ChangeSettings(SettingsChange([.tokenSecondsMax: 7_200])))
        #expect(log.state.signingKeys["k1"]?.tokenSecondsMax == 7_200 && log.state.signingKeys["k0"]?.tokenSecondsMax == year)
        #expect(try log.reloaded() == log.state)
    }
}
