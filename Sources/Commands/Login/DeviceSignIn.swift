import EventLoop
import HTTP
import SignIn

/// Signs in with a browser on any machine (RFC 8628). The user enters a code there while this command polls the
/// provider.
struct DeviceSignIn {
    let provider: SignInProvider

    /// - Parameter isRequired: If false, the result is nil if the provider has turned this flow off for the client.
    func tokens(by client: ProviderClient, at document: ProviderDocument, isRequired: Bool) async throws(CommandFailure)
        -> ProviderTokens?
    {
        let grant: DeviceGrant
        do throws(SignInError) {
            grant = try await client.device(at: document)
        } catch {
            guard case .refused("unauthorized_client", _) = error else {
                throw ProviderSession.failure(error, at: provider)
            }
            guard isRequired else { return nil }
            throw .refused(
                "\(Table.printable(provider.name)) does not allow the device flow for this client; omit --device")
        }
        do throws(SignInError) {
            invite(grant)
            var poll = DevicePoll(grant, now: WallClock.nowSeconds())
            let waiting = Waiting("waiting for you to sign in", atMost: .seconds(grant.expiresInSeconds))
            defer { waiting.end() }
            while true {
                await waiting.pause(.seconds(poll.intervalSeconds))
                do throws(SignInError) {
                    let tokens = try await client.tokens(by: grant.form, at: document)
                    try IDToken.check(try tokens.requireIDToken(), from: provider)
                    return tokens
                } catch {
                    try poll.notYet(because: error, now: WallClock.nowSeconds())
                }
            }
        } catch {
            throw ProviderSession.failure(error, at: provider)
        }
    }

    /// The short URL comes first because it may have to be typed. The long one is for terminals that render links.
    private func invite(_ grant: DeviceGrant) {
        Terminal.error(
            "to sign in to \(Table.printable(provider.name)), open this URL in any browser:\n\(Table.printable(grant.verification))\nand enter the code\n\(Table.printable(grant.userCode))"
        )
        if let complete = grant.verificationComplete, complete != grant.verification {
            Terminal.error("or open this URL, which includes the code:\n\(Table.printable(complete))")
        }
    }
}
