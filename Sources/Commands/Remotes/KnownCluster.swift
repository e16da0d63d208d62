import Bodies
import EventLoop
import HTTP
import JOSE

/// What the members of a remote have reported about their cluster over an authenticated connection.
struct KnownCluster: Equatable {
    static let addressesMax: Int = 16

    var issuer: String
    var isTestCopy: Bool
    /// The addresses of the current members, voters first.
    var addresses: [String]

    /// Keeps the previous addresses if the caller may not see the current ones.
    static func updating(_ previous: KnownCluster?, with cluster: Body<ClusterSummaryFields>) -> KnownCluster {
        let addresses: [String] = cluster.addresses ?? previous?.addresses ?? []
        return KnownCluster(
            issuer: cluster.issuer, isTestCopy: cluster.testCopy, addresses: Array(addresses.prefix(addressesMax)))
    }
}

/// Each remote has a file of its own, which is replaced in one step. Concurrent commands therefore need no lock, and
/// cannot undo a change of `remotes.json`. The file is a cache, so no command fails because of it.
extension RemoteStore {
    func path(of name: String, extension suffix: String) -> String {
        "\(directory)/remote-\(PercentEncoding.encode(name)).\(suffix)"
    }

    /// Nil also if the remote has been replaced since, for example by an older version.
    func knownCluster(of entry: Entry) -> KnownCluster? {
        do {
            let bytes: [UInt8] = try PrivateFile.read(
                path(of: entry.name, extension: "json"), bytesMax: Self.fileBytesMax)
            var reader = try JSONObjectReader(try JSON(parsing: bytes))
            guard try reader.string("fingerprint") == entry.fingerprint,
                try reader.strings("saved_addresses") == entry.addresses
            else { return nil }
            return KnownCluster(
                issuer: try reader.string("issuer"), isTestCopy: try reader.optionalBool("test_copy") ?? false,
                addresses: Array(try reader.strings("addresses").prefix(KnownCluster.addressesMax)))
        } catch {
            return nil
        }
    }

    func learn(_ cluster: Body<ClusterSummaryFields>, about entry: Entry) {
        let previous: KnownCluster? = knownCluster(of: entry)
        let known: KnownCluster = .updating(previous, with: cluster)
        guard known != previous else { return }
        let json: JSON = [
            "fingerprint": .string(entry.fingerprint), "saved_addresses": .strings(entry.addresses),
            "issuer": .string(known.issuer), "test_copy": .bool(known.isTestCopy),
            "addresses": .strings(known.addresses),
        ]
        try? write(json.encoded(), to: path(of: entry.name, extension: "json"))
    }

    /// The addresses that a remote tries after its saved ones.
    ///
    /// A user who has saved several single addresses of one cluster means one member with each.
    func learnedAddresses(of entry: Entry) -> [String] {
        let siblings: [Entry] = ((try? entries()) ?? []).filter { $0.isSameCluster(as: entry) }
        let meansOneMember: Bool =
            entry.addresses.count == 1
            && siblings.contains { $0.addresses.count == 1 && $0.addresses != entry.addresses }
        guard !meansOneMember else { return [] }
        return (knownCluster(of: entry)?.addresses ?? []).filter { !entry.addresses.contains($0) }
    }
}

extension RemoteStore.Entry {
    func isSameCluster(as other: Self) -> Bool { (authority ?? fingerprint) == (other.authority ?? other.fingerprint) }
}
