/// How many letters must be added, left out, changed, or swapped with their neighbour (Damerau, restricted).
package enum EditDistance {
    /// A word of three letters with two wrong ones is another word.
    package static func tolerated(_ word: String) -> Int { word.count <= 3 ? 1 : word.count <= 8 ? 2 : 3 }

    /// Words are typed by hand; longer ones are not compared.
    package static let lengthMax = 64

    package static func between(_ first: String, _ second: String) -> Int {
        let a = Array(first.utf8)
        let b = Array(second.utf8)
        guard a.count <= lengthMax, b.count <= lengthMax else { return .max }
        var before: [Int] = []
        var last = Array(0...b.count)
        for i in a.indices {
            var row = [i + 1]
            for j in b.indices {
                var cost = min(last[j + 1] + 1, row[j] + 1, last[j] + (a[i] == b[j] ? 0 : 1))
                if i > 0, j > 0, a[i] == b[j - 1], a[i - 1] == b[j] { cost = min(cost, before[j - 1] + 1) }
                row.append(cost)
            }
            before = last
            last = row
        }
        return last[b.count]
    }
}
