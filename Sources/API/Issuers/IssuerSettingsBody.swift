import Bodies
import Cluster
import Crypto
import HTTP
import Intake
import JOSE
import TrustStore

/// The fields shared by the POST and PATCH bodies of an issuer. A PATCH leaves absent fields unchanged.
struct IssuerSettingsBody {
    let audiences: [String]?
    let fields: Body<IssuerSettingsFields>
    /// The DER of the certificates in `ca`. An empty list selects the system's CAs.
    let authorities: [[UInt8]]?
    /// The static keys in the field `keys`. Nil if the request has none.
    let keys: IssuerKeyList?

    init(_ fields: Body<IssuerSettingsFields>, audiences: [String]?) throws(Problem) {
        self.fields = fields
        self.audiences = audiences
        authorities = try fields.serverAuthorities(\.ca)
        do throws(PublicKeyFile.Flaw) { keys = try fields.keys.map(Self.keyList) } catch {
            throw fields.problem(\.keys, "cannot be used: \(error)")
        }
        if let url = fields.discoveryURL, !url.isEmpty {
            do throws(WebURLFlaw) { _ = try WebURL(url) } catch {
                throw fields.problem(\.discoveryURL, error.description)
            }
        }
        guard keys == nil || fields.keysURL == nil else {
            throw fields.problem(\.keys, "cannot be combined with keys_url")
        }
    }

    private static func keyList(_ json: JSON) throws(PublicKeyFile.Flaw) -> IssuerKeyList {
        let file =
            if case .string(let text) = json { try PublicKeyFile(Array(text.utf8)) } else { try PublicKeyFile(json) }
        // The command line sends only usable public keys, and lists the others here.
        let skipped = (json["skipped_keys"]?.arrayValue ?? []).map {
            SkippedIssuerKey($0["reason"]?.stringValue ?? "", isForOtherUse: $0["other_use"] == true)
        }
        return IssuerKeyList(file, skipped: skipped)
    }

    /// The audiences to store. They include the sign-in client ID, because it is the audience of users' ID tokens. A
    /// replaced client ID is removed from the existing audiences.
    ///
    /// - Parameter former: the stored issuer in an update.
    /// - Returns: nil if the request has no audiences and there is no client ID.
    func allAudiences(beside former: IssuerRecord? = nil) -> [String]? {
        guard let clientID = fields.clientID ?? former?.clientID else { return audiences }
        let kept = former?.audiences.filter { $0 == clientID || $0 != former?.clientID }
        let listed = audiences ?? kept ?? []
        if clientID.isEmpty || listed.contains(clientID) { return listed }
        return listed + [clientID]
    }
}
