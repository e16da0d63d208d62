import HTTP

/// The format of an error response, which depends on the request path.
enum RefusalForm: Equatable {
    /// Under `/1.0`: the Incus envelope, with 403 for a missing credential.
    case incus
    /// Under `/oauth2`: RFC 6749 §5.2.
    case oauth
    /// All other paths: the Incus envelope, with 401 for a missing credential.
    case plain

    init(_ head: HTTPHead) {
        let path = head.bytes[head.pathRange]
        func isUnder(_ root: StaticString) -> Bool {
            let length = root.utf8CodeUnitCount
            return path.starts(with: "\(root)".utf8)
                && (path.count == length || path.dropFirst(length).first == UInt8(ascii: "/"))
        }
        if isUnder("/1.0") {
            self = .incus
        } else if isUnder("/oauth2") {
            self = .oauth
        } else {
            self = .plain
        }
    }
}
