import Crypto
import Notation

/// A key with a name, which encodes its own certificates and CRLs. Ed25519 makes them the same in every run of a seed.
struct ModelSigner {
    var name: String
    let key: PrivateKey
    /// Set if the authority key identifier names the serial number of the CA's certificate.
    var namedSerial: UInt8?
    /// The issuer of that certificate, unless it is self-signed.
    var namedIssuer: String?
    /// Tools derive different key identifiers from one key.
    var keyIDLength = 20
    var writesAuthorityKeyID = true

    init(_ name: String, seed: UInt64 = 0) throws {
        self.name = name
        let secret = SHA256.hash(Array("\(name) \(seed)".utf8))
        key = try PrivateKey(pkcs8: SecretBytes(sequence(integer(0), ed25519, element(0x04, element(0x04, secret)))))
    }

    /// - Parameter partition: Selects the URL of a distribution point.
    func issue(
        to subject: ModelSigner, serial: Int, validity: ClosedRange<Int64>, isAuthority: Bool, partition: Int? = nil,
        pathLength: Int? = nil, isForServers: Bool = false
    ) throws -> Certificate {
        var extensions = field(14, element(0x04, subject.keyID)) + authorityKeyID
        if isAuthority {
            extensions += field(19, sequence(isTrue, pathLength.map(integer) ?? []), isCritical: true)
            extensions += field(15, element(0x03, [1, 0x06]), isCritical: true)
        }
        if isForServers { extensions += field(37, sequence(element(0x06, [0x2B, 6, 1, 5, 5, 7, 3, 1]))) }
        if let partition { extensions += field(31, sequence(point(partition))) }
        let content = sequence(
            element(0xA0, integer(2)), integer(serial), ed25519, distinguishedName,
            sequence(time(validity.lowerBound), time(validity.upperBound)), subject.distinguishedName,
            subject.key.publicKey.spki, element(0xA3, sequence(extensions)))
        return try Certificate(der: signed(content))
    }

    /// The tags of onlyContainsUserCerts and onlyContainsCACerts.
    enum Kind: UInt8 {
        case users = 0x81
        case authorities = 0x82
    }

    /// - Parameters:
    ///   - revoked: These are listed as superseded, unless they are in one of the other sets.
    ///   - base: Makes it a delta CRL for the CRL with this number.
    func list(
        number: Int?, validity: ClosedRange<Int64>, revoked: Set<Int> = [], compromised: Set<Int> = [],
        onHold: Set<Int> = [], partition: Int? = nil, base: Int? = nil, removed: Set<Int> = [],
        deltaURLs: [String] = [], only kind: Kind? = nil
    ) throws -> [UInt8] {
        // RFC 5280 §5.3.1: removeFromCRL, certificateHold, keyCompromise and superseded.
        let reasons: [(serials: Set<Int>, code: UInt8)] = [(removed, 8), (onHold, 6), (compromised, 1), (revoked, 4)]
        let entries = Set(reasons.flatMap(\.serials)).sorted().flatMap { serial in
            let reason = reasons.first { $0.serials.contains(serial) }?.code ?? 0
            return sequence(integer(serial), time(validity.lowerBound), sequence(field(21, element(0x0A, [reason]))))
        }
        var extensions = authorityKeyID
        if let number { extensions += field(20, integer(number)) }
        if let partition { extensions += field(28, point(partition), isCritical: true) }
        if let kind { extensions += field(28, sequence(element(kind.rawValue, [0xFF])), isCritical: true) }
        if let base { extensions += field(27, integer(base), isCritical: true) }
        if !deltaURLs.isEmpty { extensions += field(46, sequence(deltaURLs.flatMap(point(at:)))) }
        return try signed(
            sequence(
                integer(1), ed25519, distinguishedName, time(validity.lowerBound), time(validity.upperBound),
                entries.isEmpty ? [] : sequence(entries), element(0xA0, sequence(extensions))))
    }

    private var keyID: [UInt8] { Array(key.publicKey.spki.suffix(keyIDLength)) }
    private var authorityKeyID: [UInt8] {
        guard writesAuthorityKeyID else { return [] }
        let issuer = Self.distinguishedName(namedIssuer ?? name)
        let certificate = namedSerial.map { element(0xA1, element(0xA4, issuer)) + element(0x82, [$0]) }
        return field(35, sequence(element(0x80, keyID), certificate ?? []))
    }

    private var distinguishedName: [UInt8] { Self.distinguishedName(name) }

    private static func distinguishedName(_ name: String) -> [UInt8] {
        sequence(element(0x31, sequence(element(0x06, [0x55, 4, 3]), element(0x0C, Array(name.utf8)))))
    }

    private func signed(_ content: [UInt8]) throws -> [UInt8] {
        sequence(content, ed25519, element(0x03, [0] + (try key.sign(content, algorithm: .ed25519))))
    }
}

// MARK: DER, as RFC 5280 and RFC 8410 use it

private let ed25519 = sequence(element(0x06, [0x2B, 0x65, 0x70]))
private let isTrue = element(0x01, [0xFF])

private func element(_ tag: UInt8, _ content: [UInt8]) -> [UInt8] {
    if content.count < 0x80 { return [tag, UInt8(content.count)] + content }
    if content.count < 0x100 { return [tag, 0x81, UInt8(content.count)] + content }
    return [tag, 0x82, UInt8(content.count >> 8), UInt8(content.count & 0xFF)] + content
}

private func sequence(_ parts: [UInt8]...) -> [UInt8] { element(0x30, parts.reduce([], +)) }

/// A negative value stands for a number of 21 octets.
private func integer(_ value: Int) -> [UInt8] {
    if value < 0 { return element(0x02, [0] + Array(repeating: 0x80, count: 19) + [UInt8(-value)]) }
    return element(0x02, value < 0x80 ? [UInt8(value)] : [UInt8(value >> 8), UInt8(value & 0xFF)])
}

private func time(_ seconds: Int64) -> [UInt8] {
    element(0x17, Array((RFC3339.text(seconds).filter(\.isNumber).dropFirst(2) + "Z").utf8))
}

/// The extension with the OID 2.5.29.`id`.
private func field(_ id: UInt8, _ value: [UInt8], isCritical: Bool = false) -> [UInt8] {
    sequence(element(0x06, [0x55, 0x1D, id]), isCritical ? isTrue : [], element(0x04, value))
}

private func point(_ partition: Int) -> [UInt8] { point(at: "http://ca.example/\(partition).crl") }

private func point(at url: String) -> [UInt8] { sequence(element(0xA0, element(0xA0, element(0x86, Array(url.utf8))))) }
