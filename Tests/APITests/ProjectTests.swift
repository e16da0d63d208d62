import Crypto
import JOSE
import Testing

@testable import API

@Suite("The projects of the Incus API", .timeLimit(.minutes(30)))
struct ProjectTests {
    private func trust(_ client: TestClient, projects: [String], _ served: ServedMember) async throws {
        let body: JSON = [
            "type": "client", "certificate": .string(client.certificate.pem), "restricted": true,
            "projects": .strings(projects),
        ]
        _ = try await served.operate("POST", "/1.0/certificates", body)
    }

    @Test("an administrator sees every name in use, a restricted client its own, and an untrusted one none")
    func visibility() async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            let token = try client.token()
            #expect(try await served.send("GET", "/1.0/projects", token: token).status == 403)
            try await trust(client, projects: ["web"], served)
            try await trust(TestClient("other"), projects: ["db"], served)
            #expect(
                try await served.operate("GET", "/1.0/projects")
                    == ["/1.0/projects/db", "/1.0/projects/default", "/1.0/projects/web"])
            #expect(try await served.send("GET", "/1.0/projects", token: token).metadata == ["/1.0/projects/web"])
            #expect(try await served.send("GET", "/1.0/projects/web", token: token).metadata["name"] == "web")
            #expect(try await served.send("GET", "/1.0/projects?filter=name+eq+db", token: token).status == 400)
            for hidden in ["db", "default", "unknown"] {
                #expect(try await served.send("GET", "/1.0/projects/\(hidden)", token: token).status == 404)
            }
        }
    }

    @Test("remote add gets no list that would make it prompt", arguments: ["Incus 6.0.4 (Linux)", "LXD 5.0.2 (Linux)"])
    func noPrompt(agent: String) async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            try await trust(client, projects: ["db", "web"], served)
            func count(_ target: String, agent: String) async throws -> Int? {
                try await served.send(
                    "GET", target, fields: ["User-Agent: \(agent)"], over: .tlsWith(client.certificate)
                ).metadata.arrayValue?.count
            }
            #expect(try await count("/1.0/projects", agent: agent) == 0)
            #expect(try await count("/1.0/projects?recursion=1", agent: agent) == 2)
            #expect(try await count("/1.0/projects", agent: "curl/8") == 2)
        }
    }
}
