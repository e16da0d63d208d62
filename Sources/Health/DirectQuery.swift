package import JOSE

/// What the CLI found at a member's address. No member can report this, because it depends on the caller's network.
package struct DirectQuery: Sendable {
    package enum Result: Sendable {
        /// The member itself returned its status.
        case status(JSON)
        /// The member itself responded. The caller cannot create the token that is needed to get its status.
        case identified
        /// Another member or another server responded. The text says which.
        case otherResponder(String)
        /// The request for the status failed.
        case failed(reason: String)
        /// The caller cannot create a token, and could not identify the member without one.
        case inconclusive(reason: String)
    }

    package let name: String
    package let result: Result

    package init(name: String, result: Result) {
        self.name = name
        self.result = result
    }

    /// Why the member was not found at its address. Nil if it was.
    var problem: String? {
        switch result {
        case .status, .identified: nil
        case .otherResponder(let text), .failed(let text), .inconclusive(let text): text
        }
    }
}
