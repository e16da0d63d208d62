import Cluster
import Crypto
import JOSE
import Notation
import TrustStore

/// The CA of the cluster itself.
enum ClusterAuthorityEndpoints {
    private static let path = "/1.0/cluster/authority"

    static let all: [Endpoint] = [
        .get(path, EndpointDocument(
            id: "getClusterAuthority", tag: .cluster, result: schema,
            summary: "Get the cluster CA and, during a rotation, the previous CA")) { (exchange) throws(Problem) in
            .sync(try describe(exchange.state))
        },
        .post(path, rotation, reading: RotationRequest.init) { (exchange, request) async throws(Problem) in
            let requestID = try exchange.requestID
            do throws(ProposeError) {
                try await exchange.member.rotateAuthority(overlapSeconds: request.overlapSeconds, by: exchange.actor, requestID: requestID)
            } catch {
                throw Problem(error)
            }
            return .sync(try describe(exchange.member.view.state))
        },
        .delete(path + "/former", end) { (exchange) async throws(Problem) in
            let requestID = try exchange.requestID
            do throws(ProposeError) {
                try await exchange.member.endAuthorityOverlap(by: exchange.actor, requestID: requestID)
            } catch {
                throw Problem(error)
            }
            return .sync(try describe(exchange.member.view.state))
        },
    ]

    private static let rotation = EndpointDocument(
        id: "rotateClusterAuthority", tag: .cluster, result: schema,
        summary: "Rotate the cluster CA. Members keep serving a certificate from the previous CA until the overlap ends",
        body: [
            .optional(
                "overlap_seconds", .integer,
                "Length of the overlap in seconds, at most \(RotateAuthority.overlapSecondsRange.upperBound). Default: \(RotateAuthority.overlapSecondsDefault).")
        ])

    private static let end = EndpointDocument(
        id: "deletePreviousClusterAuthority", tag: .cluster, result: schema,
        summary: "End the CA overlap now. Members serve a certificate from the new CA, and the previous CA is deleted", statuses: [200, 404])

    private static let previousSchema: Schema = .component(
        "PreviousClusterAuthority", "The previous cluster CA during a rotation.",
        [
            .required("fingerprint", .string), .required("certificate", .string), .required("expires_at", .nullable(.time)),
            .required("overlap_ends_at", .time),
        ])

    private static let schema: Schema = .component(
        "ClusterAuthority", "The cluster CA.",
        [
            .required("fingerprint", .string), .required("certificate", .string), .required("expires_at", .nullable(.time)),
            .required("former", .nullable(previousSchema)),
        ])

    private static func describe(_ state: TrustState) throws(Problem) -> JSON {
        guard let cluster = state.cluster else { throw .unavailable("this member has not received the cluster's state yet; try again, or try another member") }
        var object = describe(cluster.caCertificate)
        object["former"] = cluster.formerAuthority.map { former in
            var object = describe(former.certificate)
            object["overlap_ends_at"] = .string(RFC3339.text(former.overlapEndsAt))
            return .object(object)
        } ?? .null
        return .object(object)
    }

    private static func describe(_ authority: [UInt8]) -> JSONObject {
        let certificate = try? Certificate(der: authority)
        return [
            "fingerprint": .string(Hex.encode(SHA256.hash(authority))), "certificate": .string(PEM.encode(label: "CERTIFICATE", authority)),
            "expires_at": certificate.map { .string(RFC3339.text($0.notAfterAt)) } ?? .null,
        ]
    }
}

private struct RotationRequest {
    let overlapSeconds: Int64

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        overlapSeconds =
            try reader.optionalInteger("overlap_seconds", in: RotateAuthority.overlapSecondsRange) ?? RotateAuthority.overlapSecondsDefault
    }
}
