import Bodies
import Cluster
import TrustStore

/// Prepares the changes to an external issuer, including the fetch of its keys.
struct IssuerUpdate {
    let exchange: Exchange

    /// Fetches the keys on this member while the caller waits, so that a wrong URL is reported immediately.
    private func keys(by fetch: IssuerKeysFetch) async throws(Problem) -> IssuerKeyList {
        let time = exchange.member.time
        do throws(IssuerFetchError) {
            return try await fetch.run(at: { time.roughSeconds })
        } catch {
            throw .badRequest("nothing was changed: \(error)")
        }
    }

    func creation(of name: String, issuer: String, with settings: IssuerSettingsBody) async throws(Problem) -> NewIssuer
    {
        let fields = settings.fields
        let keysURL = fields.keysURL?.unlessEmpty
        let authorities = settings.authorities?.unlessEmpty
        let discoveryURL = fields.discoveryURL?.unlessEmpty
        let published: IssuerKeyList
        let source: IssuerKeySource
        if let staticKeys = settings.keys {
            published = staticKeys
            source = .file
        } else {
            let fetch = IssuerKeysFetch(
                issuer: issuer, keysURL: keysURL, authorities: authorities, discoveryURL: discoveryURL)
            published = try await keys(by: fetch)
            source = keysURL == nil ? .discovery : .url
        }
        // Zero selects the default interval, which is stored as nil.
        let refreshSeconds = fields.refreshSeconds == 0 ? nil : fields.refreshSeconds
        var new = NewIssuer(
            name: name, issuer: issuer, audiences: settings.allAudiences() ?? [],
            clientID: fields.clientID?.unlessEmpty,
            authorities: authorities, source: source, keysURL: keysURL, refreshSeconds: refreshSeconds,
            keys: published.keys)
        new.skippedKeys = published.skipped
        new.audienceClaim = fields.audienceClaim?.unlessEmpty
        new.subjectClaim = fields.subjectClaim?.unlessEmpty
        new.discoveryURL = discoveryURL
        new.loginScopes = fields.loginScopes?.unlessEmpty
        return new
    }

    /// A new keys URL always causes a fetch. A new CA or discovery URL causes one unless the issuer has static keys.
    private static func needsFetch(_ issuer: IssuerRecord, changingTo body: IssuerSettingsBody) -> Bool {
        if body.fields.keysURL != nil { return true }
        let changesConnection = body.authorities != nil || body.fields.discoveryURL != nil
        return changesConnection && issuer.source != .file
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
        } else if Self.needsFetch(issuer, changingTo: body) {
            let keysURL = (body.fields.keysURL ?? issuer.keysURL)?.unlessEmpty
            let authorities = (body.authorities ?? issuer.authorities)?.unlessEmpty
            change.source = keysURL == nil ? .discovery : .url
            change.keysURL = keysURL
            let discoveryURL = (body.fields.discoveryURL ?? issuer.discoveryURL)?.unlessEmpty
            published = try await keys(
                by: IssuerKeysFetch(
                    issuer: issuer.issuer, keysURL: keysURL, authorities: authorities, discoveryURL: discoveryURL))
        }
        change.keys = published?.keys
        change.skippedKeys = published?.skipped ?? []
        return change
    }
}
