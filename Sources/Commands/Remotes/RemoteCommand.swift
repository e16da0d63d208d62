import ArgumentParser
import Bodies
import Crypto
import EventLoop
import HTTP
import Intake
import JOSE
import Notation
import Probing
import TLS

struct RemoteCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "remote", abstract: "Manage saved cluster connections for use with --remote NAME.",
        subcommands: [Add.self, List.self, RemoteSwitchCommand.self, Remove.self])
}

extension RemoteCommand {
    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Save a cluster connection under a name, using an enrollment token or an address.",
            discussion: """
                With an enrollment token from `credence trust add`, the command adds your client certificate to \
                the cluster's trust store. It generates the certificate and its key if you have none. The token \
                contains the cluster's addresses and certificate fingerprint. A new token and --force repair a remote \
                after a CA rotation, or if its certificate was revoked or has expired.

                With an address, the server certificate is verified with --fingerprint, --ca or the system's CAs. \
                Otherwise, you confirm its fingerprint at a prompt. Use --token to save a bearer token, or to \
                redeem an enrollment token at this address instead of the addresses that it contains.

                Example:
                  credence remote add prod https://m1.example:8443 --token -
                """)
        @Argument(help: "Name of the remote.") var name: String
        @Argument(help: "An enrollment token, an address (https://HOST:PORT), or - to read an enrollment token from standard input.") var source: String
        @Option(help: "Expected SHA-256 fingerprint of the server certificate. Skips the confirmation prompt.") var fingerprint: String?
        @Option(help: "File with the CA certificates that verify this remote, instead of the system's CAs.", completion: .file()) var ca: String?
        @Option(help: "Bearer token to save for this remote, an enrollment token to redeem, or - to read it from standard input.") var token: String?
        @Flag(help: "Use the cluster's other members if this address fails. An enrollment token without an address implies this.") var failover = false
        @Flag(help: "Replace an existing remote with the same name.") var force = false
        @OptionGroup var existing: IfNotExists

        func perform() async throws(CommandFailure) {
            let store = RemoteStore()
            guard !name.isEmpty, name.utf8.count <= 64, name.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else {
                throw .usage("the name of a remote must be 1 to 64 printable ASCII characters without spaces")
            }
            let isTaken = try store.entries().contains { $0.name == name }
            guard !(force && existing.ifNotExists) else { throw .usage("--force cannot be combined with --if-not-exists") }
            if isTaken, existing.ifNotExists { return IfNotExists.report([:], "the remote \(name)", .table) }
            guard force || !isTaken else {
                throw .refused("the remote \(name) already exists; pass --force to replace it")
            }
            // An enrollment token works only once, so a directory that is read-only must fail before it is used.
            try await store.locked {}
            let text = try TokenArgument.read(source)
            if let grant = AddTokenText(text) {
                guard token == nil else { throw .usage("--token can be used only with an address, not with an enrollment token") }
                return try await add(by: grant, at: nil, to: store)
            }
            let credential = try token.map { (text) throws(CommandFailure) in try TokenArgument.read(text) }
            guard [text, credential ?? ""].allSatisfy({ PastedToken.object(sent: $0)?.object["server_name"] == nil }) else {
                throw .usage("this is a join token, which adds a member with `credence init --join`; for a remote, run 'credence trust add NAME' on a member")
            }
            let address = ConnectionOptions.hostPort(text)
            if let grant = credential.flatMap({ AddTokenText($0) }) {
                try await add(by: grant, at: address, to: store)
            } else {
                try await add(at: address, bearer: credential, to: store)
            }
        }

        /// - Parameter address: Nil for the addresses in the token.
        private func add(by grant: AddTokenText, at address: String?, to store: RemoteStore) async throws(CommandFailure) {
            if let fingerprint, FingerprintText.whole(fingerprint) != grant.fingerprint {
                throw .refused("the enrollment token is for the server certificate \(Table.printable(grant.fingerprint)), which does not match --fingerprint")
            }
            let trusted = try trustedCertificates().map(\.pem)
            let entry = RemoteStore.Entry(name: name, addresses: address.map { [$0] } ?? grant.addresses, fingerprint: grant.fingerprint, authority: grant.authority, token: nil, trustedCertificates: trusted)
            let remote = try await RemoteEnrollment(grant: grant, entry: entry, previous: try? store.entry(named: name), store: store).run()
            try await finish(entry, remote, allowsFailover: failover || address == nil, in: store)
        }

        private func trustedCertificates() throws(CommandFailure) -> [Certificate] {
            guard let ca else { return [] }
            let certificates = try FileArgument.trustedCertificates(ca)
            guard certificates.count <= RemoteStore.trustedCertificatesMax else {
                throw .usage("--ca: a remote stores at most \(RemoteStore.trustedCertificatesMax) certificates; set SSL_CERT_FILE to use a larger bundle")
            }
            return certificates
        }

        private func add(at address: String, bearer: String?, to store: RemoteStore) async throws(CommandFailure) {
            let trusted = try trustedCertificates()
            let (shown, chain) = try await Self.shownCertificate(at: address)
            let host = HostVerification(address: address, at: WallClock.nowSeconds())
            let usesSystem = fingerprint == nil && ca == nil && host.systemAccepts(chain)
            if let fingerprint {
                guard FingerprintText.whole(fingerprint) == shown else {
                    throw .refused("the server certificate of \(address) has the SHA-256 fingerprint \(shown), which does not match --fingerprint")
                }
            } else if ca != nil {
                guard host.accepts(chain, given: trusted) else {
                    throw .refused("cannot verify the server certificate of \(address) with --ca; check its issuer, host names and expiry")
                }
            } else if !usesSystem {
                try Terminal.confirm("The server certificate of \(address) has the SHA-256 fingerprint\n\(shown)\nDoes this match the fingerprint that members log at startup?", unasked: "--fingerprint")
            }
            let entry = RemoteStore.Entry(name: name, addresses: [address], fingerprint: shown, authority: nil, token: bearer, trustedCertificates: trusted.map(\.pem), usesSystemAuthorities: usesSystem)
            let identity = bearer == nil ? try await store.makeIdentity(for: name) : nil
            try await finish(entry, try Remote(entry, named: address, as: identity, token: bearer), allowsFailover: failover, in: store)
        }

        /// Kept only once the cluster answers as one that trusts this user, or told him that it does not.
        private func finish(
            _ entry: RemoteStore.Entry, _ remote: Remote, allowsFailover: Bool, in store: RemoteStore
        ) async throws(CommandFailure) {
            let server = try await remote.server()
            var entry = entry
            if let pem = server.environment?.certificateAuthority, let authority = try? Certificate(pem: pem) {
                entry.authority = authority.fingerprint
            }
            let previous = (try? store.entry(named: name)).map { SavedRemote($0, in: store) }
            try await store.locked { [entry] () throws(CommandFailure) in try store.put(entry) }
            // A member tells a caller that has yet to sign in nothing about its cluster.
            var known = server.cluster.map { KnownCluster.updating(nil, with: $0) } ?? KnownCluster()
            known.allowsFailover = allowsFailover
            store.save(known, about: entry)
            for line in previous?.differences(to: SavedRemote(entry, in: store)) ?? [] { Terminal.error(Table.printable(line)) }
            if server.auth == "trusted" {
                Terminal.error("added the remote \(name); to test it, run: credence cluster status --remote \(ShellWord.quoted(name))")
            } else {
                Terminal.error("added the remote \(name). To use it, sign in with `credence login --remote \(ShellWord.quoted(name))`. Alternatively, run 'credence trust add NAME' on a member, with --admin or --project, then add the remote again with that token and --force")
            }
        }

        /// Whatever certificate the server shows; nothing is sent to it.
        private static func shownCertificate(at address: String) async throws(CommandFailure) -> (fingerprint: String, chain: [Certificate]) {
            let shown = ShownCertificate()
            let endpoint = try RemoteEndpoint.of(address, nil, .custom { chain in
                shown.note(chain)
                return false
            })
            do throws(CommandFailure) {
                _ = try await Remote(name: address, endpoint: endpoint, token: nil).get("/1.0")
            } catch {
                guard let leaf = shown.chain.first else { throw error }
                return (leaf.fingerprint, shown.chain)
            }
            throw .unreachable("the response from \(address) is not a Credence response; check the address and port")
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List saved remotes.")
        @Option(name: OutputFormat.optionNames, help: "Output format: table, json, yaml or csv.") var format: OutputFormat = .table

        func perform() async throws(CommandFailure) {
            let logins = LoginStore()
            let store = RemoteStore()
            let defaultName = try store.defaultName()
            format.show(
                .array(try store.entries().map { (entry) throws(CommandFailure) in
                    entry.shown(isSignedIn: try logins.login(at: entry.place) != nil, isDefault: entry.name == defaultName, learned: SavedRemote(entry, in: store).learnedAddresses)
                }),
                columns: [
                    .init("NAME", "name"), .init("ADDRESSES", "addresses"), .init("AUTHENTICATION", "authentication"),
                    .init("FINGERPRINT") { $0["fingerprint"]?.stringValue.map { .string(String($0.prefix(12))) } }.optional(),
                    .init("DEFAULT", "default"), .init("LEARNED ADDRESSES", "learned_addresses").optional(),
                ])
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Delete a saved remote.",
            discussion: "The cluster keeps trusting your client certificate until it is removed with `credence trust remove`.")
        @Argument(help: "Name of the remote.") var name: String

        func perform() async throws(CommandFailure) {
            let store = RemoteStore()
            _ = try store.entry(named: name)
            let wasDefault = (try? store.defaultName()) == name
            let own = store.ownIdentityPath(of: name).flatMap { try? ClientIdentity.read(certificate: $0, key: $0) }
            try await store.locked { () throws(CommandFailure) in try store.remove(name) }
            Terminal.error("removed the remote \(name)" + (wasDefault ? "; there is no default remote now" : ""))
            guard let fingerprint = own?.chain.first?.fingerprint else { return }
            Terminal.error("NOTE: its own client key was deleted. To remove its certificate from the cluster, run 'credence trust remove \(fingerprint.prefix(12))' on one of its members.")
        }
    }
}
