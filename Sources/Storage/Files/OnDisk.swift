import EventLoop

/// Work on files, whose failure is said of the one at `path`.
func onDisk<Value>(_ path: String, _ work: () throws -> Value) throws(StorageError) -> Value {
    do {
        return try work()
    } catch let error as FileError {
        throw error.isDiskFull ? .diskFull(file: path) : .ioError(file: path, what: error.description)
    } catch {
        throw .from(error, file: path)
    }
}
