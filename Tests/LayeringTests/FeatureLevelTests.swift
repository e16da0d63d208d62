import Testing

@Suite("Feature levels in the source")
struct FeatureLevelTests {
    /// The number in `featureLevelMin: Int64 = N`.
    private func floor() throws -> Int {
        let lines = try SourceTree.ofThisPackage.files(of: "TrustStore").flatMap(\.lines)
        return try #require(
            lines.compactMap { $0.firstMatch(of: #/featureLevelMin: Int64 = (\d+)/#) }.first.flatMap { Int($0.1) })
    }

    private func level(in line: Substring) -> Int? {
        guard line.contains("evel") else { return nil }
        return line.firstMatch(of: #/(?:[fF]eatureLevel|\blevel)\w* ?(?:[<>]=?|==|: \w+ =) (\d+)\b/#).flatMap {
            Int($0.1)
        }
    }

    @Test("only TrustStore asks for a level up to the floor")
    func gates() throws {
        let sources = SourceTree.ofThisPackage
        let floor = try floor()
        for file in try sources.targetFolders().subtracting(["TrustStore"]).flatMap(sources.files) {
            #expect(file.lines.filter { (1...floor).contains(level(in: $0) ?? 0) } == [], "\(file.name)")
        }
    }

    @Test(
        "a comparison with a level and a constant for one are recognized",
        arguments: [
            "if state.featureLevel >= 6 {", "report.featureLevel < 6", "static let retryFeatureLevel: Int64 = 6",
        ])
    func recognition(line: String) {
        #expect(level(in: line[...]) == 6)
    }
}
