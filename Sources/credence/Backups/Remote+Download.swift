import Commands
import HTTP
import HTTPTypes

extension Remote {
    /// A member with a large state copies and checks it before the first byte.
    static let downloadSilenceMax: Duration = .seconds(300)

    /// The content of a successful answer, as it comes.
    func download(_ request: ClientRequest, into download: BackupDownload) async throws(CommandFailure) {
        let response: ClientResponse
        do throws(CommandFailure) {
            response = try await stream(request, silenceMax: Self.downloadSilenceMax) { download.receive($0) }
        } catch {
            if let error = download.writeError { throw .cannotWrite(download.path, because: error) }
            guard error.connectionError == .connectionLost else { throw error }
            throw .unreachable("\(name) closed the connection before the download was complete; nothing was saved, so try again")
        }
        // Of any other answer this says what is wrong.
        guard response.status.kind != .successful else { return }
        _ = try metadata(of: response)
    }
}
