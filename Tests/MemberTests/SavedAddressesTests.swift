import EventLoop
import Testing

@testable import Cluster

@Suite("Saved addresses of peers")
struct SavedAddressesTests {
    private let path = "/tmp/credence-test-addresses-\(UInt64.random(in: .min ... .max))"

    @Test("the resolver gets the saved addresses, and the file follows the peers")
    func restoring() throws {
        defer { try? PrivateFile.remove(path) }
        try PrivateFile.write(Array(#"{"kept.test":["127.0.0.7","::1"],"gone.test":["127.0.0.8"]}"#.utf8), to: path)
        var addresses = SavedAddresses(restoring: path)
        #expect(EventLoop.lastAddresses(of: "kept.test") == ["127.0.0.7", "::1"])
        addresses.follow(["kept.test:8443", "unresolved.test:8443", "127.0.0.9:8443"])
        let changes = [addresses.update(), addresses.update()]
        #expect(changes == [true, false])
        try addresses.write()
        #expect(try PrivateFile.read(path, bytesMax: 100) == Array(#"{"kept.test":["127.0.0.7","::1"]}"#.utf8))
    }

    @Test("a damaged or oversized file is ignored")
    func damaged() throws {
        defer { try? PrivateFile.remove(path) }
        let oversized = #"{"bad.test":["127.0.0.7"]}"# + String(repeating: " ", count: SavedAddresses.bytesMax)
        for text in ["{", "[]", #"{"bad.test":["x",1]}"#, oversized] {
            try PrivateFile.write(Array(text.utf8), to: path)
            _ = SavedAddresses(restoring: path)
            #expect(EventLoop.lastAddresses(of: "bad.test") == nil)
        }
    }
}
