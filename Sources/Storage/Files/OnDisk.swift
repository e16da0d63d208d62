import EventLoop

/// Runs file operations and converts a failure to a `StorageError` for `path`.
func onDisk<Value>(_ path: String, _ work: () throws -> Value) throws(StorageError) -> Value {
    do {
        return try work()
    } catch let error as FileError {
        throw error.isDiskFull ? .diskFull(file: path) : .ioError(file: path, what: error.description)
    } catch {
        throw .from(error, file: path)
    }
}
