import Crypto
import Notation

/// Collects the certificates and private keys of a leak. A block may be indented or escaped, and a log may have put
/// other text on each of its lines. A damaged block does not hide the others.
struct LeakedPEM {
    private static let beginMarker: String = "-----BEGIN "
    private static let dashes: String = "-----"
    private static let labelBytesMax: Int = 40
    /// Enough for the largest key, with a long prefix on each line.
    private static let bodyBytesMax: Int = 64 << 10
    /// A text counts as part of a key if it shares this many consecutive characters with the key's base64.
    private static let fragmentLength: Int = 12
    /// 256 bits in base64.
    private static let privatePartLengthMin: Int = 43
    /// An encoded digest has the structure of an encrypted key, but even that of SHA-512 is shorter than any such key.
    private static let digestInfoBytesMax: Int = 83

    private var certificates: [Certificate] = []
    private var keys: [PublicKey] = []
    private var seenBodies: Set<ArraySlice<UInt8>> = []
    private var seenDER: Set<[UInt8]> = []
    private var hasKeyMarker: Bool = false
    private var hasUnsupportedKey: Bool = false
    /// The complete bodies of private keys that could not be read in that form.
    private var unreadBodies: [ArraySlice<UInt8>] = []
    /// All fragments of the private keys.
    private var secretFragments: Set<ArraySlice<UInt8>> = []
    /// The fragments of the second half of each key that was read. Keys of one type begin alike.
    private var distinctiveFragments: Set<ArraySlice<UInt8>> = []

    mutating func read(_ text: ArraySlice<UInt8>) {
        let starts: [Int] = text.positions(of: Self.beginMarker)
        for (start, end) in zip(starts, starts.dropFirst() + [text.endIndex]) {
            read(block: text[start..<end].dropFirst(Self.beginMarker.utf8.count).prefix(Self.bodyBytesMax))
        }
        if !text.positions(of: "kty").isEmpty, Self.objects(in: text).contains(where: Self.isPrivateJWK) {
            hasUnsupportedKey = true
        }
    }

    /// The text between each pair of braces, without that of the pairs inside it.
    private static func objects(in text: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        var closed: [ArraySlice<UInt8>] = []
        var open: [ArraySlice<UInt8>] = [[]]
        for byte in text {
            switch byte {
            case UInt8(ascii: "{"): open.append([])
            case UInt8(ascii: "}") where open.count > 1: closed.append(open.removeLast())
            default: open[open.count - 1].append(byte)
            }
        }
        return closed + open
    }

    /// The member `d` of a JWK is its private part (RFC 7518, section 6). Python prints it with single quotes.
    private static func isPrivateJWK(_ object: ArraySlice<UInt8>) -> Bool {
        guard !object.positions(of: "kty").isEmpty else { return false }
        return (object.positions(of: #""d""#) + object.positions(of: "'d'")).contains { start in
            let value: ArraySlice<UInt8> = object[start...].dropFirst(3).drop { #" :"'"#.utf8.contains($0) }
            return value.prefix(privatePartLengthMin).count(where: ByteClass.base64.contains) == privatePartLengthMin
        }
    }

    /// Reads a private key that is base64 of DER on one line, as in an environment variable.
    mutating func read(base64 digits: ArraySlice<UInt8>) {
        // This is how the tag of a DER sequence begins.
        guard digits.first == UInt8(ascii: "M"), digits.count > Self.privatePartLengthMin else { return }
        let der: [UInt8] = EmbeddedBase64.decode(digits)
        if Self.hasKeyBag(der) { hasUnsupportedKey = true }
        guard let block: PEM.Block = PrivateKey.block(ofDER: der) else { return }
        let isDigest: Bool = PrivateKey.isEncrypted(block) && block.bytes.count <= Self.digestInfoBytesMax
        guard !isDigest, !add(digits, label: block.label, isKey: true) else { return }
        hasKeyMarker = true
        unreadBodies.append(digits)
    }

    /// A PKCS #12 file has a key if it has the object identifier of a plain or encrypted key bag (RFC 7292, appendix D).
    private static func hasKeyBag(_ der: [UInt8]) -> Bool {
        let bagTypes: [UInt8] = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 12, 10, 1]
        return der.contains(bagTypes + [1]) || der.contains(bagTypes + [2])
    }

    var publicKeys: [String] { Set(keys.map { PEM.encode(label: "PUBLIC KEY", $0.spki) }).sorted() }

    /// A key that another layer of the text had in a readable form does not count.
    var hasUnreadableKey: Bool {
        guard !hasUnsupportedKey else { return true }
        guard !keys.isEmpty else { return hasKeyMarker }
        return unreadBodies.contains { !Self.overlaps($0, distinctiveFragments) }
    }

    /// The certificates of the private keys.
    ///
    /// - Parameter isPEMFile: Whether the text begins with a block. If it has no readable key, it then stands for all of
    ///   its client certificates.
    func compromisedCertificates(isPEMFile: Bool) -> [String] {
        guard isPEMFile, keys.isEmpty else {
            let leakedKeys = Set<[UInt8]>(keys.map(\.spki))
            return certificates.filter { leakedKeys.contains($0.subjectPublicKeyInfo) }.map(\.pem)
        }
        // A self-signed client certificate is often marked as a CA.
        return certificates.filter { !$0.isAuthority || certificates.count == 1 }.map(\.pem)
    }

    /// The certificates that are neither compromised, nor only the issuer of another one in the text.
    func certificates(besides compromised: Set<String>) -> [Certificate] {
        let issuers = Set<String>(certificates.filter { $0.issuerText != $0.subjectText }.map(\.issuerText))
        return certificates.filter { certificate in
            let isInChain: Bool = certificate.isAuthority && issuers.contains(certificate.subjectText)
            return !isInChain && !compromised.contains(certificate.pem)
        }
    }

    /// Whether the word has a part of a private key, either as it is or in base64.
    func isPartOfPrivateKey(_ word: ArraySlice<UInt8>) -> Bool {
        guard !secretFragments.isEmpty else { return false }
        let forms: [ArraySlice<UInt8>] = [word] + EmbeddedBase64.runs(in: word).flatMap(EmbeddedBase64.texts)
        return forms.contains { Self.overlaps($0, secretFragments) }
    }

    // MARK: Reading one block

    /// - Parameter block: The text from the label up to the next block.
    private mutating func read(block: ArraySlice<UInt8>) {
        guard let labelEnd: Int = block.prefix(Self.labelBytesMax).positions(of: Self.dashes).first else { return }
        let label = String(decoding: block[..<labelEnd], as: UTF8.self)
        let isKey: Bool = label.hasSuffix("PRIVATE KEY")
        guard isKey || label == "CERTIFICATE" else { return }
        let rest: ArraySlice<UInt8> = block[labelEnd...].dropFirst(Self.dashes.utf8.count)
        let body: ArraySlice<UInt8> = rest[..<(rest.positions(of: Self.dashes).first ?? rest.endIndex)]
        guard seenBodies.insert(body).inserted else { return }

        var form: ArraySlice<UInt8>? = body
        for _ in 0...LeakSearch.depthMax {
            guard let text = form else { break }
            for digits in Self.readings(of: text) where add(digits, label: label, isKey: isKey) { return }
            form = TextEscapes.reversed(in: text)?[...]
        }
        guard isKey else { return }
        hasKeyMarker = true
        if body.endIndex < rest.endIndex { unreadBodies.append(body) }
        // Only a body without other text is withheld, because that text could contain a secret.
        let lines: [ArraySlice<UInt8>] = ByteClass.visible.runs(in: body)
        let isPlain: Bool = lines.joined().allSatisfy {
            ByteClass.standardBase64.contains($0) || $0 == UInt8(ascii: "=")
        }
        if isPlain { secretFragments.formUnion(Self.fragments(of: ArraySlice(lines.joined()))) }
    }

    /// What the base64 of a body may be: all of its digits, those after the prefix that the line of the END marker has
    /// too, or from each line only the run at the place where the first line has its longest one.
    private static func readings(of body: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        let all = ArraySlice<UInt8>(body.filter(ByteClass.standardBase64.contains))
        let withMarkerLines = body.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let lines: ArraySlice<ArraySlice<UInt8>> = withMarkerLines.dropFirst().dropLast()
        let runsOfLines: [[ArraySlice<UInt8>]] = lines.map { ByteClass.standardBase64.runs(in: $0) }
        guard let first = runsOfLines.first, let place = first.indices.max(by: { first[$0].count < first[$1].count })
        else { return [all] }

        let prefixLength: Int = withMarkerLines.last?.count ?? 0
        let afterPrefix: [UInt8] = lines.flatMap { $0.dropFirst(prefixLength) }.filter(
            ByteClass.standardBase64.contains)
        return [all, afterPrefix[...], ArraySlice(runsOfLines.compactMap { $0.dropFirst(place).first }.joined())]
    }

    /// Returns false if the digits are not what the label says.
    private mutating func add(_ digits: ArraySlice<UInt8>, label: String, isKey: Bool) -> Bool {
        let der: [UInt8] = EmbeddedBase64.decode(digits)
        guard !seenDER.contains(der) else { return true }
        if isKey {
            guard let key = try? PrivateKey(PEM.Block(label: label, bytes: der)) else { return false }
            keys.append(key.publicKey)
            secretFragments.formUnion(Self.fragments(of: digits))
            distinctiveFragments.formUnion(Self.fragments(of: digits.suffix(digits.count / 2)))
        } else {
            guard let certificate = try? Certificate(der: der) else { return false }
            certificates.append(certificate)
        }
        seenDER.insert(der)
        return true
    }

    private static func fragments(of text: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        text.indices.dropLast(fragmentLength - 1).map { text[$0..<$0 + fragmentLength] }
    }

    private static func overlaps(_ text: ArraySlice<UInt8>, _ known: Set<ArraySlice<UInt8>>) -> Bool {
        text.indices.dropLast(fragmentLength - 1).contains { known.contains(text[$0..<$0 + fragmentLength]) }
    }
}
