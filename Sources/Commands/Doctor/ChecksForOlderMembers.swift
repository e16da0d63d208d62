import Bodies
import Health
import JOSE

/// Runs the doctor's checks in the CLI, for a member whose own findings are outdated or unavailable.
struct ChecksForOlderMembers {
    let remote: Remote
    let diagnosis: Diagnosis
    /// The result of `GET /1.0/doctor`, which 0.1.0 lacks. It has the checks that need the replicated state.
    let reported: Result<[Finding], CommandFailure>

    func findings(_ status: JSON, _ server: JSON) async throws(CommandFailure) -> [Finding] {
        var findings: [Finding] = [diagnosis.readiness(try await remote.unreadiness())]
        findings += diagnosis.cluster(OlderMemberText.completing(status: status))
        findings.append(diagnosis.serverCertificate(server))
        findings += [diagnosis.serverNames(server, status), diagnosis.authority(server)].compactMap(\.self)
        findings += await check("signing keys", at: "/1.0/keys") { [diagnosis.keys($0)] }
        findings += await check("CRLs", at: "/1.0/crls", diagnosis.revocationLists)
        if case .success(let reported) = reported {
            findings.removeAll { StateCheck.isAboutAuthority($0.check) }
            findings += reported.filter { StateCheck.isAboutAuthority($0.check) }
        }
        findings += await check("issuers", at: IssuerCommand.path, diagnosis.issuers)
        switch reported {
        case .success(let reported): findings += reported.filter { StateCheck.all.contains($0.check) }
        case .failure(let failure): findings += skipped("replicated state", because: failure)
        }
        return findings + diagnosis.hearing(status)
    }

    private func check(_ name: String, at path: String, _ diagnose: (JSON) -> [Finding]) async -> [Finding] {
        do throws(CommandFailure) {
            return diagnose(try await remote.get(path))
        } catch {
            return skipped(name, because: error)
        }
    }

    /// A member without the route also lacks the feature, so there is nothing to check.
    private func skipped(_ name: String, because failure: CommandFailure) -> [Finding] {
        guard failure.code != .unknownRoute else { return [] }
        return [Finding(check: name, outcome: .skipped, detail: failure.message, alarm: "the-doctor-could-not-look")]
    }
}
