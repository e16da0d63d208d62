import EventLoop
import JOSE
package import Logging
import Notation
import Synchronization

package enum LogFormat: String, Sendable {
    case text, json
}

/// What is logged at the moment: asked at every event from any thread, changed by a reload.
package final class SharedLogLevel: Sendable {
    private let value: Mutex<Logger.Level>

    package init(_ level: Logger.Level) { value = Mutex(level) }

    package var level: Logger.Level { value.withLock { $0 } }

    /// - Returns: the former one.
    @discardableResult package func change(to level: Logger.Level) -> Logger.Level {
        value.withLock { current in
            defer { current = level }
            return current
        }
    }
}

/// One line per event on standard error, for systemd's journal and for people, or as JSON for collectors.
package struct LineLogHandler: LogHandler {
    let format: LogFormat
    private let lines: ErrorLines
    private let shared: SharedLogLevel
    /// Of a logger that was given one of its own.
    private var own: Logger.Level?
    package var metadata: Logger.Metadata = [:]
    package var metadataProvider: Logger.MetadataProvider?

    package init(format: LogFormat, logLevel: SharedLogLevel, to lines: ErrorLines) {
        self.format = format
        self.lines = lines
        shared = logLevel
    }

    package var logLevel: Logger.Level {
        get { own ?? shared.level }
        set { own = newValue }
    }

    package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    package func log(event: LogEvent) {
        let all = metadata.isEmpty ? event.metadata ?? [:] : metadata.merging(event.metadata ?? [:]) { _, newer in newer }
        lines.add(
            Self.line(
                format, at: WallClock.nowMilliseconds(), event.level, event.message.description,
                all.sorted { $0.key < $1.key }.map { ($0.key, $0.value.description) }))
    }

    /// What strangers sent may stand in it; a control character must not reach a terminal, nor a
    /// line break make one event look like two.
    package static func line(
        _ format: LogFormat, at milliseconds: Int64, _ level: Logger.Level, _ message: String,
        _ metadata: [(String, String)]
    ) -> String {
        let time = RFC3339.exactText(milliseconds: milliseconds)
        switch format {
        case .text:
            var line: [UInt8] = []
            line.reserveCapacity(usualBytes)
            line += time.utf8
            line.append(UInt8(ascii: " "))
            line += level.rawValue.utf8
            line += repeatElement(UInt8(ascii: " "), count: 1 + max(0, 8 - level.rawValue.utf8.count))
            line += PrintableText.of(message).utf8
            for (name, value) in metadata {
                line.append(UInt8(ascii: " "))
                line += name.utf8
                line.append(UInt8(ascii: "="))
                line += quoted(PrintableText.of(value)).utf8
            }
            return String(decoding: line, as: UTF8.self)
        case .json:
            var object: JSONObject = ["time": .string(time), "level": .string(level.rawValue), "message": .string(message)]
            for (name, value) in metadata where object[name] == nil { object[name] = .string(value) }
            return JSON.object(object).encodedString
        }
    }

    private static let usualBytes = 224

    private static func quoted(_ text: String) -> String {
        let isPlain = !text.isEmpty && text.utf8.allSatisfy { $0 > 0x20 && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "=") }
        return isPlain ? text : JSON.string(text).encodedString
    }
}
