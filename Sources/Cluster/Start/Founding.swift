import Crypto
import EventLoop
import HashTreeCollections
import Intake
import JOSE
import Notation
import Raft
import TLS
import Tokens
import TrustStore

/// Everything a new cluster begins with, made before any of it is written.
struct Founding {
    static let authorityYears: Int64 = 20
    static let serverCertificateYears: Int64 = 10
    static let memberCertificateDays: Int64 = 365
    private static let secondsPerDay: Int64 = 86_400
    /// 2025-01-01, before the first release: what was issued while a clock ran ahead must not begin later than clients' today.
    private static let beginning: Int64 = 1_735_689_600
    /// 2019-06-01. Apple's systems reject a server certificate that starts after 2019-07-01 and spans more than 825 days
    /// (support.apple.com/HT210176). A shorter lifetime would instead break the clients that pin it at every renewal.
    private static let serverCertificateBeginning: Int64 = 1_559_347_200
    private static let backdatedSeconds: Int64 = 300
    static let adminSubject = "admin"

    let identity: MemberIdentity
    let dataKey: SecretBytes
    let authority: Certificate
    let command: FoundCluster
    private let signingKey: JWSSigningKey
    /// The issuer URL that leads to any member. Nil without a service address.
    private let serviceURL: String?

    init(id: MemberID, name: String, advertise: [String], serviceAddresses: [String] = [], peers: [String] = [], now: Int64) throws {
        let clusterID = RequestID.random().description
        serviceURL = serviceAddresses.first.map { "https://" + ($0.hasSuffix(":443") ? $0.dropLast(4) : $0[...]) }
        dataKey = SecretBytes(count: AESGCM.keyByteCount)
        let custody = KeyCustody(dataKey: dataKey, clusterID: clusterID)

        let authorityKey = try PrivateKey.generate(.p256)
        authority = try Self.makeAuthority(authorityKey, clusterID: clusterID, now: now)
        let serverKey = try PrivateKey.generate(.p256)
        let server = try Self.makeServerCertificate(
            serverKey.publicKey, named: ServerNames(advertise: advertise + serviceAddresses + peers), authority: authority, authorityKey, now: now)
        let memberKey = try PrivateKey.generate(.p256)
        let certificate = try Self.makeMemberCertificate(
            memberKey.publicKey, clusterID: clusterID, member: id, authority: authority, authorityKey, now: now)
        identity = MemberIdentity(
            id: id, name: name, clusterID: clusterID, certificate: certificate, key: memberKey, dataKey: dataKey)

        signingKey = try JWSSigningKey.generate(.es256)
        command = FoundCluster(
            id: clusterID, name: "credence-\(clusterID.prefix(8))", issuer: "https://\(advertise[0])",
            caCertificate: authority.der, sealedCAKey: try custody.seal(authorityKey.pkcs8(), for: .authorityKey),
            serverCertificate: [server.der, authority.der],
            sealedServerKey: try custody.seal(serverKey.pkcs8(), for: .serverKey),
            member: NewMember(
                id: id, name: name, addresses: advertise, publicKey: memberKey.publicKey.spki, certificate: certificate.der),
            signingKeys: [
                NewSigningKey(
                    kid: signingKey.keyID, algorithm: .es256, publicKey: signingKey.verificationKey.publicKey?.spki,
                    sealedPrivateKey: try custody.seal(signingKey.secret(), for: .signingKey(kid: signingKey.keyID)),
                    start: .active)
            ])
    }

    /// The log's first entries: who votes, what the cluster is, and the level that its only member knows, so that nobody has to
    /// wait for that. Term 1 is the founder's by definition.
    ///
    /// - Parameter holdsFeatureLevel: see `MemberOptions`.
    func firstEntries(holdsFeatureLevel: Bool, stampedAtMilliseconds stamp: Int64) -> [Entry] {
        var commands: [any Change] = [command, RaiseFeatureLevel(holdsFeatureLevel ? TrustState.featureLevelMin : TrustState.featureLevel)]
        if let serviceURL { commands.append(ChangeSettings(SettingsChange([.issuer: .string(serviceURL)]))) }
        let voters = Entry(
            index: LogIndex(1), term: Term(1), kind: .configuration, payload: Configuration(voters: [identity.id]).encoded())
        return [voters] + commands.enumerated().map { position, body in
            Self.entry(body, behind: UInt64(position) + 1, stampedAtMilliseconds: stamp)
        }
    }

    private static func entry(_ body: any Change, behind former: UInt64, stampedAtMilliseconds stamp: Int64) -> Entry {
        let proposal = TrustStore.Proposal(requestID: .random(), proposedAfter: LogIndex(former), actor: .system, change: body)
        return Entry(index: LogIndex(former + 1), term: Term(1), kind: .command, payload: Command(proposal, stampedAtMilliseconds: stamp).encode())
    }

    /// An administrator's token, as long-lived as the cluster's settings allow, and the entry behind `entries` that has it on record.
    func mintAdminToken(behind entries: [Entry], now: Int64, stampedAtMilliseconds stamp: Int64) throws -> (token: MintedToken, record: Entry) {
        func applied(_ entry: Entry, to state: TrustState) throws -> TrustState {
            try state.applying(Command(decoding: entry.payload), at: entry.index).state
        }
        let founded = try entries.filter { $0.kind == .command }.reduce(TrustState()) { try applied($1, to: $0) }
        let keys = identity.custody.ring(of: founded)
        var request = MintRequest(subject: Self.adminSubject, scopes: BuiltInScopes.all)
        request.lifetimeSeconds = founded.settings.tokenSecondsMax
        let draft = try TokenMinter.draft(request, in: TokenView(state: founded, keys: keys), now: now)
        let record = Self.entry(
            draft.record(named: MintRequest.administratorName), behind: UInt64(entries.count), stampedAtMilliseconds: stamp)
        let state = try applied(record, to: founded)
        let token = try TokenMinter.sign(draft, statusIndex: state.namedTokens[draft.id]?.statusIndex, in: TokenView(state: state, keys: keys))
        return (token, record)
    }

    // MARK: - Certificates

    /// When a certificate begins that is issued now. Nobody gains by an early beginning: who may use it is asked of the state.
    static func beginning(issuedAt now: Int64) -> Int64 { min(beginning, now - backdatedSeconds) }

    /// - Parameter suffix: tells a later one apart by name, as whoever builds paths expects.
    static func makeAuthority(_ key: PrivateKey, clusterID: String, suffix: String = "", now: Int64) throws(CryptoError) -> Certificate {
        let template = CertificateTemplate(
            commonName: "Credence cluster \(clusterID.prefix(8)) CA\(suffix)", notBeforeAt: beginning(issuedAt: now),
            notAfterAt: now + authorityYears * 365 * secondsPerDay, isAuthority: true)
        return try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
    }

    /// What the certificate towards clients is valid for.
    struct ServerNames {
        var dnsNames: [String]
        var ipAddresses: [String]

        /// For loopback as well, so that local clients can check it by name; `credence` is a name that clients of any
        /// member can be told to expect.
        init(advertise: [String]) {
            dnsNames = ["credence", "localhost"]
            ipAddresses = ["127.0.0.1", "::1"]
            for address in advertise {
                guard let host = try? HostPort(parsing: address).host else { continue }
                let isLiteral = IPv4Host(host) != nil || IPv6Host(host) != nil
                if isLiteral, !ipAddresses.contains(host) { ipAddresses.append(host) }
                if !isLiteral, !dnsNames.contains(host) { dnsNames.append(host) }
            }
        }

        /// Of the certificate after this one. Former members' names come last: where there is no room for all, those are left out.
        init(following certificate: Certificate, in state: TrustState) {
            self.init(in: state)
            add(ServerNames(of: certificate))
        }

        /// The host of the issuer URL, which may be a load balancer, the service addresses and the addresses of all members.
        init(in state: TrustState, serviceAddresses: [String] = []) {
            let issuer = state.cluster.flatMap { IssuerHost.of($0.issuer) }.map { HostPort(host: $0, port: 443).description }
            self.init(advertise: [issuer].compactMap(\.self) + serviceAddresses + state.joinAddresses)
        }

        init(of certificate: Certificate) {
            dnsNames = certificate.dnsNames
            ipAddresses = certificate.ipAddresses.compactMap(Self.text)
        }

        func hosts(missingFrom certificate: Certificate) -> [String] { (dnsNames + ipAddresses).filter { !certificate.names(host: $0) } }

        mutating func add(_ other: ServerNames) {
            dnsNames += other.dnsNames.filter { !dnsNames.contains($0) }
            ipAddresses += other.ipAddresses.filter { !ipAddresses.contains($0) }
        }

        /// So much of a certificate may be names, or it would be larger than the log takes (`StateLimits.blobBytesMax`).
        private static let bytesMax = 6_144

        /// The first ones, as many as a certificate can have. Clients of the others' addresses check the name `credence`.
        var fitting: ServerNames {
            var (fitting, left) = (self, Self.bytesMax)
            func fits(_ bytes: Int) -> Bool {
                left -= bytes
                return left >= 0
            }
            // Each has a tag and a length before it.
            // The names that every member's clients can check come first.
            let common = Set(["credence", "localhost"])
            left -= 24
            fitting.ipAddresses = ipAddresses.filter { fits($0.contains(":") ? 18 : 6) }
            fitting.dnsNames = dnsNames.filter { common.contains($0) || fits($0.utf8.count + 3) }
            return fitting
        }

        /// Of an address in network order.
        private static func text(_ bytes: [UInt8]) -> String? {
            switch bytes.count {
            case 4: bytes.map(String.init).joined(separator: ".")
            case 16: stride(from: 0, to: 16, by: 2).map { Hex.encode(Array(bytes[$0...($0 + 1)])) }.joined(separator: ":")
            default: nil
            }
        }
    }

    static func makeServerCertificate(
        _ key: PublicKey, named names: ServerNames, authority: Certificate, _ authorityKey: PrivateKey, now: Int64
    ) throws(CryptoError) -> Certificate {
        let names = names.fitting
        let template = CertificateTemplate(
            commonName: "credence", notBeforeAt: min(serverCertificateBeginning, beginning(issuedAt: now)),
            notAfterAt: now + serverCertificateYears * 365 * secondsPerDay, dnsNames: names.dnsNames,
            ipAddresses: names.ipAddresses, usages: [.serverAuth])
        return try Certificate.issue(template, publicKey: key, issuer: authority, key: authorityKey)
    }

    /// Names the member by URI. Members recognise each other by the key, so its expiry never stops the log.
    static func makeMemberCertificate(
        _ key: PublicKey, clusterID: String, member: MemberID, authority: Certificate, _ authorityKey: PrivateKey,
        now: Int64, isVerifier: Bool = false
    ) throws(CryptoError) -> Certificate {
        let template = CertificateTemplate(
            commonName: "credence member \(member.description.prefix(8))", notBeforeAt: beginning(issuedAt: now),
            notAfterAt: now + memberCertificateDays * secondsPerDay,
            uriNames: [MemberURI(clusterID: clusterID, memberID: member.description).text],
            // A joiner shows its secret to any server that the CA has signed, and gets the data key for that secret.
            usages: isVerifier ? [.pinnedOnly] : [.serverAuth, .clientAuth])
        return try Certificate.issue(template, publicKey: key, issuer: authority, key: authorityKey)
    }
}
