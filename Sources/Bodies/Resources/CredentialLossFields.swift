package import Tokens

package struct CredentialLossFields: Fields {
    package static let summary: String = "The stored credentials that work now and would stop working."

    package let apiKeys = Field("api_keys", .integer)
    package let tokens = Field("tokens", .integer, "Tokens without a name are not stored, and are not counted.")
    package let certificates = Field("certificates", .integer)
    package let permanent = Field("permanent", .boolean, "False if reversing the changes makes them work again.")

    package init() {}
}

extension Body<CredentialLossFields> {
    package init(_ loss: CredentialLoss) {
        self.init()
        self.apiKeys = Int64(loss.apiKeyCount)
        self.tokens = Int64(loss.tokenCount)
        self.certificates = Int64(loss.certificateCount)
        self.permanent = loss.isPermanent
    }
}
