package import Tokens

package struct CredentialLossFields: Fields {
    package static let summary: String =
        "The stored credentials that would stop working, including those that are blocked but can work again."

    package let apiKeys = Field("api_keys", .integer)
    package let tokens = Field("tokens", .integer, "Tokens without a name are not stored, and are not counted.")
    package let certificates = Field("certificates", .integer)
    package let permanent = Field("permanent", .boolean, "False if reversing the changes makes them work again.")
    package let blocked = OptionalField(
        "blocked", .integer, "How many of them are already disabled, suspended or expired. Omitted if none is.")
    package let permanentPart = OptionalField(
        "permanent_part", .string, "If permanent is false, what a reversal does not bring back, in words.")
    package let clients = OptionalField(
        "clients", .strings,
        "The names of the clients that their role would no longer cover. Omitted if there are none.")

    package init() {}
}

extension Body<CredentialLossFields> {
    package init(_ loss: CredentialLoss) {
        self.init()
        self.apiKeys = Int64(loss.apiKeyCount)
        self.tokens = Int64(loss.tokenCount)
        self.certificates = Int64(loss.certificateCount)
        self.permanent = loss.isPermanent
        if loss.blockedCount > 0 { self.blocked = Int64(loss.blockedCount) }
        self.permanentPart = loss.permanentPart
        if !loss.stoppedClients.isEmpty { self.clients = loss.stoppedClients }
    }
}
