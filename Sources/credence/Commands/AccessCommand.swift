import ArgumentParser
import HTTP
import JOSE

struct AccessCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "access", abstract: "What somebody gets in with: for when a person leaves, or a laptop is lost.",
        subcommands: [List.self, Revoke.self])
}

extension AccessCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(
            abstract: "All that somebody gets in with, and what they made for others.",
            discussion:
                "Certificates under that name, tokens that have a name or the scope admin, and invitations. Other tokens are on no list: they end with `access revoke`."
        )
        @Argument(
            help: "Whom tokens speak for, or the name or fingerprint of a certificate.",
            completion: Completion.names("certificates")) var holder: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let access = try await Access.of(holder, connection.remote())
            connection.format.show(.array(access.items.map(\.json)), columns: Access.columns)
            if access.count > access.items.count {
                Terminal.error("these are \(access.items.count) of \(access.count), those that work first")
            }
            if access.items.isEmpty, connection.format == .table {
                Terminal.error("nothing is on record for \(Table.printable(holder))")
            }
        }
    }

    struct Revoke: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Take away all that somebody gets in with: certificates, tokens and invitations.",
            discussion:
                "What the holder made for others stays, and is shown; --with-descendants takes it away too. Safe to run again."
        )
        @Argument(
            help: "Whom tokens speak for, or the name or fingerprint of a certificate.",
            completion: Completion.names("certificates")) var holder: String
        @Flag(help: "Also certificates, tokens and invitations that the holder made, and what was made with those.")
        var withDescendants = false
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            try options.checkWait()
            let remote = try options.connection.remote()
            let removal = Removal(remote: remote, options: options)
            let isOnRecord = try await removal.revokeCredentials(of: holder)
            // Also those that are on no list.
            try await removal.revoke(
                ["subject": .string(holder)], then: Descendants(of: holder), areWanted: withDescendants)
            guard isOnRecord else {
                return Terminal.error(
                    "WARNING: nothing is on record for \(Table.printable(holder)), so only tokens with this very subject have ended. "
                        + "Is it spelt right? A certificate that an authority issued ends by `credence revoke certificate FILE`"
                )
            }
            Terminal.error(
                "nothing that is on record for \(Table.printable(holder)) works any more; `credence access list` shows it"
            )
        }
    }
}

/// `GET /1.0/access`.
struct Access {
    struct Item {
        let json: JSON

        var kind: String { json["kind"]?.stringValue ?? "" }
        var id: String { json["id"]?.stringValue ?? "" }
        var isOwn: Bool { json["own"]?.boolValue ?? false }
        var works: Bool { json["state"] == "works" }

        /// In a line: `token "deploy" of ci`.
        var text: String {
            let subject = json["subject"]?.stringValue.map { " of \(Table.printable($0))" } ?? ""
            return "\(kind.replacing("_", with: " ")) \"\(Table.cell(json["name"]))\"\(subject)"
        }
    }

    let items: [Item]
    /// Of all; the answer may have had no room for some.
    let count: Int64

    /// - Parameter isCurrent: with all that was made until now, through whichever member.
    static func of(_ holder: String, _ remote: Remote, isCurrent: Bool = false) async throws(CommandFailure) -> Access {
        let answer = try await remote.get(
            "/1.0/access?of=\(PercentEncoding.encode(holder))\(isCurrent ? "&consistency=linearizable" : "")")
        return Access(
            items: (answer["items"]?.arrayValue ?? []).map(Item.init), count: answer["count"]?.integerValue ?? 0)
    }

    static var columns: [Table.Column] {
        [
            .init("WHAT", "kind"), .init("NAME", "name"),
            .init("ID") { $0["id"]?.stringValue.map { .string(String($0.prefix($0.count == 64 ? 12 : 64))) } },
            .init("FOR", "subject"), .init("SCOPES", "scopes"), .init("STATE", "state"), Table.maker,
            .init("UNTIL", "expires_at"),
        ]
    }
}

/// Takes several things away, each as its own command would. A member that is not known to refuse one of them must keep
/// no other one working, so that is judged last.
final class Removal {
    let remote: Remote
    private let options: RevocationOptions
    /// Of the revocations that were not waited for. Entries take effect in their order, so it stands for all.
    private var newest: (index: Int64, body: JSONObject)?

    init(remote: Remote, options: RevocationOptions) {
        self.remote = remote
        self.options = options
    }

    /// Enough answers for as many certificates, clients and invitations as a cluster can have.
    private static let answersMax = 128

    /// All of his own but tokens, which end with their subject.
    ///
    /// - Returns: whether anything at all is on record for him.
    func revokeCredentials(of holder: String) async throws(CommandFailure) -> Bool {
        for round in 0..<Self.answersMax {
            let access = try await Access.of(holder, remote, isCurrent: true)
            let own = access.items.filter { $0.isOwn && $0.works && $0.kind != "token" }
            if own.isEmpty { return round > 0 || access.count > 0 }
            for item in own { try await revoke(item) }
        }
        throw .refused("more is made for \(Table.printable(holder)) as fast as it is revoked; run this again")
    }

    func revoke(_ holder: JSONObject, then descendants: Descendants, areWanted: Bool) async throws(CommandFailure) {
        let answer = try await options.revokeAndShow(holder)
        try await descendants.settle(isWanted: areWanted, self)
        try options.checkEffect(of: answer)
        guard options.wait == "everywhere", var last = newest, last.index > answer["index"]?.integerValue ?? 0 else {
            return
        }
        last.body["wait"] = "everywhere"
        try options.checkEffect(of: await remote.post("/1.0/revocations", last.body))
    }

    func revoke(_ item: Access.Item) async throws(CommandFailure) {
        var body = JSONObject()
        body["reason"] = options.reason.map(JSON.string)
        switch item.kind {
        case "certificate": body["certificate"] = .string(item.id)
        case "token": body["token_id"] = .string(item.id)
        case "client":
            _ = try await remote.delete(ClientCommand.target(item.id))
            return Terminal.error("removed: \(item.text)")
        default:
            _ = try await remote.delete("/1.0/operations/\(PercentEncoding.encode(item.id))")
            return Terminal.error("withdrawn: \(item.text)")
        }
        let index = try await remote.post("/1.0/revocations", body)["index"]?.integerValue ?? .max
        if index >= newest?.index ?? 0 { newest = (index, body) }
        Terminal.error("revoked: \(item.text)")
    }
}
