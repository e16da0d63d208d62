import JOSE

/// A trust store entry or a trusted CA, as `trust show` and `authority show` print it.
enum CertificateText {
    /// What identifies the certificate comes first.
    private static let leadingFields: [String] = [
        "name", "fingerprint", "subject", "issuer", "serial", "not_before", "expires_at", "status",
    ]

    static func show(_ resource: JSON, _ format: OutputFormat) {
        format.show(format.isTableOnTerminal ? arranged(resource) : resource)
    }

    /// Says on standard error what a command has stored, because scripts may read standard output.
    ///
    /// - Parameter opening: The words before the name, such as "Trusted the CA".
    static func confirm(_ opening: String, name: String?, fingerprint: String) {
        let label: String = name.map { " \"\($0)\"" } ?? ""
        Terminal.error(Table.printable("\(opening)\(label), fingerprint \(fingerprint)"))
    }

    /// Gives each field of a nested object its own line, and puts the PEM last.
    static func arranged(_ resource: JSON) -> JSON {
        var result = JSONObject()
        for name in leadingFields { result[name] = resource[name] }
        for member in resource.objectValue?.members ?? [] where member.name != "certificate" {
            add(member.value, named: member.name, to: &result)
        }
        result["certificate"] = resource["certificate"]
        return .object(result)
    }

    private static func add(_ value: JSON, named name: String, to result: inout JSONObject) {
        if let object: JSONObject = value.objectValue {
            for member in object.members { add(member.value, named: "\(name).\(member.name)", to: &result) }
        } else if let elements: [JSON] = value.arrayValue, elements.first?.objectValue != nil {
            for (position, element) in elements.enumerated() {
                add(element, named: "\(name).\(position + 1)", to: &result)
            }
        } else {
            result[name] = value
        }
    }
}
