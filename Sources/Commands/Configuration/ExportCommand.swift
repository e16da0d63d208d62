import ArgumentParser
import EventLoop
import JOSE

/// `credence export`.
struct ExportCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Print the cluster's configuration as a file for `credence apply`.",
        discussion: """
            The file contains the settings, roles, external issuers with their rules, trusted CAs, trusted certificates and OAuth clients. \
            It contains no secrets. The default format is YAML.

            Example:
              credence export > trust.yaml
            """)

    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        guard connection.format != .csv else {
            throw .usage("export cannot write CSV; use --format yaml or --format json")
        }
        let cluster = try await ClusterConfiguration(
            reading: try connection.remote(), now: WallClock.nowSeconds())
        if connection.format == .json {
            Terminal.out(ConfigurationText.json(cluster.exported).encodedString)
        } else {
            Terminal.out(ConfigurationText.yaml(cluster.exported))
        }
        reportOmissions(from: cluster)
    }

    private func reportOmissions(from cluster: ClusterConfiguration) {
        let omitted: [String] = (cluster.configuration[.authorities] + cluster.configuration[.certificates])
            .compactMap(\.unmanagedReason).filter { $0 != .ofMember && $0 != .ofLaterVersion }.map(\.rawValue)
        for (reason, all) in Dictionary(grouping: omitted, by: \.self).sorted(by: { $0.key < $1.key }) {
            Terminal.error("The file omits each certificate that \(reason) (\(all.count) in total).")
        }
        for label in cluster.labelsOfLaterVersion {
            Terminal.error("The file omits \(label), which \(UnmanagedReason.ofLaterVersion.rawValue).")
        }
        for name in cluster.authoritiesWithImportedCRL {
            Terminal.error(
                "The file does not contain the CRL of the trusted CA \"\(Table.printable(name))\". Import it into any other cluster to which you apply the file."
            )
        }
    }
}
