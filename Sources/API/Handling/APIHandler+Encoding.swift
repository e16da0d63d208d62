import Bodies
import Cluster
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Logging
import Raft
import Synchronization
import Tokens

/// From an answer or a problem to the bytes of a response, and one log line for each.
extension APIHandler {
    func encode(_ given: Answer, for call: Call, caller: Caller, view: MemberView) -> OutgoingResponse {
        let answer = given.revalidated(for: call.request.head)
        settings.counters.answered(status: answer.status.code, since: call.request.requestStart)
        log(call.request, call.label, answer.status, caller, detail: answer.detail, hasOwnDetail: answer.detail != nil)
        var fields = HTTPFields()
        var body: [UInt8] = []
        var content: ContentStream?, webSocket: WebSocketStream?
        switch answer.body {
        case .sync(let metadata):
            body = Envelope.sync(metadata).encoded()
            fields[.contentType] = "application/json"
        case .async(let metadata, let operation):
            body = Envelope.async(metadata, operation: operation).encoded()
            fields[.contentType] = "application/json"
        case .plain(let bytes, let contentType):
            // Written whole, a long one would be encrypted whole, and hold up every verification on this loop.
            if bytes.count > Self.wholeBytesMax { content = ContentStream(bytes, pieceBytes: Self.wholeBytesMax) } else { body = bytes }
            if !contentType.isEmpty { fields[.contentType] = contentType }
        case .stream(let stream, let contentType):
            content = stream
            fields[.contentType] = contentType
        case .webSocket(let stream): webSocket = stream
        }
        for field in answer.fields {
            // The one field of which each has a line (RFC 9110 §5.3).
            if field.name == .setCookie { fields.append(HTTPField(name: field.name, value: field.value)) } else { fields[field.name] = field.value }
        }
        if SharedDocument.isMeant(by: call.request.head) { for field in SharedDocument.fields { fields[field.name] = field.value } }
        for warning in call.warnings { fields.append(HTTPField(name: .warning, value: warning)) }
        var response = OutgoingResponse(
            status: answer.status, fields: fields, preencodedFields: commonFields(view, label: call.label), body: body)
        response.content = content
        response.webSocket = webSocket
        return response
    }

    private static let wholeBytesMax = 256 << 10

    func encode(
        _ problem: Problem, for request: IncomingRequest, label: RequestLabel, caller: Caller?, view: MemberView
    ) -> OutgoingResponse {
        var response = response(problem, in: RefusalForm(request.head), label: label, view: view)
        if SharedDocument.isMeant(by: request.head) { for field in SharedDocument.fields { response.fields[field.name] = field.value } }
        settings.counters.answered(status: response.status.code, since: request.requestStart)
        log(request, label, response.status, caller, detail: problem.detail ?? problem.message, hasOwnDetail: problem.detail != nil, problem.credential)
        return response
    }

    /// The status of a missing credential is 403 under `/1.0` as in Incus, and 401 elsewhere as RFC 6750 has it.
    func response(_ problem: Problem, in form: RefusalForm, label: RequestLabel, view: MemberView) -> OutgoingResponse {
        var status = problem.status
        var fields: HTTPFields = [.contentType: "application/json"]
        switch problem.challenge {
        case let challenge? where challenge.isOfCredential:
            fields[.wwwAuthenticate] = challenge.text
            if form != .incus { status = .unauthorized }
        case let challenge?: fields[.wwwAuthenticate] = challenge.text
        case nil where status == .forbidden || status == .unauthorized:
            fields[.wwwAuthenticate] = BearerChallenge.forbidden(why: problem.message).text
        case nil: break
        }
        if let seconds = problem.retryAfterSeconds { fields[.retryAfter] = String(seconds) }
        fields[.errorCode] = problem.code?.rawValue
        for field in problem.fields { fields[field.name] = field.value }
        if !problem.allow.isEmpty { fields[.allow] = problem.allow.joined(separator: ", ") }
        return OutgoingResponse(
            status: status, fields: fields, preencodedFields: commonFields(view, label: label),
            body: form == .oauth ? OAuthError(problem).json.encoded() : Envelope.error(problem.message, code: status.code, metadata: problem.metadata).encoded())
    }

    func commonFields(_ view: MemberView, label: RequestLabel) -> [UInt8] {
        commonFields(view, label: label, member.freshness(of: view))
    }

    /// What every answer carries. As bytes, since it is built for each one.
    func commonFields(_ view: MemberView, label: RequestLabel, _ freshness: Freshness) -> [UInt8] {
        var bytes: [UInt8] = []
        // With room for what an accepted token adds.
        bytes.reserveCapacity(Self.fieldBytesUsual)
        bytes += viewFields(at: view.index)
        // A member that never proved its state current has no age to tell.
        if let age = freshness.ageMilliseconds {
            bytes.append(literal: "Credence-Age: ")
            bytes.append(decimal: UInt64(clamping: age))
            bytes.append(literal: "\r\n")
        }
        bytes.append(literal: "X-Request-Id: ")
        label.append(to: &bytes)
        bytes.append(literal: "\r\n")
        return bytes
    }

    private static let fieldBytesUsual = 384

    /// The header lines with the member's name and the index, which only an entry of the log changes. An answer that had to
    /// wait is encoded on no loop, so this is no loop's.
    private func viewFields(at index: LogIndex) -> [UInt8] {
        viewFields.withLock { kept in
            if let kept, kept.index == index { return kept.bytes }
            let bytes = Array("Credence-Member: \(HeaderText.escaped(member.name))\r\nCredence-Index: \(index.rawValue)\r\n".utf8)
            kept = (index, bytes)
            return bytes
        }
    }

    /// The caller's own `X-Request-Id` when it is 1 to 128 visible ASCII characters, else a new one.
    func requestLabel(_ head: HTTPHead) -> RequestLabel {
        if let range = head.range(of: .requestID), (1...128).contains(range.count),
            head.bytes[range].allSatisfy({ $0 > 0x20 && $0 < 0x7F }), !head.bytes[range].starts(with: "eyJ".utf8)
        {
            return .callers(head.text(range))
        }
        return workspace.value.nextRequestLabel()
    }

    private func log(
        _ request: IncomingRequest, _ label: RequestLabel, _ status: HTTPResponse.Status, _ caller: Caller?, detail: String?,
        hasOwnDetail: Bool, _ credential: RejectedCredential? = nil
    ) {
        let isRefused = status.code == 401 || status.code == 403 || status.code == 400 && hasOwnDetail
        var level: Logger.Level = isRefused || status.code == 201 ? .info : .debug
        if status.code >= 500 { level = .warning }
        if isRefused || status.code >= 500, level >= logger.logLevel {
            var fields: [String: String] = metadata(request, label, caller, detail, credential).mapValues(\.description)
            fields["request"] = nil
            fields["peer"] = request.connection.peerAddress?.hostText
            // The log must show each thing that an authenticated caller was denied.
            let isDenial: Bool = isRefused && caller?.isTrusted == true
            if isDenial { fields["target"] = "\(request.head.method.rawValue) \(loggedTarget(request.head))" }
            if !settings.repeatedFailures.isFirst(.init(level: level, status: status.code, fields: fields), mustBeNamed: isDenial) { level = .debug }
        }
        logger.log(
            level: level, "\(request.head.method.rawValue) \(loggedTarget(request.head)) \(status.code)",
            metadata: metadata(request, label, caller, detail, credential))
    }

    func metadata(_ request: IncomingRequest, _ label: RequestLabel, _ caller: Caller?, _ detail: String?, _ credential: RejectedCredential? = nil) -> Logger.Metadata {
        var metadata = Logger.Metadata(minimumCapacity: 5)
        metadata["request"] = .string("\(label)")
        if let caller { metadata["caller"] = .string(caller.id) }
        if let peer = request.connection.peerText { metadata["peer"] = .string(peer) }
        if case .untrusted(let reason?) = caller { metadata["refused"] = .string(reason.rawValue) }
        if let detail { metadata["detail"] = .string(detail) }
        if let credential { (metadata["token_id"], metadata["subject"]) = (.string(credential.id), .string(credential.subject)) }
        return metadata
    }

    func loggedTarget(_ head: HTTPHead) -> String {
        LoggedTarget.redacted(LoggedTarget.withoutKeys(head.bytes[head.targetRange], isKey: member.view.tokens.isAPIKey))
    }
}

extension HTTPField.Name {
    fileprivate static let errorCode = Self(ErrorCode.headerName)!
}
