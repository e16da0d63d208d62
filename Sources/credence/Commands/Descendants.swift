import HTTP
import JOSE

/// What somebody made that others get in with, after he himself is revoked.
struct Descendants {
    let holder: String
    /// An authority admits people who did nothing wrong, and an imported key signs their tokens.
    private static let takenKinds: Set = ["certificate", "token", "client", "add_token", "join_token"]
    private static let shownMax = 20
    /// What is made while this works is found in another round.
    private static let roundsMax = 10

    private let name: String

    /// - Parameter name: as he was called on the command line.
    init(of holder: String, known name: String? = nil) {
        self.holder = holder
        self.name = name ?? (holder.utf8.count == 64 ? String(holder.prefix(12)) : holder)
    }

    /// Shows what still works, or takes it away.
    func settle(isWanted: Bool, _ removal: Removal) async throws(CommandFailure) {
        guard isWanted else {
            // A member of an earlier version has no such list.
            if let left = try? await working(removal.remote), !left.isEmpty { show(left, advice: true) }
            return
        }
        for _ in 0..<Self.roundsMax {
            let left = try await working(removal.remote)
            let taken = left.filter { Self.takenKinds.contains($0.kind) }
            guard !taken.isEmpty else {
                if !left.isEmpty { show(left, advice: false) }
                return
            }
            for item in taken { try await removal.revoke(item) }
        }
        throw .refused("more is made for others as fast as it is revoked; run this again")
    }

    private func working(_ remote: Remote) async throws(CommandFailure) -> [Access.Item] {
        try await Access.of(holder, remote).items.filter { !$0.isOwn && $0.works }
    }

    private func show(_ items: [Access.Item], advice: Bool) {
        Terminal.error("still good, and made by \(Table.printable(name)) or with something of his:")
        for item in items.prefix(Self.shownMax) { Terminal.error("    \(item.text)") }
        if items.count > Self.shownMax {
            Terminal.error("    and \(items.count - Self.shownMax) more: credence access list")
        }
        let others = items.filter { !Self.takenKinds.contains($0.kind) }
        if !others.isEmpty {
            Terminal.error(
                "authorities, issuers and imported keys serve others; look at them yourself: credence authority remove, credence issuer remove, credence key delete"
            )
        }
        if advice, others.count < items.count { Terminal.error("--with-descendants takes it along") }
    }
}
