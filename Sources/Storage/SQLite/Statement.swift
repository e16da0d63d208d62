import CSQLite

/// Owns one compiled statement.
@safe final class Statement {
    let sql: String
    /// A pragma may take effect during compilation, so it must not be cached.
    let isPragma: Bool
    fileprivate let handle: OpaquePointer?

    init(owning handle: OpaquePointer?, sql: String) {
        unsafe self.handle = handle
        self.sql = sql
        isPragma = sql.hasPrefix("PRAGMA")
    }

    deinit { unsafe sqlite3_finalize(handle) }

    /// Ignores the result code, which only repeats the error that the last step has already thrown.
    func reset() { unsafe sqlite3_reset(handle) }

    /// - Returns: SQLite's result code.
    func bind(_ values: [SQLValue]) -> CInt {
        guard values.count == Int(unsafe sqlite3_bind_parameter_count(handle)) else { return SQLITE_RANGE }
        var parameter: CInt = 0
        for value in values {
            parameter += 1
            let code = bind(value, to: parameter)
            guard code == SQLITE_OK else { return code }
        }
        return SQLITE_OK
    }

    /// Binds bytes from any buffer. An empty span may have a null pointer, which SQLite would bind as NULL.
    func bind(_ bytes: Span<UInt8>, asText: Bool, to parameter: CInt) -> CInt {
        guard !bytes.isEmpty else { return bind(asText ? .text([]) : .blob([]), to: parameter) }
        return unsafe bytes.withUnsafeBytes { bytes in
            let start = bytes.baseAddress
            let count = CInt(bytes.count)
            let copied = unsafe credence_sqlite_transient()
            guard asText else { return unsafe sqlite3_bind_blob(handle, parameter, start, count, copied) }
            return unsafe sqlite3_bind_text(
                handle, parameter, start?.assumingMemoryBound(to: CChar.self), count, copied)
        }
    }

    private func bind(_ value: SQLValue, to parameter: CInt) -> CInt {
        let copied = unsafe credence_sqlite_transient()
        return switch value {
        case .integer(let number): unsafe sqlite3_bind_int64(handle, parameter, number)
        case .real(let number): unsafe sqlite3_bind_double(handle, parameter, number)
        case .text(let bytes): unsafe sqlite3_bind_text(handle, parameter, bytes, CInt(bytes.count), copied)
        case .blob(let bytes): unsafe sqlite3_bind_blob(handle, parameter, bytes, CInt(bytes.count), copied)
        case .null: unsafe sqlite3_bind_null(handle, parameter)
        }
    }
}

/// A running statement. It holds a snapshot of the database until it finishes or is released.
final class Cursor {
    private let statement: Statement
    private let database: Database
    /// Prevents another step, which would restart the statement.
    private var hasEnded = false

    init(of statement: Statement, in database: Database) {
        self.statement = statement
        self.database = database
    }

    deinit { database.takeBack(statement) }

    /// False when there is no further row.
    func advance() throws -> Bool {
        guard !hasEnded else { return false }
        let code = unsafe sqlite3_step(statement.handle)
        hasEnded = code != SQLITE_ROW
        if hasEnded, code != SQLITE_DONE { try database.check(code) }
        return !hasEnded
    }

    /// Resets the statement and runs it to completion.
    func execute(_ values: [SQLValue]) throws {
        try execute { try database.check(statement.bind(values)) }
    }

    /// Runs a statement whose only parameter is the key of a collection's row.
    func execute(key: Span<UInt8>) throws {
        try execute { try database.check(statement.bind(key, asText: true, to: 1)) }
    }

    /// Runs a statement whose parameters are a complete row of a collection.
    func execute(key: Span<UInt8>, value: Span<UInt8>, checksum: Span<UInt8>) throws {
        try execute {
            try database.check(statement.bind(key, asText: true, to: 1))
            try database.check(statement.bind(value, asText: true, to: 2))
            try database.check(statement.bind(checksum, asText: false, to: 3))
        }
    }

    private func execute(binding bind: () throws -> Void) throws {
        try database.checkTransaction()
        statement.reset()
        try bind()
        hasEnded = false
        while try advance() {}
    }

    func next() throws -> Row? {
        guard try advance() else { return nil }
        return Row(values: (0..<(unsafe sqlite3_column_count(statement.handle))).map(value))
    }

    /// Passes the columns of the current row to `body` without copying them or verifying the checksum.
    ///
    /// - Returns: Nil unless the columns are two strings and a blob, as in every row of a collection.
    func withKeyValueChecksum<Result>(
        _ body: (_ key: Span<UInt8>, _ value: Span<UInt8>, _ checksum: Span<UInt8>) throws -> Result
    ) rethrows -> Result? {
        guard let key = unsafe bytes(0, ofType: SQLITE_TEXT), let value = unsafe bytes(1, ofType: SQLITE_TEXT),
            let checksum = unsafe bytes(2, ofType: SQLITE_BLOB)
        else { return nil }
        return try unsafe body(key.span, value.span, checksum.span)
    }

    /// Like `bytes(_:)`, but with one column lookup instead of three. The value needs no lock, because only one thread
    /// uses the connection.
    private func bytes(_ column: CInt, ofType type: CInt) -> UnsafeBufferPointer<UInt8>? {
        let value = unsafe sqlite3_column_value(statement.handle, column)
        guard unsafe sqlite3_value_type(value) == type else { return nil }
        let start = unsafe sqlite3_value_blob(value)?.assumingMemoryBound(to: UInt8.self)
        return unsafe UnsafeBufferPointer(start: start, count: start == nil ? 0 : Int(sqlite3_value_bytes(value)))
    }

    private func type(_ column: CInt) -> CInt { unsafe sqlite3_column_type(statement.handle, column) }

    private func value(_ column: CInt) -> SQLValue {
        switch type(column) {
        case SQLITE_INTEGER: .integer(unsafe sqlite3_column_int64(statement.handle, column))
        case SQLITE_FLOAT: .real(unsafe sqlite3_column_double(statement.handle, column))
        case SQLITE_TEXT: .text(unsafe Array(bytes(column)))
        case SQLITE_BLOB: .blob(unsafe Array(bytes(column)))
        default: .null
        }
    }

    /// The result is valid until the cursor moves. Text is also read as a blob, so that SQLite returns the stored
    /// bytes.
    private func bytes(_ column: CInt) -> UnsafeBufferPointer<UInt8> {
        let start = unsafe sqlite3_column_blob(statement.handle, column)?.assumingMemoryBound(to: UInt8.self)
        let count = Int(unsafe sqlite3_column_bytes(statement.handle, column))
        return unsafe UnsafeBufferPointer(start: start, count: start == nil ? 0 : count)
    }
}
