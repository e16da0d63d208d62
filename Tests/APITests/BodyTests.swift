import Bodies
import JOSE
import Notation
import Testing
import Tokens

@testable import API

@Suite("Declared bodies")
struct BodyTests {
    private static func request(_ json: JSON) throws -> MintRequest { MintRequest(try Body(request: json)) }

    @Test("the request for a token is read strictly")
    func tokenRequest() throws {
        let request = try Self.request(
            JSON(
                parsing:
                    #"{"subject":"a","scopes":["read"],"audience":"x","expires_in":60,"not_before":5,"algorithm":"EdDSA","claims":{"k":1},"name":"n","certificate_fingerprint":"ab"}"#
            ))
        #expect(
            request.subject == "a" && request.scopes == ["read"] && request.audiences == ["x"]
                && request.lifetimeSeconds == 60)
        #expect(
            request.notBeforeAt == 5 && request.algorithm == .edDSA && request.claims["k"] == 1 && request.name == "n")
        #expect(try Self.request(["subject": "a", "scopes": [], "audience": ["x", "y"]]).audiences == ["x", "y"])
        func message(_ text: String) -> String? {
            do {
                _ = try Self.request(JSON(parsing: text))
                return nil
            } catch {
                return "\(error)"
            }
        }
        #expect(message(#"{"scopes":[]}"#) == #"field "subject" is required"#)
        #expect(message(#"{"subject":"a","scopes":"read"}"#) == #"field "scopes" must be an array"#)
        #expect(message(#"{"subject":"a","scopes":[],"expires":5}"#) == #"unknown field "expires""#)
        #expect(
            message(#"{"subject":"a","scopes":[],"algorithm":"none"}"#)
                == #"field "algorithm" must be one of ES256, ES384, ES512, EdDSA, RS256, RS384, RS512, PS256, PS384, PS512, HS256, HS384, HS512"#
        )
        #expect(message(#"{"subject":"a","scopes":[],"claims":[]}"#) == #"field "claims" must be a JSON object"#)
        #expect(message(#"{"subject":"a","scopes":[],"audience":5}"#) == #"field "audience" must be an array"#)
    }

    @Test("a response keeps the order of its fields, and the fields of a newer member")
    func newerMember() throws {
        let json: JSON = ["added_later": [1], "client_secret": "s", "client_id": "i"]
        let body = try Body<OAuthClientSecretFields>(response: json)
        #expect(body.clientID == "i" && body.json == json)
    }

    @Test("a response may exceed this version's limits and have an unknown value")
    func newerValues() throws {
        let name = String(repeating: "x", count: JSONObjectReader.stringBytesMax + 1)
        let body = try Body<MemberEffectFields>(response: ["name": .string(name), "reason": "added_later"])
        #expect(body.name == name && body.reason == "added_later")
    }

    @Test("a response without a required field is an error, unless the field has a value for older members")
    func olderMember() throws {
        #expect(throws: JSONFieldError.self) { try Body<CreatedIssuerRuleFields>(response: ["version": 2]) }
        #expect(throws: JSONFieldError.self) { try Body<CreatedIssuerRuleFields>(response: ["name": 1]) }
        #expect(throws: JSONFieldError.self) {
            try Body<RemovedRoleFields>(response: ["certificates": [["name": "a"]]])
        }
        #expect(try Body<CreatedIssuerRuleFields>(response: ["name": "1"]).version == 1)
    }

    @Test("an optional field without a value is omitted, and a nullable one is null")
    func withoutValue() {
        let body = Body<ConsoleSessionFields> {
            $0.token = nil
            $0.user = nil
        }
        #expect(body.json == ["token": .null])
    }

    @Test("an error in a nested body names the whole path of the field")
    func nested() {
        #expect(throws: JSONFieldError(unknownField: "rule.scope")) {
            try Body<IssuerTestRequestFields>(request: [
                "token": "t", "rule": ["match": [:], "scopes": [], "scope": "a"],
            ])
        }
    }

    @Test("every field of an accepted body can be read, whatever the input was", arguments: UInt64(0)..<20)
    func randomInput(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let values: [JSON] = [.null, true, 1, -1, .double(0.5), "", "read", [], ["read"], [1], [:], ["a": 1]]
        var accepted = 0
        for _ in 0..<500 {
            var object: JSONObject = ["subject": "alice", "scopes": ["read"]]
            for property in NewTokenFields.requestProperties where Int.random(in: 0..<6, using: &random) == 0 {
                object[property.name] = values.randomElement(using: &random)
            }
            guard let request = try? Self.request(.object(object)) else { continue }
            accepted += 1
            #expect(object["subject"] == .string(request.subject) && object["scopes"] == .strings(request.scopes))
            #expect(object["expires_in"]?.integerValue == request.lifetimeSeconds)
        }
        #expect((1..<500).contains(accepted))
    }
}
