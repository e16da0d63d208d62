import HashTreeCollections
import TrustStore

/// Matches revocations by a substring of their target, their creator or their reason.
struct RevocationMatcher: Sendable {
    private let text: String
    private let state: TrustState

    init(_ text: String, in state: TrustState) {
        self.text = text.lowercased()
        self.state = state
    }

    /// Also searches the name of the certificate, or the name and subject of the token, that has this ID.
    private func isFound(in id: String) -> Bool {
        let token = state.namedTokens[id]
        return [id, state.certificates[id]?.name, token?.name, token?.subject].contains {
            $0?.lowercased().contains(text) ?? false
        }
    }

    func takes(_ revocation: RevocationDescription) -> Bool {
        let names: [String?] =
            switch revocation {
            case .token(let record): [record.tokenID, record.reason, record.createdBy]
            case .descendants(let record): [record.name, record.reason, record.createdBy]
            case .broad(let record): [record.target.searchableID, record.reason, record.createdBy]
            }
        return names.contains { name in name.map(isFound) ?? false }
    }
}

extension RevocationTarget {
    fileprivate var searchableID: String? {
        switch self {
        case .subject(let subject, _): subject
        case .certificate(let fingerprint), .formerCertificate(let fingerprint, _): fingerprint
        case .key(let kid): kid
        case .formerAuthority(let name): name
        case .issuer(let name, _): name
        case .session(let id, _, _): id
        case .everything: nil
        }
    }
}
