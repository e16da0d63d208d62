import ArgumentParser
import JOSE

/// The access options of a trust store entry, shared by all commands that create or change one.
struct TrustConditions: ParsableArguments {
    @Flag(
        inversion: .prefixedNo,
        help:
            "A restricted client has no administrative access and can use only the projects in --project. An unrestricted client is a cluster administrator."
    )
    var restricted: Bool?
    @Option(
        help:
            "Project that a restricted client can use. When adding, it implies --restricted. Separate with commas or repeat the option. An empty value means none."
    )
    var project: [String] = []
    /// Unlike `--project`, it keeps only its last value.
    @Option(name: .customLong("projects"), help: .hidden) var projectList: String?

    /// The values of both options, joined with commas. Nil if neither option was passed.
    var projects: String? {
        let all: [String] = project + [projectList].compactMap(\.self)
        return all.isEmpty ? nil : all.joined(separator: ",")
    }

    var projectNames: [String]? { projects?.split(separator: ",").map(String.init) }

    /// The restriction of a new certificate, enrollment token or CA. A user who names a project wants no administrator.
    var restrictionOfNewItem: Bool? {
        if let restricted { return restricted }
        return projectNames?.isEmpty == false ? true : nil
    }

    /// For an item that `--if-not-exists` has found, and leaves as it is. Returns that item.
    func checking(existing item: JSON?) -> JSON? {
        if let isRestricted: Bool = item?["restricted"]?.boolValue { warnIfUnrestricted(isRestricted: isRestricted) }
        return item
    }

    /// As in Incus, projects have no effect on an unrestricted client. A user who names projects probably expects a
    /// restriction.
    ///
    /// - Parameter isRestricted: whether the existing entry is restricted.
    func warnIfUnrestricted(isRestricted: Bool) {
        guard projects?.isEmpty == false, restricted == nil, !isRestricted else { return }
        Terminal.error(
            "WARNING: --project has no effect without --restricted; an unrestricted client is a cluster administrator")
    }
}
