import Testing

extension Trait where Self == ConditionTrait {
    static var needsStrace: Self {
        .enabled("no strace, or it may not trace: see cluster/test") {
            (try? await Command.run("strace", ["-D", "-o", "/dev/null", "true"]))?.exitCode == 0
        }
    }
}
