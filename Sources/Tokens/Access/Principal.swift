internal import Crypto
internal import HashTreeCollections
internal import Notation
internal import Raft
package import TrustStore

/// A name under which credentials are issued: a token's subject, a certificate's fingerprint or name, an OAuth client's
/// id or name, or a user of the Unix socket.
package enum Principal {
    /// The claim in which a token carries its `IssuanceTrace`.
    package static let traceClaim = "credence_trace"

    /// A trace of this length stops growing when a credential issues a successor with its own name.
    private static let successionStepsMin: Int = IssuanceTrace.stepsMax / 2

    /// Whether what this certificate or client issues is traced to its first name only, and not to its ID. Revoking its
    /// descendants then covers everything that was issued under that name since it was created.
    static func isTracedByName(_ firstName: String, trace: IssuanceTrace) -> Bool {
        guard trace.steps.count >= successionStepsMin else { return false }
        let principal: String = digest(of: firstName)
        return trace.steps.contains { $0.principal == principal }
    }

    /// Traces contain digests, so that a token does not show who issued it. A collision could only revoke too much.
    package static func digest(of name: String) -> String {
        let hash = SHA256.hash(Array("credence principal\n".utf8) + Array(name.utf8))
        // Base64 encodes three bytes as four characters.
        let hashByteCount: Int = IssuanceTrace.principalBytes * 3 / 4
        return Base64URL.encode(Array(hash.prefix(hashByteCount)))
    }
}

/// The trace that a caller passes on to what it issues. Use the view that authenticated the caller.
extension TokenView {
    /// - Parameter id: a certificate's fingerprint, an OAuth client's id, or any other principal.
    package func trace(ofCaller id: String, at now: Int64) -> IssuanceTrace {
        var trace = IssuanceTrace()
        var ids: [String] = [id]
        var names: [String] = []
        if let certificate = state.certificateEntry(everNamed: id) {
            trace = completed(certificate.trace, createdBy: certificate.createdBy, at: certificate.createdAt)
            names = certificate.previousNames + [certificate.name]
            ids += certificate.renewal?.former ?? []
            // The first fingerprint stands for all renewals, so that the trace does not grow with them.
            ids.append(certificate.firstFingerprint)
        } else if let client = state.oauthClients[id] {
            trace = completed(client.trace, createdBy: client.createdBy, at: client.createdAt)
            names = client.allNames
        }
        if let firstName = names.first, Principal.isTracedByName(firstName, trace: trace) { ids = [] }
        for name in ids + names { trace.add(step(of: name, at: now)) }
        return trace
    }

    /// A token acts for its subject, and for every client that obtained or signed it or a token it was exchanged from.
    package func trace(ofCaller token: VerifiedToken, at now: Int64) -> IssuanceTrace {
        var trace = token.trace
        // For a token that a client signed itself, `keyID` is the fingerprint of the client's certificate.
        let ownClient: String? = token.method == .certificate ? token.keyID : token.client
        let clients = (token.lineage.clients + [ownClient].compactMap(\.self)).filter {
            Fingerprint.isValid($0) || OAuthClientID.isValid($0)
        }
        if !clients.contains(token.subject) { trace.add(step(of: token.subject, at: now)) }
        for id in clients {
            trace = trace.merging(self.trace(ofCaller: id, at: now))
        }
        return trace
    }

    /// A record from before traces names only its creator. That link must survive the removal of the record.
    private func completed(_ trace: IssuanceTrace, createdBy creator: String, at seconds: Int64) -> IssuanceTrace {
        guard let until = state.untracedUntil, seconds <= until else { return trace }
        var trace = trace
        trace.add(IssuanceTrace.Step(principal: Principal.digest(of: creator), index: .zero, seconds: seconds))
        return trace
    }

    private func step(of name: String, at now: Int64) -> IssuanceTrace.Step {
        IssuanceTrace.Step(principal: Principal.digest(of: name), index: state.lastCommandIndex, seconds: max(0, now))
    }

    /// Throws unless a new token can carry this trace and would be accepted with it.
    func checkCanIssue(with trace: IssuanceTrace) throws(MintError) {
        guard trace.steps.count <= IssuanceTrace.stepsMax else { throw .traceTooLong }
        guard state.revocation(covering: trace) == nil else { throw .dead(.tokenRevoked, until: nil) }
    }
}
