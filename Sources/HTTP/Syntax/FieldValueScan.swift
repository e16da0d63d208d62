extension Span<UInt8> {
    /// Whether every byte in `range` may stand in a field value: of the control characters only the tab may.
    func areFieldValueCharacters(_ range: Range<Int>) -> Bool {
        let value = extracting(range)
        // Without a way out of the loop the processor looks at many bytes at a time.
        var strangers: UInt8 = 0
        for place in value.indices {
            let byte = value[place]
            strangers |= (byte < 0x20 ? byte ^ ASCII.tab : 0) | (byte == 0x7F ? 1 : 0)
        }
        return strangers == 0
    }
}
