internal import TrustStore

extension RevocationListImport.Omission: CustomStringConvertible {
    package var description: String {
        switch self {
        case .otherKind:
            "a CA cannot have a CRL for CA certificates beside another one, so some revocations are not enforced"
        case .neededForAuthorities:
            "it is the CRL for CA certificates, which the CAs below this one need; to use it instead, add moved=true (credence authority import-crl --moved)"
        }
    }
}

extension RevocationListImport.Refusal: CustomStringConvertible {
    package var description: String {
        switch self {
        case .delta(let refusal): refusal.description
        case .severalPartitions:
            "the file has several partitions of the CA's CRL, which are not supported; configure the CA to publish one complete CRL"
        case .otherPartition(let scope, let lostCount):
            "this CRL covers only \(scope), and would undo \(AuthorityWords.count(lostCount, "revocation")) of the current CRL. "
                + "Partitioned CRLs are not supported, so configure the CA to publish one complete CRL. "
                + "If the CA has only moved its CRL, import the file once with moved=true (credence authority import-crl --moved). "
                + "You can then set its new URL"
        case .otherKind(let isForAuthorities):
            "a CA can have only one CRL, and \(isForAuthorities ? "this one" : "the current one") covers only CA certificates. "
                + "Configure the CA to publish one complete CRL, or replace the CRL with moved=true (credence authority import-crl --moved)"
        case .lowerNumber(let number, let current):
            "the CRL is older than the current one by its number, \(number ?? "none") instead of \(current ?? "none") (hexadecimal), but newer by its time. "
                + "If the CA was restored from a backup, import the file once with restored=true (credence authority import-crl --restored), which keeps every revocation"
        case .olderThanListForAuthorities:
            "the CRL is older than the current one, which covers only CA certificates; have the CA sign a new CRL"
        case .firstListStopsClients:
            "the CRL covers only CA certificates, so clients without a CRL of their own issuer would be rejected. "
                + "To use it anyway, import the file once with moved=true (credence authority import-crl --moved)"
        case .tooManyEntries: "together with its delta CRL, it has more than \(StateLimits.revokedSerialsMax) entries"
        }
    }
}
