import EventLoop
import HashTreeCollections
import JOSE
import Logging
import Raft
import TrustStore

/// Applies the options that describe the deployment around this member.
extension Member {
    private static let votersRetryDelay: Duration = .milliseconds(500)

    /// The addresses from `--peer`.
    package var listedPeers: [String] { shared.seedAddresses }
    /// The addresses from `--service-address`.
    package var serviceAddresses: [String] { shared.serviceAddresses }
    /// True while this restarted voter is unready because other running voters have not connected to it yet.
    package var awaitsInboundConnections: Bool { shared.awaitsInboundConnections }

    /// The addresses from `--advertise`, while the cluster still has others for this member.
    package var unannouncedAddresses: [String]? {
        guard shared.announcesAddresses, !isVerifier, let record = view.state.members[id] else { return nil }
        return record.addresses == shared.advertisedAddresses ? nil : shared.advertisedAddresses
    }

    /// Returns true if the address is meant to lead to this cluster: it is a member's, a service address or the issuer's.
    package func isAddressOfCluster(_ address: String) -> Bool {
        let state: TrustState = view.state
        let issuerURL: String = state.cluster?.issuer ?? ""
        let issuerAuthority = String(issuerURL.trimmingPrefix("https://").prefix { $0 != "/" })
        let issuerAddresses: [String] = [issuerAuthority, issuerAuthority + ":443"]
        let addresses: [String] =
            shared.advertisedAddresses + shared.serviceAddresses + state.joinAddresses + issuerAddresses
        return addresses.contains { $0.lowercased() == address.lowercased() }
    }

    /// Raises the setting `voters_max` to `count` if it is lower. Retries until that is done or the task is canceled.
    package func raiseVoters(to count: Int) async {
        repeat {
            guard !isVerifier, shared.lifecycle.isRunning else { return }
            guard freshness(of: view).isFresh, !isBeforeItsJoin(view), let cluster = view.state.cluster else {
                continue
            }
            guard cluster.settings.votersMax < count else { return }
            // The condition keeps this change from lowering a value that another member has raised further.
            let condition = ExpectedSettings(cluster)
            let change = ChangeSettings(SettingsChange([.votersMax: .integer(Int64(count))]), expecting: condition)
            guard (try? await propose(change, by: .system)) != nil else { continue }
            return logger.notice("raised voters_max, as --voters requests", metadata: ["voters_max": "\(count)"])
        } while (try? await Task.sleep(for: Self.votersRetryDelay)) != nil
    }
}
