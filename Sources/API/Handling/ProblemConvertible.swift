import Cluster
import HTTP
import HTTPTypes
import JOSE
import Tokens
import TrustStore

/// An error that has a defined response. A handler lets such an error pass, and its `Endpoint` converts it.
///
/// A function must still declare `throws(Problem)` if a caller examines the response, for example to retry. Other
/// errors would bypass that caller's `catch`.
protocol ProblemConvertible: Error {
    var asProblem: Problem { get }
}

extension Problem: ProblemConvertible {
    var asProblem: Problem { self }

    /// An error without a defined response is a bug, and gives a 500. Its text could contain a secret, so the caller
    /// never sees it, and the log gets only the name of its type.
    init(converting error: any Error) {
        if let convertible = error as? any ProblemConvertible {
            self = convertible.asProblem
            return
        }
        self.init(.internalServerError, "internal error; see this member's log")
        detail = "unexpected error of type \(String(reflecting: type(of: error)))"
    }
}

extension AuditError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension BackupFailure: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension CommandRefusal: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension HealError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension JSONError: ProblemConvertible {
    // `JSONError` has a nested type that is also named `Problem`.
    var asProblem: API.Problem { API.Problem(self) }
}

extension JSONFieldError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension MintError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension MintFailure: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension ProposeError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension RemovalError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension RevocationListFetchError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension TransferError: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}

extension WebSocketHandshake.Failure: ProblemConvertible {
    var asProblem: Problem { Problem(self) }
}
