package import Crypto
import Intake
import JOSE
import Notation
package import Tokens
package import TrustStore

/// Why a CRL is not put into the log, whoever brought it.
package enum RevocationListRefusal: Error, Equatable, Sendable {
    case unfit(RevocationListError)
    /// Unix seconds.
    case thisUpdateAhead(Int64)
    case nextUpdatePassed(Int64)
    case tooManyEntries
    case authorityUnreadable
    case notComplete
    case notDelta
    case conflict(RevocationListImport.Refusal)
}

extension RevocationListRefusal: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unfit(let error): "\(error)"
        case .thisUpdateAhead(let time): "its thisUpdate, \(RFC3339.text(time)), is in the future"
        case .nextUpdatePassed(let time): "its nextUpdate, \(RFC3339.text(time)), has passed"
        case .tooManyEntries: "it has more than \(StateLimits.revokedSerialsMax) entries"
        case .notComplete: "it is a delta CRL; use the URL of the complete CRL, which names the location of its delta CRLs"
        case .notDelta: "it is not a delta CRL"
        case .conflict(let refusal): "\(refusal)"
        case .authorityUnreadable: "the stored CA certificate cannot be read"
        }
    }
}

extension RevocationListFile {
    /// How far an authority's clock may run ahead.
    private static let aheadSecondsMax: Int64 = 300

    /// The time that this takes grows with the file, so it must not run on a loop.
    package init(_ bytes: [UInt8], of authority: AuthorityRecord) throws(RevocationListRefusal) {
        guard let issuer = try? Certificate(der: authority.certificate) else { throw .authorityUnreadable }
        do throws(RevocationListError) {
            try self.init(RevocationListEncoding.derOrPEM(bytes), issuer: issuer)
        } catch {
            throw .unfit(error)
        }
    }

    /// Throws unless the newest CRLs of the file may be put into the log.
    ///
    /// - Parameter now: Unix seconds.
    package func check(at now: Int64) throws(RevocationListRefusal) {
        for case let list? in [completeLists.first, deltas.first] {
            guard list.thisUpdateAt <= now + Self.aheadSecondsMax else { throw .thisUpdateAhead(list.thisUpdateAt) }
            guard list.serials.count <= StateLimits.revokedSerialsMax else { throw .tooManyEntries }
        }
        guard let list: RevocationList = completeLists.first else { return }
        guard list.nextUpdateAt > now else { throw .nextUpdatePassed(list.nextUpdateAt) }
    }
}
