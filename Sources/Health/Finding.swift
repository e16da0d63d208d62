import Bodies
package import JOSE

/// The result of one health check.
package struct Finding: Equatable, Sendable {
    package enum Outcome: String, Sendable {
        case good = "ok"
        /// The checked item works, but will fail if no action is taken.
        case warning
        case failure
        /// The check could not run. `detail` has the reason.
        case skipped
    }

    package let check: String
    package let outcome: Outcome
    package let detail: String
    /// What the operator should do. Empty if no action is needed.
    package var advice = ""
    /// The anchor of the section in docs/operating/alarms.md that explains the problem.
    package var alarm: String?

    package init(check: String, outcome: Outcome, detail: String, advice: String = "", alarm: String? = nil) {
        self.check = check
        self.outcome = outcome
        self.detail = detail
        self.advice = advice
        self.alarm = alarm
    }

    /// Reads the form that `json` writes.
    package init?(json: JSON) {
        guard let body = try? Body<FindingFields>(response: json), let outcome = Outcome(rawValue: body.outcome) else {
            return nil
        }
        self.init(check: body.check, outcome: outcome, detail: body.detail, advice: body.advice, alarm: body.alarm)
    }

    /// Returns a copy that links to a section of the runbook. A good finding needs no link, and all skipped checks
    /// share one section.
    package func explained(by alarm: String) -> Finding {
        var copy = self
        switch outcome {
        case .good: break
        case .skipped: copy.alarm = "the-doctor-could-not-look"
        case .warning, .failure: copy.alarm = alarm
        }
        return copy
    }

    func with(_ outcome: Outcome) -> Finding {
        Finding(check: check, outcome: outcome, detail: detail, advice: advice, alarm: alarm)
    }

    package var json: JSON {
        Body<FindingFields> {
            $0.check = check
            $0.outcome = outcome.rawValue
            $0.detail = detail
            $0.advice = advice
            $0.alarm = alarm
        }.json
    }
}

/// The names of the checks that need the replicated state.
package enum StateCheck {
    package static let issuerURL: String = "issuer URL"
    package static let capacity: String = "capacity"
    package static let issuerName: String = "issuer name"
    package static let renewal: String = "client certificates"
    package static let expiry: String = "expiring client certificates"
    package static let previousMember: String = "previous member"
    package static let secondCluster: String = "second cluster"
    package static let peerList: String = "peer list"
    package static let serviceNames: String = "service names"
    package static let libraries: String = "libraries"
    package static let backup: String = "backup"
    package static let memory: String = "memory"
    package static let clusterList: String = "entries of the cluster's CRL"
    package static let testCopy: String = "test copy"
    package static let keptChanges: String = "kept changes"
    package static let diskSpace: String = "disk space"
    package static let newAddress: String = "new address"
    package static let copy: String = "copy of this member"

    /// The name of a trusted CA follows these prefixes.
    package static let authorityPrefix: String = "trusted CA "
    package static let listPrefix: String = "CRL of "
}
