import CredenceClient
import CredenceHummingbird
import Hummingbird
import Logging

let environment = Environment()
var configuration = CredenceClient.Configuration()
configuration.logger = Logger(label: "credence")
let credence = try CredenceClient(
    members: environment.require("CREDENCE_URLS").split(separator: ",").map(String.init),
    trust: environment.get("CREDENCE_CA").map { .caFile($0) } ?? .system, configuration: configuration)

let router = Router(context: BasicCredenceRequestContext.self)
router.group()
    .add(middleware: CredenceMiddleware(credence, audience: "api.example", scopes: ["orders:read"]))
    .get("/") { _, context in "Hello, \(try context.requireCaller().subject)\n" }
    .get("/events") { _, _ in
        let events = ResponseBody { writer in
            while true {
                try await writer.write(ByteBuffer(string: "data: tick\n\n"))
                try await Task.sleep(for: .milliseconds(200))
            }
        }
        return Response(status: .ok, headers: [.contentType: "text/event-stream"], body: events)
    }

let port = environment.get("PORT", as: Int.self) ?? 9000
try await Application(router: router, configuration: .init(address: .hostname("127.0.0.1", port: port))).runService()
