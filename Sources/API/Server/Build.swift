import Cluster

/// What this binary is.
package enum Build {
    package static let version = CredenceVersion.text

    /// Nil for an optimized build. `cluster/quick.sh` recognizes other builds by the words "not optimized".
    package static var warning: String? {
        guard !isOptimized else { return nil }
        return "this build is not optimized and is several times slower; run cluster/build before you deploy or measure Credence"
    }

    /// The condition of an assertion runs only in unoptimized code, whichever flags caused that.
    private static var isOptimized: Bool {
        var runsAssertions = false
        func noteAssertion() -> Bool {
            runsAssertions = true
            return true
        }
        assert(noteAssertion())
        return !runsAssertions
    }

    /// As the kernel names it, which is what clients of Incus expect.
    static var architecture: String {
        #if arch(x86_64)
            "x86_64"
        #elseif arch(arm64)
            "aarch64"
        #else
            "unknown"
        #endif
    }
}
