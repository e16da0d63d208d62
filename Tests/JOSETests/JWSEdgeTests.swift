import JOSE
import Notation
import Testing

@Suite("Generated edge cases of JWS")
struct JWSEdgeTests {
    @Test("a token verifies only in the form in which it was signed", arguments: JWSAlgorithm.allCases)
    func forms(algorithm: JWSAlgorithm) throws {
        let key = try TestKeys.make(algorithm)
        func encoded(_ text: String) -> String { Base64URL.encode(Array(text.utf8)) }
        func signed(_ header: String) throws -> String {
            let start = "\(encoded(header)).\(encoded("{}"))"
            let bytes = Array(start.utf8)
            return "\(start).\(Base64URL.encode(try key.sign(bytes.span)))"
        }
        func verifies(_ text: String) -> Bool {
            let token = Array(text.utf8)
            guard let jws = try? JWSCompact(parsing: token.span), jws.header.algorithm == algorithm else {
                return false
            }
            return key.verificationKey.isValidSignature(
                jws.signature.span, for: token.span.extracting(0..<jws.signedByteCount))
        }
        let name = #""alg":"\#(algorithm.rawValue)""#
        let token = try signed("{\(name)}")
        #expect(verifies(token))

        var forms = try ["{}", #"{"alg":"none"}"#, "{\(name),\(name)}", #"{\#(name),"crit":["x"],"x":1}"#].map(signed)
        for position in Array(token.indices) + [token.endIndex] {
            let before = token[..<position]
            let after = token[position...]
            forms += ["=", " ", ".", "\n", "A"].map { "\(before)\($0)\(after)" }
            forms += [String(before), "\(before)\(after.dropFirst())"]
        }
        // The last character has unused bits for most lengths.
        forms += (UInt8(33)..<127).map { "\(token.dropLast())\(UnicodeScalar($0))" }
        #expect(forms.filter { $0 != token && verifies($0) } == [])
    }
}
