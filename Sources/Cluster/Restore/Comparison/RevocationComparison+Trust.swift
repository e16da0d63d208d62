import HashTreeCollections
import JOSE
import TrustStore

/// Compares roles, issuers, keys, verifiers and the cluster's own record.
extension RevocationComparison {
    func roleRestrictions(in target: TrustState) -> [MissingRevocation] {
        let earlier: [RoleRecord] = before.roles.values.sorted { $0.name < $1.name } + interim.roles
        return earlier.compactMap { old in
            guard let kept: RoleRecord = target.roles[old.id] else { return nil }
            guard let new: RoleRecord = after.roles[old.id] else {
                return MissingRevocation("the role \(kept.name) was removed", change: RemoveRole(name: kept.name))
            }
            guard new.limits.allowsLess(than: old.limits), new.limits.allowsLess(than: kept.limits) else { return nil }
            let alsoWidens: Bool = kept.limits.allowsLess(than: new.limits)
            let edit = PutRole(name: kept.name, newID: nil, limits: new.limits)
            return MissingRevocation("the role \(kept.name) was narrowed", alsoWidens ? .manual : .changes([edit]))
        }
    }

    func issuerRestrictions(in target: TrustState) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        for old in before.issuers.values.sorted(by: { $0.name < $1.name }) + interim.issuers {
            guard var kept: IssuerRecord = target.issuers[old.name] else { continue }
            let name: String = "the issuer \(old.name)"
            guard let new: IssuerRecord = after.issuers[old.name],
                !Self.isLost(\.issuer, old: old, new: new, kept: kept)
            else {
                missing.append(MissingRevocation("\(name) was removed", change: RemoveIssuer(name: old.name)))
                continue
            }
            let keys: [IssuerKey] = Self.withdrawn(from: old.keys, in: new.keys, keptIn: kept.keys)
            if !keys.isEmpty {
                let remaining: [IssuerKey] = kept.keys.filter { !keys.contains($0) }
                let edit: any Change =
                    kept.source == .file
                    ? ChangeIssuer(name: old.name, keys: remaining) : SetIssuerKeys(remaining, of: kept)
                missing.append(MissingRevocation("\(name) withdrew \(keys.count) of its keys", change: edit))
            }
            let rules: [String] = Self.withdrawn(
                from: old.rules.map(\.name), in: new.rules.map(\.name), keptIn: kept.rules.map(\.name))
            for rule in rules {
                let removal = RemoveIssuerRule(rule, of: old.name)
                missing.append(MissingRevocation("the rule \(rule) of \(name) was removed", change: removal))
            }
            kept.rules.removeAll { rules.contains($0.name) }
            if new.reducesAccess(comparedWith: old), new.reducesAccess(comparedWith: kept) {
                missing.append(MissingRevocation("\(name) got other audiences, rules or claims", .manual))
            }
            missing += Self.lostSettings(old: old, new: new, kept: kept).map {
                MissingRevocation("\(name) got \($0)", .manual)
            }
        }
        return missing
    }

    /// Each of these can also grant access, because it decides which keys or sign-ins are trusted.
    private static func lostSettings(old: IssuerRecord, new: IssuerRecord, kept: IssuerRecord) -> [String] {
        func lost(_ text: String, _ value: (IssuerRecord) -> some Equatable) -> String? {
            isLost(value, old: old, new: new, kept: kept) ? text : nil
        }
        let texts: [String?] = [
            lost("the key source \(new.source.rawValue)", \.source), lost("another URL for its keys", \.keysURL),
            lost("another discovery URL", \.discoveryURL), lost("other CAs for its server", \.authorities),
            lost("the refresh interval \(new.refreshSeconds)s", \.refreshSeconds),
            lost("another client ID for sign-in", \.clientID),
            lost("other scopes for sign-in", \.loginScopes),
        ]
        return texts.compactMap(\.self)
    }

    func keyRemovals(in target: TrustState, now: Int64) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        for id in before.importedKeys.keys.sorted() + interim.importedKeyIDs {
            guard let kept: ImportedKeyRecord = target.importedKeys[id] else { continue }
            guard let new: ImportedKeyRecord = after.importedKeys[id] else {
                missing.append(
                    MissingRevocation("the imported key \(id) was removed", change: RemoveImportedKey(id: id)))
                continue
            }
            guard kept.administers, !new.administers, before.importedKeys[id]?.administers != false else { continue }
            var limit = ImportKey(id: id, origin: kept.origin, name: kept.name, sealedSecret: kept.sealedSecret)
            limit.administers = false
            missing.append(MissingRevocation("the imported key \(id) lost its access to the API", change: limit))
        }
        for old in before.signingKeys.values.sorted(by: { $0.kid < $1.kid }) where old.state != .retired {
            guard let end = after.retirementTime(of: old, now: now), let kept = target.signingKeys[old.kid],
                kept.state != .retired, RepeatedDeadline.isMissed(end, by: kept.retireAfter ?? .max, now: now)
            else { continue }
            let retirement = RetireSigningKey(kid: old.kid, retiringSeconds: max(0, end - now))
            missing.append(MissingRevocation("the signing key \(old.kid) was retired", change: retirement))
        }
        return missing
    }

    /// Previous voters and replicas never return automatically, but verifiers do.
    func verifierRemovals(in target: TrustState) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        let removed: Set<String> = before.permanentVerifierNames.subtracting(after.permanentVerifierNames)
        for name in removed.intersection(target.permanentVerifierNames).sorted() {
            missing.append(
                MissingRevocation("the verifier \(name) was removed", change: RemovePreviousVerifier(named: name)))
        }
        for token in before.joinTokens.values.sorted(by: { $0.id < $1.id }) {
            guard after.joinTokens[token.id] == nil, target.joinTokens[token.id] != nil else { continue }
            let removal = RemoveJoinToken(id: token.id)
            missing.append(MissingRevocation("the join token for \(token.memberName) was revoked", change: removal))
        }
        return missing
    }

    func clusterChanges(in target: TrustState) -> [MissingRevocation] {
        guard let old = before.cluster, let new = after.cluster, let kept = target.cluster else { return [] }
        func isLost(_ value: (ClusterRecord) -> some Equatable) -> Bool {
            Self.isLost(value, old: old, new: new, kept: kept)
        }
        var texts: [String] = []
        for setting in ClusterSetting.allCases where !ChangeSettings.accessNeutralSettings.contains(setting) {
            guard isLost({ $0[setting] }) else { continue }
            texts.append("the setting \(setting.rawValue) was changed to \(new[setting].encodedString)")
        }
        if isLost(\.dataKeyID) { texts.append("the encryption key was rotated") }
        if isLost(\.caCertificate) {
            texts.append("the cluster CA was rotated")
        } else if isLost(\.formerAuthority?.certificate), new.formerAuthority == nil {
            texts.append("the trust in the previous cluster CA ended")
        }
        // The members renew their own certificate.
        let isOperators: Bool = old.isServerCertificateOperators || new.isServerCertificateOperators
        if isOperators, isLost(\.serverCertificate) { texts.append("the server certificate was replaced") }
        return texts.map { MissingRevocation($0, .manual) }
    }
}

extension TrustState {
    /// The verifiers that are members, or that a rebuild has left behind and that may still follow.
    fileprivate var permanentVerifierNames: Set<String> {
        let current: [String] = members.values.filter { $0.isVerifier && !$0.isEphemeral }.map(\.name)
        return Set(current + previousMembers.filter { $0.isOpen && $0.isPermanentVerifier }.map(\.name))
    }
}
