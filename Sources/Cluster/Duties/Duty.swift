/// Background work that the leader performs without a request.
///
/// A duty is a value that is called a few times per second while this member is the leader. It inspects the state and
/// the time, and decides what to propose. Its own state is discarded when the member loses leadership.
protocol Duty {
    mutating func perform(_ round: inout Round)
}
