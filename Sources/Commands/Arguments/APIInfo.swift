import Intake

/// `TOKEN:MULTIADDR` in one variable, as Forest and Lotus have it: a member and the token for it, which belong together.
struct APIInfo: Equatable {
    static let variable = "CREDENCE_API_INFO"

    /// Nil when there is only an address.
    let token: String?
    let address: Multiaddr

    init(token: String?, address: Multiaddr) {
        self.token = token
        self.address = address
    }

    /// What was wrong is said without the text: a token stands in it.
    init(parsing text: String) throws(Multiaddr.Failure) {
        if let separator = text.firstRange(of: "://") {
            let parts = text[..<separator.lowerBound].split(separator: ":")
            guard parts.count <= 2, let scheme = parts.last else { throw .badURL }
            self.init(token: parts.dropLast().first.map(String.init), address: try Multiaddr(scheme: scheme, rest: text[separator.upperBound...]))
            return
        }
        // Neither a token nor the colon before an address has a slash in it, and an IPv6 address has colons.
        guard let slash = text.firstIndex(of: "/") else { throw .noLeadingSlash }
        let before = text[..<slash]
        guard before.isEmpty || before.last == ":" else { throw .noLeadingSlash }
        let token = String(before.dropLast())
        self.init(token: token.isEmpty ? nil : token, address: try Multiaddr(parsing: String(text[slash...])))
    }

    static let entriesMax = 64

    /// Parses one entry, or several separated by commas as in Lotus.
    static func list(parsing text: String, of variable: String = variable) throws(CommandFailure) -> [APIInfo] {
        let entries = text.split(separator: ",").map { PlainText.trimmed($0) }.filter { !$0.isEmpty }
        guard (1...entriesMax).contains(entries.count) else { throw .usage("\(variable) must have 1 to \(entriesMax) entries") }
        var list: [APIInfo] = []
        for entry in entries {
            do throws(Multiaddr.Failure) {
                list.append(try APIInfo(parsing: entry))
            } catch {
                let place = entries.count == 1 ? variable : "entry \(list.count + 1) of \(variable)"
                throw .usage("\(place) must have the format TOKEN:MULTIADDR or TOKEN:URL: \(error)")
            }
        }
        return list
    }

    var text: String { (token ?? "") + ":" + address.description }
}
