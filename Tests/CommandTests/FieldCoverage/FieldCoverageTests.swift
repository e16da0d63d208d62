import Testing

@Suite("Every field of a resource is known wherever it matters")
struct FieldCoverageTests {
    private static func resource(_ name: String) throws -> CoveredResource {
        try #require(CoveredResource.all.first { $0.name == name })
    }

    @Test("each place knows each field, or has an exemption", arguments: CoveredResource.all.map(\.name))
    func coverage(name: String) throws {
        let resource = try Self.resource(name)
        let exemptions = FieldExemption.all[name] ?? []
        for field in resource.fields {
            for place in FieldPlace.allCases where resource.appears(in: place) && !resource.isKnown(field, to: place) {
                let isExempt = exemptions.contains { $0.fields.contains(field) && $0.places.contains(place) }
                #expect(isExempt, "\(place) does not know \(field) of \(name); see \(place.source), or FieldExemption")
            }
        }
    }

    @Test(
        "an exemption ends with its field, or when its place learns the field",
        arguments: FieldExemption.all.keys.sorted())
    func exemptionsAreCurrent(name: String) throws {
        let resource = try Self.resource(name)
        for exemption in FieldExemption.all[name] ?? [] {
            for field in exemption.fields {
                let isNeeded = exemption.places.allSatisfy { !resource.isKnown(field, to: $0) }
                #expect(resource.fields.contains(field) && isNeeded, "\(field) of \(name): \(exemption.reason)")
            }
        }
    }
}
