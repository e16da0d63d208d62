import Cluster
import Crypto
import JOSE
import TestTraits
import Testing
import TrustStore

@testable import API

/// Creates each kind of credential with each optional field omitted, null or empty, and presents it at every route.
/// The fields and the routes come from the OpenAPI document.
@Suite("A credential opens only what its creator named", .timeLimit(.minutes(30)))
struct OmissionTests {
    /// The fields to replace. A nil value omits its field.
    private typealias Variant = [String: JSON?]

    /// The fields of the request, or of each entry of an import.
    private static func fields(of way: CreationWay) throws -> JSONObject {
        guard !way.isImport else {
            let schema = OpenAPIDocument.document["components"]?["schemas"]?["ImportedAPIKey"]
            return try #require(schema?["properties"]?.objectValue)
        }
        return try #require(PublishedOperation.all.first { $0.id == way.operationID }).bodyFields
    }

    private static func variants(of way: CreationWay) throws -> [Variant] {
        let fields = try fields(of: way)
        let optional = fields.members.filter { way.isImport || $0.value["type"]?.arrayValue?.contains("null") == true }
        let single: [Variant] = optional.flatMap { field in
            ([nil, .null, emptyValue(of: field.value)] as [JSON?]).map { [field.name: $0] }
        }
        let confining = ["audience", "audiences", "projects", "restricted"].filter { fields[$0] != nil }
        return [[:]] + single + [Variant(uniqueKeysWithValues: confining.map { ($0, nil) })]
    }

    /// False is a choice, and not an empty value.
    private static func emptyValue(of schema: JSON) -> JSON {
        switch (schema["type"]?.arrayValue?.first ?? schema["type"])?.stringValue {
        case "array": []
        case "object": [:]
        case "string": ""
        case "integer": 0
        default: .null
        }
    }

    private static func isNamed(_ opening: Opening, in request: JSON, kind: CreationWay.Kind) -> Bool {
        guard case .service(let audience, let project) = opening else { return false }
        func names(_ name: String) -> Bool { request.encodedString.contains("[\"\(name)\"]") }
        if let project, !names(project) { return false }
        return switch kind {
        case .token: audience.map(names) ?? !names(Names.audience)
        case .client: audience.map(names) ?? false
        case .certificate: project != nil
        case .secret: true
        // The issuer is trusted for the first audience and for the cluster, which is no other service.
        case .rule: audience != Names.otherAudience
        }
    }

    @Test("at every route, and `access list` agrees", .slow, arguments: CreationWay.all)
    func omissions(way: CreationWay) async throws {
        let unlimited = RequestRateLimit.Settings(perSecond: 1e9, burst: 1e9, sourcesMax: 16)
        try await ServedMember.with(strangers: unlimited) { served async throws in
            let audiences = [nil, Names.audience, Names.otherAudience, served.member.view.state.cluster?.issuer]
            let accomplice = try TestClient("accomplice").certificate
            _ = try await served.operate(
                "POST", "/1.0/certificates", ["certificate": .string(accomplice.pem), "restricted": true])

            var roleToken: String?
            if let role = way.role { roleToken = try await RoleKit(served: served).holder(of: role) }

            for (number, variant) in try Self.variants(of: way).enumerated() {
                var request = JSON.null
                let created = try await way.create("c\(number)", served, audiences) { path, complete in
                    var body = complete
                    for (name, value) in variant { body[name] = value }
                    request = .object(body)
                    let sent: JSON = way.isImport ? ["keys": [request]] : request
                    let response = try await served.send(
                        "POST", path, sent, token: roleToken, over: roleToken == nil ? ServedMember.root : .tls)
                    let isBeyondRole = roleToken != nil && response.status == 403
                    // Any other failure would let a variant pass without being tried.
                    try #require(
                        response.status < 300 || response.status == 400 || isBeyondRole, "\(variant): \(response)")
                    return response.status < 300 ? response : nil
                }
                guard let created else {
                    #expect(!variant.isEmpty, "the complete request was refused")
                    continue
                }
                let holder = try await created.withObtainedTokens(served, accomplice: accomplice, audiences: audiences)
                let opened = try await Doors(served: served).opened(by: holder)
                #expect(opened.filter { !Self.isNamed($0, in: request, kind: way.kind) } == [], "\(variant)")
                #expect(!variant.isEmpty || !opened.isEmpty, "the complete request opens nothing")
                if request["name"]?.stringValue?.isEmpty == false || way.kind != .token || way.isImport {
                    try await expectListed(holder, opening: opened, served, "\(variant)")
                }
            }
        }
    }

    private func expectListed(_ holder: Holder, opening opened: Set<Opening>, _ served: ServedMember, _ note: Comment)
        async throws
    {
        for audience in [Names.audience, Names.otherAudience] {
            let reaches = [nil, Names.project].contains { opened.contains(.service(audience: audience, project: $0)) }
            let list = try await served.send("GET", "/1.0/access?audience=\(audience)", over: ServedMember.root)
            let isListed = list.metadata["items"]?.arrayValue?.contains { $0["id"]?.stringValue == holder.id }
            #expect(isListed == reaches, "\(audience): \(note)")
        }
    }
}
