import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import JOSE
import Notation
import TrustStore

struct KeyCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "key", abstract: "Manage token signing keys and imported keys.",
        subcommands: [List.self, Default.self, Rotate.self, Retire.self, Delete.self, Import.self, Export.self])
}

extension KeyCommand {
    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List the signing keys, oldest first, followed by the imported keys.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().getAll("/1.0/keys", of: KeyFields.self),
                columns: [
                    .init("ID", \.id), .init("ALGORITHM", \.algorithm), .init("STATE", \.state),
                    .init("CREATED", \.createdAt).shortened(to: .date).optional(priority: 2), .init("RETIRED FROM", \.retireAfter, heading: "RETIRE AFTER").shortened(to: .date).optional(priority: 3), .init("ORIGIN", \.origin).optional(), .init("NAME", \.name).optional(priority: 1),
                    .init("DEFAULT", \.isDefault).optional(priority: 2), .init("ADMIN", \.admin).optional(priority: 4),
                ])
        }
    }

    struct Default: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Set the signing algorithm for tokens that do not request one.",
            discussion: "With automatic, which is the initial setting, the cluster uses a key pair and never a shared secret.")
        @Argument(help: "An algorithm that has an active key in `credence key list`, or automatic.") var algorithm: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let name = ClusterSetting.tokenAlgorithm.rawValue
            let settings = try await connection.remote().patch(ConfigCommand.path, [name: .string(algorithm)]).withoutEffect
            if let text = connection.format.text(of: settings) { return Terminal.out(text) }
            Terminal.error("the default signing algorithm is now \(Table.cell(settings[name]))")
        }
    }

    struct Rotate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Create a new signing key to replace the current one.",
            discussion: """
                The new key starts signing once every member and every cached copy of the JWKS has it. The old \
                key is then used only for verification.

                Example:
                  credence key rotate --algorithm ES256 --activate-in 1d
                """)

        @Option(help: "Signing algorithm: ES256, ES384, ES512, EdDSA, RS256 to RS512, PS256 to PS512, or HS256 to HS512. Default: the algorithm that `credence key default` has set, or else ES256.") var algorithm: String?
        @Option(help: "Minimum delay before the new key starts signing (90, 10m, 1d). Default: 2h when replacing a key pair, otherwise 0.") var activateIn: String?
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<NewKeyFields>()
            if let activateIn { body.activateIn = try Lifetime.seconds(activateIn, option: "--activate-in") }
            let algorithm: String = try await chosenAlgorithm()
            body.algorithm = algorithm
            let exists = try await existing.skips("a signing key for \(algorithm)", connection.format) { () async throws(CommandFailure) in
                try await ExistingResources(remote: connection.remote()).signingKey(algorithm: algorithm)
            }
            if exists { return }
            let response: JSON = try await connection.remote().post("/1.0/keys", body.object)
            if connection.format.isTableOnTerminal, let key = try? Body<KeyFields>(response: response) {
                Terminal.out(Self.summary(of: key))
            } else {
                connection.format.show(response)
            }
            guard self.algorithm == nil else { return }
            let keys: [Body<KeyFields>] = (try? await connection.remote().getAll("/1.0/keys", of: KeyFields.self)) ?? []
            let others: [String] = Set(keys.filter { $0.state == "active" && $0.algorithm != algorithm }.map(\.algorithm)).sorted()
            guard !others.isEmpty else { return }
            Terminal.error("NOTE: This replaces only the \(Table.printable(algorithm)) key. To replace the key for \(Table.printable(others.joined(separator: " or "))), pass --algorithm.")
        }

        private static func summary(of key: Body<KeyFields>) -> String {
            let created: String = Table.printable("Created the \(key.algorithm) key \(key.id).")
            guard key.state == "pending" else { return "\(created) It is active." }
            let earliest: String = key.activateAfter.map { ", but not before \(RFC3339.text($0))" } ?? ""
            return "\(created)\nIt becomes active once every member has it\(earliest)."
        }

        /// With the setting `automatic`, an ES256 key signs as soon as it is active.
        private func chosenAlgorithm() async throws(CommandFailure) -> String {
            if let algorithm { return algorithm }
            let setting: String? = try await connection.remote().get(ConfigCommand.path)[ClusterSetting.tokenAlgorithm.rawValue]?.stringValue
            return (setting.flatMap(SigningKeyAlgorithm.init) ?? .es256).rawValue
        }
    }

    struct Retire: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Stop signing with a key. Its tokens stay valid for the period set by --in.")

        @Argument(help: "Key ID (kid).", completion: Completion.names("keys")) var id: String
        @Option(
            name: .customLong("in"),
            help: "How long the key's tokens stay valid, in seconds or with a unit. 0 rejects them immediately. Default: the maximum token lifetime.")
        var retireIn: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<KeyRetirementFields>()
            if let retireIn { body.retireIn = try Lifetime.seconds(retireIn, option: "--in") }
            connection.format.show(
                try await connection.remote().confirm(.post, "/1.0/keys/\(PercentEncoding.encode(id))/retire", body.object))
        }
    }

    struct Delete: Verb {
        static let configuration = CommandConfiguration(
            commandName: "remove", abstract: "Delete a retired key. Other keys, including imported keys, require --force.", aliases: ["delete"])

        @Argument(help: "Key ID (kid).", completion: Completion.names("keys")) var id: String
        @Flag(help: "Delete the key even if it still signs or verifies tokens. Every member immediately rejects the tokens it signed.") var force = false
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            try await connection.remote().confirm(.delete, "/1.0/keys/\(PercentEncoding.encode(id))\(force ? "?force=true" : "")")
        }
    }
}
