package import JOSE

/// Checks the links between the members.
extension Diagnosis {
    /// The reason why a member's status could not be fetched.
    package struct NoAnswer: Error, Equatable {
        let reason: String

        package init(_ reason: String) { self.reason = reason }
    }

    /// Checks which other members each member can reach.
    ///
    /// - Parameter answers: Each member's name, with its status or the reason why the status could not be fetched.
    package func reachability(_ answers: [(name: String, status: Result<JSON, NoAnswer>)]) -> [Finding] {
        answers.map { name, answer in
            switch answer {
            case .failure(let failure):
                return Finding(
                    check: "seen from \(name)", outcome: .warning,
                    detail: "the member cannot be queried from this machine: \(failure.reason)",
                    advice:
                        "check the member's address (credence cluster address) and that its port is open to this machine",
                    alarm: "members-do-not-reach-each-other")
            case .success(let status):
                return hearing(
                    name,
                    silent: (status["members"]?.arrayValue ?? []).filter {
                        $0["state"] != "online" && !isReplaceable($0)
                    }.compactMap {
                        $0["name"]?.stringValue
                    })
            }
        }
    }

    /// Like `reachability`, but uses what the other members reported to the member that returned `status`. Older
    /// members do not report this and are skipped.
    package func hearing(_ status: JSON) -> [Finding] {
        let members = status["members"]?.arrayValue ?? []
        return members.compactMap { member in
            guard let name = member["name"]?.stringValue, let heard = member["hears"]?.arrayValue else { return nil }
            // Replicas communicate only with voters.
            let neighbours = members.filter { $0["role"] == "voter" || member["role"] == "voter" && !isReplaceable($0) }
                .compactMap {
                    $0["name"]?.stringValue
                }
            return hearing(name, silent: neighbours.filter { $0 != name && !heard.contains(.string($0)) })
        }
    }

    private func hearing(_ name: String, silent: [String]) -> Finding {
        let check = "seen from \(name)"
        guard !silent.isEmpty else { return Finding(check: check, outcome: .good, detail: "can reach all members") }
        return Finding(
            check: check, outcome: .failure, detail: "cannot reach \(silent.joined(separator: ", "))",
            advice: "open the port between these machines in both directions", alarm: "members-do-not-reach-each-other")
    }
}
