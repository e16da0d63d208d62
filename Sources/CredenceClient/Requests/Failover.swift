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
        var failures: [Int: String] = [:]
        var untrusted: Set<Int> = []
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
        let (order, startsWithTrial) = try order(for: request.kind)
        var progress: Progress = startProgress(isVerification: isVerification, deadline: deadline, among: order.count)
        var pause: Duration = Self.pauseMin
        for pass in 1... {
            var fallbacks: [Fallback<Value>] = []
            for position in order where timing.now < progress.deadline {
                let hasAlternative: Bool = !fallbacks.isEmpty || (startsWithTrial && pass == 1 && position == order[0])
                let isTrial: Bool =
                    isVerification && hasAlternative && knowledge.withLock { $0.verification.isDemoted(position) }
                let attempt = Attempt(
                    kind: request.kind, position: position, start: timing.now,
                    timeout: isTrial ? min(progress.attemptTimeout, Self.trialTimeout) : progress.attemptTimeout)
                guard let value = try await run(attempt, of: request, &progress, read: read) else { continue }
                if let shortfall = shortfall?(value) {
                    fallbacks.append(Fallback(value: value, shortfall: shortfall, attempt: attempt))
                    continue
                }
                for fallback in fallbacks { demote(after: fallback.attempt, cause: "its state is behind") }
                restore(after: attempt)
                return value
            }
            if let best = fallbacks.min(by: { $0.shortfall < $1.shortfall }) {
                restore(after: best.attempt)
                return best.value
            }
            let isLastPass: Bool =
                (isVerification && pass == Self.verificationPassesMax) || progress.untrusted.count == order.count
            if isLastPass || timing.now + pause >= progress.deadline { break }
            try await timing.pause(for: pause * Double.random(in: 0.5...1))
            pause = min(pause * 2, Self.pauseMax)
            progress.attemptTimeout = min(progress.attemptTimeout * 2, CredenceClient.Configuration.timeoutMax)
        }
        let causes: [String] = progress.failures.sorted { $0.key < $1.key }.map { "; \(members[$0.key]): \($0.value)" }
        throw CredenceError(
            .unavailable, "no member could serve the request" + causes.joined(),
            isOutcomeUnknown: progress.isOutcomeUnknown)
    }

    private func startProgress(isVerification: Bool, deadline: Duration?, among count: Int) -> Progress {
        let now: Duration = timing.now
        let total: Duration = isVerification ? configuration.verificationTimeout : configuration.timeout
        let single: Duration = isVerification ? configuration.verificationAttemptTimeout : configuration.attemptTimeout
        let end: Duration = min(deadline ?? now + total, now + total)
        return Progress(deadline: end, attemptTimeout: min(single, (end - now) / min(count, Self.sharesMax)))
    }

    private func order(for kind: MemberRequest.Kind) throws -> (positions: [Int], startsWithTrial: Bool) {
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
            let unusable: MemberResponse.Unusable? = error as? MemberResponse.Unusable
            if request.kind == .change, unusable?.changedNothing != true { progress.isOutcomeUnknown = true }
            if unusable?.isUntrusted == true { progress.untrusted.insert(attempt.position) }
            let cause: String = Secret.redact("\(error)", removing: request.secrets)
            progress.failures[attempt.position] = cause
            demote(after: attempt, cause: cause)
            return nil
        }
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
        guard request.kind == .change, response.status.kind == .successful || response.followsUnknownOutcome,
            let index = response.fields[.credenceIndex].flatMap({ UInt64($0) })
        else { return }
        let now: Duration = timing.now
        knowledge.withLock { $0.noteChange(at: index, now: now) }
    }
}
