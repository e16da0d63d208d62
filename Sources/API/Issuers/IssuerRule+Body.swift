import Bodies
import Cluster
import Crypto
import HTTP
import Intake
import JOSE
import TrustStore

extension IssuerRule {
    init(_ body: Body<NewIssuerRuleFields>) throws(Problem) {
        let match: [ClaimMatch] = try body.match.members.map { (claim) throws(Problem) in
            let patterns =
                claim.value.arrayValue?.compactMap(\.stringValue) ?? claim.value.stringValue.map { [$0] } ?? []
            guard !patterns.isEmpty, patterns.count == claim.value.arrayValue?.count ?? 1 else {
                throw .field("\(body.path(of: \.match)).\(claim.name)", "must be a string or an array of strings")
            }
            return ClaimMatch(claim.name, patterns)
        }
        self.init(name: body.name.lowercased(), match: match, scopes: body.scopes, projects: body.projects)
        audiences = body.audiences.unlessEmpty
    }

    /// The complete list of rules in an update, or nil if it keeps the current ones.
    static func all(in body: Body<IssuerChangeFields>) throws -> [IssuerRule]? {
        try body.rules?.enumerated().map { (position, json) throws in
            let listed: Body<ListedIssuerRuleFields> = try Body(request: json, path: "rules[\(position)]")
            var rule = try IssuerRule(listed.rule)
            rule.version = listed.version
            return rule
        }
    }
}
