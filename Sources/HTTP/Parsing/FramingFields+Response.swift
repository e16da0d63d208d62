extension FramingFields {
    /// Reads both fields as lists, which may span several lines and have empty elements (RFC 9110 §5.3 and §5.6.1.2).
    /// Content-Length may repeat one value (RFC 9112 §6.3).
    init(ofResponse lines: HeadLines) throws(HTTPParseError) {
        self.init()
        let bytes: [UInt8] = lines.bytes
        for slot in lines.fields {
            if bytes.equalsIgnoringCase(slot.name, "content-length") {
                for length in bytes.listElements(slot.value) { try add(length: length, in: bytes) }
            } else if bytes.equalsIgnoringCase(slot.name, "transfer-encoding") {
                for coding in bytes.listElements(slot.value) { try add(coding: coding) }
            }
        }
    }

    private mutating func add(length: Range<Int>, in bytes: [UInt8]) throws(HTTPParseError) {
        if let contentLength, try bytes.decimal(contentLength) != bytes.decimal(length) { throw .repeatedContentLength }
        contentLength = length
    }

    private mutating func add(coding: Range<Int>) throws(HTTPParseError) {
        guard transferCoding == nil else { throw .unsupportedTransferCoding }
        transferCoding = coding
    }
}

extension [UInt8] {
    /// Returns the elements that are not empty. A list without any is returned whole, so that it is rejected as a value.
    fileprivate func listElements(_ list: Range<Int>) -> [Range<Int>] {
        let parts: [ArraySlice<UInt8>] = self[list].split(separator: UInt8(ascii: ","))
        let elements: [Range<Int>] = parts.map { trimmingBlanks($0.indices) }.filter { !$0.isEmpty }
        return elements.isEmpty ? [list] : elements
    }
}
