import HTTPTypes
import Logging
import Synchronization

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// Sends a request to one member after another, until one makes a decision or the deadline passes.
final class Failover: Sendable {
    /// A verification gives up early when all members fail fast, so that requests do not pile up during an outage.
    /// Other requests continue until their deadline, because an election takes a second or more.
    static let verificationPassesMax = 3
    static let pauseMin: Duration = .milliseconds(50)
    static let pauseMax: Duration = .seconds(1)
    /// The largest `Credence-Timeout` that a member accepts.
    private static let memberWaitMax: Duration = .seconds(60)

    let members: [CredenceClient.Address]
    let configuration: CredenceClient.Configuration
    let timing: any Timing
    private let transport: any CredenceTransport
    private let knowledge = Mutex(ClusterKnowledge())

    /// The state of one call.
    private struct Progress {
        let deadline: Duration
        var attemptTimeout: Duration
        var failures: [Int: String] = [:]
        var isOutcomeUnknown = false
    }

    init(
        members: [CredenceClient.Address], transport: any CredenceTransport,
        configuration: CredenceClient.Configuration, timing: any Timing
    ) {
        self.members = members
        self.transport = transport
        self.configuration = configuration
        self.timing = timing
    }

    /// - Parameters:
    ///   - deadline: The end of a larger operation that this request is part of.
    ///   - read: Interprets a response. A `CredenceError` ends the call, and any other error selects the next member.
    func send<Value>(
        _ request: MemberRequest, deadline: Duration? = nil, read: (MemberResponse) throws -> Value
    ) async throws -> Value {
        let isVerification: Bool = request.kind == .verification
        let order: [Int] = try order(for: request.kind)
        var progress = Progress(
            deadline: deadline
                ?? timing.now + (isVerification ? configuration.verificationTimeout : configuration.timeout),
            attemptTimeout: isVerification ? configuration.verificationAttemptTimeout : configuration.attemptTimeout)
        var pause: Duration = Self.pauseMin
        for pass in 1... {
            for position in order where timing.now < progress.deadline {
                if let value = try await attempt(request, at: position, &progress, read: read) { return value }
            }
            let isLastPass: Bool = isVerification && pass == Self.verificationPassesMax
            if isLastPass || timing.now + pause >= progress.deadline { break }
            try await timing.pause(for: pause * Double.random(in: 0.5...1))
            pause = min(pause * 2, Self.pauseMax)
            progress.attemptTimeout = min(progress.attemptTimeout * 2, CredenceClient.Configuration.timeoutMax)
        }
        let causes: [String] = progress.failures.sorted { $0.key < $1.key }.map { "; \(members[$0.key]): \($0.value)" }
        var error = CredenceError(.unavailable, "no member could serve the request" + causes.joined())
        error.isOutcomeUnknown = progress.isOutcomeUnknown
        throw error
    }

    private func order(for kind: MemberRequest.Kind) throws -> [Int] {
        let usable: [Int] = members.indices.filter { kind == .verification || !members[$0].servesOnlyVerification }
        guard !usable.isEmpty else {
            throw CredenceError(.invalidConfiguration, "this call needs the https or unix address of a member")
        }
        let now: Duration = timing.now
        let start: Int = knowledge.withLock { $0[kind].start(firstIsLocal: members[0].isLocal, now: now) }
        return usable.filter { $0 >= start } + usable.filter { $0 < start }
    }

    /// Returns nil if the next member should be tried.
    private func attempt<Value>(
        _ request: MemberRequest, at position: Int, _ progress: inout Progress, read: (MemberResponse) throws -> Value
    ) async throws -> Value? {
        try Task.checkCancellation()
        var isDecided = false
        do {
            let response: MemberResponse = try await exchange(request, with: members[position], progress)
            try response.requireDecision()
            isDecided = true
            noteIndex(of: response, to: request)
            let value: Value = try read(response)
            let now: Duration = timing.now
            knowledge.withLock { $0[request.kind].noteResponse(from: position, now: now) }
            return .some(value)
        } catch let error as CredenceError where isDecided {
            let now: Duration = timing.now
            knowledge.withLock { $0[request.kind].noteResponse(from: position, now: now) }
            var redacted = CredenceError(error.code, Secret.redact(error.message, removing: request.secrets))
            redacted.isOutcomeUnknown = progress.isOutcomeUnknown
            throw redacted
        } catch {
            try Task.checkCancellation()
            if request.kind == .change, (error as? MemberResponse.Unusable)?.changedNothing != true {
                progress.isOutcomeUnknown = true
            }
            let cause: String = Secret.redact("\(error)", removing: request.secrets)
            progress.failures[position] = cause
            configuration.logger?.debug(
                "a Credence member could not serve a request",
                metadata: ["member": "\(members[position])", "cause": "\(cause)"])
            return nil
        }
    }

    private func exchange(
        _ request: MemberRequest, with member: CredenceClient.Address, _ progress: Progress
    ) async throws -> MemberResponse {
        let now: Duration = timing.now
        let remaining: Duration = max(progress.deadline - now, .zero)
        var fields: HTTPFields = request.fields
        fields[.credenceMinIndex] = knowledge.withLock { $0.minimumIndex(now: now) }.map { String($0) }
        // The member stops waiting before the client does, so that it can report what it was waiting for.
        let memberWait: Duration = min(min(progress.attemptTimeout, remaining) * 2 / 3, Self.memberWaitMax)
        fields[.credenceTimeout] = "\(max(1, Int(memberWait / .milliseconds(1))))ms"
        let head = HTTPRequest(
            method: request.method, scheme: member.scheme, authority: member.authority, path: request.target,
            headerFields: fields)
        let limit: Duration = min(progress.attemptTimeout + request.expectedWait, remaining)
        let (response, body) = try await timing.run(within: limit) { [transport] in
            try await transport.send(head, body: request.body, to: member)
        }
        return MemberResponse(
            status: response.status, fields: response.headerFields, body: body, requestedAt: now,
            followsUnknownOutcome: progress.isOutcomeUnknown)
    }

    /// A rejected retry counts too, if an earlier attempt may have applied the change.
    private func noteIndex(of response: MemberResponse, to request: MemberRequest) {
        guard request.kind == .change, response.status.kind == .successful || response.followsUnknownOutcome,
            let index = response.fields[.credenceIndex].flatMap({ UInt64($0) })
        else { return }
        let now: Duration = timing.now
        knowledge.withLock { $0.noteChange(at: index, now: now) }
    }
}
