import ArgumentParser
import JOSE

/// The access options of a trust store entry, shared by all commands that create or change one.
struct TrustConditions: ParsableArguments {
    @Flag(
        inversion: .prefixedNo,
        help: "A restricted client can use only the projects in --project. --no-restricted is the same as --admin.")
    var restricted: Bool?
    @Flag(help: "Make the client a cluster administrator, which can use every project.") var admin: Bool = false
    @Option(
        help:
            "Project that a restricted client can use. When adding, it implies --restricted. Separate with commas or repeat the option. An empty value means none."
    )
    var project: [String] = []
    /// Unlike `--project`, it keeps only its last value.
    @Option(name: .customLong("projects"), help: .hidden) var projectList: String?

    /// The values of both options. Nil if neither was passed.
    var projectNames: [String]? {
        let all: [String] = project + [projectList].compactMap(\.self)
        return all.isEmpty ? nil : all.flatMap { $0.split(separator: ",").map(String.init) }
    }

    /// Nil if no option sets it.
    func restriction() throws(CommandFailure) -> Bool? {
        guard admin else { return restricted }
        guard restricted != true else { throw .usage("pass either --admin or --restricted") }
        return false
    }

    /// The restriction of a new certificate, enrollment token or CA. A metrics certificate needs no choice.
    func restrictionOfNewItem(ofType type: String = "client") throws(CommandFailure) -> Bool {
        if let isRestricted: Bool = try restriction() { return isRestricted }
        guard projectNames?.isEmpty == false || type != "client" else {
            throw .usage(
                "choose the client's access: --project NAME, --restricted for no project, or --admin for a cluster administrator"
            )
        }
        return true
    }

    /// Returns the item that `--if-not-exists` has found, unless it is an administrator against the options.
    func checking(existing item: JSON?) throws(CommandFailure) -> JSON? {
        let isAdministrator: Bool = item?["restricted"] == false && item?["type"] == "client"
        guard isAdministrator, try restrictionOfNewItem() else { return item }
        throw .refused(
            "the entry already exists as a cluster administrator; edit it with --restricted, or pass --admin")
    }
}
