package import Crypto
import EventLoop
import Intake

/// Where the passphrase of the keystore comes from: file, environment, systemd, a person.
package enum Passphrase {
    package static let variable = "CREDENCE_KEYSTORE_PASSPHRASE"
    static let credentialName = "credence.passphrase"
    package static let bytesMax = 64 * 1024

    /// Nil when there is none to be had; whether one is needed is for the member to say.
    ///
    /// - Parameter opens: see `read`.
    package static func find(file: String?, opens: (SecretBytes) -> Bool = { _ in true }) throws(CommandFailure) -> SecretBytes? {
        if let file { return try read(file, opens: opens) }
        if let text = Terminal.environment(variable) { return SecretBytes(Array(text.utf8)) }
        if let directory = Terminal.environment("CREDENTIALS_DIRECTORY") {
            let path = "\(directory)/\(credentialName)"
            if PrivateFile.exists(path), let secret = try readIfAny(path, opens) { return secret }
        }
        guard Terminal.isInteractive else { return nil }
        guard let secret = Terminal.readSecret(prompt: "Keystore passphrase: "), secret.count > 0 else {
            throw .usage("the passphrase must not be empty")
        }
        return secret
    }

    /// - Parameter opens: tells whether a passphrase fits, where something was sealed already: versions before took marks of the
    ///   file for a part of the passphrase, and what they sealed opens with those alone. Asked only of a file that has some.
    package static func read(_ path: String, opens: (SecretBytes) -> Bool = { _ in true }) throws(CommandFailure) -> SecretBytes {
        guard let secret = try readIfAny(path, opens) else { throw .usage("the passphrase file \(path) is empty") }
        return secret
    }

    package static func checkOneReadsStandardInput(_ paths: String?...) throws(CommandFailure) {
        guard paths.count(where: { $0.map(StreamArgument.isStandardInput) ?? false }) > 1 else { return }
        throw .usage("only one argument can read standard input; pass the passphrase as a file or as <(COMMAND)")
    }

    private static func content(of path: String) throws(CommandFailure) -> [UInt8] {
        guard StreamArgument.isInput(path) else {
            do throws(FileError) {
                return try PrivateFile.read(path, bytesMax: bytesMax)
            } catch {
                throw .usage("cannot read the passphrase: \(error)")
            }
        }
        let name = StreamArgument.name(ofInput: path)
        guard !(StreamArgument.isStandardInput(path) && Terminal.isInputTerminal) else {
            throw .usage("standard input is a terminal, which would show the passphrase; pipe the passphrase in, or use a file")
        }
        var bytes: [UInt8] = []
        try StreamArgument.read(path) { (piece) throws(CommandFailure) in
            bytes += piece
            guard bytes.count <= bytesMax else { throw .usage("the passphrase from \(name) is longer than \(bytesMax) bytes") }
        }
        // Not a configuration error: the command that feeds the pipe may succeed at the next start.
        guard !bytes.isEmpty else { throw .refused("received no passphrase from \(name); check the command that writes it") }
        return bytes
    }

    /// The passphrase as it would be typed. Nil when nothing is there, as in the unit's credential of a member without one.
    private static func readIfAny(_ path: String, _ opens: (SecretBytes) -> Bool) throws(CommandFailure) -> SecretBytes? {
        var bytes = try content(of: path)
        let typed = SecretBytes(PassphraseFile.passphrase(in: bytes))
        if bytes.last == UInt8(ascii: "\n") { bytes.removeLast() }
        if bytes.last == UInt8(ascii: "\r") { bytes.removeLast() }
        let former = SecretBytes(bytes)
        // Of `echo` on Windows the blank before the angle bracket is in the file too.
        let trimmed = SecretBytes(Array(PlainText.trimmed(PassphraseFile.text(of: bytes) ?? "").utf8))
        let others = [former, trimmed].filter { $0 != typed && $0.count > 0 }
        if !others.isEmpty, !opens(typed), let other = others.first(where: opens) { return other }
        return typed.count == 0 ? nil : typed
    }
}
