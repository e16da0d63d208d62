package import JOSE

package struct ProjectFields: Fields {
    package static let summary: String = "A project, as in Incus. Credence stores nothing about it except its name."

    package let name = Field("name", .string)
    package let description = Field("description", .string, "Always empty.")
    package let config = Field("config", .map(.string), "Always empty.")
    package let usedBy = Field("used_by", .strings, "Always empty.")

    package init() {}
}
