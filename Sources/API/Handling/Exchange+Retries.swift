import Cluster
import Tokens
import TrustStore

/// Makes a request safe to retry if its `Idempotency-Key` cannot simply go with its only change.
extension Exchange {
    /// The values of `NoteRequest`, or the ID in the result of a change, if an earlier attempt of this request succeeded.
    /// The member's view then contains the changes of that attempt.
    func earlierResult() async throws(Problem) -> [String]? {
        guard rehearsal == nil, let ownID: RequestID = try requestID else { return nil }
        // The earlier attempt may have acted through any of the caller's roles.
        var requestIDs: [RequestID?] = [ownID]
        for role in caller.roles(in: view.tokens) { requestIDs.append(try requestID(actingAs: role)) }
        do throws(ProposeError) {
            let result: CommandResult? = try await member.committedResult(
                ofAny: requestIDs.compactMap(\.self), timeout: conditions.timeout)
            return result.map(NoteRequest.values)
        } catch {
            throw Problem(error)
        }
    }

    /// Notes in the log that the request is complete, if it has an `Idempotency-Key`.
    ///
    /// A failure is ignored. The request has succeeded, and an error would cause the repetition that the note prevents.
    func noteCompletion(_ values: [String] = []) async {
        guard let ownID: RequestID = try? requestID else { return }
        _ = try? await propose(NoteRequest(values), ownID)
    }
}
