import Bodies
import EventLoop
import Intake
import JOSE
import Tokens

/// Divides the candidates of a leak among requests, and keeps the requests that contain a secret.
struct LeakBatches {
    typealias Request = Body<RevokeRequestFields>

    /// Below the limit of a request body.
    static let bytesMax: Int = 900_000

    let remote: Remote
    /// The request with its options.
    let base: Request

    func requests(for leak: LeakedText) async throws(CommandFailure) -> RevocationInput.Requests {
        // The caller's own token comes last, because no request is authorized after its revocation.
        let candidates: [String] = leak.all
        let ordered: [String] = candidates.filter { $0 != remote.token } + candidates.filter { $0 == remote.token }
        let all: [Request] = Self.batches(of: ordered).map { batch in
            var request: Request = base
            request.secrets = batch
            return request
        }
        var warnings: [String] = Self.warnings(about: leak)
        guard all.count > 1 else { return RevocationInput.Requests(all: all, warnings: warnings) }

        var matching: [Request] = []
        var hasRemainder: Bool = false
        for request in all {
            if let plan: Body<RevokeResultFields> = try await remote.emptyPlan(of: request) {
                warnings += plan.warnings ?? []
                if plan.unrevokedCount != nil { hasRemainder = true }
            } else {
                matching.append(request)
            }
        }
        return RevocationInput.Requests(
            all: matching.isEmpty ? [all[all.count - 1]] : matching, warnings: warnings,
            unfinished: hasRemainder ? RevocationInput.remainder : nil)
    }

    /// Returns at least one batch.
    static func batches(of candidates: [String]) -> [[String]] {
        var batches: [[String]] = []
        var start: Int = 0
        var byteCount: Int = 0
        for position in candidates.indices {
            // Only PEM has characters that JSON escapes, namely its line breaks. Quotes and a comma are added to each string.
            let length: Int = candidates[position].utf8.count
            let encodedBytes: Int = length + length / 16 + 3
            if position - start == RevokeRequestFields.secretsMax || byteCount + encodedBytes > bytesMax {
                batches.append(Array(candidates[start..<position]))
                start = position
                byteCount = 0
            }
            byteCount += encodedBytes
        }
        return batches + [Array(candidates[start...])]
    }

    private static let namedJWTsMax: Int = 20

    private static func unexpiredCutJWTs(in leak: LeakedText) -> [JSON] {
        leak.cutJWTs.filter { ($0["exp"]?.integerValue ?? .max) > WallClock.nowSeconds() }
    }

    /// One for each part of the leak that no member can look up.
    static func warnings(about leak: LeakedText) -> [String] {
        var warnings: [String] = []
        if !leak.isComplete {
            warnings.append("Parts of the input have too many nested encodings, and could not be searched.")
        }
        if leak.hasUnreadableKey {
            warnings.append("A private key in the input could not be read. Revoke its certificate by name or by file.")
        }
        let cut: [JSON] = unexpiredCutJWTs(in: leak)
        warnings += cut.prefix(namedJWTsMax).map { claims in
            let subject: String = claims["sub"]?.stringValue.map { " of \(QuotedText.quoted($0))" } ?? ""
            let fact: String = "A JWT\(subject) in the input is cut short or split, so it could not be verified."
            guard let id: String = claims["jti"]?.stringValue else {
                return fact + " Pass the whole token, or revoke its subject."
            }
            return fact
                + " If this cluster issued it, run `\(Remedy.revoke(id, kind: .token, options: ["--unseen"]).command)`."
        }
        if cut.count > namedJWTsMax { warnings.append("The input has \(cut.count - namedJWTsMax) more such JWTs.") }
        return warnings
    }
}
