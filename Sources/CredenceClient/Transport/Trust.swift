#if AsyncHTTPClient
    import NIOSSL

    extension CredenceClient {
        /// The certificate authorities that may sign the members' server certificate.
        public struct Trust: Sendable {
            /// Returns nil for the system's CAs.
            let load: @Sendable () throws -> [NIOSSLCertificate]?

            /// Trusts the system's CAs. Use it if the cluster's server certificate is from a public CA.
            public static let system = Trust { nil }

            /// Trusts only the CAs in a PEM file. `credence cluster certificate --authority` prints the cluster CA.
            ///
            /// The client follows changes to the file, so a CA rotation needs no restart.
            public static func caFile(_ path: String) -> Trust {
                Trust { try NIOSSLCertificate.fromPEMFile(path) }
            }

            /// Trusts only the CAs in a PEM string.
            public static func caCertificates(pem: String) -> Trust {
                Trust { try NIOSSLCertificate.fromPEMBytes(Array(pem.utf8)) }
            }
        }

        /// Creates a client that uses AsyncHTTPClient. The client needs no shutdown.
        ///
        /// - Parameters:
        ///   - members: The addresses of members or verifiers, in order of preference. ``Address`` lists the formats.
        ///   - trust: The CAs for `https` addresses.
        ///   - credentials: The credentials for the management API. Verification needs none.
        ///   - configuration: The timeouts and the logger.
        public init(
            members: [String], trust: Trust = .system, credentials: Credentials = .connection,
            configuration: Configuration = Configuration()
        ) throws {
            var tls = TLSConfiguration.makeClientConfiguration()
            tls.minimumTLSVersion = .tlsv12
            try self.init(
                members: members, transport: AsyncHTTPClientTransport(tlsConfiguration: tls, trust: trust),
                credentials: credentials, configuration: configuration)
        }
    }
#endif
