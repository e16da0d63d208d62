/// One request of a client, repeated with the same id until it is answered.
struct ClientRequest {
    let id: UInt64
    var attempts = 0
    /// When the client stops waiting and asks another member.
    var deadline = 0

    var payload: [UInt8] { SimulatedCommand.request(id).payload }
}
