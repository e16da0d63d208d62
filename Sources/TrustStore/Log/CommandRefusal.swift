/// A command that changed nothing, and why. Every member computes the same one.
package struct CommandRefusal: Error, Sendable, Equatable {
    package private(set) var code = RefusalCode.invalid
    /// Released refusals store their text. Newer ones store only `arguments`, so that their text can be improved.
    private var storedMessage = ""
    private var arguments: [String] = []
    /// The path of the field that breaks its rule, such as `rule.scopes[2]`. It is not stored, and so not compared.
    package private(set) var field: String?

    /// For a person; holds no secret.
    package var message: String { storedMessage.isEmpty ? code.wording(arguments) : storedMessage }

    package init(_ code: RefusalCode, _ message: String) {
        self.code = code
        storedMessage = message
    }

    /// Use this for every new refusal. `RefusalCode.wording` supplies the text.
    package init(_ code: RefusalCode, arguments: [String] = []) {
        self.code = code
        self.arguments = arguments
    }

    static func invalid(_ field: String, _ rule: String) -> CommandRefusal {
        var refusal = CommandRefusal(.invalid, "field \"\(field)\" \(rule)")
        refusal.field = field
        return refusal
    }

    package static func == (left: CommandRefusal, right: CommandRefusal) -> Bool {
        left.code == right.code && left.storedMessage == right.storedMessage && left.arguments == right.arguments
    }
}

extension CommandRefusal: CustomStringConvertible {
    package var description: String { message }
}

extension CommandRefusal: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("code", &code)
        visit("message", &storedMessage)
        visit("arguments", &arguments, absent: [])
    }
}
