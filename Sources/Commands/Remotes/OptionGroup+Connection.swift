package import ArgumentParser

extension ConnectionOptions {
    package static let helpTitle: String = "Connection and output options"
}

extension OptionGroup where Value == ConnectionOptions {
    /// Swift prefers this initializer for every `@OptionGroup var connection`, so no command has to repeat the title.
    package init() {
        self.init(title: ConnectionOptions.helpTitle)
    }
}
