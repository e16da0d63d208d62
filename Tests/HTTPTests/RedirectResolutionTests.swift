import HTTP
import Testing

@Suite("Resolving the Location of a redirect")
struct RedirectResolutionTests {
    @Test(
        "a reference is resolved as RFC 3986 §5.2 specifies",
        arguments: [
            ("../new/ca.crl", "https://ca.example/pki/new/ca.crl"), ("./ca.crl", "https://ca.example/pki/old/ca.crl"),
            ("../../../../ca.crl", "https://ca.example/ca.crl"), ("..", "https://ca.example/pki/"),
            ("/a/./b/../c", "https://ca.example/a/c"), ("/a//../b", "https://ca.example/a/b"),
            ("/..a/b../%2E%2E", "https://ca.example/..a/b../%2E%2E"), ("/a?b=/../c", "https://ca.example/a?b=/../c"),
            ("/ca.crl#top?x", "https://ca.example/ca.crl"), ("#a:b", "https://ca.example/pki/old/list?v=1"),
            ("", "https://ca.example/pki/old/list?v=1"), ("?", "https://ca.example/pki/old/list?"),
            ("a/b:c", "https://ca.example/pki/old/a/b:c"), ("//cdn.example/a/../b", "https://cdn.example/b"),
            ("HTTP://cdn.example:/a#b", "http://cdn.example/a"), ("//cdn.example#b", "https://cdn.example"),
            ("/My%20CA x.crl", "https://ca.example/My%20CA%20x.crl"),
            ("https://a.example/%2B[", "https://a.example/%2B["),
            ("//[::1]:8443?a", "https://[::1]:8443?a"), ("http:/.//cdn.example/", "http:/.//cdn.example/"),
        ])
    func example(reference: String, expected: String) throws {
        #expect(try WebURL("https://ca.example/pki/old/list?v=1").absolute(reference) == expected)
    }

    /// Rewrites the leftmost dot segment until none is left.
    private func simplified(_ path: String) -> String {
        guard let dots = path.firstMatch(of: /\/(\.\.?)(\/|$)/) else { return path }
        var head: Substring = path[..<dots.range.lowerBound]
        if dots.1 == ".." { head = head[..<(head.lastIndex(of: "/") ?? head.startIndex)] }
        return simplified(head + "/" + path[dots.range.upperBound...])
    }

    @Test("a random path stays on the server, and agrees with a model that rewrites text", arguments: 0..<10)
    func anyPath(seed: Int) throws {
        var dice = Dice(seed: UInt64(seed))
        func pick(_ choices: String...) -> String { choices[dice.roll(choices.count)] }
        func segments() -> String {
            (0..<dice.roll(5)).map { _ in "/" + pick("a", "b", ".", "..", "...", "") }.joined()
        }
        for _ in 0..<100 {
            let directory: String = segments() + "/"
            let base = try WebURL("https://ca.example:8443" + directory + pick("", "list", "list?a=/b"))
            let start: String = pick("", "/", "//ca.example:8443/", "Https://ca.example:8443/")
            let path: String = pick("c", ".", "..") + segments()
            let query: String = pick("", "?", "?d=/../e")
            let reference: String = start + path + query + pick("", "#", "#f/../g?h")
            let expected: String = simplified((start.isEmpty ? directory : "/") + path) + query
            #expect(base.absolute(reference) == "https://ca.example:8443" + expected, "\(reference) at \(base)")
        }
    }
}
