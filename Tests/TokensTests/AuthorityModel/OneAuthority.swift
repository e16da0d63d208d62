import Crypto
import Tokens
import TrustStore

/// A cluster that trusts one CA. Clients 1 and 2 belong to the partitions with their numbers. Clients 3 and 4 have no
/// distribution point.
struct OneAuthority {
    static let start: Int64 = 1_800_000_000
    static let day: Int64 = 86_400

    let signer: ModelSigner
    let certificate: Certificate
    var cluster: AuthorityCluster

    /// - Parameter overdue: Under `warn`, only a revocation rejects a client.
    init(overdue: OverduePolicy = .warn, featureLevel: Int64 = TrustState.featureLevel) throws {
        signer = try ModelSigner("office")
        certificate = try signer.issue(
            to: signer, serial: 99, validity: Self.start...Self.start + 999 * Self.day, isAuthority: true)
        cluster = try AuthorityCluster(now: Self.start, featureLevel: featureLevel)
        cluster.trust(certificate, as: "office", overdue: overdue)
    }

    var stored: RevocationListRecord? { cluster.status(of: certificate)?.list }

    /// A CRL for one day, which the CA signs a second after its previous one.
    mutating func list(
        _ number: Int?, revoked: Set<Int> = [], onHold: Set<Int> = [], partition: Int? = nil, base: Int? = nil,
        removed: Set<Int> = []
    ) throws -> [UInt8] {
        cluster.history.now += 1
        return try signer.list(
            number: number, validity: cluster.now...cluster.now + Self.day, revoked: revoked, onHold: onHold,
            partition: partition, base: base, removed: removed)
    }

    @discardableResult mutating func add(_ lists: [UInt8]..., acceptsRemovals: Bool = false, isMoved: Bool = false)
        throws
        -> RevocationListImport?
    {
        try cluster.importFile(lists, of: certificate, acceptsRemovals: acceptsRemovals, isMoved: isMoved)
    }

    func refusal(of lists: [UInt8]...) throws -> RevocationListRefusal? {
        try cluster.refusal(of: lists, by: certificate)
    }

    /// The clients that a restarted member rejects.
    func rejected() throws -> [Int] {
        let view = try cluster.restartedView()
        return try (1...4).filter { serial in
            let client = try signer.issue(
                to: ModelSigner("client"), serial: serial, validity: Self.start...Self.start + 999 * Self.day,
                isAuthority: false, partition: serial > 2 ? nil : serial)
            return view.refusal(of: client, at: cluster.now) != nil
        }
    }
}

extension RevocationListImport {
    var changesNothing: Bool { begin == nil }
}
