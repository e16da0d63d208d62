import Bodies
import Cluster
import HTTP
import HTTPTypes
import JOSE
import TrustStore

/// Reads and updates the cluster-wide settings.
enum SettingEndpoints {
    static let path = "/1.0/cluster/settings"

    static let all: [Endpoint] = [
        .get(
            path,
            EndpointDocument(
                id: "getSettings", tag: .cluster, access: .read, result: schema,
                summary: "Get the cluster settings")
        ) { (exchange) throws(Problem) in
            let settings = json(exchange.state)
            return .sync(settings).with(.eTag, EntityTag.of(settings))
        },
        .waiting(.patch, path, change, update),
    ]

    private static func update(_ exchange: Exchange) async throws(Problem) -> Answer {
        let change = try exchange.decodeBody { (json) throws(JSONFieldError) in
            var reader = try JSONObjectReader(json)
            let change = try SettingsChange(from: &reader)
            try reader.finish()
            return change
        }
        guard change.values[.clientAudiences] == nil else {
            throw .field(
                ClusterSetting.clientAudiences.rawValue,
                "is no longer a setting, because every client lists its audiences")
        }
        if change.values[.apiAudience] == .string(ClusterSettings.audienceRequired), exchange.caller.lacksAudience {
            throw .conflict(
                "api_audience=required would lock out the token of this request, which has no audience. Use the Unix socket, a client certificate, or a token whose audience is the cluster's issuer URL"
            )
        }
        _ = try await exchange.propose(ChangeSettings(change, expecting: try expected(exchange)))
        return .sync(json(exchange.member.view.state))
    }

    private static let change = EndpointDocument(
        id: "updateSettings", tag: .cluster, access: .admin, canBeRehearsed: true, result: schema,
        summary:
            "Update the given settings atomically. With If-Match set to the ETag from a GET, the request fails if the settings have changed since",
        body: properties(Schema.Property.optional), statuses: [200, 412])

    /// Checks `If-Match`. The settings are compared again when the log entry is applied, so only one of two concurrent
    /// updates with the same ETag succeeds.
    private static func expected(_ exchange: Exchange) throws(Problem) -> ExpectedSettings? {
        guard let ifMatch = exchange.ifMatch, ifMatch != "*" else { return nil }
        let tag = EntityTag.of(json(exchange.state))
        // Incus clients omit the quotes.
        guard EntityTag.matches(ifMatch, tag) || EntityTag.matches("\"\(ifMatch)\"", tag) else {
            throw Problem(
                .preconditionFailed, "the settings have changed since you read them; read them again, then retry")
        }
        return exchange.state.expectedSettings
    }

    private static let schema: Schema = .component(
        "Settings", "The cluster settings.",
        properties(Schema.Property.required) + ChangeEffectFields.responseProperties)

    private static func properties(_ declare: (String, Schema, String?) -> Schema.Property) -> [Schema.Property] {
        ClusterSetting.current.map { setting in
            declare(setting.rawValue, valueSchema(of: setting), "\(setting.summary).")
        }
    }

    private static func valueSchema(of setting: ClusterSetting) -> Schema {
        if setting.bounds.areWords { return .string }
        return setting.bounds == .boolean ? .boolean : .integer
    }

    private static func json(_ state: TrustState) -> JSON {
        .object(JSONObject(ClusterSetting.current.map { ($0.rawValue, state.cluster?[$0] ?? .null) }))
    }
}

extension TrustState {
    /// The settings to compare when the log entry is applied.
    var expectedSettings: ExpectedSettings? { cluster.map(ExpectedSettings.init) }
}
