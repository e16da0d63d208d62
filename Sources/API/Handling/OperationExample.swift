import JOSE

/// A request and its result for the OpenAPI document. Together, the examples follow the life of one API key.
struct OperationExample {
    var request: JSON?
    let result: JSONObject
    var isList: Bool = false

    /// By operation ID.
    static let all: [String: OperationExample] = [
        "createToken": OperationExample(
            request: [
                "api_key": true, "prefix": "acme", "name": "production", "subject": subject, "scopes": scopes,
                "audience": "api.example",
            ],
            result: everywhere(issued)),
        "getToken": OperationExample(result: record),
        "listTokens": OperationExample(result: record, isList: true),
        "verifyToken": OperationExample(
            request: ["token": key, "scope": "orders:read", "audience": "api.example"],
            result: [
                "valid": true, "method": "cluster", "subject": subject, "scopes": scopes,
                "claims": ["sub": subject, "aud": "api.example", "jti": id, "scope": "orders:read"],
                "token_id": id, "key_id": "", "expires_at": .null, "index": 6, "age_ms": 160,
            ]),
        "updateAPIKey": OperationExample(request: ["scopes": scopes], result: everywhere(record)),
        "rotateAPIKey": OperationExample(request: ["overlap_seconds": 604_800], result: everywhere(issued)),
        "suspendSubject": OperationExample(
            request: ["subject": subject, "reason": "invoice overdue"],
            result: everywhere(["subject": subject, "suspended": true, "warnings": []])),
        "resumeSubject": OperationExample(
            request: ["subject": subject], result: everywhere(["subject": subject, "suspended": false, "warnings": []])),
        "revokeCredential": OperationExample(
            request: ["text": subject, "kind": "owner"],
            result: everywhere([
                "outcome": "revoked", "matches": [owner], "warnings": [], "index": 11, "still_works": [],
                "still_works_count": 0,
            ])),
        "deleteToken": OperationExample(result: everywhere([:])),
    ]

    private static let id: JSON = "cYYcThfEeSgZ-gvbZUvAsQ"
    private static let key: JSON = "acme_EXAMPLE3jbw"
    private static let subject: JSON = "customer/42"
    private static let scopes: JSON = ["orders:read"]
    private static let never: JSON = "9999-12-31T23:59:59Z"
    private static let issued: JSONObject = ["token": key, "id": id, "key_id": "", "expires_at": never]
    private static let record: JSONObject = [
        "id": id, "name": "production", "subject": subject, "scopes": scopes, "key_id": "",
        "created_at": "2026-12-31T12:00:00Z",
        "created_by": "uid:0", "created_by_name": .null, "expires_at": never, "role": .null, "revoked": false,
        "last_used_on": .null,
        "use_tracked_since": "2026-12-31", "audience": ["api.example"], "api_key": true, "prefix": "acme",
        "last_four": "3jbw", "disabled": false, "status": "active",
    ]
    private static let owner: JSON = [
        "kind": "owner", "id": subject, "name": subject, "subject": .null, "matched_by": "name", "works": true,
        "command": "credence revoke --kind owner customer/42",
    ]

    var response: JSON {
        [
            "type": "sync", "status": "Success", "status_code": 200, "operation": "", "error_code": 0, "error": "",
            "metadata": isList ? .array([.object(result)]) : .object(result),
        ]
    }

    private static func everywhere(_ result: JSONObject) -> JSONObject {
        var result: JSONObject = result
        result["effective_everywhere"] = true
        result["members"] = [["name": "m1", "reason": "applied"]]
        return result
    }
}
