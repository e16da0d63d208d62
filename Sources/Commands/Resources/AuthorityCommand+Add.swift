import ArgumentParser
import Bodies
import Crypto
import Intake
import JOSE
import Notation

extension AuthorityCommand {
    struct Add: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Trust a CA or a chain of CAs, so that every member accepts their client certificates.",
            discussion: """
                With a chain or with --crl, you can repeat the command, and it adds what is missing.

                Example:
                  credence authority add chain.pem --project orders --crl root.crl --crl http://ca.example/issuing.crl
                """)
        @Argument(
            help: "File with the CA certificate, or with its chain in any order. CRLs in the file are imported too.",
            completion: .file()) var file: String
        @Option(help: "Display name. In a chain, it names the issuing CA. Default: the certificate's common name.")
        var name: String?
        @Option(help: "Access type of the CA's clients: client, or metrics (can only read metrics).") var type: String =
            "client"
        @Option(help: "Free-text description.") var description: String?
        @Option(
            help:
                "CRL file, or a URL from which the leader fetches a CRL. It is enforced for the CA that signed it. Repeat the option for each CA.",
            completion: .file()) var crl: [String] = []
        @Option(help: AuthorityCommand.overdueHelp) var crlOverdue: String = "refuse"
        @OptionGroup var source: ListSource
        @OptionGroup var conditions: TrustConditions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var change: AuthorityChangeOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            guard crl.isEmpty || !existing.ifNotExists else {
                throw .usage(
                    "omit --if-not-exists, which would skip the CRLs; with --crl, the command can be repeated anyway")
            }
            let remote: Remote = try connection.remote()
            let bytes: [UInt8] = try FileArgument.read(file)
            let certificates: CertificateFile = try FileArgument.certificates(in: bytes, from: file)
            let chain: [Certificate] = try chain(in: certificates)
            let body: Body<NewAuthorityFields> = try body(
                for: chain, embeddedLists: CertificateFile.revocationLists(in: bytes))
            let exists: Bool = try await existing.skips("an entry for this CA", connection.format) {
                () async throws(CommandFailure) in
                try conditions.checking(existing: await existingEntry(of: chain, at: remote))
            }
            if exists { return }

            let isSingle: Bool = chain.count == 1 && body.crls == nil
            let target: String = change.target("/1.0/authorities", waits: !isSingle)
            let result: JSON = change.report(try await remote.postLong(target, body.object))

            let summary = AuthoritySummary(certificates: certificates.certificates, isDryRun: change.dryRun)
            if !isSingle {
                try result.decoded(as: AuthorityWarningFields.self).authorities?.forEach(summary.show)
            } else if change.dryRun {
                summary.showPlan(for: chain[0], requested: body.object)
            } else {
                await confirm(chain[0].fingerprint, with: summary, at: remote)
            }
        }

        private func chain(in certificates: CertificateFile) throws(CommandFailure) -> [Certificate] {
            let chain: [Certificate]
            do throws(CertificateFile.Flaw) { chain = try certificates.authorityChain() } catch {
                throw .refused("\(file): \(error)")
            }
            guard chain.allSatisfy(\.isAuthority) else {
                throw .refused(
                    "\(file): this is not a CA certificate (it needs basicConstraints CA:TRUE and keyUsage keyCertSign); "
                        + "to trust a client certificate, run `credence trust add-certificate \(ShellWord.quoted(file)) --project PROJECT`"
                )
            }
            return chain
        }

        private func body(for chain: [Certificate], embeddedLists: String?) throws(CommandFailure) -> Body<
            NewAuthorityFields
        > {
            var body = Body<NewAuthorityFields>()
            body.type = type
            body.certificate = chain.map(\.pem).joined()
            body.name = name
            body.description = description
            body.restricted = try conditions.restrictionOfNewItem(ofType: type)
            body.projects = conditions.projectNames
            body.crlOverdue = crlOverdue
            body.crlURL = source.crlUrl
            body.crlRefreshSeconds = try source.refreshSeconds()
            body.crlCA = try source.crlCA.map(FileArgument.certificateBundle)
            guard !crl.isEmpty || embeddedLists != nil else { return body }
            body.crlURLs = crl.filter(RevocationListArgument.isURL)
            body.crls =
                try RevocationListArgument.pems(crl.filter { !RevocationListArgument.isURL($0) })
                + [embeddedLists].compactMap(\.self)
            return body
        }

        /// The entry of the issuing CA, if the whole chain is trusted.
        private func existingEntry(of chain: [Certificate], at remote: Remote) async throws(CommandFailure) -> JSON? {
            var entries: [JSON] = []
            for certificate in chain {
                guard
                    let entry: JSON = try await ExistingResources(remote: remote).entry(
                        in: "authorities", pem: certificate.pem)
                else { return nil }
                entries.append(entry)
            }
            return entries.last
        }

        /// The CA is trusted, even if its entry cannot be read now.
        private func confirm(_ fingerprint: String, with summary: AuthoritySummary, at remote: Remote) async {
            guard let added = try? await remote.get("/1.0/authorities/\(fingerprint)", as: AuthorityFields.self) else {
                return CertificateText.confirm("Trusted the CA", name: nil, fingerprint: fingerprint)
            }
            summary.show(added)
        }
    }
}
