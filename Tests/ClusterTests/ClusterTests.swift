import Testing

/// Everything here runs the built program as real processes on loopback.
@Suite("Real clusters", Turns.trait, .timeLimit(.minutes(30)))
enum ClusterTests {}
