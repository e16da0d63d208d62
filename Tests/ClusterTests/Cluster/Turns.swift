import FoundationEssentials
import Testing

/// Runs cluster tests serially, unless the runner declares that it limits concurrency itself, as `cluster/test` does.
/// By default, Swift Testing would start all clusters at the same time.
enum Turns {
    static var trait: any SuiteTrait {
        if ProcessInfo.processInfo.environment["CREDENCE_CLUSTERS_TOGETHER"] == nil { .serialized } else { .tags() }
    }
}
