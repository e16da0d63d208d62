package import Crypto
internal import JOSE
internal import Notation

/// The forms in which CAs publish a CRL, and in which editors save one.
package enum RevocationListEncoding {
    /// The response of cfssl's API has a few values around the CRL.
    private static let jsonValuesMax: Int = 64

    /// Returns DER, or text in UTF-8. The `cfssl` command prints bare base64, and its API wraps that in JSON.
    package static func derOrPEM(_ bytes: [UInt8]) -> [UInt8] {
        if RevocationListFile.isDER(bytes) { return bytes }
        let text = Array(PlainText.searchable(bytes).utf8)
        if let result: String = (try? JSON(parsing: text, valuesMax: jsonValuesMax))?["result"]?.stringValue {
            return der(inBase64: Array(result.utf8)) ?? text
        }
        return der(inBase64: text) ?? text
    }

    private static func der(inBase64 text: [UInt8]) -> [UInt8]? {
        let mayBePEM: Bool = text.contains(UInt8(ascii: "-"))
        if mayBePEM { return nil }
        let digits: [UInt8] = text.filter { $0 > UInt8(ascii: " ") }
        guard let der: [UInt8] = Base64.decode(String(decoding: digits, as: UTF8.self)) else { return nil }
        return RevocationListFile.isDER(der) ? der : nil
    }
}

extension RevocationListBundle {
    /// Reads a file in any of those forms.
    package init(file: [UInt8], issuers: [Certificate]) throws(RevocationListError) {
        try self.init(RevocationListEncoding.derOrPEM(file), issuers: issuers)
    }
}
