/// A consequence of a successful request that the caller may not expect. The API sends it in a header, because the
/// bodies that it shares with Incus have no place for it.
package enum Notice {
    package static let headerName: String = "Credence-Notice"

    package static let administratorKey: String =
        "Anyone who has this key, or an admin token that it signed, is a cluster administrator."
    package static let administratorMember: String =
        "The machine that redeems this token receives the cluster's keys, and can act as a cluster administrator."
    package static let roleCanReverseEdit: String =
        "The role of the key can reverse this change. To prevent that, take the key from the role with `credence token edit ID --role ''`, or revoke it."
    package static let splitKeys: String =
        "Each secret of a rotated key was stored as a key of its own, so deleting one leaves the others working. A cluster keeps them together only if every member ran 0.7.0 or later when the key was first imported."
    package static let repeatedRequest: String =
        "An earlier request with this Idempotency-Key was completed, so nothing was changed again."
    package static let listOfSibling: String =
        "The CRL is still fetched, because another certificate of this CA has a CRL URL."
    package static let rejectedCertificate: String =
        "Members reject this certificate. To see why, run `credence trust explain FILE`."
    package static let entryOfAuthority: String =
        "This is the certificate of a CA, and its entry admits none of the CA's clients. To trust them, run `credence authority add FILE --project PROJECT`."
    package static let removedIssuedCertificate: String =
        "The cluster CA issued the removed certificate, so its CRL now lists it."

    package static func fetchedList(entries: Int64) -> String {
        "The CRL was fetched from its URL. It lists \(entries) \(entries == 1 ? "certificate" : "certificates")."
    }

    /// Proxies limit the size of a response's headers.
    private static let hostsShownMax: Int = 10

    package static func droppedServerHosts(_ hosts: [String]) -> String {
        let more: String = hosts.count > hostsShownMax ? " and \(hosts.count - hostsShownMax) more" : ""
        return "The new certificate no longer covers \(hosts.prefix(hostsShownMax).joined(separator: ", "))\(more). "
            + "If clients use such a host, as for a load balancer, restart this member with it in the option service-address, and reset the certificate again."
    }
}
