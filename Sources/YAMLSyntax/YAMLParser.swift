import CYAML

/// Owns one libyaml parser and its input.
@safe final class YAMLParser {
    struct Event {
        let kind: Kind
        let place: YAML.Place
        var anchor: String?
    }

    enum Kind {
        case scalar(String, YAML.Style)
        case alias(String)
        /// The elements follow, up to an `end` event.
        case sequence, mapping
        /// The end of a collection or of the input.
        case end
    }

    /// Neither allocation may move, because the parser has pointers to itself and into the input.
    private let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    private let input: UnsafeMutableBufferPointer<UInt8>

    init(_ text: String) throws(YAML.Mistake) {
        // Allocate one extra byte, so that empty input also has an address.
        unsafe input = .allocate(capacity: text.utf8.count + 1)
        _ = unsafe input.initialize(from: text.utf8)
        unsafe parser.initialize(to: yaml_parser_t())
        guard unsafe yaml_parser_initialize(parser) == 1 else { throw mistake }
        unsafe yaml_parser_set_input_string(parser, input.baseAddress, text.utf8.count)
    }

    deinit {
        unsafe yaml_parser_delete(parser)
        unsafe parser.deallocate()
        unsafe input.deallocate()
    }

    /// Skips the events for the start and end of documents.
    func next() throws(YAML.Mistake) -> Event {
        while true {
            var event = unsafe yaml_event_t()
            guard unsafe yaml_parser_parse(parser, &event) == 1 else { throw mistake }
            defer { unsafe yaml_event_delete(&event) }
            if let converted = unsafe Event(event) { return converted }
        }
    }

    private func isIndentedWithTab(line: Int) -> Bool {
        let lines: [ArraySlice<UInt8>] = unsafe Array(input.dropLast()).split(
            separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        guard lines.indices.contains(line - 1) else { return false }
        return lines[line - 1].first { $0 != UInt8(ascii: " ") } == UInt8(ascii: "\t")
    }

    /// The error that the parser has stopped at.
    private var mistake: YAML.Mistake {
        let problem =
            unsafe parser.pointee.problem.map { unsafe String(cString: $0) } ?? "out of memory while parsing"
        guard unsafe parser.pointee.error == YAML_READER_ERROR else {
            let place = YAML.Place(unsafe parser.pointee.problem_mark)
            let isAtTab: Bool = isIndentedWithTab(line: place.line)
            return YAML.Mistake(
                place: place, problem: isAtTab ? "the line is indented with a tab; use spaces" : problem)
        }
        // For a character that YAML does not allow, libyaml reports only the byte offset.
        let before = unsafe Array(input.dropLast().prefix(parser.pointee.problem_offset))
        let lineStart: Int = (before.lastIndex(of: UInt8(ascii: "\n")) ?? -1) + 1
        let line: Int = before.count { $0 == UInt8(ascii: "\n") } + 1
        let column = String(decoding: before[lineStart...], as: UTF8.self).unicodeScalars.count + 1
        return YAML.Mistake(place: YAML.Place(line: line, column: column), problem: problem)
    }
}

extension YAMLParser.Event {
    fileprivate init?(_ event: yaml_event_t) {
        func name(_ bytes: UnsafeMutablePointer<UInt8>?) -> String? { unsafe bytes.map { unsafe String(cString: $0) } }
        place = YAML.Place(unsafe event.start_mark)
        switch unsafe event.type {
        case YAML_SCALAR_EVENT:
            let scalar = unsafe event.data.scalar
            let text = unsafe String(
                decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
            kind = .scalar(text, YAML.Style(unsafe scalar.style))
            anchor = unsafe name(scalar.anchor)
        case YAML_ALIAS_EVENT: kind = .alias(unsafe name(event.data.alias.anchor) ?? "")
        case YAML_SEQUENCE_START_EVENT:
            kind = .sequence
            anchor = unsafe name(event.data.sequence_start.anchor)
        case YAML_MAPPING_START_EVENT:
            kind = .mapping
            anchor = unsafe name(event.data.mapping_start.anchor)
        case YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_DOCUMENT_END_EVENT: return nil
        default: kind = .end
        }
    }
}

extension YAML.Style {
    fileprivate init(_ style: yaml_scalar_style_t) {
        switch style {
        case YAML_SINGLE_QUOTED_SCALAR_STYLE, YAML_DOUBLE_QUOTED_SCALAR_STYLE: self = .quoted
        case YAML_LITERAL_SCALAR_STYLE, YAML_FOLDED_SCALAR_STYLE: self = .block
        default: self = .plain
        }
    }
}

extension YAML.Place {
    fileprivate init(_ mark: yaml_mark_t) { self.init(line: mark.line + 1, column: mark.column + 1) }
}
