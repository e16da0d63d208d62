/// One file of the console. `cluster/EmbedConsole` lists them all from the folder `Web`.
package struct ConsoleFile: Sendable {
    /// Without a folder: there is none in `Web`.
    package let name: String
    package let text: String
    /// The same through gzip. The compiler takes text only.
    package let gzipInBase64: String
}
