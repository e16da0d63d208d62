/// The members of a JSON object, in the order they were written, each name once.
package struct JSONObject: Equatable, Sendable {
    package struct Member: Equatable, Sendable {
        package let name: String
        package var value: JSON
        fileprivate let mark: UInt32

        package init(name: String, value: JSON) { (self.name, self.value, mark) = (name, value, Self.mark(of: name)) }

        /// Equal for equal names, and seldom for others of one object: a token's claims are searched for 15 names.
        fileprivate static func mark(of name: String) -> UInt32 {
            unsafe name.utf8.withContiguousStorageIfAvailable { bytes in
                let ends = unsafe UInt32(bytes.first ?? 0) << 8 | UInt32(bytes.last ?? 0)
                return UInt32(truncatingIfNeeded: bytes.count) << 16 | ends
            } ?? mark(of: String(decoding: Array(name.utf8), as: UTF8.self))
        }
    }

    /// Most objects have at most this many members, and then their array is allocated once.
    static let usualCount: Int = 8

    package private(set) var members: [Member]

    package init() {
        members = []
    }

    /// A name given twice is our own mistake: objects made by strangers come from the parser, which refuses it.
    package init(_ elements: [(String, JSON)]) {
        members = elements.map { Member(name: $0.0, value: $0.1) }
        for index in members.indices {
            precondition(
                position(of: members[index].name) == index,
                "a JSON object literal names a member twice")
        }
    }

    /// For the parser, which has already refused names given twice, and for records, whose fields it reads back in their test.
    package init(uniqueMembers: [Member]) {
        members = uniqueMembers
    }

    package var names: [String] { members.map(\.name) }
    package var isEmpty: Bool { members.isEmpty }

    /// Names are compared byte for byte, not by Unicode equivalence: a signed name is its bytes.
    package subscript(name: String) -> JSON? {
        get { position(of: name).map { members[$0].value } }
        set {
            switch (position(of: name), newValue) {
            case (let position?, let value?): members[position].value = value
            case (let position?, nil): members.remove(at: position)
            case (nil, let value?):
                if members.isEmpty { members.reserveCapacity(Self.usualCount) }
                members.append(Member(name: name, value: value))
            case (nil, nil): break
            }
        }
    }

    func position(of name: String) -> Int? { members.position(of: name) }
}

extension [JSONObject.Member] {
    func position(of name: String) -> Int? {
        let mark = JSONObject.Member.mark(of: name)
        // By place, since a closure would be given copies of all members, which count references.
        for place in indices where self[place].mark == mark && self[place].name.hasSameBytes(as: name) { return place }
        return nil
    }
}

extension JSONObject: ExpressibleByDictionaryLiteral {
    package init(dictionaryLiteral elements: (String, JSON)...) {
        self.init(elements)
    }
}
