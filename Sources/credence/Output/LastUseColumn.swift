import JOSE

/// The column LAST USED in lists of credentials.
enum LastUseColumn {
    /// For a client, it has the later day of its two secrets. It never says "never", which the cluster cannot know.
    static var column: Table.Column {
        Table.Column("LAST USED") { row in
            let day: String? = ["last_used_on", "previous_secret_last_used_on"].compactMap { row[$0]?.stringValue }
                .max()
            return (day ?? row["use_tracked_since"]?.stringValue.map { "not since \($0)" }).map(JSON.string)
        }
    }
}
