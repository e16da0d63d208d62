import JOSE
import Notation
import Raft
import TrustStore

/// A role as the API shows it.
struct RoleDescription {
    let role: RoleRecord

    static let schema: Schema = .component(
        "Role", "A set of administrative permissions that callers hold through the scope role:NAME.",
        [
            .required("name", .string),
            .required("id", .string, "Random. A new role with the same name has another ID."),
            .required("allow", .array(.values(RolePermission.allCases.map(\.rawValue)))),
            .required("subjects", .strings), .required("scopes", .strings), .required("audiences", .strings),
            .required("projects", .strings),
            .required("expires_in_max", .integer, "Seconds. 0 means that only the cluster's limits apply."),
            .required("created_at", .time), .required("created_by", .string),
        ])

    var json: JSONObject {
        let limits: RoleLimits = role.limits
        return [
            "name": .string(role.name), "id": .string(role.id), "allow": .strings(limits.allow.map(\.rawValue)),
            "subjects": .strings(limits.subjects), "scopes": .strings(limits.scopes),
            "audiences": .strings(limits.audiences), "projects": .strings(limits.projects),
            "expires_in_max": .integer(limits.secondsMax), "created_at": .string(RFC3339.text(role.createdAt)),
            "created_by": .string(role.createdBy),
        ]
    }

    var entityTag: String { "\"\(role.version.rawValue)\"" }
}
