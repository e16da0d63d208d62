import HTTPTypes
import JOSE
import Tokens

/// Revokes all matches of one request. A match that the cluster rejects does not prevent the revocation of the others.
struct RevocationRuns {
    /// The most credentials that an error names.
    private static let namedMax: Int = 10

    private(set) var completed: [RevocationRun] = []
    private var rejections: [(holder: Match, problem: Problem)] = []

    /// Throws immediately if the cluster is unavailable, because every further match would wait for the same timeout.
    init(_ revocations: [AccessRevocation], mode: RevocationRun.Mode, _ exchange: Exchange) async throws(Problem) {
        for revocation in revocations {
            do throws(Problem) {
                completed.append(try await RevocationRun.perform(revocation, mode: mode, exchange))
            } catch {
                guard mode == .part, error.status.kind == .clientError else { throw error }
                rejections.append((revocation.holder, error))
            }
        }
    }

    /// The error that says what was revoked and what was not. Nil if nothing in the input was left out.
    ///
    /// - Parameter omission: Why a part of the input has no match.
    func failure(besides omission: Problem?) -> Problem? {
        guard var problem: Problem = rejections.first?.problem ?? omission else { return nil }
        guard !completed.isEmpty else { return problem }
        let revoked: [Match] = completed.filter(\.after.isEnforced).map(\.revocation.holder)
        let unfinished: [Match] = completed.filter { !$0.after.isEnforced }.map(\.revocation.holder)
        let remaining: [Match] = rejections.map(\.holder) + unfinished
        if let omission, !rejections.isEmpty { problem.message += ". In addition, \(omission.message)" }
        if !remaining.isEmpty { problem.message += ". Not revoked: \(Self.list(remaining))" }
        if !revoked.isEmpty { problem.message += ". Revoked: \(Self.list(revoked))" }
        // Otherwise, the handler would repeat the request after it has caught up.
        problem.isNewest = true
        return problem
    }

    static func list(_ matches: [Match]) -> String {
        let names: [String] = matches.prefix(namedMax).map { match in
            let name: String = match.name.isEmpty ? "" : " \(QuotedText.quoted(match.name))"
            return "\(match.kind.rawValue)\(name) (\(match.id))"
        }
        let more: String = matches.count > names.count ? " and \(matches.count - names.count) more" : ""
        return names.joined(separator: ", ") + more
    }
}
