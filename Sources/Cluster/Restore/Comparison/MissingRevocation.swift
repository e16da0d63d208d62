import Notation
import TrustStore

/// A revocation, removal or restriction from another history that is not in effect in a restored state.
struct MissingRevocation {
    /// How a restore puts it into effect.
    enum Remedy {
        /// - Parameter trace: The callers from which a rotated secret must descend.
        case changes([any Change], trace: IssuanceTrace? = nil)
        /// The restore combines these into few log entries.
        case token(RevokeTokens.Token, reason: String?)
        case certificateRemoval(fingerprint: String)
        case authorityRemoval(fingerprint: String)
        case revocationList(List)
        /// Repeating the change could also grant access, so an operator must decide.
        case manual
        /// No change can create the revocation in the restored state.
        case impossible
    }

    struct List {
        /// The fingerprint of the CA certificate under which it is stored.
        let authority: String
        let record: RevocationListRecord
        /// False if only its serial numbers are needed, because the restored state has a newer CRL.
        let isLatest: Bool
        let revocations: RevocationSet
        /// The serial numbers that the CA has listed earlier, and no longer lists.
        let released: [PackedSerials]
    }

    /// Two histories that take away the same access have the same effect.
    struct Effect: Hashable {
        let fact: String
        /// The fact of a CRL only counts these.
        let serials: [PackedSerials]
    }

    /// For example: `the role backend was removed`.
    var fact: String { effect.fact }
    let effect: Effect
    let remedy: Remedy
    /// Nil if the state does not record who made the change, and when.
    private(set) var origin: (author: String, time: Int64)?

    init(_ fact: String, _ remedy: Remedy, serials: [PackedSerials] = []) {
        effect = Effect(fact: fact, serials: serials)
        self.remedy = remedy
    }

    init(_ fact: String, change: any Change) { self.init(fact, .changes([change])) }

    /// - Parameter time: Unix seconds.
    func made(by author: String, at time: Int64) -> MissingRevocation {
        var revocation: MissingRevocation = self
        revocation.origin = (author, time)
        return revocation
    }

    var hasRemedy: Bool {
        switch remedy {
        case .manual, .impossible: false
        case .changes, .token, .certificateRemoval, .authorityRemoval, .revocationList: true
        }
    }

    var text: String { origin.map { "\(fact) at \(RFC3339.text($0.time)) by \($0.author)" } ?? fact }

    /// False if an earlier restore may only have repeated it.
    var isOriginal: Bool { origin.map { $0.author != Rebuilding.operatorOfMachine.id } ?? false }
}
