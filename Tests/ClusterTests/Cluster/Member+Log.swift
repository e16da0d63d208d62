extension Member {
    /// A member writes its log on another thread, so a line can appear after the response that it describes.
    func awaitLog(_ text: String) async throws {
        _ = try await eventually("\(name) logs \"\(text)\"") { Files.text(log).contains(text) ? true : nil }
    }
}
