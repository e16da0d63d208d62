import Bodies
import Cluster

extension Member {
    var haltCause: HaltCause? {
        guard isSuperseded else { return nil }
        return isVerifier ? .supersededVerifier : .superseded
    }
}
