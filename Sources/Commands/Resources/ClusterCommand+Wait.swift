import ArgumentParser
import Bodies
import EventLoop
import Health
import JOSE

extension ClusterCommand {
    struct Wait: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Wait until the cluster is healthy, and otherwise say what is missing.",
            discussion: """
                The command waits until no check of `credence doctor` fails, the cluster has this member's current \
                address, and each signing key that is due has become active. After the timeout, it exits with \
                code 1, or with code 3 if the member is unreachable.

                Example:
                  credence cluster wait --voters 3
                """)

        @Option(
            help:
                "Also wait for at least this many voters. Each must be ready and reachable from this machine, and the default server certificate must include its address."
        )
        var voters: Int?
        @Option(help: "How long to wait (90, 10m), or 0 to check once.") var timeout: String = "2m"
        @OptionGroup var connection: ConnectionOptions

        private static let voterCounts: ClosedRange<Int> = 1...7
        private static let timeoutSecondsMax: Int64 = 7 * 86_400
        private static let interval: Duration = .milliseconds(500)
        /// A member that starts normally is ready sooner, so nothing is printed about it.
        private static let quietPeriod: Duration = .seconds(5)

        private enum Progress {
            case done(Examination)
            case waiting([Obstacle], ExitStatus)
        }

        func perform() async throws(CommandFailure) {
            if let voters, !Self.voterCounts.contains(voters) { throw .usage("--voters must be from 1 to 7") }
            let seconds: Int64 = timeout == "0" ? 0 : try Lifetime.seconds(timeout, option: "--timeout")
            guard seconds <= Self.timeoutSecondsMax else { throw .usage("--timeout must be at most 7d") }
            let remote: Remote = try connection.remote()
            let startedAt = MonotonicInstant.now()
            var shownSubjects: Set<String> = []
            while true {
                switch try await progress(remote) {
                case .done(let examination): return report(examination)
                case .waiting(let obstacles, let status):
                    let elapsed: Duration = .now() - startedAt
                    guard elapsed < .seconds(seconds) else {
                        for obstacle in obstacles { Terminal.error(Table.printable(obstacle.description)) }
                        throw CommandFailure(status: status, message: "the cluster is not ready after \(seconds) s")
                    }
                    for obstacle in obstacles where elapsed >= Self.quietPeriod {
                        guard shownSubjects.insert(obstacle.subject).inserted else { continue }
                        Terminal.error("still waiting: " + Table.printable(obstacle.description))
                    }
                }
                try? await Task.sleep(for: Self.interval)
            }
        }

        /// Throws only for a mistake that waiting cannot resolve. A member that is starting may reject any request.
        private func progress(_ remote: Remote) async throws(CommandFailure) -> Progress {
            do throws(CommandFailure) {
                let examination: Examination = try await Examination(through: remote)
                var obstacles: [Obstacle] = Obstacle.among(examination.findings)
                // A verifier does not list the keys, and does not sign with them.
                if let now = examination.status.time, let keys = try? await remote.get("/1.0/keys") {
                    obstacles += Obstacle.pendingKeys(keys, now: now)
                }
                if let voters { obstacles += await voterObstacles(examination, expected: voters, remote) }
                return obstacles.isEmpty ? .done(examination) : .waiting(obstacles, .refused)
            } catch {
                if error.status == .usage || error.code == .missingScope || error.code == .roleForbids { throw error }
                let detail: String = Redaction.applied(to: error.message)
                return .waiting([Obstacle(subject: "this member", detail: detail, advice: "")], error.status)
            }
        }

        private func voterObstacles(_ examination: Examination, expected: Int, _ remote: Remote) async -> [Obstacle] {
            let status: Body<ClusterStatusFields> = examination.status
            let voters: [String] = Self.voters(in: status)
            var obstacles: [Obstacle] = Obstacle.unusableVoters(
                status.json, server: examination.server.json, queries: examination.queries)
            let invited: [String] = voters.count < expected ? await Self.invitedMembers(remote) : []
            if let missing = Obstacle.missingVoters(status.json, expected: expected, invited: invited) {
                obstacles.append(missing)
            }
            guard obstacles.isEmpty else { return obstacles }
            let members = MemberQueries(of: status, examination.server)
            for name in voters {
                guard let reason: String = await members.readiness(of: name) else { continue }
                obstacles.append(
                    Obstacle(
                        subject: "readiness of \(name)", detail: reason,
                        advice: "run 'credence doctor' on that member")
                )
            }
            return obstacles
        }

        /// The names in the unused join tokens that can add a voter. Empty if the caller may not list them.
        private static func invitedMembers(_ remote: Remote) async -> [String] {
            let tokens: [Body<OperationMetadataFields>] = ((try? await remote.operations()) ?? []).map(\.metadata)
            return tokens.filter { $0.verifier != true && $0.replicas == nil }.compactMap(\.serverName).sorted()
        }

        private static func voters(in status: Body<ClusterStatusFields>) -> [String] {
            status.members.filter { $0.role == "voter" }.map(\.name)
        }

        private func report(_ examination: Examination) {
            for warning in Obstacle.warnings(among: examination.findings) {
                Terminal.error("WARNING: " + Table.printable(warning.description))
            }
            let names: [String] = Self.voters(in: examination.status)
            if let text = connection.format.text(of: ["voters": .strings(names)]) { return Terminal.out(text) }
            let result: String =
                voters == nil
                ? "no check fails; the voters are" : "each voter is ready, and reachable from this machine:"
            Terminal.error("\(result) \(Table.printable(names.joined(separator: ", ")))")
        }
    }
}
