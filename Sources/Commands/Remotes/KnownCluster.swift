import Bodies
import EventLoop
import HTTP
import JOSE

/// What the members of a remote have reported about their cluster over an authenticated connection.
struct KnownCluster: Equatable {
    static let addressesMax: Int = 16

    /// These four are nil until a member has accepted the user's credential. Members of 0.8.0 report no ID.
    var id: String?
    var name: String?
    var issuer: String?
    var isTestCopy: Bool?
    /// The addresses of the current members, voters first.
    var addresses: [String] = []
    /// Whether the remote was added for the whole cluster. Otherwise, it may mean one member or a load balancer.
    var allowsFailover: Bool = false

    /// A member checks the ID itself. Without one, the name decides, because it is derived from the ID.
    /// Only `remote add` binds a remote to a test copy.
    func differs(from cluster: Body<ClusterSummaryFields>) -> Bool {
        let hasOtherName: Bool = name.map { $0 != cluster.name } ?? false
        return hasOtherName || cluster.testCopy != (isTestCopy ?? false)
    }

    /// Keeps the previous addresses if the caller may not see the current ones.
    static func updating(_ previous: KnownCluster?, with cluster: Body<ClusterSummaryFields>) -> KnownCluster {
        let addresses: [String] = cluster.addresses ?? previous?.addresses ?? []
        return KnownCluster(
            id: cluster.id ?? previous?.id, name: cluster.name, issuer: cluster.issuer, isTestCopy: cluster.testCopy,
            addresses: Array(addresses.prefix(addressesMax)), allowsFailover: previous?.allowsFailover ?? false)
    }
}

/// Each remote has a file of its own, which is replaced in one step. Concurrent commands therefore need no lock, and
/// cannot undo a change of `remotes.json`. If the file is lost, the next command learns its content again.
extension RemoteStore {
    func path(of name: String, extension suffix: String) -> String {
        "\(directory)/remote-\(PercentEncoding.encode(name)).\(suffix)"
    }

    /// Nil also if the remote has been replaced since.
    func knownCluster(of entry: Entry) -> KnownCluster? {
        do {
            let bytes: [UInt8] = try PrivateFile.read(
                path(of: entry.name, extension: "json"), bytesMax: Self.fileBytesMax)
            var reader = try JSONObjectReader(try JSON(parsing: bytes))
            guard try reader.string("fingerprint") == entry.fingerprint,
                try reader.strings("saved_addresses") == entry.addresses
            else { return nil }
            return KnownCluster(
                id: try reader.optionalString("id"), name: try reader.optionalString("name"),
                issuer: try reader.optionalString("issuer"),
                isTestCopy: try reader.optionalBool("test_copy"),
                addresses: Array(try reader.strings("addresses").prefix(KnownCluster.addressesMax)),
                allowsFailover: try reader.bool("failover"))
        } catch {
            return nil
        }
    }

    func learn(_ cluster: Body<ClusterSummaryFields>, about entry: Entry) {
        let previous: KnownCluster? = knownCluster(of: entry)
        let known: KnownCluster = .updating(previous, with: cluster)
        if known != previous { save(known, about: entry) }
    }

    func save(_ known: KnownCluster, about entry: Entry) {
        var object: JSONObject = [
            "fingerprint": .string(entry.fingerprint), "saved_addresses": .strings(entry.addresses),
            "addresses": .strings(known.addresses), "failover": .bool(known.allowsFailover),
        ]
        object["id"] = known.id.map(JSON.string)
        object["name"] = known.name.map(JSON.string)
        object["issuer"] = known.issuer.map(JSON.string)
        object["test_copy"] = known.isTestCopy.map(JSON.bool)
        try? write(JSON.object(object).encoded(), to: path(of: entry.name, extension: "json"))
    }
}

extension RemoteStore.Entry {
    func isSameCluster(as other: Self) -> Bool { (authority ?? fingerprint) == (other.authority ?? other.fingerprint) }
}
