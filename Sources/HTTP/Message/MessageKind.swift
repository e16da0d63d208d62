/// Selects the rules by which a message is parsed.
enum MessageKind: Sendable {
    /// Parsed strictly. A proxy that reads a request differently would let a client smuggle another one.
    case request
    /// Parsed as RFC 9112 asks of a client. Lines of the head and the trailers may end with a bare LF (§2.2), and fields may be
    /// folded (§5.2) or have blanks before the colon (§5.1). A chunk size may be padded with zeros and blanks (§7.1).
    ///
    /// This is safe, because a connection carries only one response, and the client never forwards it.
    case response
}
