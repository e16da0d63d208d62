import Testing

@testable import Storage

@Suite("A connection to SQLite")
struct DatabaseTests {
    private let db: Database

    init() throws {
        db = try Database(path: ":memory:", isReadOnly: false)
        try db.executeScript("CREATE TABLE things (value UNIQUE); INSERT INTO things VALUES (1), (2)")
    }

    private static let all = "SELECT value FROM things ORDER BY value"

    private func things() throws -> [Int64?] { try db.rows(Self.all).map { $0.integer(0) } }

    @Test("every type of value round-trips, including empty values, invalid UTF-8 and NUL bytes")
    func values() throws {
        let values: [SQLValue] = [
            .integer(.min), .real(0.5), .text([]), .text([0x61, 0, 0xFF]), .blob([]), .blob([0, 1]), .null,
        ]
        #expect(try db.firstRow("SELECT ?, ?, ?, ?, ?, ?, ?", values)?.values == values)
    }

    @Test("a repeated statement stores each row, keeps empty values, and stores nothing after a rollback")
    func repeated() throws {
        try db.executeScript("CREATE TABLE rows (key UNIQUE ON CONFLICT ROLLBACK, value, checksum)")
        let insertion = try db.repeated("INSERT INTO rows VALUES (?, ?, ?)")
        let empty: [UInt8] = []
        let one: [UInt8] = [0x31]
        let two: [UInt8] = [0x32]
        try insertion.execute(key: empty.span, value: empty.span, checksum: empty.span)
        try insertion.execute(key: one.span, value: two.span, checksum: one.span)
        #expect(throws: SQLiteError.self) {
            try db.transaction(writes: true) {
                try? insertion.execute([.text(one), .null, .null])
                try insertion.execute([.text(two), .null, .null])
            }
        }
        let rows = try db.rows("SELECT * FROM rows ORDER BY key").map(\.values)
        #expect(rows == [[.text([]), .text([]), .blob([])], [.text(one), .text(two), .blob(one)]])
    }

    @Test("a column read as the wrong type is nil")
    func mistypedColumns() throws {
        let row = try #require(try db.firstRow("SELECT '1', -1, x'31'"))
        #expect(row.integer(0) == nil && row.blob(0) == nil && row.counter(1) == nil && row.text(2) == nil)
    }

    @Test("a statement with a missing parameter fails instead of reusing the previous value")
    func missingValue() throws {
        let deletion = "DELETE FROM things WHERE value = ?"
        try db.execute(deletion, [.integer(3)])
        #expect(throws: SQLiteError.self) { try db.execute(deletion) }
    }

    @Test("two cursors for one statement are independent, and a finished cursor stays finished")
    func cursors() throws {
        _ = try things()
        let cursor = try db.cursor(Self.all)
        #expect(try cursor.next()?.integer(0) == 1)
        #expect(try things() == [1, 2])
        #expect(try (0..<3).map { _ in try cursor.next()?.integer(0) } == [2, nil, nil])
    }

    @Test("a partly read statement restarts at its first row")
    func halfRead() throws {
        #expect(try (0..<2).map { _ in try db.firstRow(Self.all)?.integer(0) } == [1, 1])
    }

    @Test("a transaction that throws is rolled back")
    func rollback() throws {
        #expect(throws: SQLiteError.self) {
            try db.transaction(writes: true) {
                try db.execute("INSERT INTO things VALUES (3)")
                try db.execute("INSERT INTO things VALUES (1)")
            }
        }
        #expect(try things() == [1, 2])
    }

    @Test("nothing is written after an error has rolled back the transaction, even if the error was ignored")
    func endedTransaction() throws {
        #expect(throws: SQLiteError.self) {
            try db.transaction(writes: true) {
                try? db.execute("INSERT OR ROLLBACK INTO things VALUES (1)")
                try db.execute("INSERT INTO things VALUES (3)")
            }
        }
        #expect(try things() == [1, 2])
    }

    @Test("table names are matched case-insensitively")
    func tableNames() throws {
        #expect(try db.tableExists("Things"))
        #expect(try !db.tableExists("thing"))
    }

    @Test("statements still run when the statement cache is full")
    func manyStatements() throws {
        let numbers = (0...Int64(Database.keptStatementsMax) * 2).map(Optional.some)
        #expect(try numbers.map { try db.firstRow("SELECT \($0 ?? 0)")?.integer(0) } == numbers)
        #expect(db.keptStatements.count == Database.keptStatementsMax)
    }
}
