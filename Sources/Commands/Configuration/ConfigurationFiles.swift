import EventLoop

/// Reads the files and directories of `apply` as one configuration.
enum ConfigurationFiles {
    /// This also ends a loop of symbolic links.
    static let directoryDepthMax: Int = 16

    private static let extensions: [String] = [".yaml", ".yml", ".json"]

    /// All arguments in a message.
    static func name(of paths: [String]) -> String { paths.map(StreamArgument.name(ofInput:)).joined(separator: ", ") }

    static func read(_ paths: [String]) throws(CommandFailure) -> TrustConfiguration {
        var result = TrustConfiguration()
        var problems: [ConfigurationProblem] = []
        var bytesLeft: Int = ConfigurationReader.bytesMax
        var seen: Set<String> = []
        for file in try paths.map(files(in:)).joined() where seen.insert(file).inserted {
            guard problems.count < ConfigurationProblems.countedMax else { break }
            let text: String = try TextFile.read(file, bytesMax: ConfigurationReader.bytesMax)
            bytesLeft -= text.utf8.count
            guard bytesLeft >= 0 else {
                throw .refused("the files are larger than the limit of \(ConfigurationReader.bytesMax) bytes")
            }
            let name: String = Table.printable(StreamArgument.name(ofInput: file))
            do throws(ConfigurationProblems) {
                problems += result.merge(try ConfigurationReader.read(text, named: name))
            } catch {
                problems += error.all + ConfigurationReader.pastingProblems(in: text, named: name)
            }
        }
        problems += ResourceKind.allCases.flatMap { ConfigurationRules.duplicates(in: result[$0]) }
        guard problems.isEmpty else {
            throw ConfigurationProblems(all: problems).failure(in: name(of: paths), status: .usage)
        }
        return result
    }

    private static func files(in path: String) throws(CommandFailure) -> [String] {
        guard path != "-", SharedDirectory.exists(path) else { return [path] }
        let found: [String] = try files(below: path, depth: 0)
        guard !found.isEmpty else {
            throw .usage("the directory \(path) has no file that ends in \(extensions.joined(separator: ", "))")
        }
        return found
    }

    /// Hidden names are skipped. A broken link is returned, so that reading fails and its resources are not pruned.
    private static func files(below directory: String, depth: Int) throws(CommandFailure) -> [String] {
        guard depth <= directoryDepthMax else {
            throw .usage("\(directory) is more than \(directoryDepthMax) levels deep; check for a loop of links")
        }
        guard let names: [String] = try? SharedDirectory.names(in: directory) else {
            throw .refused("cannot list \(directory); check that it is readable")
        }
        var found: [String] = []
        for name in names where !name.hasPrefix(".") {
            let path: String = directory.hasSuffix("/") ? directory + name : "\(directory)/\(name)"
            if SharedDirectory.exists(path) {
                found += try files(below: path, depth: depth + 1)
            } else if extensions.contains(where: name.lowercased().hasSuffix) || SharedDirectory.isBrokenLink(path) {
                found.append(path)
            }
        }
        return found
    }
}
