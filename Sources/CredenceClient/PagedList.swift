import HTTPTypes

extension CredenceClient {
    /// A list that fetches its pages as you iterate over it. Each iteration starts from the first page.
    ///
    /// You can remove or revoke the current element during an iteration. If another caller removes the last element of
    /// a page before the next page is fetched, the iteration can throw ``CredenceError/Code/conflict``. Start again then.
    public struct PagedList<Element: Sendable>: AsyncSequence, Sendable {
        static var pageSize: Int { 1_000 }

        /// Returns the page that follows an element, or the first page.
        private let page: @Sendable (Element?) async throws -> [Element]

        /// Creates a list of fixed elements, for example in an application's own test double.
        public init(_ elements: [Element]) {
            page = { last in if case .none = last { elements } else { [] } }
        }

        /// `cursor` returns the value that identifies an element in the `after` parameter. `read` decodes one page.
        init(
            api: ManagementAPI, path: String, query: [(name: String, value: String?)],
            cursor: @escaping @Sendable (Element) -> String,
            read: @escaping @Sendable (MemberResponse) throws -> [Element]
        ) {
            let limit: String = "\(Self.pageSize)"
            page = { element in
                let last: String? = element.map(cursor)
                let request = MemberRequest(.read, .get, path, query: query + [("limit", limit), ("after", last)])
                return try await api.send(request) { response in
                    let page: [Element] = try read(response)
                    guard !page.contains(where: { cursor($0) == last }) else {
                        throw MemberResponse.Unusable(description: "the member returned the same page again")
                    }
                    return page
                }
            }
        }

        /// Creates an iterator that starts at the first page.
        public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(list: self) }

        /// An iterator over a paged list.
        public struct AsyncIterator: AsyncIteratorProtocol {
            fileprivate let list: PagedList
            private var buffered: ArraySlice<Element> = []
            private var hasMorePages = true

            fileprivate init(list: PagedList) { self.list = list }

            /// Returns the next element, or nil at the end of the list or after an error.
            @concurrent public mutating func next() async throws -> Element? {
                // The last element is the cursor. Fetch the next page before the caller can remove that element.
                if hasMorePages, buffered.count <= 1 {
                    let last: Element? = buffered.popFirst()
                    // If the fetch throws, the iteration ends.
                    hasMorePages = false
                    let page: [Element] = try await list.page(last)
                    hasMorePages = page.count == PagedList.pageSize
                    buffered = page[...]
                    if let last { return last }
                }
                return buffered.popFirst()
            }
        }
    }
}
