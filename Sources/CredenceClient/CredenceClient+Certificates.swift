import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// An entry of the trust store, or the certificate of a member.
    public struct TrustedCertificate: Sendable, Hashable, Identifiable {
        /// What a certificate is trusted for. Later versions may add kinds.
        public struct Kind: RawRepresentable, Sendable, Hashable {
            /// The certificate's `type` in the HTTP API.
            public let rawValue: String

            /// Creates a kind from its name in the HTTP API.
            public init(rawValue: String) { self.rawValue = rawValue }

            /// A client of the API.
            public static let client = Kind(rawValue: "client")
            /// A client that may only read metrics.
            public static let metrics = Kind(rawValue: "metrics")
            /// A member of the cluster.
            public static let member = Kind(rawValue: "server")
        }

        /// The SHA-256 of the certificate, in hexadecimal.
        public let fingerprint: String
        /// The display name.
        public let name: String
        /// What the certificate is trusted for.
        public let kind: Kind
        /// The certificate in PEM format.
        public let pem: String
        /// True if the certificate has no administrative access.
        public let isRestricted: Bool
        /// The projects that a restricted certificate may use.
        public let projects: [String]
        /// True if the certificate is revoked.
        public let isRevoked: Bool
        /// The role through which the certificate was issued, as long as that role exists.
        public let role: String?
        /// When the certificate was last used.
        public let usage: Usage

        /// The fingerprint.
        public var id: String { fingerprint }

        /// Creates an entry, for example in an application's own test double.
        public init(
            fingerprint: String, name: String, kind: Kind = .client, pem: String = "", isRestricted: Bool = false,
            projects: [String] = [], isRevoked: Bool = false, role: String? = nil, usage: Usage = Usage()
        ) {
            self.fingerprint = fingerprint
            self.name = name
            self.kind = kind
            self.pem = pem
            self.isRestricted = isRestricted
            self.projects = projects
            self.isRevoked = isRevoked
            self.role = role
            self.usage = usage
        }
    }

    /// What the holder of a trusted certificate may do.
    public struct CertificateAccess: Sendable, Hashable {
        fileprivate var kind: TrustedCertificate.Kind = .client
        /// Nil if the certificate is not restricted. An empty list still restricts it.
        fileprivate var projects: [String]?

        /// Full administrative access to the cluster.
        public static let administrator = CertificateAccess()
        /// Access to the metrics only.
        public static let metrics = CertificateAccess(kind: .metrics)

        /// No administrative access. The certificate is limited to these projects.
        public static func restricted(projects: [String] = []) -> CertificateAccess {
            CertificateAccess(projects: projects)
        }
    }

    /// Adds a client certificate to the trust store.
    ///
    /// - Parameters:
    ///   - pem: The certificate in PEM format, without its private key.
    ///   - access: What the certificate's holder may do.
    ///   - name: The display name. The default is the certificate's common name.
    /// - Returns: The certificate's fingerprint.
    @discardableResult
    public func addCertificate(pem: String, access: CertificateAccess, name: String? = nil) async throws -> String {
        // Without a certificate in the body, the member would trust the certificate of this connection.
        guard !pem.isEmpty else { throw CredenceError(.invalidRequest, "the certificate must not be empty") }
        var request = MemberRequest(.change, .post, "/1.0/certificates")
        try request.setBody([
            "certificate": .string(pem), "type": .string(access.kind.rawValue), "name": name.map(JSONValue.string),
            "restricted": .bool(access.projects != nil), "projects": access.projects.map(JSONValue.strings),
        ])
        return try await api.send(request) { response in
            try response.requireSuccess()
            guard let fingerprint = response.fields[.location]?.split(separator: "/").last else {
                throw MemberResponse.Unusable(description: "HTTP \(response.status.code) without a Location header")
            }
            return String(fingerprint)
        }
    }

    /// Lists the trusted certificates, including those of the members.
    ///
    /// - Parameter unusedSince: Lists only the certificates that have not been used since this day, in UTC. If the
    ///   cluster does not track use, the iteration throws ``CredenceError/Code/conflict``.
    public func certificates(unusedSince: Date? = nil) -> PagedList<TrustedCertificate> {
        PagedList(
            api: api, path: "/1.0/certificates", query: [("recursion", "1"), Usage.filter(unusedSince)],
            cursor: { $0.fingerprint },
            read: { response in
                try response.metadata([CertificateBody].self).map(\.entry)
            })
    }

    /// Removes a certificate from the trust store.
    ///
    /// If a response is lost, the retry can fail with ``CredenceError/Code/notFound`` and ``CredenceError/isOutcomeUnknown``.
    ///
    /// - Parameter fingerprint: The certificate's SHA-256, as 64 hexadecimal digits.
    public func removeCertificate(fingerprint: String) async throws {
        // The API also accepts a prefix, which could match another certificate when the request is retried.
        guard fingerprint.utf8.count == 64, fingerprint.allSatisfy({ $0.isASCII && $0.isHexDigit }) else {
            throw CredenceError(.invalidRequest, "the fingerprint must have 64 hexadecimal digits")
        }
        try await api.send(MemberRequest(.change, .delete, "/1.0/certificates/\(fingerprint)")) { response in
            try response.requireSuccess()
        }
    }
}

private struct CertificateBody: Decodable {
    let fingerprint: String
    let name: String
    let type: String
    let certificate: String
    let restricted: Bool
    let projects: [String]
    let revoked: Bool?
    let role: String?
    let lastUsedOn: Date?
    let useTrackedSince: Date?

    var entry: CredenceClient.TrustedCertificate {
        CredenceClient.TrustedCertificate(
            fingerprint: fingerprint, name: name, kind: .init(rawValue: type), pem: certificate,
            isRestricted: restricted, projects: projects, isRevoked: revoked ?? false, role: role,
            usage: CredenceClient.Usage(lastUsedOn: lastUsedOn, trackedSince: useTrackedSince))
    }
}
