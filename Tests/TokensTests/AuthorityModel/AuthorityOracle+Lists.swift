/// The CRLs that CAs sign, and what the cluster must remember of them. It imports nothing from the product.
extension AuthorityOracle {
    struct List: Equatable {
        let issuer: Int
        let number: Int?
        let validity: ClosedRange<Int64>
        /// Its distribution point. Without one, it covers every certificate.
        let point: Int?
        /// The position of the CA certificate that its authority key identifier names.
        let issuedUnder: Int
        /// Includes `compromised`.
        var revoked: Set<Int>
        var compromised: Set<Int>
        /// Complete even in a delta CRL, which has only those in `changed`.
        var onHold: Set<Int>
        var announcesDelta = false
        /// Set for a delta CRL: the number of its base.
        var base: Int?
        /// The serial numbers whose status has changed since that base.
        var changed: Set<Int> = []

        var writtenHolds: Set<Int> { base == nil ? onHold : onHold.intersection(changed) }
        var removed: Set<Int> { changed.subtracting(revoked).subtracting(onHold) }

        func isOlder(than other: List) -> Bool {
            (validity.lowerBound, number ?? 0) < (other.validity.lowerBound, other.number ?? 0)
        }

        func covers(_ other: List) -> Bool { point == nil || point == other.point }
    }

    /// The last CRL with one distribution point.
    struct Scope {
        var complete: List
        var delta: List?
        /// The holds that must be enforced, and those that may be.
        var held: Set<Int>
        var mayBeHeld: Set<Int>

        var latest: List { delta ?? complete }
        var nextUpdate: Int64 { max(complete.validity.upperBound, latest.validity.upperBound) }

        /// The CRL is current at least until then.
        var dueAt: Int64 {
            guard complete.announcesDelta, delta == nil else { return latest.validity.upperBound }
            return min(nextUpdate, complete.validity.lowerBound + Knowledge.deltaWaitSeconds)
        }
    }

    /// What the cluster has been told about one CA.
    struct Knowledge {
        static let deltaWaitSeconds: Int64 = 86_400

        /// Every permanent revocation of an accepted CRL. Only `acceptRemovals` makes these two smaller.
        private(set) var revoked: Set<Int> = []
        private(set) var compromised: Set<Int> = []
        /// The serial numbers that the cluster is free to keep, such as those of a delta CRL that did not fit.
        private(set) var doubted: Set<Int> = []
        private(set) var scopes: [Scope] = []
        /// False before the first import, and after the removal of the CA.
        private(set) var hasActiveList = false
        var hadURL = false
        /// It was added when a CA with its name and another key had a CRL.
        var succeedsCheckedKey = false

        var held: Set<Int> { Set(scopes.flatMap(\.held)) }
        /// The serial numbers that must be rejected.
        var listed: Set<Int> { revoked.union(held) }
        /// The serial numbers that may be rejected.
        var suspected: Set<Int> { revoked.union(doubted).union(scopes.flatMap(\.mayBeHeld)) }
        var needsNoList: Bool { !hasActiveList && !hadURL && !succeedsCheckedKey }
        var newestList: List? { hasActiveList ? scopes.map(\.complete).max { $0.isOlder(than: $1) } : nil }

        /// Whether a current CRL applies to a certificate with this distribution point.
        func covers(_ point: Int?, at now: Int64) -> Bool {
            hasActiveList
                && scopes.contains { now < $0.dueAt && (point == nil || [nil, point].contains($0.complete.point)) }
        }

        func isOutdated(_ complete: List) -> Bool {
            scopes.contains { $0.complete.covers(complete) && complete.isOlder(than: $0.complete) }
        }

        /// Whether a delta CRL follows the CRL with its scope, and has its base.
        func fits(_ delta: List) -> Bool {
            guard let latest = scopes.first(where: { $0.complete.point == delta.point })?.latest else { return false }
            return latest.isOlder(than: delta) && delta.base ?? 0 <= latest.number ?? 0
        }

        mutating func forgetSettings() {
            hasActiveList = false
            hadURL = false
            succeedsCheckedKey = false
        }

        /// Records a file whose import was reported as a success.
        mutating func learn(_ file: [List], isDeltaApplied: Bool, isMoved: Bool = false) {
            for list in file {
                revoked.formUnion(list.revoked)
                compromised.formUnion(list.compromised)
                if list.base == nil {
                    if !isOutdated(list) { learn(complete: list) }
                } else if isDeltaApplied {
                    learn(delta: list)
                } else {
                    doubted.formUnion(list.writtenHolds)
                }
            }
            hasActiveList = true
            guard isMoved, let complete = file.first, complete.base == nil else { return }
            for dropped in scopes where dropped.complete.point != complete.point {
                revoked.formUnion(dropped.held)
                doubted.formUnion(dropped.mayBeHeld)
            }
            scopes.removeAll { $0.complete.point != complete.point }
        }

        /// Whether the file has every CRL that is current after its import.
        func hasEveryList(in file: [List]) -> Bool {
            var after = self
            after.learn(file, isDeltaApplied: true)
            return after.scopes.allSatisfy { file.contains($0.complete) && file.contains($0.latest) }
        }

        mutating func acceptRemovals(of file: [List]) {
            revoked = []
            compromised = []
            doubted = []
            scopes = []
            learn(file, isDeltaApplied: true)
        }

        private mutating func learn(complete list: List) {
            // A hold belongs to the newest CRL that lists it.
            for position in scopes.indices where scopes[position].latest.isOlder(than: list) {
                scopes[position].held.subtract(list.onHold)
                scopes[position].mayBeHeld.subtract(list.onHold)
            }
            scopes.removeAll { $0.latest.isOlder(than: list) && list.covers($0.complete) }
            guard let position = scopes.firstIndex(where: { $0.complete.point == list.point }) else {
                return scopes.append(Scope(complete: list, held: list.onHold, mayBeHeld: list.onHold))
            }
            if scopes[position].complete != list { scopes[position].mayBeHeld.formUnion(list.onHold) }
            scopes[position].complete = list
        }

        private mutating func learn(delta list: List) {
            guard let position = scopes.firstIndex(where: { $0.complete.point == list.point }) else { return }
            var scope = scopes[position]
            scope.held = scope.held.intersection(list.onHold).union(list.writtenHolds)
            // A restored CA can use a number twice, and two CRLs with one number do not overrule each other.
            let hasUsedNumber = [scope.complete.number, scope.latest.number].contains(list.number)
            scope.mayBeHeld.formUnion(scope.complete.onHold.union(list.writtenHolds).subtracting(list.removed))
            if !hasUsedNumber { scope.mayBeHeld.subtract(list.removed) }
            scope.delta = list
            scopes[position] = scope
        }
    }

    /// What a CA has decided and signed. A restore replaces it with an earlier copy.
    struct Database {
        var revoked: Set<Int> = []
        var compromised: Set<Int> = []
        var onHold: Set<Int> = []
        var lastNumber = 0
        /// For each serial number, the number of the first CRL after its last change.
        var changedWith: [Int: Int] = [:]
        var completeLists: [List] = []
    }
}
