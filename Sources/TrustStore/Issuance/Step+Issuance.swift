extension Actor {
    /// The actor as the log records it for `change`. The trace is kept only where the change stores it.
    package func recorded(for change: any Change) -> Actor {
        guard !trace.isEmpty else { return self }
        // The trace is stored either with a new credential or in a `TrustChangeRecord`.
        if change.applied.recordsTrace || change.applied.facts.recordedKind != nil { return self }
        var actor = self
        actor.trace = IssuanceTrace()
        return actor
    }
}

extension Step {
    /// The trace of a credential that this command creates.
    var trace: IssuanceTrace { command.actor.trace }

    /// The value for `IssuedCertificateRecord.trace`.
    func traceOfIssued(_ trace: IssuanceTrace) -> IssuanceTrace {
        state.follows(.trustChangeRecords) ? trace : IssuanceTrace()
    }

    /// Rejects a caller whose trace is too long or is covered by a revocation.
    ///
    /// A member can authenticate a caller just before a revocation, and its proposal can reach the log just after it.
    func checkTrace() throws(CommandRefusal) {
        guard trace.steps.count <= IssuanceTrace.stepsMax else {
            throw CommandRefusal(
                .limitReached,
                "the caller's credential has more than \(IssuanceTrace.stepsMax) principals above it; use a credential that was issued through the Unix socket"
            )
        }
        guard let revocation = state.revocation(covering: trace) else { return }
        throw CommandRefusal(
            .invalid, "the caller's credential descends from a revoked one (revocation \(revocation.id))")
    }

    /// Called when the feature level reaches that of traces. A cluster that starts at that level needs no record.
    mutating func beginTracing() {
        guard let cluster = state.cluster, cluster.createdAt < now else { return }
        put(TracingStartRecord(seconds: now))
    }
}
