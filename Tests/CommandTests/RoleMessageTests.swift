import Bodies
import Testing

@testable import Commands

@Suite("Messages about roles")
struct RoleMessageTests {
    @Test("only a scope that names no role gets a warning, which suggests a similar role")
    func unknownRoles() {
        let lines: [String] = UnknownRoleWarning.lines(
            for: ["read", "role:shop", "role:shpo", "role:billing"], roleNames: ["shop"])
        #expect(lines.count == 2)
        #expect(lines.first?.hasSuffix("did you mean role:shop?") == true)
        #expect(lines.last?.contains(#"no role named "billing""#) == true)
    }

    @Test("no count is reported if the member sent none")
    func effects() {
        var effect = Body<RoleEffectFields>()
        #expect(RoleCommand.effectText(effect, isDryRun: false) == nil)
        effect.invalidatedTokens = 2
        effect.invalidatedEnrollmentTokens = 1
        #expect(
            RoleCommand.effectText(effect, isDryRun: true)?.contains(
                "would invalidate 2 stored tokens and 1 enrollment token;") == true)
    }
}
