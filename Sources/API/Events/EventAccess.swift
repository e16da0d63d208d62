import Tokens
import TrustStore

/// Decides which types of events a caller may receive.
struct EventAccess {
    let caller: Caller
    let view: TokenView

    var permittedTypes: Set<EventType> { Set(EventType.allCases.filter { refusal(of: $0) == nil }) }

    /// Nil if the caller may receive all of these types.
    func refusal(of types: Set<EventType>) -> Problem? {
        // A stream without events must still end when its caller loses access.
        guard !types.isEmpty else { return permittedTypes.isEmpty ? refusal(of: .cluster) : nil }
        return EventType.allCases.lazy.filter(types.contains).compactMap { refusal(of: $0) }.first
    }

    private func refusal(of type: EventType) -> Problem? {
        do throws(Problem) {
            switch type {
            case .lifecycle, .usage: try caller.require(type.neededScope, orRole: .audit, in: view)
            case .logging, .cluster: try caller.require(type.neededScope)
            }
            return nil
        } catch {
            return error
        }
    }
}
