import Notation
import TrustStore

/// Keeps a JWT from `token sign --remote` out of the other clusters that trust the same client certificate.
struct TokenBinding: Equatable {
    /// A saved remote, and what it knows about its cluster.
    struct Peer {
        let name: String
        let known: KnownCluster?
    }

    let audiences: [String]
    let warning: String?

    /// - Parameters:
    ///   - requested: The values of `--audience`.
    ///   - others: The remotes of other clusters that use the same certificate.
    init(requested: [String], for remote: Peer, others: [Peer]) throws(CommandFailure) {
        guard requested.isEmpty || requested.contains(Audiences.cluster) else {
            audiences = requested
            warning = Self.warning(about: others, "because they trust the same certificate")
            return
        }
        guard let issuer: String = remote.known?.issuer else {
            throw .usage(
                "the remote does not know its cluster's issuer URL; pass that URL as --audience, or first "
                    + "run `credence whoami --remote \(ShellWord.quoted(remote.name))`")
        }
        audiences = [issuer] + requested.filter { $0 != Audiences.cluster }
        // A cluster also takes the address of any member for its own audience.
        let accepting: [Peer] = others.filter { other in
            guard let known: KnownCluster = other.known else { return false }
            return known.issuer == issuer || known.addresses.contains { "https://\($0)" == issuer }
        }
        warning = Self.warning(about: accepting, "because they also accept the audience \(issuer)")
    }

    private static func warning(about others: [Peer], _ reason: String) -> String? {
        guard !others.isEmpty else { return nil }
        let names: String = others.map(\.name).joined(separator: ", ")
        return Table.printable("WARNING: the token is also valid for other remotes (\(names)), \(reason).")
    }
}
