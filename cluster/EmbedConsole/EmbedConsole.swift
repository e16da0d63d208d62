import Foundation
import PackagePlugin

/// Embeds the files of `Sources/Console/Web` in the binary, both uncompressed and compressed. They become string
/// literals, because the compiler takes half a minute for the same data as a byte array.
///
/// `index.html` refers to the other files under `_/`, which is replaced with a hash of all files. The stylesheet is
/// inlined, so that a browser can render the page without another request.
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
