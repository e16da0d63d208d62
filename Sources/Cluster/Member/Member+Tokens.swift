import HashTreeCollections
import Crypto
import EventLoop
package import JOSE
import Raft
package import Tokens
package import TrustStore

/// Why a token was not minted: the request, or the log that was to record its name.
package enum MintFailure: Error, Sendable {
    case request(MintError)
    case log(ProposeError)
    /// This member cannot prove that its view is current, so it may not sign with a key that may be retired.
    case memberStale
    /// Nor what the time is, so it may not date anything.
    case clockUnsure
}

extension Member {
    /// Why a member that is not current makes no token. A full disk is the reason that its operator can do something about.
    var staleMintFailure: MintFailure { storage.trouble.map { .log(.storageUnavailable($0)) } ?? .memberStale }

    /// Signs a token on this member. Only one with a name, or for an administrator, is written to the log, and then it is
    /// returned only after it is on record.
    package func mint(
        _ request: MintRequest, by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(MintFailure) -> MintedToken {
        var request = request
        request.trace = actor.trace
        request.roleID = actor.role?.id
        let (draft, view) = try await afterRevocation { [request] (view, now) throws(MintError) in
            (try TokenMinter.draft(request, in: view.tokens, now: now), view)
        }
        let token: MintedToken
        if let name = request.recordName {
            var actor = actor
            actor.trace = draft.trace
            // Whoever gave no name expects another token when he asks again.
            token = try await record(draft, name: name, by: actor, requestID: request.name == nil ? nil : requestID)
        } else {
            do throws(MintError) { token = try TokenMinter.sign(draft, statusIndex: nil, in: view.tokens) } catch { throw .request(error) }
            try await audit(token, by: actor)
        }
        issuanceLog.note(token, by: actor)
        return token
    }

    /// A revocation reaches to the end of the second in which it was made, or the next one. Whoever asks for a token right
    /// after it gets one that is good, a moment later; beyond this he is told.
    private static let revocationWaitSecondsMax: Int64 = 2
    /// The cluster's time runs up to a tenth slower while it is corrected, so each wait may leave a tenth.
    static let revocationWaitsMax = 4

    /// Makes what carries a date, with a view that is current and the time.
    func afterRevocation<Made: Sendable>(
        _ make: (MemberView, Int64) throws(MintError) -> Made
    ) async throws(MintFailure) -> Made {
        var waits = 0
        while true {
            let view = self.view
            guard freshness(of: view).isFresh else { throw staleMintFailure }
            guard let now = time.seconds else { throw .clockUnsure }
            do throws(MintError) {
                return try make(view, now)
            } catch {
                guard case .dead(_, let end?) = error, waits < Self.revocationWaitsMax, (0..<Self.revocationWaitSecondsMax).contains(end - now) else { throw .request(error) }
                waits += 1
                let left = (end + 1) * 1_000 - (time.milliseconds() ?? now * 1_000)
                await driver.pause(for: .milliseconds(left + 1))
            }
        }
    }

    /// On record first: the record gives the token its place in the status lists, which it then carries.
    private func record(
        _ draft: TokenDraft, name: String, by actor: TrustStore.Actor, requestID: RequestID?
    ) async throws(MintFailure) -> MintedToken {
        do throws(ProposeError) {
            _ = try await propose(draft.record(named: name), by: actor, requestID: requestID)
        } catch {
            throw .log(error)
        }
        let view = self.view
        do throws(MintError) {
            return try TokenMinter.sign(
                draft, statusIndex: view.state.namedTokens[draft.id]?.statusIndex, documentsAt: view.tokens.documentsURL(at: id), in: view.tokens)
        } catch {
            throw .request(error)
        }
    }

    /// Makes a signing key and replicates it, sealed, as pending. The leader activates it once every
    /// member can verify with it, and `seconds` have passed if given.
    package func createSigningKey(
        _ algorithm: JWSAlgorithm, activateIn seconds: Int64?, by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(ProposeError) -> SigningKeyRecord {
        let committed = try await propose(
            try await SigningKeyFactory(shared).generate(algorithm, activateIn: seconds), by: actor, requestID: requestID)
        guard let record = view.state.signingKeys[committed.result.id] else {
            throw .keyUnavailable("the key was deleted during this request")
        }
        return record
    }
}
