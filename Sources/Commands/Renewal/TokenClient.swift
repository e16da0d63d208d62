import JOSE

/// An OAuth client's credentials. A client with a certificate has its fingerprint as its ID, and no secret.
struct TokenClient: Equatable {
    let id: String
    let secret: String?
}

extension TokenClient {
    /// Reads the table or JSON output of `credence client create`, or a bare secret.
    init(secretFile text: String, id givenID: String?) throws(CommandFailure) {
        let json = try? JSON(parsing: text)
        let words = text.split(whereSeparator: \.isWhitespace)
        func value(_ name: String) -> String? {
            if let value = json?[name]?.stringValue { return value }
            guard let assignment = words.first(where: { $0.hasPrefix(name + "=") }) else { return nil }
            return String(assignment.dropFirst(name.count + 1))
        }
        let bareSecret = words.count == 1 ? String(words[0]) : nil
        guard let secret = value("client_secret") ?? bareSecret, !secret.isEmpty else {
            throw .usage("--secret-file must contain the output of `credence client create`, or only the client secret")
        }
        guard let id = givenID ?? value("client_id") else {
            throw .usage("--secret-file does not contain a client ID; pass --client-id")
        }
        self.init(id: id, secret: secret)
    }
}
