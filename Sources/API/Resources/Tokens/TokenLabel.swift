import Bodies
import HashTreeCollections
import TrustStore

extension Body<TokenLabelFields> {
    /// Has no fields unless the token is stored.
    init(ofToken id: String?, in state: TrustState) {
        self.init()
        let token: NamedTokenRecord? = id.flatMap { state.namedTokens[$0] }
        self.tokenName = token?.name
        self.tokenSubject = token?.subject
    }
}
