import EventLoop
import Logging
import Tokens
package import TrustStore

extension Member {
    /// The longest that a stopping member waits for the leader to take its last uses.
    static let handOverUsesMax: Duration = .seconds(1)

    /// Records the use of a certificate that an endpoint has checked by its own rules.
    package func recordUse(of certificate: TrustedCertificateRecord) {
        uses.record(certificate, in: view.tokens, now: time.roughSeconds)
    }

    /// Passes on the uses of credentials that are only in this member's memory. Call it after the last request.
    package func handOverUses() async {
        let deadline: MonotonicInstant = .now() + Self.handOverUsesMax
        let notes: [NoteUse] = await driver.handOverUses()
        guard !notes.isEmpty else {
            let hasReportedToLeader: Bool = await driver.ask { core, _ in
                core.leader != nil && !core.unrecordedUses.isEmpty
            }
            // The request follows the reports on the same connection, so the response shows that they have arrived.
            if hasReportedToLeader { _ = try? await readBarrier(timeout: Self.handOverUsesMax) }
            return
        }
        for note in notes {
            let now: MonotonicInstant = .now()
            guard now < deadline else { return }
            let committed = try? await propose(note, by: .system, timeout: deadline - now)
            guard committed != nil else { return }
        }
    }

    /// Loads the uses that the previous run saved. The file stays until the next stop, in case this run is killed.
    func restoreUses() {
        do {
            uses.restore(try UseFile(path: directory.usesPath, member: id).read())
        } catch {
            logger.warning(
                "cannot read uses.json; credentials that were used before the last stop may be listed as unused",
                metadata: ["reason": "\(error)"])
        }
    }

    /// Saves the uses that are not in the log. Those that the leader has received are included, because it may stop too.
    func saveUses() async {
        let pending: [UsedCredential: UTCDay] = await driver.ask { core, _ in core.unrecordedUses }
        do throws(FileError) {
            try UseFile(path: directory.usesPath, member: id).write(
                pending.merging(uses.remaining, uniquingKeysWith: max))
        } catch {
            logger.warning(
                "cannot write uses.json; recently used credentials may be listed as unused",
                metadata: ["reason": "\(error)"])
        }
    }
}
