import Intake

/// The OAuth client secret for a provider. It is never passed on the command line, where all local users could see it.
enum ClientSecret {
    static let variable = "CREDENCE_CLIENT_SECRET"
    private static let bytesMax = 4_096

    static func find(file: String?) throws(CommandFailure) -> String? {
        guard let file else { return Terminal.environment(variable) }
        let secret = PlainText.trimmed(try TextFile.read(file, bytesMax: bytesMax))
        guard !secret.isEmpty else { throw .usage("\(file) is empty") }
        return secret
    }
}
