import Crypto
package import JOSE
import TrustStore

package struct KeyFields: Fields {
    package static let summary: String = "A signing key, or an imported secret that only verifies tokens."

    package let id = Field("id", .string)
    package let algorithm = Field("algorithm", .string)
    package let state = Field("state", .string, "The stage of a signing key, or imported for an imported secret.")
    package let createdAt = Field("created_at", .time)
    package let publicKey = NullableField(
        "public_key", .string, "The public key in PEM, or null for a symmetric key.", mayBeOmitted: true)
    package let activateAfter = NullableField("activate_after", .time, mayBeOmitted: true)
    package let activatedAt = NullableField("activated_at", .time, mayBeOmitted: true)
    package let retiringAt = NullableField("retiring_at", .time, mayBeOmitted: true)
    package let retireAfter = NullableField("retire_after", .time, mayBeOmitted: true)
    package let retiredAt = NullableField("retired_at", .time, mayBeOmitted: true)
    package let isDefault = OptionalField(
        "default", .boolean, "In a list: whether the key signs tokens that request no algorithm.")
    package let jwk = OptionalField("jwk", .object(JWKFields.self))
    package let pem = OptionalField("pem", .string)
    package let origin = OptionalField(
        "origin", .string, "Present only for an imported secret, as are name and created_by.")
    package let name = NullableField("name", .string, mayBeOmitted: true)
    package let createdBy = OptionalField("created_by", .string)
    package let propagation = Included<ChangeEffectFields>()
    package let admin = OptionalField(
        "admin", .boolean, "For an imported secret: whether its tokens can call the cluster's API.")

    package init() {}
}

package struct NewKeyFields: Fields {
    package let algorithm = Field("algorithm", .signingAlgorithm, "\(SigningKeyAlgorithm.namesText).")
    package let activateIn = OptionalField(
        "activate_in", .duration,
        "Minimum delay in seconds before the key starts signing. Default: 7200 when replacing a key pair, so that JWKS caches can refresh; otherwise 0."
    )

    package init() {}
}

package struct KeyRetirementFields: Fields {
    package let retireIn = OptionalField(
        "retire_in", .duration,
        "Seconds for which the key's tokens remain valid. 0 rejects them immediately. Default: the maximum token lifetime."
    )

    package init() {}
}

/// No response or log repeats any part of this request.
package struct KeyImportFields: Fields {
    package static let kinds: [String] = ["forest", "lotus", "jwk", "pem"]
    /// Nodes generate 32 bytes.
    package static let secretBytesMax: Int = 1_024

    package let kind = Field("kind", .values(Self.kinds), "Type of the key: \(Self.kinds.joined(separator: ", ")).")
    package let privateKey = OptionalField(
        "private_key", .string(max: Self.secretBytesMax * 2),
        "For forest and lotus: the base64 secret of the auth-jwt-private entry in the node's keystore. Do not send any other part of the keystore."
    )
    package let jwk = OptionalField(
        "jwk", .anyObject,
        "For jwk: a private or symmetric key. A symmetric key without a kid is treated as a node's secret. The kid is preserved, because tokens use it to identify their key."
    )
    package let pem = OptionalField(
        "pem", .string(min: 1, max: PrivateKey.pkcs8BytesMax * 2), "For pem: one unencrypted private key.")
    package let algorithm = OptionalField(
        "algorithm", .signingAlgorithm,
        "For jwk and pem: the signing algorithm, if the key does not determine it. Required for RSA keys that do not name one."
    )
    package let kid = OptionalField(
        "kid", .string(min: 1, max: StateLimits.tokenIDBytesMax),
        "For pem: the kid in the key's tokens. Default: the RFC 7638 thumbprint.")
    package let activateIn = OptionalField(
        "activate_in", .duration,
        "For jwk and pem: minimum delay in seconds before the key starts signing, as for a new key.")
    package let name = OptionalField("name", .text, "For a node's secret: a display name that identifies the node.")
    package let admin = OptionalField(
        "admin", .boolean,
        "For a node's secret: whether its tokens can also call and administer the cluster's API. Default: false, or the stored value."
    )

    package init() {}
}

package struct JWKFields: Fields {
    package static let summary: String = "A public key as a JSON Web Key (RFC 7517)."

    package let kty = Field("kty", .string)
    package let kid = Field("kid", .string)
    package let alg = Field("alg", .string)
    package let use = Field("use", .string)
    package let crv = OptionalField("crv", .string)
    package let x = OptionalField("x", .string)
    package let y = OptionalField("y", .string)
    package let n = OptionalField("n", .string)
    package let e = OptionalField("e", .string)

    package init() {}
}

package struct JWKSFields: Fields {
    package static let summary: String = "The public signing keys of the cluster."

    package let keys = Field("keys", .objects(JWKFields.self))

    package init() {}
}
