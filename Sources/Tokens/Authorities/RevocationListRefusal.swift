internal import Notation
package import TrustStore

/// Why a CRL that its CA signed is not imported.
package enum RevocationListRefusal: Error, Equatable, Sendable, CustomStringConvertible {
    case thisUpdateAhead(Int64)
    case nextUpdatePassed(Int64)
    case older(RevocationListContents, than: RevocationListContents)
    case deltaNeedsBase(number: String)
    case deltaHasOtherScope
    /// The CA has published a newer CRL or delta CRL.
    case deltaOutdated
    case tooManyEntries
    case tooManyScopes
    case removalsNeed(RevocationListContents)
    case scopesNeedFeatureLevel
    case removalsNeedFeatureLevel

    package var description: String {
        switch self {
        case .thisUpdateAhead(let time): "its thisUpdate, \(RFC3339.text(time)), is in the future"
        case .nextUpdatePassed(let time): "its nextUpdate, \(RFC3339.text(time)), has passed"
        case .older(let list, let current):
            "it is older than the current one: it has \(Self.version(of: list)), but the current CRL has \(Self.version(of: current))"
        case .deltaNeedsBase(let number):
            "the delta CRL needs the CA's complete CRL with number \(number) (hexadecimal) or later"
        case .deltaHasOtherScope: "the delta CRL has a different issuing distribution point than the complete CRL"
        case .deltaOutdated: "the delta CRL is older than the current CRL"
        case .tooManyScopes:
            "the CA would have more than \(MergedCRLs.countMax) CRLs; to drop those that it no longer publishes, import the others with --moved"
        case .tooManyEntries:
            "the CA would have more than \(StateLimits.revokedSerialsMax) revocations, including those of its earlier CRLs; "
                + "to drop those, run `credence authority import-crl --accept-removals FILE`"
        case .removalsNeed(let crl):
            "to accept removals, pass every current CRL of the CA together, including the one for "
                + "\(AuthorityWords.scope(of: [crl]))\(crl.delta == nil ? "" : " and its delta CRL"); if the CA no longer publishes that one, replace it with --moved"
        case .removalsNeedFeatureLevel:
            "the revocations that this CA's earlier CRLs have left can be undone only at feature level 9; finish the upgrade first"
        case .scopesNeedFeatureLevel:
            "a CRL that covers other certificates than the current one needs feature level 9; if the CA no longer publishes that one, pass --moved"
        }
    }

    private static func version(of list: RevocationListContents) -> String {
        "number \(list.number ?? "none") (hexadecimal) and thisUpdate \(RFC3339.text(list.thisUpdateAt))"
    }
}
