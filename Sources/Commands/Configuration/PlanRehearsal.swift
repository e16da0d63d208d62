import Bodies
import HTTP
import HTTPTypes
import JOSE

/// A member's prediction of what the changes of a plan would do.
enum PlanRehearsal {
    /// - Parameters:
    ///   - outcomes: The changes that would not simply succeed, by their position in the plan.
    ///   - sources: The resources on which the caller's access would depend afterwards.
    ///   - loss: The credentials that the changes would end.
    ///   - warnings: Whom the changes to trusted CAs would affect.
    case done(outcomes: [Int: Outcome], sources: JSON?, loss: LossPreview?, warnings: [String])
    case needsAdministrator
    /// The reason completes the sentence "the changes were not checked, because".
    case unavailable(reason: String)

    enum Outcome: Equatable {
        case fails(String)
        case trustsRevokedCertificate
        case locksCallerOut
    }

    /// One request of the rehearsal.
    private struct Step {
        /// The position of its change in the plan.
        let change: Int
        let request: ChangeRequest
    }

    static let path: String = "/1.0/rehearsals"

    init(of changes: [PlannedChange], at remote: Remote) async throws(CommandFailure) {
        let steps: [Step] = changes.enumerated().flatMap { position, change in
            ChangeRequest.all(for: change).map { Step(change: position, request: $0) }
        }
        // A member closes the connection on a long body that it does not expect, so an empty rehearsal comes first.
        let probe: ClientResponse = try await Self.send(Self.body([]), to: remote)
        let body: [UInt8] = Self.body(steps.map(\.request))
        if probe.status == .forbidden {
            self = .needsAdministrator
        } else if steps.count > RehearsalRequestFields.stepsMax || body.count > RehearsalRequestFields.bytesMax {
            self = .unavailable(reason: "there are too many of them")
        } else {
            let result: Body<RehearsalFields> = try remote.metadata(of: try await Self.send(body, to: remote))
                .decoded(as: RehearsalFields.self)
            self = .done(
                outcomes: try Self.outcomes(in: result, of: steps), sources: result.authSources?.json,
                loss: result.ends.map { LossPreview($0) }, warnings: result.impact.warnings ?? [])
        }
    }

    /// A change has the outcome of its first failure. A lockout counts only for a change without a failure.
    private static func outcomes(in result: Body<RehearsalFields>, of steps: [Step]) throws(CommandFailure) -> [Int:
        Outcome]
    {
        var outcomes: [Int: Outcome] = [:]
        func record(_ outcome: Outcome, ofStep step: Int64) throws(CommandFailure) {
            guard steps.indices.contains(Int(step)) else { throw .refused("the member reported an unknown step") }
            let change = steps[Int(step)].change
            if outcomes[change] == nil { outcomes[change] = outcome }
        }
        for failure in result.failures {
            let outcome: Outcome =
                failure.certificateRevoked ? .trustsRevokedCertificate : .fails(Table.printable(failure.error))
            try record(outcome, ofStep: failure.step)
        }
        if let step = result.lockoutStep { try record(.locksCallerOut, ofStep: step) }
        return outcomes
    }

    private static func body(_ requests: [ChangeRequest]) -> [UInt8] {
        JSON.object(["steps": .array(requests.map(\.rehearsalStep))]).encoded()
    }

    private static func send(_ body: [UInt8], to remote: Remote) async throws(CommandFailure) -> ClientResponse {
        let fields: HTTPFields = [.contentType: "application/json"]
        // The member may have to fetch the keys of many issuers.
        return try await remote.send(
            ClientRequest(method: .post, target: path, fields: fields, body: .bytes(body)),
            timeout: Remote.uploadTimeout)
    }
}
