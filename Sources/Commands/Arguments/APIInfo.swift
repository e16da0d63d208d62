import Intake

/// `TOKEN:MULTIADDR` in one variable, as Forest and Lotus have it: a member and the token for it, which belong together.
struct APIInfo: Equatable {
    static let variable = "CREDENCE_API_INFO"
    static let forestVariable: String = "FULLNODE_API_INFO"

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

    /// Empty if neither variable applies. Forest's variable often belongs to a node on the same machine, so it applies only if
    /// nothing else selects a member.
    static func fromEnvironment() throws(CommandFailure) -> [APIInfo] {
        if let text = Terminal.environment(variable) { return try list(parsing: text) }
        guard let text = Terminal.environment(forestVariable), Terminal.environment("CREDENCE_DATA") == nil,
            !DataDirectory.holdsMember(DataDirectory.choose(nil))
        else { return [] }
        return try list(parsing: text, of: forestVariable)
    }

    var text: String { (token ?? "") + ":" + address.description }
}

/// Which member a command talks to, in text, and the token that came with it, if one did.
struct Destination: Equatable {
    let address: String
    let token: String?

    /// - Parameters:
    ///   - address: of the option, or of `CREDENCE_ADDRESS`.
    ///   - info: counts when neither says where to, nor a data directory: its token is for its own address and for no other.
    init(address: String?, data: String?, info: APIInfo?, socket: (String?) -> String) {
        if let address {
            self.init(address: address, token: nil)
        } else if data == nil, let info {
            self.init(address: info.address.authority, token: info.token)
        } else {
            self.init(address: "unix:" + socket(data), token: nil)
        }
    }

    private init(address: String, token: String?) {
        self.address = address
        self.token = token
    }
}
