import Crypto

/// The file in `--ca`. It follows rotations of the cluster CA, and keeps all other content.
struct AuthorityFile {
    private let path: String
    /// The cluster's CAs, the current one first.
    private let authorities: [Certificate]
    /// The current CA, if the file lacks it.
    private let missing: [Certificate]
    /// The cluster's previous CAs that are still in the file.
    private let retired: [Certificate]

    /// Nil if the file needs no change. A file without a CA of this cluster is never changed, because it may be the
    /// system's bundle or a pinned server certificate.
    init?(outdated path: String?, authorities: [Certificate]) {
        guard let path, let current: Certificate = authorities.first,
            let present: [Certificate] = try? FileArgument.trustedCertificates(path),
            present.contains(where: authorities.contains)
        else { return nil }
        self.path = path
        self.authorities = authorities
        missing = present.contains(current) ? [] : [current]
        retired = present.filter { candidate in
            // A later CA stays, because the member that responded may not have seen its rotation yet.
            let isLater = candidate.notAfterAt > current.notAfterAt
            return !authorities.contains(candidate) && !isLater && Self.isOfSameCluster(candidate, current)
        }
        if missing.isEmpty, retired.isEmpty { return nil }
    }

    /// Several certificates may share the file, so another run may be making the same change. The file is therefore
    /// read again afterwards, and a failure counts only if it is still outdated.
    func update() throws(CommandFailure) {
        var reason: String = "it is not a PEM file"
        do throws(CommandFailure) { try replace() } catch { reason = error.message }
        guard AuthorityFile(outdated: path, authorities: authorities) == nil else {
            throw .refused(
                "the cluster CA has changed, but \(path) was not updated: \(reason); replace it with the output of `credence cluster certificate --authority`"
            )
        }
        Terminal.error("updated \(path) with the cluster's current CA")
    }

    private func replace() throws(CommandFailure) {
        let lock = try RenewalLock(for: path)
        defer { lock.release() }
        guard let latest = AuthorityFile(outdated: path, authorities: authorities) else { return }
        let file = try FileLocation(path)
        // The missing CA goes after the first CA of this cluster that stays.
        var unwritten: String = latest.missing.map(\.pem).joined()
        let bytes: [UInt8] = PEMDocument.replacingBlocks(in: try file.read()) { block in
            guard let found: Certificate = PEMDocument.certificate(in: block) else { return nil }
            if latest.retired.contains(found) { return "" }
            guard authorities.contains(found), !unwritten.isEmpty else { return nil }
            defer { unwritten = "" }
            return found.pem + unwritten
        }
        try StagedFile.commit([try StagedFile(bytes, for: file, like: file)])
    }

    private static func isOfSameCluster(_ first: Certificate, _ second: Certificate) -> Bool {
        guard let id = clusterID(of: first) else { return false }
        return id == clusterID(of: second)
    }

    /// Every CA of a cluster is named "Credence cluster ID CA", with a suffix after the first rotation.
    private static func clusterID(of certificate: Certificate) -> Substring? {
        let words: [Substring] = (certificate.subjectCommonName ?? "").split(separator: " ")
        guard certificate.isAuthority, words.count >= 4 else { return nil }
        guard words.starts(with: ["Credence", "cluster"]), words[3] == "CA" else { return nil }
        return words[2]
    }
}
