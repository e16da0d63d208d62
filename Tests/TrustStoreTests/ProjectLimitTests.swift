import Testing
import TrustStore

@Suite("The projects of a certificate or a CA")
struct ProjectLimitTests {
    /// Each letter is a project, and nil is no restriction.
    private static func limit(_ letters: String?) -> ProjectLimit {
        ProjectLimit(isRestricted: letters != nil, projects: (letters ?? "ignored").map(String.init))
    }

    @Test(
        "a limit allows less if it is new, or lacks a project",
        arguments: [
            (nil, nil, false), (nil, "", true), (nil, "a", true), ("a", nil, false), ("", "", false),
            ("a", "ab", false),
            ("ab", "ba", false), ("ab", "a", true), ("a", "b", true),
        ] as [(String?, String?, Bool)])
    func allowsLess(old: String?, new: String?, isNarrower: Bool) {
        #expect(Self.limit(new).allowsLess(than: Self.limit(old)) == isNarrower)
    }

    @Test(
        "another copy loses only the projects that the change took away",
        arguments: [
            (["ab", "a", "abc"], "ac"), (["ab", "a", "ac"], nil), (["ab", "a", nil], "a"), ([nil, "a", "abc"], "a"),
            ([nil, "a", nil], "a"), (["a", "ab", nil], nil), (["a", nil, "a"], nil), (["a", "b", "a"], ""),
        ] as [([String?], String?)])
    func narrowed(oldNewKept: [String?], remaining: String?) {
        let limits = oldNewKept.map(Self.limit)
        #expect(limits[2].narrowed(from: limits[0], to: limits[1])?.joined() == remaining)
    }
}
