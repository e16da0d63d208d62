import Bodies
import Cluster
import Crypto
import HTTPTypes
import HashTreeCollections
import Intake
import JOSE
import Notation
import SignIn
import TrustStore

/// Prepares the changes to an external issuer, including the fetch of its keys.
struct IssuerUpdate {
    let exchange: Exchange

    /// Fetches the keys on this member while the caller waits, so that a wrong URL is reported immediately.
    func keys(by fetch: IssuerKeysFetch) async throws(Problem) -> IssuerKeyList {
        let time = exchange.member.time
        do throws(IssuerFetchError) {
            return try await fetch.run(at: { time.roughSeconds })
        } catch {
            throw .badRequest("nothing was changed: \(error)")
        }
    }

    func change(of issuer: IssuerRecord, to body: IssuerSettingsBody) async throws(Problem) -> ChangeIssuer {
        var change = ChangeIssuer(
            name: issuer.name, audiences: body.allAudiences(beside: issuer), clientID: body.fields.clientID,
            authorities: body.authorities, refreshSeconds: body.fields.refreshSeconds)
        change.discoveryURL = body.fields.discoveryURL
        change.loginScopes = body.fields.loginScopes
        change.audienceClaim = body.fields.audienceClaim
        change.subjectClaim = body.fields.subjectClaim
        guard change.audiences != [] else {
            throw .field("audiences", "must not become empty; list the audiences to accept, or remove the issuer")
        }
        var published = body.keys
        if published != nil {
            change.source = .file
        } else if body.fields.keysURL != nil
            || (body.authorities != nil || body.fields.discoveryURL != nil) && issuer.source != .file
        {
            let keysURL = (body.fields.keysURL ?? issuer.keysURL)?.unlessEmpty
            let authorities = (body.authorities ?? issuer.authorities)?.unlessEmpty
            change.source = keysURL == nil ? .discovery : .url
            change.keysURL = keysURL
            let discoveryURL = (body.fields.discoveryURL ?? issuer.discoveryURL)?.unlessEmpty
            published = try await keys(
                by: IssuerKeysFetch(
                    issuer: issuer.issuer, keysURL: keysURL, authorities: authorities, discoveryURL: discoveryURL))
        }
        let list = published?.storable(atFeatureLevel: exchange.state.featureLevel)
        change.keys = list?.keys
        change.skippedKeys = list?.skipped ?? []
        return change
    }
}
