import HashTreeCollections

/// The name that an issuer's URL had when the issuer was removed. Its users are revoked and suspended under that name.
struct RemovedIssuerRecord: TableRow {
    static let collection: StateCollection = StateCollection("removed_issuers")
    /// Beyond this, the oldest record is deleted.
    static let countMax: Int = 1_024

    var url: String = ""
    var name: String = ""
    var removedAt: Int64 = 0

    var key: String { url }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("url", &url)
        visit("name", &name)
        visit("removed_at", &removedAt)
    }
}

extension Step {
    mutating func rememberName(ofRemoved issuer: IssuerRecord) {
        guard state.supports(.endedCredentials) else { return }
        let records: TreeDictionary<String, RemovedIssuerRecord> = state[RemovedIssuerRecord.self]
        if records.count >= RemovedIssuerRecord.countMax,
            let oldest: RemovedIssuerRecord = records.values.min(by: { ($0.removedAt, $0.url) < ($1.removedAt, $1.url) }
            )
        {
            remove(RemovedIssuerRecord.self, oldest.key)
        }
        put(RemovedIssuerRecord(url: issuer.issuer, name: issuer.name, removedAt: now))
    }

    /// Keeps an issuer's users revoked and suspended if its URL returns under another name.
    ///
    /// One revocation of the issuer's earlier tokens stands for those of its users and sessions, because each revocation
    /// needs a log entry of its own for its ID. The other users only have to sign in again.
    mutating func carryOverRevocations(to issuer: NewIssuer) throws(CommandRefusal) {
        guard let previous: RemovedIssuerRecord = state[RemovedIssuerRecord.self][issuer.issuer] else { return }
        remove(RemovedIssuerRecord.self, previous.key)
        guard previous.name != issuer.name else { return }

        if let cutoff: Int64 = state.latestCutoff(ofIssuer: previous.name) {
            let reason: String = "users of this issuer were revoked under its previous name, \(previous.name)"
            _ = try mergeRevocation(newRevocation(of: .issuer(issuer.name, before: cutoff), reason: reason))
        }
        for suspension in state.suspensions(ofIssuer: previous.name, renamedTo: issuer.name)
        where state.suspension(of: suspension.subject) == nil {
            try checkRoom(state.suspensions.count, below: SuspensionRecord.countMax, "suspended subjects")
            put(suspension)
        }
    }
}

extension TrustState {
    /// The last issue time that any revocation of the issuer, its users or its sessions covers.
    package func latestCutoff(ofIssuer name: String) -> Int64? {
        let cutoffs: [Int64] = broadRevocations.values.compactMap { revocation in
            switch revocation.target {
            case .subject(let subject, let before): IssuerName.prefix(ofSubject: subject) == name ? before : nil
            case .issuer(let issuer, let before): issuer == name ? before : nil
            case .session(_, let issuer, _):
                issuer == name ? revocation.createdAt + IssuerClock.allowanceSeconds(in: self) : nil
            case .certificate, .key, .everything, .formerCertificate, .formerAuthority: nil
            }
        }
        return cutoffs.max()
    }

    /// The suspensions of an issuer's users, with the subjects that they have under another name of the issuer.
    package func suspensions(ofIssuer name: String, renamedTo newName: String) -> [SuspensionRecord] {
        let records: [SuspensionRecord] = suspensions.values.filter { IssuerName.prefix(ofSubject: $0.subject) == name }
        return records.sorted { $0.key < $1.key }.map { record in
            var renamed: SuspensionRecord = record
            renamed.subject = newName + String(decoding: record.subject.utf8.dropFirst(name.utf8.count), as: UTF8.self)
            return renamed
        }
    }
}
