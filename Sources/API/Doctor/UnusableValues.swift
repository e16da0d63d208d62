import Cluster
import Health
import Tokens

/// The replicated certificates and keys that this member's libraries reject.
struct UnusableValues {
    let descriptions: [String]

    init(_ exchange: Exchange) {
        var descriptions: [String] = []
        if let problem = exchange.member.serverCertificateProblem {
            descriptions.append("the server certificate (\(problem))")
        }
        // A joining member cannot decrypt the keys of older states.
        if !exchange.member.isBeforeItsJoin(exchange.view) { descriptions += exchange.view.tokens.unusableKeys }
        self.descriptions = descriptions
    }

    var findings: [Finding] {
        descriptions.map {
            Finding(
                check: StateCheck.libraries, outcome: .failure, detail: "this member cannot load \($0)",
                advice:
                    "replace it, or give this machine the same OpenSSL version and policy as the others (credence version --libraries)",
                alarm: "a-member-cannot-load-a-key")
        }
    }
}
