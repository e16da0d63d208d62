import Cluster
import Health
import Tokens

/// The replicated certificates and keys that this member's libraries reject.
struct UnusableValues {
    let descriptions: [String]

    init(_ exchange: Exchange) {
        let certificate: [String] =
            exchange.member.serverCertificateProblem.map { ["the server certificate (\($0))"] } ?? []
        // A joining member cannot decrypt the keys of older states.
        descriptions =
            certificate + (exchange.member.isBeforeItsJoin(exchange.view) ? [] : exchange.view.tokens.unusableKeys)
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
