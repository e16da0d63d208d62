internal import Crypto

/// The hash that the cluster stores in place of an OAuth client's secret.
package enum ClientSecretHash {
    package static func of(_ secret: String) -> [UInt8] { SHA256.hash(Array("credence client secret\0\(secret)".utf8)) }
}

/// The stored hashes of join tokens and enrollment tokens. Their labels differ, so one can never serve as the other.
package enum TokenSecretHash {
    package static func ofJoin(_ secret: String) -> [UInt8] {
        SHA256.hash(Array("credence join secret\0\(secret)".utf8))
    }
    package static func ofEnrollment(_ secret: String) -> [UInt8] {
        SHA256.hash(Array("credence add secret\0\(secret)".utf8))
    }
}
