internal import Glibc

/// The environment variables of this process.
package enum ProcessEnvironment {
    /// Returns nil for a variable that is unset or empty.
    package static func value(_ name: String) -> String? {
        guard let value = unsafe getenv(name) else { return nil }
        let text = unsafe String(cString: value)
        return text.isEmpty ? nil : text
    }
}
