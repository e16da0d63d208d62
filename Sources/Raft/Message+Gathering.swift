/// For a shell that lets appends wait for each other (docs/consensus.md §9). Each result is one that the leader could have sent itself.
extension Message {
    /// An append as it would be had its leader committed no more than this.
    package func naming(commit: LogIndex) -> Message {
        guard case .append(let request) = body, commit < request.commit else { return self }
        let earlier = AppendRequest(previous: request.previous, entries: request.entries, commit: commit)
        return Message(from: from, to: to, term: term, body: .append(earlier))
    }

    /// Two appends as one, which leaves its receiver with the log and commit index that both would. Nil unless `later` goes on
    /// exactly where this one ends, from the same leader in the same term, and all fits into one message.
    package func joined(with later: Message) -> Message? {
        guard case .append(let first) = body, case .append(let second) = later.body,
            (from, to, term) == (later.from, later.to, later.term),
            second.previous == first.entries.last?.position, second.commit >= first.commit
        else { return nil }
        let entries = first.entries + second.entries
        guard entries.count <= Self.entriesMax, entries.reduce(0, { $0 + $1.payload.count }) <= Self.batchBytesMax
        else { return nil }
        let request = AppendRequest(previous: first.previous, entries: entries, commit: second.commit)
        return Message(from: from, to: to, term: term, body: .append(request))
    }
}
