import JOSE
import Notation

/// What `trust renew` and `token renew` report.
struct RenewalOutcome {
    let path: String
    var isRenewed: Bool
    let expiresAt: Int64
    let dueAt: Int64

    func show(as format: OutputFormat) {
        let expiry = RFC3339.text(expiresAt)
        let due = RFC3339.text(dueAt)
        let json: JSON = ["renewed": .bool(isRenewed), "expires_at": .string(expiry), "renew_at": .string(due)]
        if let text = format.text(of: json) { return Terminal.out(text) }
        Terminal.error(
            isRenewed ? "renewed \(path); it expires at \(expiry)" : "\(path) is not due for renewal until \(due)")
    }
}
