import JOSE

/// The command line's side of `POST /1.0/access/revoke`. The member decides what to revoke.
struct AccessRemoval {
    let options: RevocationOptions

    /// Enough requests for as many certificates and clients as a cluster can store.
    private static let requestsMax = 256
    private static let shownMax = 20

    /// Repeats the request until the member reports that it is complete.
    ///
    /// - Returns: the last response.
    func run(_ request: JSONObject) async throws(CommandFailure) -> JSON {
        var body = request
        body["reason"] = options.reason.map(JSON.string)
        body["wait"] = options.wait.map(JSON.string)
        let remote = try options.connection.remote()
        for _ in 0..<Self.requestsMax {
            let answer = try await send(body, to: remote)
            show(Self.items(answer["revoked"]), count: answer["revoked_count"]?.integerValue, prefix: "revoked: ")
            if answer["complete"]?.boolValue == true { return answer }
        }
        throw .refused("new credentials appear as fast as they are revoked; run this command again")
    }

    private func send(_ body: JSONObject, to remote: Remote) async throws(CommandFailure) -> JSON {
        do throws(CommandFailure) {
            return try await remote.postLong("/1.0/access/revoke", body)
        } catch {
            let version = (try? await remote.get("/1.0"))?["environment"]?["server_version"]?.stringValue
            guard let version, version.hasPrefix("0.1.") || version.hasPrefix("0.2.") else { throw error }
            throw .refused(
                "this member runs version \(Table.printable(version)); send the command to an upgraded member, or use the credence binary of that version"
            )
        }
    }

    /// Revokes one subject or certificate, and then revokes or lists its descendants.
    func revoke(_ target: JSONObject, of holder: String, withDescendants: Bool) async throws(CommandFailure) {
        let first = try await options.revokeAndShow(target)
        guard withDescendants else {
            try await check(target, of: holder)
            return try options.checkEffect(of: first)
        }
        let answer = try await run(["of": .string(holder), "only_descendants": true])
        try Self.checkSpelling(of: target, among: Self.items(answer["remaining"]))
        try options.checkEffect(of: answer)
        _ = showWhatRemains(after: answer, of: holder)
    }

    private func check(_ target: JSONObject, of holder: String) async throws(CommandFailure) {
        // A member of version 0.1.0 has no such list.
        guard let items = try? await Access.of(holder, options.connection.remote()).items else { return }
        try Self.checkSpelling(of: target, among: items.filter(\.works))
        showDescendants(items.filter { $0.works && !$0.isOwn }, of: holder, suggestingFlag: true)
    }

    /// Members compare subjects by their bytes, but the same text can have several Unicode normalizations.
    private static func checkSpelling(of target: JSONObject, among working: [Access.Item]) throws(CommandFailure) {
        guard let typed = target["subject"]?.stringValue,
            working.contains(where: { $0.subject == typed && $0.subject?.utf8.elementsEqual(typed.utf8) == false })
        else { return }
        throw .refused(
            "tokens whose subject looks the same, but has different Unicode bytes, are still valid; `credence access revoke` revokes every stored spelling"
        )
    }

    /// - Returns: true if there was nothing to show.
    func showWhatRemains(after answer: JSON, of holder: String) -> Bool {
        let descendants = Self.items(answer["remaining"]).filter { !$0.isOwn }
        let shared: [JSON?] = ["authority", "issuer", "imported_key", "member", "role"]
        showDescendants(
            descendants, of: holder,
            suggestingFlag: descendants.contains { !shared.contains($0.json["kind"]) })
        let warnings = answer["warnings"]?.arrayValue?.compactMap(\.stringValue) ?? []
        for warning in warnings { Terminal.error("WARNING: \(Table.printable(warning))") }
        return descendants.isEmpty && warnings.isEmpty
    }

    private func showDescendants(_ items: [Access.Item], of holder: String, suggestingFlag: Bool) {
        guard !items.isEmpty else { return }
        Terminal.error("still valid, and issued by \(Table.printable(holder)) or by a descendant:")
        show(items, count: nil, prefix: "    ")
        if suggestingFlag { Terminal.error("pass --with-descendants to revoke the credentials in this list") }
    }

    private func show(_ items: [Access.Item], count: Int64?, prefix: String) {
        for item in items.prefix(Self.shownMax) { Terminal.error(prefix + item.text) }
        let more = (count ?? Int64(items.count)) - Int64(Self.shownMax)
        if more > 0 { Terminal.error("\(prefix)\(more) more; see `credence access list`") }
    }

    private static func items(_ list: JSON?) -> [Access.Item] { (list?.arrayValue ?? []).map(Access.Item.init) }
}
