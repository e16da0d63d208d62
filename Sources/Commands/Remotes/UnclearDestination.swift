import ArgumentParser

/// Finds the command lines that name one cluster, and would reach another.
package enum UnclearDestination {
    private static let flags: [ConnectionSetting] = [.remoteFlag, .addressFlag, .dataFlag]

    package static func check(_ verb: any Verb, arguments: [String]) throws(CommandFailure) {
        let options: ArraySlice<String> = arguments.prefix { $0 != "--" }
        // The parser would keep only the last value.
        for flag in flags where values(of: flag.rawValue, in: options).count > 1 {
            throw .usage("\(flag.rawValue) is given with different values; pass only one")
        }
        let hasFlag: Bool = flags.contains { !values(of: $0.rawValue, in: options).isEmpty }
        guard !hasFlag, arguments.contains(where: { $0.contains(":") }), let connection = verb.connectionOptions else {
            return
        }
        try checkPrefixes(of: verb.operands, connection)
    }

    private static func values(of flag: String, in options: ArraySlice<String>) -> Set<Substring> {
        let separate: [Substring] = zip(options, options.dropFirst()).filter { $0.0 == flag }.map { $0.1[...] }
        let joined: [Substring] = options.filter { $0.hasPrefix(flag + "=") }.map { $0.dropFirst(flag.count + 1) }
        return Set(separate + joined)
    }

    /// Incus selects a remote with `REMOTE:NAME`. Here that can also be the subject of an issuer, so the user must choose.
    private static func checkPrefixes(of operands: [String], _ connection: ConnectionOptions) throws(CommandFailure) {
        let remotes: [String] = (try? RemoteStore().entries().map(\.name)) ?? []
        guard let named: String = remotes.first(where: { name in operands.contains { $0.hasPrefix(name + ":") } })
        else {
            return
        }
        let destination: Destination = try connection.choice(usesToken: false).destination
        guard destination.entry?.name != named else { return }
        throw .usage(
            Table.printable(
                "an argument begins with the name of the remote \(named), but the command would use \(destination.description); "
                    + "pass --remote \(named) and omit \"\(named):\", or select the cluster with --remote, --address or --data"
            ))
    }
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
