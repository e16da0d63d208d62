import ArgumentParser

/// The value of `--listen`. Its default is shown in the help, but does not override the file or the environment.
struct ListenOption: ExpressibleByArgument {
    static let standard: String = "[::]:8443"

    /// Nil if the option was not passed.
    private(set) var given: String?

    init() {}

    init(argument: String) { given = argument }

    var defaultValueDescription: String { Self.standard }
}
