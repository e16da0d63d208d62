import HTTPTypes
import Logging
import Synchronization

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// Sends a request to one member after another, until one makes a decision or the deadline passes. A pass tries each
/// member once. A member that fails is demoted, which means that later calls try it after the working ones.
final class Failover: Sendable {
    /// A verification gives up early when all members fail fast, so that requests do not pile up during an outage.
    /// Other requests continue until their deadline, because an election takes a second or more.
    static let verificationPassesMax = 3
    /// The pause between two passes starts at `pauseMin`, and doubles up to `pauseMax`.
    static let pauseMin: Duration = .milliseconds(50)
    static let pauseMax: Duration = .seconds(1)
    /// The first attempts leave time for this many members, so that one frozen member cannot use up the total.
    static let sharesMax = 3
    /// The time that a demoted member gets for a verification if the call has an alternative.
    static let trialTimeout: Duration = .milliseconds(250)
    /// A cancelled attempt demotes its member if it has taken this long, because the caller may have a short deadline.
    static let slowAttemptMin: Duration = .milliseconds(25)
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
        /// The number of the current pass through the members, counted from 1.
        var pass: Int = 1
        /// The latest failure of each member, by its position.
        var failures: [Int: String] = [:]
        /// The positions of the members whose certificates are not trusted.
        var untrusted: Set<Int> = []
        /// True if a failed attempt may have applied the change.
        var isOutcomeUnknown = false
    }

    /// One request to one member.
    private struct Attempt {
        let kind: MemberRequest.Kind
        let position: Int
        let start: Duration
        let timeout: Duration
    }

    /// A result that the call returns only if no other member has a better one.
    private struct Fallback<Value> {
        let value: Value
        /// How far the result is from a final one, such as the validity that an acceptance lacks. Less is better.
        let shortfall: Duration
        let attempt: Attempt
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

    /// Increases whenever a call that may have changed the cluster ends.
    var changeCount: UInt64 { knowledge.withLock { $0.changeCount } }

    /// - Parameters:
    ///   - deadline: The end of a larger operation that this request is part of.
    ///   - shortfall: Returns nil for a final result. Otherwise the remaining members are asked too, and the result
    ///     with the smallest shortfall is returned if none of them has a final one.
    ///   - read: Interprets a response. A `CredenceError` ends the call, and any other error selects the next member.
    func send<Value>(
        _ request: MemberRequest, deadline: Duration? = nil, shortfall: ((Value) -> Duration?)? = nil,
        read: (MemberResponse) throws -> Value
    ) async throws -> Value {
        defer { if request.kind == .change { knowledge.withLock { $0.changeCount += 1 } } }
        let isVerification: Bool = request.kind == .verification
        let order: ClusterKnowledge.Order = try order(for: request.kind)
        let memberCount: Int = order.positions.count
        var progress: Progress = startProgress(isVerification: isVerification, deadline: deadline, among: memberCount)
        var pause: Duration = Self.pauseMin
        while true {
            if let value = try await runPass(of: request, in: order, &progress, shortfall: shortfall, read: read) {
                return value
            }
            let hasUsedAllPasses: Bool = isVerification && progress.pass == Self.verificationPassesMax
            let trustsNoMember: Bool = progress.untrusted.count == memberCount
            if hasUsedAllPasses || trustsNoMember || timing.now + pause >= progress.deadline {
                throw unavailableError(after: progress)
            }
            try await timing.pause(for: pause * Double.random(in: 0.5...1))
            pause = min(pause * 2, Self.pauseMax)
            progress.attemptTimeout = min(progress.attemptTimeout * 2, CredenceClient.Configuration.timeoutMax)
            progress.pass += 1
        }
    }

    /// Tries each member at most once. Returns the first final result, or else the best fallback, or else nil.
    private func runPass<Value>(
        of request: MemberRequest, in order: ClusterKnowledge.Order, _ progress: inout Progress,
        shortfall: ((Value) -> Duration?)?, read: (MemberResponse) throws -> Value
    ) async throws -> Value? {
        var fallbacks: [Fallback<Value>] = []
        for position in order.positions where timing.now < progress.deadline {
            let precedesWorkingMember: Bool =
                order.startsWithTrial && progress.pass == 1 && position == order.positions[0]
            let hasAlternative: Bool = precedesWorkingMember || !fallbacks.isEmpty
            let attempt: Attempt = startAttempt(request.kind, at: position, hasAlternative: hasAlternative, progress)
            guard let value = try await run(attempt, of: request, &progress, read: read) else { continue }
            if let shortfall = shortfall?(value) {
                fallbacks.append(Fallback(value: value, shortfall: shortfall, attempt: attempt))
                continue
            }
            for fallback in fallbacks { demote(after: fallback.attempt, cause: "its state is behind") }
            restore(after: attempt)
            return .some(value)
        }
        guard let best = fallbacks.min(by: { $0.shortfall < $1.shortfall }) else { return nil }
        restore(after: best.attempt)
        return .some(best.value)
    }

    private func startAttempt(
        _ kind: MemberRequest.Kind, at position: Int, hasAlternative: Bool, _ progress: Progress
    ) -> Attempt {
        let isTrial: Bool =
            kind == .verification && hasAlternative && knowledge.withLock { $0.verification.isDemoted(position) }
        let timeout: Duration = isTrial ? min(progress.attemptTimeout, Self.trialTimeout) : progress.attemptTimeout
        return Attempt(kind: kind, position: position, start: timing.now, timeout: timeout)
    }

    private func unavailableError(after progress: Progress) -> CredenceError {
        let causes: [String] = progress.failures.sorted { $0.key < $1.key }.map { position, cause in
            "; \(members[position]): \(cause)"
        }
        return CredenceError(
            .unavailable, "no member could serve the request" + causes.joined(),
            isOutcomeUnknown: progress.isOutcomeUnknown)
    }

    private func startProgress(isVerification: Bool, deadline: Duration?, among count: Int) -> Progress {
        let now: Duration = timing.now
        let total: Duration = isVerification ? configuration.verificationTimeout : configuration.timeout
        let single: Duration = isVerification ? configuration.verificationAttemptTimeout : configuration.attemptTimeout
        let end: Duration = min(deadline ?? now + total, now + total)
        let share: Duration = (end - now) / min(count, Self.sharesMax)
        return Progress(deadline: end, attemptTimeout: min(single, share))
    }

    private func order(for kind: MemberRequest.Kind) throws -> ClusterKnowledge.Order {
        let usable: [Int] = members.indices.filter { kind == .verification || !members[$0].servesOnlyVerification }
        guard !usable.isEmpty else {
            throw CredenceError(.invalidConfiguration, "this call needs the https or unix address of a member")
        }
        let now: Duration = timing.now
        return knowledge.withLock { $0[kind].order(of: usable, now: now) }
    }

    /// Returns nil if the next member should be tried.
    private func run<Value>(
        _ attempt: Attempt, of request: MemberRequest, _ progress: inout Progress,
        read: (MemberResponse) throws -> Value
    ) async throws -> Value? {
        try Task.checkCancellation()
        // Only a `CredenceError` from `read` ends the call. One that the transport throws counts as a failed attempt.
        var isDecided = false
        do {
            let response: MemberResponse = try await exchange(request, attempt, progress)
            try response.requireDecision()
            isDecided = true
            noteIndex(of: response, to: request)
            return .some(try read(response))
        } catch let error as CredenceError where isDecided {
            restore(after: attempt)
            throw CredenceError(
                error.code, Secret.redact(error.message, removing: request.secrets),
                isOutcomeUnknown: progress.isOutcomeUnknown)
        } catch _ where Task.isCancelled {
            if timing.now - attempt.start >= Self.slowAttemptMin {
                demote(after: attempt, cause: "it had not responded when the call was cancelled")
            }
            throw CancellationError()
        } catch {
            recordFailure(error, of: attempt, secrets: request.secrets, in: &progress)
            return nil
        }
    }

    private func recordFailure(
        _ error: any Error, of attempt: Attempt, secrets: [Secret], in progress: inout Progress
    ) {
        let unusable: MemberResponse.Unusable? = error as? MemberResponse.Unusable
        let changedNothing: Bool = unusable?.changedNothing ?? false
        if attempt.kind == .change, !changedNothing { progress.isOutcomeUnknown = true }
        if let unusable, unusable.isUntrusted { progress.untrusted.insert(attempt.position) }
        let cause: String = Secret.redact("\(error)", removing: secrets)
        progress.failures[attempt.position] = cause
        demote(after: attempt, cause: cause)
    }

    /// Only the first of a series of failures is a warning, so that an outage does not flood the log.
    private func demote(after attempt: Attempt, cause: String) {
        let isFirstFailure: Bool = note(attempt, works: false)
        configuration.logger?.log(
            level: isFirstFailure ? .warning : .debug, "a Credence member could not serve a request",
            metadata: ["member": "\(members[attempt.position])", "cause": "\(cause)"])
    }

    private func restore(after attempt: Attempt) {
        guard note(attempt, works: true) else { return }
        configuration.logger?.info(
            "a Credence member serves requests again", metadata: ["member": "\(members[attempt.position])"])
    }

    /// Returns true if the result demotes or restores the member.
    private func note(_ attempt: Attempt, works: Bool) -> Bool {
        let now: Duration = timing.now
        return knowledge.withLock {
            $0[attempt.kind].note(attempt.position, works: works, startedAt: attempt.start, now: now)
        }
    }

    private func exchange(
        _ request: MemberRequest, _ attempt: Attempt, _ progress: Progress
    ) async throws -> MemberResponse {
        let member: CredenceClient.Address = members[attempt.position]
        let now: Duration = timing.now
        let remaining: Duration = max(progress.deadline - now, .zero)
        var fields: HTTPFields = request.fields
        fields[.credenceMinIndex] = knowledge.withLock { $0.minimumIndex(now: now) }.map { String($0) }
        // The member stops waiting before the client does, so that it can report what it was waiting for.
        let memberWait: Duration = min(min(attempt.timeout, remaining) * 2 / 3, Self.memberWaitMax)
        fields[.credenceTimeout] = "\(max(1, Int(memberWait / .milliseconds(1))))ms"
        let head = HTTPRequest(
            method: request.method, scheme: member.scheme, authority: member.authority, path: request.target,
            headerFields: fields)
        let limit: Duration = min(attempt.timeout + request.expectedWait, remaining)
        let (response, body) = try await timing.run(within: limit) { [transport] in
            try await transport.send(head, body: request.body, to: member)
        }
        return MemberResponse(
            status: response.status, fields: response.headerFields, body: body, requestedAt: now,
            followsUnknownOutcome: progress.isOutcomeUnknown)
    }

    /// A rejected retry counts too, if an earlier attempt may have applied the change.
    private func noteIndex(of response: MemberResponse, to request: MemberRequest) {
        let mayBeApplied: Bool = response.status.kind == .successful || response.followsUnknownOutcome
        guard request.kind == .change, mayBeApplied, let index = response.fields[.credenceIndex].flatMap({ UInt64($0) })
        else { return }
        let now: Duration = timing.now
        knowledge.withLock { $0.noteChange(at: index, now: now) }
    }
}
