import JOSE
import Subprocess

/// What is guarded: answers every request with what it saw of it, as JSON, and each message of a WebSocket with that and the message.
/// As careless as an application can be: it agrees to every other protocol as well, and to `CONNECT`, and goes on to take requests.
struct Application {
    let port: Int
    private let server: Server

    private static let script = """
        import base64, hashlib, http.server, json, sys
        class Echo(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            def seen(self, body):
                fields = [[name.lower(), value] for name, value in self.headers.items()]
                return json.dumps({"method": self.command, "target": self.path, "fields": fields, "body": body.decode()}).encode()
            def do_GET(self):
                if "Upgrade" in self.headers: return self.upgrade(self.headers["Upgrade"])
                seen = self.seen(self.rfile.read(int(self.headers.get("Content-Length") or 0)))
                self.send_response(200)
                if self.path == "/own-cors":
                    self.send_header("Access-Control-Allow-Origin", "*")
                    self.send_header("Vary", "Accept-Language")
                    self.send_header("Vary", "X-API-Key")
                    self.send_header("Access-Control-Expose-Headers", "X-Total-Count")
                    self.send_header("Set-Cookie", "a=1")
                    self.send_header("Set-Cookie", "b=2")
                self.send_header("Content-Length", str(len(seen)))
                self.end_headers()
                if self.command != "HEAD": self.wfile.write(seen)
            do_HEAD = do_POST = do_CONNECT = do_GET
            def upgrade(self, protocol):
                key = self.headers.get("Sec-WebSocket-Key", "") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
                self.send_response(101)
                self.send_header("Connection", "Upgrade")
                self.send_header("Upgrade", protocol)
                self.send_header("Sec-WebSocket-Accept", base64.b64encode(hashlib.sha1(key.encode()).digest()).decode())
                self.end_headers()
                while protocol == "websocket" and len(head := self.rfile.read(2)) == 2:
                    mask = self.rfile.read(4)
                    message = bytes(byte ^ mask[i % 4] for i, byte in enumerate(self.rfile.read(head[1] & 127)))
                    seen = self.seen(message)
                    self.wfile.write(bytes([0x81, 126]) + len(seen).to_bytes(2, "big") + seen)
            def log_message(self, *rest): pass
        http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Echo).serve_forever()
        """

    static func start(in folder: String) async throws -> Application {
        let port = try await FreePorts.take()
        let server = try await Server.start(["-c", script, "\(port)"], log: "\(folder)/application.log", binary: "python3")
        _ = try await eventually("the application serves") {
            guard server.isRunning else { throw TestFailure("it ended: \(Files.tail("\(folder)/application.log"))") }
            return try await Member.curl(["http://127.0.0.1:\(port)/"]).status == 200 ? true : nil
        }
        return Application(port: port, server: server)
    }

    func end() async {
        _ = try? await server.end(by: .kill)
    }
}

/// A request as the application saw it.
struct SeenRequest {
    private let json: JSON

    init(_ answer: Answer) {
        json = answer.json
    }

    init(_ json: JSON) {
        self.json = json
    }

    var method: String? { json["method"]?.stringValue }
    var target: String? { json["target"]?.stringValue }
    var body: String? { json["body"]?.stringValue }

    /// Every value that came under this name, or under one that an application may take for it.
    subscript(name: String) -> [String] {
        fields.filter { $0.name.split { "_.".contains($0) }.joined(separator: "-") == name }.map(\.value)
    }

    private var fields: [(name: String, value: String)] {
        (json["fields"]?.arrayValue ?? []).compactMap { field in
            guard let pair = field.arrayValue, pair.count == 2 else { return nil }
            return (pair[0].stringValue ?? "", pair[1].stringValue ?? "")
        }
    }
}
