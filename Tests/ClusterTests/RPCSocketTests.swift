import JOSE
import Subprocess
import Testing

extension ClusterTests {
    /// Uses a minimal client, because Debian does not package a Lotus client.
    @Suite("JSON-RPC on a WebSocket")
    struct RPCSocketTests {
        private static let client = """
            import base64, os, socket, ssl, struct, sys
            host, port = sys.argv[1].rsplit(":", 1)
            context = ssl.create_default_context()
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            stream = context.wrap_socket(socket.create_connection((host, int(port)), 10)).makefile("rwb")
            stream.write((f"GET /rpc/v1 HTTP/1.1\\r\\nHost: {host}\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\nSec-WebSocket-Version: 13\\r\\n"
                          f"Sec-WebSocket-Key: {base64.b64encode(os.urandom(16)).decode()}\\r\\nAuthorization: Bearer {sys.argv[2]}\\r\\n\\r\\n").encode())
            stream.flush()
            print(stream.readline().decode().split()[1])
            while stream.readline().strip(): pass

            def send(first, payload):
                mask = os.urandom(4)
                length = bytes([0x80 | len(payload)]) if len(payload) < 126 else b"\\xfe" + struct.pack(">H", len(payload))
                stream.write(bytes([first]) + length + mask + bytes(b ^ mask[i % 4] for i, b in enumerate(payload)))

            call = b'{"jsonrpc":"2.0","id":%d,"method":"%s","params":[]}'
            send(0x01, (call % (1, b"Filecoin.Version"))[:20])
            send(0x89, b"are you there")
            send(0x80, (call % (1, b"Filecoin.Version"))[20:])
            send(0x81, call % (2, b"rpc.discover"))
            stream.flush()
            for _ in range(3):
                opcode, length = stream.read(1)[0] & 15, stream.read(1)[0]
                if length == 126: length, = struct.unpack(">H", stream.read(2))
                if length == 127: length, = struct.unpack(">Q", stream.read(8))
                print(opcode, stream.read(length).decode())
            """

        @Test("calls over TLS get responses, even if a call is fragmented with a ping between the frames")
        func talk() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let token = try await member.operate(
                    "token", "create", "--subject", "lotus", "--scope", "read", "--audience", "@cluster"
                ).line
                let talked = try await Command.run("python3", ["-c", Self.client, member.address, token])
                let lines = talked.output.split(separator: "\n").map(String.init)
                try #require(talked.exitCode == 0 && lines.count == 4, "\(talked.transcript)")
                #expect(lines[0] == "101")
                let answers = lines.dropFirst().filter { $0.hasPrefix("1 ") }.compactMap {
                    try? JSON(parsing: String($0.dropFirst(2)))
                }
                #expect(
                    answers.map { $0["id"] } == [1, 2] && answers.allSatisfy { $0["result"] != nil }, "\(talked.output)"
                )
                #expect(lines.contains("10 are you there"))
                let stranger = try await Command.run("python3", ["-c", Self.client, member.address, "nobody"])
                #expect(stranger.output.hasPrefix("401"), "\(stranger.transcript)")
            }
        }
    }
}
