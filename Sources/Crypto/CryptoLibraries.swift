internal import COpenSSL
internal import CSodium

/// The versions of the libraries that this process has loaded.
package enum CryptoLibraries {
    package static var openSSLVersion: String { unsafe String(cString: OpenSSL_version(OPENSSL_VERSION_STRING)) }
    package static var sodiumVersion: String { unsafe String(cString: sodium_version_string()) }
}
