import JOSE

/// Covers what curl cannot do: WebSockets, and several requests on one connection regardless of the responses.
enum RawClient {
    /// Returns the status and body of each response. There are fewer responses than requests if the connection closes.
    /// Each request is a list of lines without line endings, and is sent after the previous response.
    static func converse(port: Int, _ requests: [[String]]) async throws -> [(status: Int, body: String)] {
        let script = """
            import http.client, json, socket, sys
            connection = socket.create_connection(("127.0.0.1", int(sys.argv[1])), timeout=20)
            answers = []
            for lines in json.load(sys.stdin):
                try:
                    connection.sendall("\\r\\n".join(lines + ["", ""]).encode())
                    answer = http.client.HTTPResponse(connection)
                    answer.begin()
                    answers.append({"status": answer.status, "body": answer.read().decode()})
                except (http.client.RemoteDisconnected, ConnectionError): break
            print(json.dumps(answers))
            """
        let given = JSON.array(requests.map { .array($0.map { .string($0) }) })
        return try await run(script, ["\(port)"], input: given).arrayValue?.map {
            (Int($0["status"]?.integerValue ?? 0), $0["body"]?.stringValue ?? "")
        } ?? []
    }

    /// Opens a WebSocket and sends `message`. Returns the reply, or null if the upgrade was rejected.
    static func webSocket(
        port: Int, host: String = "127.0.0.1", path: String = "/page?x=1", fields: [String], message: String
    ) async throws -> JSON {
        let script = """
            import base64, hashlib, http.client, json, os, socket, sys
            given = json.load(sys.stdin)
            key = base64.b64encode(os.urandom(16)).decode()
            lines = [f"GET {sys.argv[2]} HTTP/1.1", "Host: " + sys.argv[3], "Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: " + key]
            connection = socket.create_connection(("127.0.0.1", int(sys.argv[1])), timeout=20)
            connection.sendall("\\r\\n".join(lines + given["fields"] + ["", ""]).encode())
            answer = http.client.HTTPResponse(connection)
            answer.begin()
            if answer.status != 101: sys.exit(print("null"))
            proof = hashlib.sha1((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").encode()).digest()
            assert answer.headers["Sec-WebSocket-Accept"] == base64.b64encode(proof).decode(), answer.headers
            message, mask = given["message"].encode(), os.urandom(4)
            masked = bytes(byte ^ mask[i % 4] for i, byte in enumerate(message))
            connection.sendall(bytes([0x81, 0x80 | len(message)]) + mask + masked)
            stream = connection.makefile("rb")
            assert stream.read(2) == bytes([0x81, 126])
            print(stream.read(int.from_bytes(stream.read(2), "big")).decode())
            """
        let given: JSON = ["fields": .array(fields.map { .string($0) }), "message": .string(message)]
        return try await run(script, ["\(port)", path, host], input: given)
    }

    private static func run(_ script: String, _ arguments: [String], input: JSON) async throws -> JSON {
        let result = try await Command.run("python3", ["-c", script] + arguments, input: input.encodedString)
        guard result.exitCode == 0 else { throw TestFailure("the client failed: \(result.transcript)") }
        return try JSON(parsing: result.output)
    }
}
