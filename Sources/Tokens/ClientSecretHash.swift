internal import Crypto

/// The hash that the cluster stores in place of an OAuth client's secret.
package enum ClientSecretHash {
    package static func of(_ secret: String) -> [UInt8] { SHA256.hash(Array("credence client secret\0\(secret)".utf8)) }
}
