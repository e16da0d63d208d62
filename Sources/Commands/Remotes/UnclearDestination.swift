import ArgumentParser

/// Finds the command lines that name one cluster, and would reach another.
package enum UnclearDestination {
    /// Incus selects a remote with `REMOTE:NAME`. Here that can also be the subject of an issuer, so the user must choose.
    package static func check(_ verb: any Verb, arguments: [String]) throws(CommandFailure) {
        guard arguments.contains(where: { $0.contains(":") }), let connection = verb.connectionOptions,
            !connection.namesDestination
        else { return }
        let saved: [String] = (try? RemoteStore().entries().map(\.name)) ?? []
        let remotes: [String] = saved.isEmpty ? [] : saved + ["local"]
        let operands: [String] = verb.operands
        guard let named: String = remotes.first(where: { name in operands.contains { $0.hasPrefix(name + ":") } })
        else { return }
        throw .usage(
            Table.printable(
                "an argument begins with \"\(named):\", which does not select a remote; pass --remote, --address or --data, "
                    + "and keep the prefix only if it is part of the name"))
    }
}

extension ConnectionOptions {
    package var namesDestination: Bool { remoteName != nil || address != nil || data != nil }
}

extension Verb {
    /// The positional arguments that are text.
    fileprivate var operands: [String] { Self.operands(of: self) }

    private static func operands(of arguments: Any) -> [String] {
        Mirror(reflecting: arguments).children.flatMap { (child) -> [String] in
            if let group = child.value as? OptionGroup<SubjectCommand.Request> {
                return operands(of: group.wrappedValue)
            }
            if let list = child.value as? Argument<[String]> { return list.wrappedValue }
            let text: String? =
                (child.value as? Argument<String>)?.wrappedValue ?? (child.value as? Argument<String?>)?.wrappedValue
            return [text].compactMap(\.self)
        }
    }
}
