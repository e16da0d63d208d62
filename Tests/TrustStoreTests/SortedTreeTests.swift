import Notation
import Synchronization
import Testing

@testable import TrustStore

@Suite("The sorted tree")
struct SortedTreeTests {
    private final class Counter: Sendable {
        let comparisons = Atomic<Int>(0)
    }

    private struct Counted: Comparable, Sendable {
        let value: Int
        let counter: Counter

        static func < (first: Counted, second: Counted) -> Bool {
            first.counter.comparisons.add(1, ordering: .relaxed)
            return first.value < second.value
        }

        static func == (first: Counted, second: Counted) -> Bool { first.value == second.value }
    }

    @Test("it behaves like a sorted set, and copies keep their contents", arguments: UInt64(0)..<3)
    func model(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        var tree = SortedTree<Int>()
        var model: Set<Int> = []
        var copies: [(tree: SortedTree<Int>, elements: [Int])] = []
        for round in 0..<6 {
            // Ascending insertions, random insertions, and removals that empty whole branches.
            let start: Int = Int.random(in: 0..<4_000, using: &random)
            for step in 0..<6_000 {
                let value: Int = round % 3 == 1 ? Int.random(in: -500..<12_000, using: &random) : start + step
                if round % 3 == 2 {
                    tree.remove(value)
                    model.remove(value)
                } else {
                    tree.insert(value)
                    model.insert(value)
                }
            }
            copies.append((tree, model.sorted()))
        }
        for (copy, elements) in copies {
            #expect(Array(copy.ascending()) == elements)
            #expect(Array(copy.descending()) == elements.reversed())
            for _ in 0..<10 {
                let edge: Int = Int.random(in: -600..<12_100, using: &random)
                #expect(
                    Array(copy.ascending { $0 > edge }.prefix(70)) == Array(elements.filter { $0 > edge }.prefix(70)))
                #expect(
                    Array(copy.descending { $0 < edge }.prefix(70))
                        == elements.filter { $0 < edge }.suffix(70).reversed())
            }
        }
        for value in model.sorted().shuffled(using: &random) { tree.remove(value) }
        #expect(tree.isEmpty && Array(tree.ascending()).isEmpty)
        tree.insert(1)
        #expect(Array(tree.descending()) == [1])
    }

    @Test("a page and a change need few comparisons among 100,000 elements")
    func work() {
        let counter = Counter()
        var tree = SortedTree<Counted>()
        for value in 0..<100_000 { tree.insert(Counted(value: 2 * value, counter: counter)) }
        let middle = Counted(value: 100_001, counter: counter)
        counter.comparisons.store(0, ordering: .relaxed)
        tree.insert(middle)
        tree.remove(middle)
        let page: [Int] = tree.ascending { middle < $0 }.prefix(100).map(\.value)
        let comparisons: Int = counter.comparisons.load(ordering: .relaxed)
        #expect(page == Array(stride(from: 100_002, through: 100_200, by: 2)))
        #expect(comparisons < 150)
    }
}
