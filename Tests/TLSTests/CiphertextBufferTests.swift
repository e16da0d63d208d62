import Crypto
import Testing

@testable import TLS

@Suite("Ciphertext buffers")
struct CiphertextBufferTests {
    @Test("a session frees its buffers after the handshake and after a large transfer")
    func room() throws {
        let identity = try TestIdentity.selfSigned("server")
        let link = try Link(client: .pinning(identity), server: .plainServer(identity))
        link.handshake()
        try #require(link.isEstablished)
        #expect(link.server.buffers.outgoingRoomCount == 0)

        let bytes = SecureRandom.bytes(4 * CiphertextBuffers.idleBytesMax)
        try link.server.write(bytes)
        #expect(try link.deliver(from: link.server, to: link.client) == bytes)
        link.client.trimInput()
        #expect(link.server.buffers.outgoingRoomCount == 0 && link.client.buffers.incomingRoomCount == 0)
    }
}
