package import EventLoop

extension CommandFailure {
    /// Describes a failed file operation and its cause.
    ///
    /// - Parameter action: A verb and its object, such as "read tokens.txt".
    package static func cannot(_ action: String, because error: FileError) -> CommandFailure {
        .refused("cannot \(action): \(error.reason)")
    }

    /// Advises checking the free space only if the disk is full.
    package static func cannotWrite(_ name: String, because error: FileError) -> CommandFailure {
        guard error.isDiskFull else { return .cannot("write \(name)", because: error) }
        return .refused("cannot write \(name); check that the disk has free space")
    }

    /// Gives the advice only if the name is taken, or if its directory is missing or forbidden.
    package static func cannotCreate(_ path: String, because error: FileError, advice: String) -> CommandFailure {
        guard error.isCausedByPath else { return .cannot("create \(path)", because: error) }
        return .refused("cannot create \(path); \(advice)")
    }
}

extension FileError {
    /// Whether the chosen path is at fault, and not the disk.
    var isCausedByPath: Bool {
        if case .permissionDenied = self { return true }
        return isMissing || isTaken
    }
}
