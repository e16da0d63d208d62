import Notation
import SignIn
import Testing

@testable import Commands

@Suite("Choosing the cluster and the credential")
struct ConnectionChoiceTests {
    /// The state of the user's files. The remote `prod` has a certificate, and `ci` has a token.
    enum Fact { case localMember, localSocket, defaultIsProd, signedIn, administrator, damagedFiles }

    struct Row: CustomTestStringConvertible {
        let settings: [ConnectionSetting: String]
        let facts: Set<Fact>
        let destination: String
        let credential: ConnectionSetting?
        let token: String?
        let ignored: [ConnectionSetting]

        init(
            _ settings: [ConnectionSetting: String], _ facts: Set<Fact> = [], to destination: String,
            as credential: ConnectionSetting? = nil, token: String? = nil, ignoring ignored: [ConnectionSetting] = []
        ) {
            self.settings = settings
            self.facts = facts
            self.destination = destination
            self.credential = credential
            self.token = token
            self.ignored = ignored
        }

        var testDescription: String { "\(settings.map { "\($0.key.rawValue)=\($0.value)" }.sorted()) \(facts)" }
    }

    private static let pin = String(repeating: "a", count: 64)
    private static let otherPin = String(repeating: "b", count: 64)
    private static let info = "secret:/ip4/192.0.2.1/tcp/8443/https"
    private static let infoAddress = "192.0.2.1:8443"
    private static let local = "unix:/default/credence.sock"
    private static let m1 = "unix:/m1/credence.sock"
    private static let boundToken = "e30.\(Base64URL.encode(Array(#"{"cnf":{}}"#.utf8))).c2ln"

    static let destinations: [Row] = [
        Row([:], to: local),
        Row([:], [.defaultIsProd], to: "prod", as: .savedCertificate),
        Row([:], [.defaultIsProd, .localMember], to: local, ignoring: [.defaultRemote]),
        Row([:], [.defaultIsProd, .localSocket], to: local, ignoring: [.defaultRemote]),
        Row([.forestVariable: info], [.localMember], to: local),
        Row([.forestVariable: info], [.localSocket], to: infoAddress, as: .forestVariable, token: "secret"),
        Row(
            [.forestVariable: info], [.defaultIsProd], to: infoAddress, as: .forestVariable, token: "secret",
            ignoring: [.defaultRemote]),
        Row([.dataVariable: "/m1", .forestVariable: info], [.localMember], to: m1),
        Row([.dataVariable: "/m1"], [.defaultIsProd], to: m1, ignoring: [.defaultRemote]),
        Row(
            [.apiInfoVariable: info, .dataVariable: "/m1"], to: infoAddress, as: .apiInfoVariable, token: "secret",
            ignoring: [.dataVariable]),
        Row(
            [.remoteVariable: "prod", .apiInfoVariable: "unparsed"], to: "prod", as: .savedCertificate,
            ignoring: [.apiInfoVariable]),
        Row([.remoteVariable: "prod", .dataVariable: "/empty"], [.defaultIsProd], to: "prod", as: .savedCertificate),
        Row(
            [.remoteVariable: "ci"], [.defaultIsProd], to: "ci", as: .savedToken, token: "saved",
            ignoring: [.defaultRemote]),
        Row([.addressVariable: m1, .remoteVariable: "prod"], to: m1, ignoring: [.remoteVariable]),
        Row([.addressVariable: m1, .dataVariable: "/m1"], to: m1),
        Row([.addressVariable: "evil:1", .apiInfoVariable: info], to: "evil:1", ignoring: [.apiInfoVariable]),
        Row(
            [.dataFlag: "/m1", .addressVariable: "a:1", .apiInfoVariable: info], to: m1,
            ignoring: [.addressVariable, .apiInfoVariable]),
        Row([.dataFlag: "/m1", .addressVariable: m1], to: m1),
        Row([.addressFlag: "/m1/credence.sock", .dataFlag: "/m1"], to: "/m1/credence.sock"),
        Row([.addressFlag: "https://A:8443", .addressVariable: "a"], to: "https://A:8443"),
        Row([.addressFlag: "a:1", .dataVariable: "/m1"], [.defaultIsProd, .localMember], to: "a:1"),
        Row([.addressFlag: "a:1", .remoteVariable: "prod"], to: "a:1", ignoring: [.remoteVariable]),
        Row([.remoteFlag: "ci"], [.defaultIsProd], to: "ci", as: .savedToken, token: "saved"),
        Row([.remoteFlag: "prod", .remoteVariable: "prod"], to: "prod", as: .savedCertificate),
        Row(
            [.remoteFlag: "prod", .remoteVariable: "ci", .addressVariable: m1], to: "prod", as: .savedCertificate,
            ignoring: [.addressVariable, .remoteVariable]),
        Row(
            [.addressVariable: "a:1", .tokenVariable: "t"], [.damagedFiles], to: "a:1", as: .tokenVariable, token: "t"),
    ]

    static let serverIdentities: [Row] = [
        Row([.addressFlag: "a:1", .fingerprintVariable: pin], to: "a:1"),
        Row([.addressFlag: "a:1", .fingerprintFlag: pin, .fingerprintVariable: pin], to: "a:1"),
        Row(
            [.addressFlag: "a:1", .fingerprintFlag: pin, .fingerprintVariable: otherPin], to: "a:1",
            ignoring: [.fingerprintVariable]),
        Row([.addressFlag: "a:1", .caFlag: "ca.crt", .fingerprintFlag: pin], to: "a:1", ignoring: [.fingerprintFlag]),
        Row([.caFlag: "ca.crt"], [.localMember], to: local, ignoring: [.caFlag]),
        Row([.remoteFlag: "prod", .fingerprintVariable: pin], to: "prod", as: .savedCertificate),
        Row(
            [.remoteFlag: "prod", .fingerprintVariable: otherPin], to: "prod", as: .savedCertificate,
            ignoring: [.fingerprintVariable]),
    ]

    static let credentials: [Row] = [
        Row([.remoteFlag: "prod", .tokenVariable: "t"], to: "prod", as: .savedCertificate, ignoring: [.tokenVariable]),
        Row([.remoteFlag: "ci", .tokenVariable: "saved"], to: "ci", as: .savedToken, token: "saved"),
        Row([.remoteFlag: "ci", .tokenFlag: "f"], [.signedIn], to: "ci", as: .tokenFlag, token: "f"),
        Row([.remoteFlag: "ci"], [.signedIn], to: "ci", as: .signIn),
        Row([.remoteFlag: "prod", .certificateFlag: "c"], [.signedIn], to: "prod", as: .certificateFlag),
        Row(
            [.remoteFlag: "ci", .certificateFlag: "c"], to: "ci", as: .savedToken, token: "saved",
            ignoring: [.certificateFlag]),
        Row([.addressFlag: "a:1"], [.signedIn], to: "a:1", as: .signIn),
        Row(
            [.addressFlag: "a:1", .tokenVariable: "t"], [.signedIn], to: "a:1", as: .tokenVariable, token: "t",
            ignoring: [.signIn]),
        Row(
            [.addressFlag: "a:1", .tokenFlag: "f", .tokenVariable: "t"], to: "a:1", as: .tokenFlag, token: "f",
            ignoring: [.tokenVariable]),
        Row([.addressFlag: "a:1", .tokenFlag: "t", .tokenVariable: "t"], to: "a:1", as: .tokenFlag, token: "t"),
        Row(
            [.addressFlag: "a:1", .certificateFlag: "c", .tokenVariable: "t"], to: "a:1", as: .tokenVariable,
            token: "t", ignoring: [.certificateFlag]),
        Row(
            [.addressFlag: "a:1", .certificateFlag: "c", .tokenFlag: boundToken], to: "a:1", as: .tokenFlag,
            token: boundToken),
        Row(
            [.apiInfoVariable: info, .tokenVariable: "t"], to: infoAddress, as: .tokenVariable, token: "t",
            ignoring: [.apiInfoVariable]),
        Row([.dataFlag: "/m1", .tokenVariable: "t"], to: m1, as: .tokenVariable, token: "t"),
        Row(
            [.dataFlag: "/m1", .tokenFlag: "f"], [.administrator], to: m1, as: .socketUser, token: "f",
            ignoring: [.tokenFlag]),
        Row(
            [.dataFlag: "/m1", .certificateFlag: "c"], [.administrator], to: m1, as: .socketUser,
            ignoring: [.certificateFlag]),
        Row([.addressFlag: "a:1", .tokenFlag: "f"], [.administrator], to: "a:1", as: .tokenFlag, token: "f"),
    ]

    @Test("each combination has one result", arguments: destinations + serverIdentities + credentials)
    func table(row: Row) throws {
        let files = Self.files(row.facts)
        let choice = try ConnectionChoice(row.settings, files)
        let credential = try CredentialChoice(for: choice, files)
        #expect(choice.destination.name == row.destination)
        #expect(credential.source == row.credential)
        #expect(credential.token == row.token)
        #expect((choice.ignored + credential.ignored).map(\.setting) == row.ignored)
    }

    @Test(
        "options that contradict each other are a usage error",
        arguments: [
            [.remoteFlag: "prod", .addressFlag: "a:1"], [.remoteFlag: "prod", .dataFlag: "/m1"],
            [.remoteFlag: "prod", .caFlag: "ca.crt"], [.remoteVariable: "prod", .fingerprintFlag: pin],
            [.caFlag: "ca.crt"], [.addressFlag: "a:1", .dataFlag: "/m1"], [.remoteFlag: "unknown"],
        ] as [[ConnectionSetting: String]])
    func conflicts(settings: [ConnectionSetting: String]) {
        let failure = #expect(throws: CommandFailure.self) {
            try ConnectionChoice(settings, Self.files([.defaultIsProd]))
        }
        #expect(failure?.status == .usage)
    }

    @Test("a notice names both settings and the cluster in use, but no token")
    func notices() throws {
        func notices(_ settings: [ConnectionSetting: String]) throws -> [String] {
            let choice = try ConnectionChoice(settings, Self.files([]))
            return try (choice.ignored + CredentialChoice(for: choice, Self.files([])).ignored).map(choice.notice)
        }
        #expect(
            try notices([.addressVariable: Self.m1, .remoteVariable: "prod"])
                == ["WARNING: CREDENCE_REMOTE is ignored, because CREDENCE_ADDRESS selects \(Self.m1)"])
        #expect(
            try notices([.remoteFlag: "ci", .apiInfoVariable: Self.info])
                == ["NOTE: CREDENCE_API_INFO is ignored, because --remote selects the remote ci"])
        #expect(
            try notices([.apiInfoVariable: Self.info, .tokenVariable: "t"])
                == ["WARNING: the token in CREDENCE_API_INFO is ignored, because CREDENCE_TOKEN takes precedence"])
    }

    @Test("a suggested command needs an option only if it could reach another cluster without one")
    func optionToRepeat() throws {
        func option(_ settings: [ConnectionSetting: String], _ facts: Set<Fact> = []) throws -> String? {
            try ConnectionChoice(settings, Self.files(facts)).optionsToRepeat(Self.files(facts)).map {
                $0.joined(separator: " ")
            }
        }
        #expect(try option([.remoteFlag: "ci"]) == nil)
        #expect(try option([:], [.defaultIsProd]) == nil)
        #expect(try option([.remoteFlag: "prod"], [.defaultIsProd]) == nil)
        #expect(try option([.remoteFlag: "ci"], [.defaultIsProd]) == "--remote ci")
        #expect(try option([.remoteVariable: "ci"]) == "--remote ci")
        #expect(try option([.dataVariable: "/m1"]) == "--data /m1")
        #expect(try option([.remoteFlag: "ci"], [.localSocket]) == "--remote ci")
        #expect(try option([.dataFlag: "/my data", .remoteVariable: "prod"]) == "--data /my data")
    }

    private static func files(_ facts: Set<Fact>) -> ConnectionFiles {
        let provider = SignInProvider(name: "corp", issuer: "https://corp", clientID: "c", scopes: [], authorities: nil)
        let login = SignedIn(
            provider: provider, secret: nil, user: "ann", token: "t", endsAt: 0, refreshToken: nil,
            place: ClusterPlace(addresses: [], fingerprints: []))
        func read<Value>(_ value: Value) throws(CommandFailure) -> Value {
            guard !facts.contains(.damagedFiles) else { throw .refused("damaged") }
            return value
        }
        return ConnectionFiles(
            defaultDataDirectory: "/default", occupiedDirectory: { $0 },
            holdsMember: { $0 == "/m1" || $0 == "/default" && facts.contains(.localMember) },
            exists: { _ in facts.contains(.localSocket) }, isAdministrator: { _ in facts.contains(.administrator) },
            defaultRemote: { () throws(CommandFailure) in try read(facts.contains(.defaultIsProd) ? "prod" : nil) },
            remote: { (name) throws(CommandFailure) in
                guard ["prod", "ci"].contains(name) else { throw .usage("unknown remote") }
                return RemoteStore.Entry(
                    name: name, addresses: ["r:1"], fingerprint: pin, authority: nil,
                    token: name == "ci" ? "saved" : nil)
            },
            signIn: { (_) throws(CommandFailure) in try read(facts.contains(.signedIn) ? login : nil) })
    }
}
