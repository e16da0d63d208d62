import EventLoop
import Raft
import Storage

/// Keeps the state file and the audit archive up to date with the log, one maintenance task at a time.
///
/// Changes are first saved to the state file, through `storedThrough`. A later sync makes them durable, through
/// `syncedThrough`. `isDead` is true after a permanent disk error, and no task starts after that.
extension StorageWorker {
    /// A maintenance task that needs the state file or the archive, and can wait in a queue.
    enum MaintenanceTask {
        case saveState, syncState, archive, purgeLog, reportAuditGaps, backfill
    }

    /// Stores applied changes in the state file, after their entries are in the log.
    func record(_ changes: PackedChanges, through point: AppliedPoint) {
        unlogged.add((changes, point), through: point.position.index)
        recordLoggedChanges()
    }

    func recordLoggedChanges() {
        guard !isDead else { return }
        for update in unlogged.take(loggedThrough: log.lastIndex) {
            addToBacklog(update.changes, through: update.point)
        }
    }

    /// Adds applied changes to the backlog for the state file. The larger the backlog, the sooner it is saved.
    private func addToBacklog(_ changes: PackedChanges, through point: AppliedPoint) {
        guard point.position.index > storedThrough else { return }
        self.changes.append(contentsOf: changes)
        changesThrough = point
        // The retry timer is scheduled after a temporary write failure, and while the disk is short of space.
        if !retryTimer.isScheduled {
            let backlog: Int = self.changes.count
            if backlog >= Self.stateChangesMax { return beginSavingAtOnce() }
            if backlog >= Self.stateChangesMax / 2 { return queue([.saveState]) }
            if point.position.index == joinedAt { return queue([.saveState]) }
        }
        guard !stateTimer.isScheduled else { return }
        let delay = lastSavedCount >= Self.busyChangesMin ? Self.busyStateDelay : Self.stateDelay
        stateTimer.schedule(after: delay) { [unowned self] in queue([.saveState]) }
    }

    /// Blocks until the save has started. This limits the backlog when the state file is slower than the log.
    private func beginSavingAtOnce() {
        queue([.saveState])
        while maintenanceTasks.contains(.saveState), !isDead {
            side.finish()
            runMaintenanceTasks()
        }
    }

    /// Returns when the save has completed or failed.
    func saveState() {
        side.finish()
        beginSaving()
        side.finish()
    }

    private func beginSaving() {
        stateTimer.cancel()
        guard !isDead, let through = changesThrough.take() else { return }
        let saved = exchange(&changes, with: PackedChanges())
        lastSavedCount = saved.count
        // The log cannot be compacted until these changes are stored.
        beginWithReserve { [stateStore] () throws(StorageError) in
            try stateStore.apply(packed: saved, through: through)
        } end: { [unowned self] result in
            storedThrough = stateStore.applied.position.index
            if case .failure(let error) = result {
                // Put the unsaved changes back, ahead of those that have arrived since.
                let later = exchange(&changes, with: saved)
                changes.append(contentsOf: later)
                changesThrough = changesThrough ?? through
                // Pause log writes. Otherwise committed changes that are not stored would accumulate in memory.
                failed(error, isLogWaiting: true)
            }
            scheduleHousekeeping()
        }
    }

    /// Runs `work` on the side thread. If the disk is full, retries it on this thread, where no other write can take
    /// the space that the reserve releases.
    private func beginWithReserve<Value>(
        _ work: @escaping () throws(StorageError) -> Value, end: @escaping (Result<Value, StorageError>) -> Void
    ) {
        side.begin(work) { [unowned self] result in
            guard case .failure(.diskFull) = result else { return end(result) }
            end(Result { () throws(StorageError) in try withReserve(work) })
        }
    }

    // MARK: - Snapshots and the log's length

    /// Ensures that the state file contains the entries that a snapshot must cover. Returns false if they are not
    /// applied yet or cannot be stored.
    func isStateStored(through index: LogIndex) -> Bool {
        saveState()
        return !isDead && storedThrough >= index
    }

    /// Schedules one step of housekeeping. It syncs the state so that the log can be compacted, and copies compacted
    /// entries to the audit archive before they are deleted.
    func scheduleHousekeeping() {
        guard !isDead, !housekeepingTimer.isScheduled else { return }
        housekeepingTimer.schedule(after: Self.housekeepingDelay) { [unowned self] in
            queue([.syncState, .archive, .purgeLog, .reportAuditGaps])
        }
    }

    func perform(_ work: AuditWork) {
        backfill.add(work)
        queue([.backfill])
    }

    /// The reserve is disk space that is set aside, so that essential writes succeed on a full disk.
    private var isSpaceShort: Bool { reserve.isReleased || reserve.isShort }

    private func queue(_ due: [MaintenanceTask]) {
        maintenanceTasks += due.filter { !maintenanceTasks.contains($0) }
        runMaintenanceTasks()
    }

    func runMaintenanceTasks() {
        while !isDead, !side.isBusy, !maintenanceTasks.isEmpty {
            switch maintenanceTasks.removeFirst() {
            case .saveState: beginSaving()
            case .syncState: beginSyncIfDue()
            case .archive:
                audit.keepHouse(isSpaceShort: isSpaceShort) { [unowned self] in
                    scheduleHousekeeping()
                }
            case .purgeLog: purgeLog()
            // This can create the archive, which must not take the last free space.
            case .reportAuditGaps: if !isSpaceShort { backfill.reportGaps() }
            case .backfill:
                backfill.beginNext()
                if !backfill.isEmpty { maintenanceTasks.append(.backfill) }
            }
        }
    }

    /// The last entry to remove so that the log keeps only `logKeptBytes`. Each removal syncs the state, so this is nil
    /// until the log exceeds that size by a quarter.
    private var excessOfLog: LogIndex? {
        guard let logKeptBytes, log.index(followedBy: logKeptBytes + logKeptBytes / 4) != nil else { return nil }
        return log.index(followedBy: logKeptBytes)
    }

    private func beginSyncIfDue() {
        let applied = storedThrough
        let excess: LogIndex? = excessOfLog
        let hasManyUnsynced = syncedThrough.distance(to: applied) >= entriesPerSync
        guard hasManyUnsynced || excess != nil else { return }
        beginWithReserve(stateStore.sync) { [unowned self] result in
            switch result {
            case .success(true):
                syncedThrough = applied
                deliver(.stateDurable(applied))
                if let excess { deliver(.logTooLarge(excess)) }
            // A reader prevented the sync. A later round of housekeeping tries again.
            case .success(false): break
            case .failure(let error): failed(error, isLogWaiting: false)
            }
        }
    }

    private func purgeLog() {
        do throws(StorageError) {
            if try audit.purgeLog() { scheduleHousekeeping() }
        } catch {
            failed(error, isLogWaiting: false)
        }
    }
}
