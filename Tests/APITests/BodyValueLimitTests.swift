import Testing

@Suite("The limit on the JSON values of a request", .timeLimit(.minutes(30)))
struct BodyValueLimitTests {
    @Test("a caller without a credential can send 4,096 values", arguments: ["/1.0/tokens/verify", "/rpc/v1"])
    func unauthenticated(path: String) async throws {
        try await ServedMember.with { served async throws in
            for (values, isAdmin, isTooMany) in [(4_096, false, false), (4_097, false, true), (4_097, true, false)] {
                let body = "[" + String(repeating: "0,", count: values - 2) + "0]"
                let answer = try await served.send("POST", path, body: body, token: isAdmin ? served.adminToken : nil)
                #expect("\(answer)".contains("too many values") == isTooMany, "\(answer)")
            }
        }
    }
}
