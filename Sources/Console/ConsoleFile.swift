/// One file of the console. `cluster/EmbedConsole` generates the list of files from the `Web` directory.
package struct ConsoleFile: Sendable {
    /// The file name without a path. `Web` has no subdirectories.
    package let name: String
    package let text: String
    /// The gzip-compressed text, in base64 so that it can be embedded as a string literal.
    package let gzipInBase64: String
}
