extension DocumentationPage {
    /// The text of the block with the marker `file=NAME`.
    func file(_ name: String) throws -> String {
        guard let box = boxes.first(where: { $0.value("file") == name }) else {
            throw TestFailure("\(path) has no block with file=\(name)")
        }
        return box.text
    }
}
