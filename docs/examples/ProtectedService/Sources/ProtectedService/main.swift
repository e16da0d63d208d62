import CredenceClient
import CredenceHummingbird
import Hummingbird

let environment = Environment()
let credence = try CredenceClient(
    members: environment.require("CREDENCE_URLS").split(separator: ",").map(String.init),
    trust: environment.get("CREDENCE_CA").map { .caFile($0) } ?? .system)

let router = Router(context: BasicCredenceRequestContext.self)
router.group()
    .add(middleware: CredenceMiddleware(credence, audience: "reports.example", scopes: ["reports"]))
    .get("/") { _, context in "Hello, \(try context.requireCaller().subject)\n" }

let port = environment.get("PORT", as: Int.self) ?? 9000
try await Application(router: router, configuration: .init(address: .hostname("127.0.0.1", port: port))).runService()
