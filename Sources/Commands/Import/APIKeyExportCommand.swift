import ArgumentParser
import Bodies
import JOSE
import Tokens

/// `credence token export`.
struct APIKeyExportCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Print the hashes of the working API keys, to move them to another system.",
        discussion: """
            The output is JSON Lines, in the format that `credence token import` reads. A key has one line for each valid secret. \
            Keys that do not work now are left out and counted. The command requires the admin scope, and is recorded in the audit log.

            Example:
              credence token export > keys.jsonl
            """)

    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        guard connection.format == .table || connection.format == .json else {
            throw .usage("the export is always JSON Lines; omit --format")
        }
        let remote: Remote = try connection.remote()
        // An export without keys is an empty file, also with --format json.
        Terminal.noteOutput()
        var request = Body<APIKeyExportRequestFields>()
        var exported: Int64 = 0
        var leftOut = JSONObject()
        repeat {
            let page: Body<APIKeyExportFields> = try await page(request, after: exported, remote)
            if !page.keys.isEmpty { Terminal.outOrEnd(page.keys.map(APIKeyExport.line).joined(separator: "\n")) }
            exported += page.exported
            for count in page.leftOut.members {
                let earlier: Int64 = leftOut[count.name]?.integerValue ?? 0
                leftOut[count.name] = .integer(earlier + (count.value.integerValue ?? 0))
            }
            request.after = page.nextAfter
        } while request.after != nil
        Terminal.error(Self.summary(exported: exported, leftOut: leftOut))
    }

    private func page(_ request: Body<APIKeyExportRequestFields>, after exported: Int64, _ remote: Remote)
        async throws(CommandFailure) -> Body<APIKeyExportFields>
    {
        do throws(CommandFailure) {
            return try await remote.post("/1.0/tokens/export", request.object).decoded(as: APIKeyExportFields.self)
        } catch {
            guard request.after != nil else { throw error }
            throw CommandFailure(
                status: error.status,
                message: "\(error.message) (the output is incomplete after \(exported) keys; run this command again)")
        }
    }

    private static func summary(exported: Int64, leftOut: JSONObject) -> String {
        let counts: [String] = leftOut.members.compactMap { count in
            guard let number: Int64 = count.value.integerValue, number > 0 else { return nil }
            return "\(number) \(count.name == "jwt" ? "JWT" : Table.printable(count.name))"
        }
        return "Exported keys: \(exported). Left out: \(counts.isEmpty ? "none" : counts.joined(separator: ", "))."
    }
}
