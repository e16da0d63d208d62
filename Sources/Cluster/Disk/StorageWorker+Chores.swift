import EventLoop
import Raft
import Storage

/// Keeps the state's file and the archive up with the log, one chore at a time.
extension StorageWorker {
    /// What needs the state's file or the archive, and may wait its turn.
    enum Chore {
        case saveState, syncState, archive, purgeLog
    }

    func record(_ changes: PackedChanges, through point: AppliedPoint) {
        guard point.position.index > storedThrough else { return }
        self.changes.append(contentsOf: changes)
        changesThrough = point
        if self.changes.count >= Self.stateChangesMax, !retryTimer.isScheduled { return beginSavingAtOnce() }
        if self.changes.count >= Self.stateChangesMax / 2, !retryTimer.isScheduled { return queue([.saveState]) }
        guard !stateTimer.isScheduled else { return }
        let delay = lastSavedCount >= Self.busyChangesMin ? Self.busyStateDelay : Self.stateDelay
        stateTimer.schedule(after: delay) { [unowned self] in queue([.saveState]) }
    }

    /// Waits until it is the turn of that, so that no more piles up for a file that is slower than the log.
    private func beginSavingAtOnce() {
        queue([.saveState])
        while chores.contains(.saveState), !isDead {
            side.finish()
            doChores()
        }
    }

    /// Returns when that is done, or has failed.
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
        // The log cannot be cut before this is stored.
        beginWithReserve { [stateStore] () throws(StorageError) in
            try stateStore.apply(packed: saved, through: through)
        } end: { [unowned self] result in
            storedThrough = stateStore.applied.position.index
            if case .failure(let error) = result {
                let later = exchange(&changes, with: saved)
                changes.append(contentsOf: later)
                changesThrough = changesThrough ?? through
                // Or what is committed and not stored would pile up here.
                failed(error, isLogWaiting: true)
            }
            scheduleHousekeeping()
        }
    }

    /// What finds no space beside this thread is tried again on it, where nothing else can take what the reserve gives.
    private func beginWithReserve<Value>(
        _ work: @escaping () throws(StorageError) -> Value, end: @escaping (Result<Value, StorageError>) -> Void
    ) {
        side.begin(work) { [unowned self] result in
            guard case .failure(.diskFull) = result else { return end(result) }
            end(Result { () throws(StorageError) in try withReserve(work) })
        }
    }

    // MARK: - Snapshots and the log's length

    /// Makes sure that the file holds what a snapshot must cover. False when that is not applied yet.
    func isStateStored(through index: LogIndex) -> Bool {
        saveState()
        return !isDead && storedThrough >= index
    }

    /// A little at a time: syncs the state so that the log may be cut, and brings what was cut off into the audit archive before it
    /// is deleted.
    func scheduleHousekeeping() {
        guard !isDead, !housekeepingTimer.isScheduled else { return }
        housekeepingTimer.schedule(after: Self.housekeepingDelay) { [unowned self] in
            queue([.syncState, .archive, .purgeLog])
        }
    }

    private func queue(_ due: [Chore]) {
        chores += due.filter { !chores.contains($0) }
        doChores()
    }

    func doChores() {
        while !isDead, !side.isBusy, !chores.isEmpty {
            switch chores.removeFirst() {
            case .saveState: beginSaving()
            case .syncState: beginSyncIfDue()
            case .archive:
                audit.keepHouse(isSpaceShort: reserve.isReleased || reserve.isShort) { [unowned self] in
                    scheduleHousekeeping()
                }
            case .purgeLog: purgeLog()
            }
        }
    }

    private func beginSyncIfDue() {
        let applied = storedThrough
        guard syncedThrough.distance(to: applied) >= entriesPerSync else { return }
        beginWithReserve(stateStore.sync) { [unowned self] result in
            switch result {
            case .success(true):
                syncedThrough = applied
                deliver(.stateDurable(applied))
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
