/// Searches a text, and every text that decoding a part of it yields.
struct LeakSearch {
    private struct Layer {
        let bytes: ArraySlice<UInt8>
        /// The number of decodings that led to this text.
        let depth: Int
    }

    /// A shorter word cannot have enough random bits.
    static let wordBytesMin: Int = 16
    static let depthMax: Int = 16
    /// All layers together may be this many times as large as the input, plus `decodedBytesAllowance`.
    private static let decodedBytesFactor: Int = 32
    private static let decodedBytesAllowance: Int = 4 << 20

    /// The substrings that have one of Credence's formats.
    private(set) var secrets: Set<ArraySlice<UInt8>> = []
    /// The words that could be imported API keys.
    private(set) var words: Set<ArraySlice<UInt8>> = []
    private(set) var pem = LeakedPEM()
    private(set) var isComplete: Bool = true

    /// The JWTs that end too early in their line. They may continue on the next one.
    private var jwtStarts: Set<ArraySlice<UInt8>> = []
    private var layers: [Layer]
    private var bytesLeft: Int
    private var seenLayers: Set<ArraySlice<UInt8>> = []
    private var seenLines: Set<ArraySlice<UInt8>> = []
    private var seenWords: Set<ArraySlice<UInt8>> = []

    /// - Parameter inputs: Different readings of one input.
    init(_ inputs: [[UInt8]]) {
        layers = inputs.map { Layer(bytes: $0[...], depth: 0) }
        bytesLeft = Self.decodedBytesFactor * inputs.map(\.count).reduce(0, +) + Self.decodedBytesAllowance
    }

    /// The least encoded layers come first, so that a search that stops early has covered the likeliest places.
    mutating func run() {
        while !layers.isEmpty {
            for layer in exchange(&layers, with: []) { search(layer) }
        }
    }

    /// The beginnings of JWTs that no whole secret continues.
    var cutJWTs: [ArraySlice<UInt8>] {
        guard !jwtStarts.isEmpty else { return [] }
        var cut: [ArraySlice<UInt8>] = []
        // If any secret continues a text, the first one after it in sorted order does.
        var following: ArraySlice<UInt8> = []
        for text in jwtStarts.union(secrets).sorted(by: { $1.lexicographicallyPrecedes($0) }) {
            if secrets.contains(text) { following = text }
            if !following.starts(with: text) { cut.append(text) }
        }
        return cut
    }

    private mutating func search(_ layer: Layer) {
        pem.read(layer.bytes)
        secrets.formUnion(APIKeyText.divided(in: layer.bytes))
        let wrapped = WrappedLines(layer.bytes)
        for line in wrapped.lines {
            searchWords(of: line, depth: layer.depth)
            jwtStarts.formUnion(SecretFormats.cutJWTs(in: line))
        }
        // The lines were searched as they are, because a secret can contain what looks like an escape.
        for passage in Self.unescapedPassages(of: wrapped.lines) { add(passage, depth: layer.depth + 1) }

        for line in wrapped.lines { addAsForm(line, depth: layer.depth + 1) }

        searchJoinedLines(wrapped, of: layer)
        if wrapped.mayBeMail { searchJoinedLines(wrapped.asMail, of: layer) }
    }

    private mutating func searchJoinedLines(_ wrapped: WrappedLines, of layer: Layer) {
        for word in wrapped.wordsJoinedPastPrefixes where !seenWords.contains(word) {
            searchFormats(in: word, depth: layer.depth)
        }
        for line in wrapped.joinedWords + wrapped.unfoldedLines where seenLines.insert(line).inserted {
            pem.read(line)
            searchWords(of: line, depth: layer.depth)
            if let plain: [UInt8] = TextEscapes.reversed(in: line) { add(plain[...], depth: layer.depth + 1) }
            addAsForm(line, depth: layer.depth + 1)
        }
    }

    /// An HTML form encodes a space as `+`, which elsewhere is a digit of base64.
    private mutating func addAsForm(_ line: ArraySlice<UInt8>, depth: Int) {
        guard line.contains(UInt8(ascii: "%")), line.contains(UInt8(ascii: "+")) else { return }
        let spaced: [UInt8] = line.map { $0 == UInt8(ascii: "+") ? UInt8(ascii: " ") : $0 }
        if let plain: [UInt8] = TextEscapes.reversed(in: spaced[...]) { add(plain[...], depth: depth) }
    }

    /// Each run of lines with escapes, decoded. It has the lines before and after it, because a word may be wrapped.
    private static func unescapedPassages(of lines: [ArraySlice<UInt8>]) -> [ArraySlice<UInt8>] {
        let plainLines: [[UInt8]?] = lines.map(TextEscapes.reversed)
        let runs = plainLines.indices.split { plainLines[$0] == nil }
        return runs.map { run in
            let positions = (run.lowerBound - 1..<run.upperBound + 1).clamped(to: lines.indices)
            let passage: [ArraySlice<UInt8>] = positions.map { plainLines[$0]?[...] ?? lines[$0] }
            return ArraySlice(passage.joined(separator: [UInt8(ascii: "\n")]))
        }
    }

    private mutating func searchWords(of line: ArraySlice<UInt8>, depth: Int) {
        for word in ByteClass.visible.runs(in: line, lengthMin: Self.wordBytesMin) {
            guard seenWords.insert(word).inserted else { continue }
            searchFormats(in: word, depth: depth)
            LeakedWords.collect(from: word, into: &words)
            words.formUnion(APIKeyText.tails(in: word))
        }
    }

    private mutating func searchFormats(in word: ArraySlice<UInt8>, depth: Int) {
        let tokens: [ArraySlice<UInt8>] = SecretFormats.jwts(in: word)
        secrets.formUnion(tokens)
        secrets.formUnion(APIKeyText.embedded(in: word))
        secrets.formUnion(SecretFormats.randomSecrets(in: word))

        // The parts of a JWT are not secrets.
        let periods = Set<Int>(tokens.flatMap { $0.positions(of: ".") })
        for run in EmbeddedBase64.runs(in: word) where !periods.contains(run.endIndex) {
            pem.read(base64: run)
            for text in EmbeddedBase64.texts(in: run) { add(text, depth: depth + 1) }
        }
    }

    private mutating func add(_ bytes: ArraySlice<UInt8>, depth: Int) {
        guard bytes.count >= Self.wordBytesMin, seenLayers.insert(bytes).inserted else { return }
        guard depth <= Self.depthMax, bytes.count <= bytesLeft else {
            isComplete = false
            return
        }
        bytesLeft -= bytes.count
        layers.append(Layer(bytes: bytes, depth: depth))
    }
}
