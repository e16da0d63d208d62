// The results and errors in the signatures of `Member` are defined by the core.
@_exported public import MemberCore
