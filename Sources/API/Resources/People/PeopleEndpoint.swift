import Bodies
import Tokens
import TrustStore

/// Lists the people who have signed in.
enum PeopleEndpoint {
    static let all: [Endpoint] = [.getWaiting("/1.0/people", document, list)]

    private static let document = EndpointDocument(
        id: "listPeople", tag: .issuers, access: .read, result: .array(PersonFields.schema),
        summary: "List the people who have signed in, latest first. The ID of an item is its subject",
        query: EndpointDocument.Parameter.page + [.init(name: "subject", summary: "Return only this subject.")],
        statuses: [200, 400, 409])

    private static func list(_ exchange: Exchange) async throws(Problem) -> Answer {
        let page: Page = try Page(exchange.query)
        let state: TrustState = exchange.state
        let previous: PersonRecord? = try page.previous(state.person)
        let subject: String? = exchange.query.isGiven("subject") ? try exchange.query.value("subject") ?? "" : nil
        @Sendable func people() -> AnySequence<PersonRecord> {
            guard let subject else { return state.people(after: previous) }
            return AnySequence(previous == nil ? [state.person(subject)].compactMap(\.self) : [])
        }
        return try await exchange.list(
            limit: page.limit, of: people, where: { _ in true }, as: { describe($0, in: state).json })
    }

    private static func describe(_ person: PersonRecord, in state: TrustState) -> Body<PersonFields> {
        Body {
            $0.subject = person.subject
            $0.email = person.email
            $0.name = person.name
            $0.scopes = person.scopes
            $0.signedInAt = person.signedInAt
            $0.suspended = state.suspension(of: person.subject) != nil
        }
    }
}
