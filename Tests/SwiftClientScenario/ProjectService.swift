import CredenceClient
import CredenceHummingbird
import Hummingbird

/// A service that requires the project "orders". Its route `/events` is a stream that never ends by itself.
struct ProjectService {
    let credence: CredenceClient

    func run(port: Int) async throws {
        let router = Router(context: BasicCredenceRequestContext.self)
        router.group()
            .add(middleware: CredenceMiddleware(credence, audience: "api.example", project: "orders"))
            .get("/") { _, context in try context.requireCaller().projects.joined(separator: " ") }
            .get("/events") { _, _ in
                let events = ResponseBody { writer in
                    while true {
                        try await writer.write(ByteBuffer(string: "tick\n"))
                        try await Task.sleep(for: .milliseconds(200))
                    }
                }
                return Response(status: .ok, body: events)
            }
        let configuration = ApplicationConfiguration(address: .hostname("127.0.0.1", port: port))
        try await Application(router: router, configuration: configuration).runService()
    }
}
