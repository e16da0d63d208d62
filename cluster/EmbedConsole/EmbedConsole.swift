import Foundation
import PackagePlugin

/// Writes the files of `Sources/Console/Web` into the program, as they are and compressed. As texts, because the compiler takes
/// half a minute for as many bytes in an array. The page names the others below `_/`, which becomes a hash of them all. Its styles
/// come to stand in it, so that a browser can show it before it has asked for anything else.
@main
struct EmbedConsole: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let folder = target.directoryURL.appending(path: "Web")
        let files = try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil)
            .filter { !$0.lastPathComponent.hasPrefix(".") }.sorted { $0.lastPathComponent < $1.lastPathComponent }
        let output = context.pluginWorkDirectoryURL.appending(path: "EmbeddedFiles.swift")
        return [
            .buildCommand(
                displayName: "Embedding the console", executable: URL(filePath: "/bin/sh"),
                arguments: ["-euc", Self.script, "sh", output.path()] + files.map { $0.path() }, inputFiles: files,
                outputFiles: [output])
        ]
    }

    private static let script = ####"""
        output=$1
        shift
        version=$(cat "$@" | sha256sum | cut -c 1-16)
        page() {
            [ "${1##*/}" = index.html ] || { cat "$1"; return; }
            sed -e "s|\"_/|\"$version/|g" -e '/<link rel="stylesheet"/{' -e 's/.*/<style>/' -e "r ${1%/*}/console.css" -e 'a </style>' -e '}' "$1"
        }
        {
            echo 'extension ConsoleFile {'
            echo "    package static let version = \"$version\""
            echo '    package static let all: [ConsoleFile] = ['
            for file; do
                printf 'ConsoleFile(name: "%s", text: ###"""\n' "${file##*/}"
                page "$file"
                printf '\n"""###, gzipInBase64: "%s"),\n' "$(page "$file" | gzip -9 -n | base64 -w 0)"
            done
            echo '    ]'
            echo '}'
        } >"$output"
        """####
}
