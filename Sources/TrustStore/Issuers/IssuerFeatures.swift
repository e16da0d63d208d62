/// The support for external issuers that version 0.3.0 added.
///
/// All members must accept the same tokens. Anything that accepts more tokens than version 0.2.0 therefore waits for
/// this feature level.
package enum IssuerFeatures {
    package static func areEnabled(in state: TrustState) -> Bool { state.supports(.issuerExtensions) }

    /// The feature level that a change with these CA certificates needs. Version 0.2.0 decodes no more of them than a
    /// certificate chain has.
    static func level(ofAuthorities authorities: [[UInt8]]?) -> Int64 {
        guard let authorities, authorities.count > StateLimits.chainCountMax else { return 1 }
        return Feature.issuerExtensions.level
    }
}
