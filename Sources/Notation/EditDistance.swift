/// The number of insertions, deletions, substitutions and swaps of adjacent letters that turn one word into another
/// (the restricted Damerau-Levenshtein distance).
package enum EditDistance {
    /// The largest distance that still counts as a typing error. A short word with several errors is a different word.
    package static func tolerated(_ word: String) -> Int {
        switch word.count {
        case ...3: 1
        case ...8: 2
        default: 3
        }
    }

    /// The words are typed by hand, so longer ones are not compared.
    package static let lengthMax: Int = 64

    /// Compares UTF-8 bytes. Returns `Int.max` if a word is longer than `lengthMax`.
    package static func between(_ first: String, _ second: String) -> Int {
        let source = Array(first.utf8)
        let target = Array(second.utf8)
        guard source.count <= lengthMax, target.count <= lengthMax else { return .max }
        // Each row belongs to a prefix of `source`, and holds its distance from every prefix of `target`.
        var rowBeforePrevious: [Int] = []
        var previousRow = Array(0...target.count)
        for i in source.indices {
            var row = [i + 1]
            for j in target.indices {
                let deletion: Int = previousRow[j + 1] + 1
                let insertion: Int = row[j] + 1
                let substitution: Int = previousRow[j] + (source[i] == target[j] ? 0 : 1)
                var cost: Int = min(deletion, insertion, substitution)
                let isSwapped: Bool = i > 0 && j > 0 && source[i] == target[j - 1] && source[i - 1] == target[j]
                if isSwapped { cost = min(cost, rowBeforePrevious[j - 1] + 1) }
                row.append(cost)
            }
            rowBeforePrevious = previousRow
            previousRow = row
        }
        return previousRow[target.count]
    }
}
