extension RefusalWording {
    /// The first row that matches is used.
    static let all: [RefusalWording] = [
        RefusalWording(
            stored: "this authority is trusted already",
            displayed: "this CA is already trusted"),
        RefusalWording(
            stored:
                "field \"{}\" must not be the cluster's own CA: its members would be clients too; use `credence trust issue`",
            displayed:
                "field \"{}\" must not be the cluster CA, because that would make every member a client; use `credence trust issue` instead"
        ),
        RefusalWording(
            stored: "the cluster's CRL has number {}, and only the next one follows it",
            displayed: "the cluster's CRL has number {} and can be replaced only by the next number"),
        RefusalWording(
            stored:
                "field \"{}\" must begin with http://, not https://: a CRL carries its issuer's signature, so its way here need not be secure (RFC 5280, section 8), and there is no list of CAs here to tell an https server by",
            displayed:
                "field \"{}\" must start with http://, not https://. A CRL is signed by its issuer, so it needs no secure transport (RFC 5280, section 8), and Credence has no CA list for verifying a CRL server"
        ),
        RefusalWording(
            stored: "field \"{}\" must name a host, and a port if it is not {}, behind http://",
            displayed: "field \"{}\" must have a valid host, and a port unless it is {} (443 for HTTPS)"),
        RefusalWording(
            stored: "field \"{}\" must have a path and a query of visible ASCII, without a fragment, percent-encoded",
            displayed: "field \"{}\" must have a percent-encoded ASCII path and query, and no fragment"),
        RefusalWording(
            stored: "the lists held, and those on their way, may have {} serial numbers together",
            displayed: "all CRLs together, including those being imported, may contain at most {} serial numbers"),
        RefusalWording(
            stored: "field \"list\" has not come whole",
            displayed: "the CRL was not imported completely; import it again"),
        RefusalWording(
            stored:
                "the CRL is older than the one held: number {} (hexadecimal) and thisUpdate {}, held are number {} and {}",
            displayed:
                "the CRL is older than the current one: it has number {} (hexadecimal) and thisUpdate {}, but the current CRL has number {} and thisUpdate {}",
            timePositions: [1, 3]
        ),
        RefusalWording(
            stored: "no such CRL is on its way: it was replaced, given up, or is in force already",
            displayed: "this CRL is no longer being imported: it was replaced, abandoned, or is already active"),
        RefusalWording(
            stored: "the add token would be expired already; compare the members' clocks",
            displayed: "the enrollment token would already be expired; check the members' clocks"),
        RefusalWording(
            stored: "the join token would be expired already; compare the members' clocks",
            displayed: "the join token would already be expired; check the members' clocks"),
        RefusalWording(
            stored: "the settings were changed meanwhile; read them, and decide anew",
            displayed: "the settings have changed since you read them; read them again, then retry"),
        RefusalWording(
            stored:
                "field \"{}\" must be an algorithm that a key of the cluster signs with; make one first: credence key rotate --algorithm {}",
            displayed:
                "field \"{}\" must be an algorithm for which the cluster has a signing key; create one first with `credence key rotate --algorithm {}`"
        ),
        RefusalWording(
            stored: "field \"{}\" must not be that of the issuer \"{}\", whose tokens are good here",
            displayed: "field \"{}\" must differ from the URL of the trusted external issuer \"{}\""),
        RefusalWording(
            stored: "tokens of {} former issuers may be good yet, which is the most there can be",
            displayed:
                "tokens with {} previous issuer URLs may still be valid, which is the limit; wait until the oldest of them have expired"
        ),
        RefusalWording(
            stored: "the cluster was founded before",
            displayed: "the cluster has already been bootstrapped"),
        RefusalWording(
            stored: "there is no cluster yet",
            displayed: "the cluster has not been bootstrapped yet"),
        RefusalWording(
            stored:
                "the CA was changed before, and the former one is still in use; end that first (credence cluster rotate-authority --end)",
            displayed:
                "a CA rotation is already in progress; finish it first with `credence cluster rotate-authority --end`"
        ),
        RefusalWording(
            stored: "the CA was changed at the same moment",
            displayed: "the cluster CA was rotated during this request"),
        RefusalWording(
            stored: "this CA is trusted for clients already",
            displayed: "this CA is already trusted as a client CA"),
        RefusalWording(
            stored: "no former CA is in use",
            displayed: "no CA rotation is in progress"),
        RefusalWording(
            stored: "another certificate is shown by now",
            displayed: "the server certificate was replaced during this request"),
        RefusalWording(
            stored: "keys or members changed at the same moment; try again",
            displayed: "keys or members changed during this request; try again"),
        RefusalWording(
            stored: "field \"seconds\" must be {} or more before the log's time: a difference of {} s passes by itself",
            displayed:
                "the log's time can be reset only if it is at least {} s ahead; a difference of {} s corrects itself"),
        RefusalWording(
            stored: "a key that is to go on is not there any more; try again",
            displayed: "one of the new signing keys was removed during this request; try again"),
        RefusalWording(
            stored: "field \"{}\" must be visible ASCII",
            displayed: "field \"{}\" must contain only printable ASCII characters, without spaces"),
        RefusalWording(
            stored: "field \"{}\" must be 64 lower hexadecimal digits",
            displayed: "field \"{}\" must be 64 lowercase hexadecimal digits"),
        RefusalWording(
            stored: "field \"{}\" must be one of a key pair",
            displayed: "field \"{}\" must be an asymmetric algorithm"),
        RefusalWording(
            stored: "field \"{}\" must name a claim in at most {} bytes, one inside another as outer/inner",
            displayed: "field \"{}\" must be a claim name of at most {} bytes; write a nested claim as outer/inner"),
        RefusalWording(
            stored: "field \"{}\" must say what 1 to {} claims must be; sub=** is any token of the issuer",
            displayed:
                "field \"{}\" must have conditions on 1 to {} claims; use sub=** to match every token of the issuer"),
        RefusalWording(
            stored: "the issuer \"{}\" has a rule \"{}\" already",
            displayed: "the issuer \"{}\" already has a rule named \"{}\""),
        RefusalWording(
            stored: "field \"keys_url\" must be there where the source is \"url\", and only there",
            displayed: "field \"keys_url\" is required when the source is \"url\", and is not allowed otherwise"),
        RefusalWording(
            stored: "field \"keys\" must be given where the source is \"file\"",
            displayed: "field \"keys\" is required when the source is \"file\""),
        RefusalWording(
            stored: "there is an issuer \"{}\" already",
            displayed: "an issuer named \"{}\" already exists"),
        RefusalWording(
            stored: "tokens of {} are those of the issuer \"{}\" already",
            displayed: "{} is already trusted as the issuer \"{}\""),
        RefusalWording(
            stored: "a key with this kid was revoked, and never signs or verifies again",
            displayed: "a key with this kid was revoked and cannot be used again"),
        RefusalWording(
            stored: "the key is {}; a key never signs again",
            displayed: "the key is {} and cannot be activated again"),
        RefusalWording(
            stored: "the key may be activated in {} s",
            displayed: "the key cannot be activated for another {} s"),
        RefusalWording(
            stored: "the request is more than {} entries old; look whether it was done, then send a new one",
            displayed:
                "the request is more than {} log entries old; check whether it was applied before you send it again"),
        RefusalWording(
            stored: "there are {} already, which is the most there can be",
            displayed: "the limit of {} has been reached"),
        RefusalWording(
            stored: "the cluster's encryption key was changed at the same moment; try again",
            displayed: "the cluster's encryption key was rotated during this request; try again"),
        RefusalWording(
            stored: "this request id was used for {} before; use a new one",
            displayed: "this request id was already used for {}; use a new one"),
        RefusalWording(
            stored: "field \"{}\" must have at most {} characters where replicas are named after it",
            displayed: "field \"{}\" must have at most {} characters, because it is the prefix of the replicas' names"),
        RefusalWording(
            stored: "the member was changed meanwhile; look at it again, then repeat the change",
            displayed: "the member has changed since you read it; read it again, then retry"),
        RefusalWording(
            stored:
                "{} members are set to vote already, which is voters_max: set one of them to replica or automatic, or raise voters_max",
            displayed:
                "{} members already have the role voter, which is the limit; set one of them to replica or automatic, or raise voters_max"
        ),
        RefusalWording(
            stored: "no other member could vote then; set another one to voter or automatic first",
            displayed: "this change would leave no member that can vote; first set another member to voter or automatic"
        ),
        RefusalWording(
            stored: "the member is not leaving any more",
            displayed: "the member's removal was cancelled"),
        RefusalWording(
            stored: "the certificate is for another key than the member has",
            displayed: "the certificate does not match the member's key"),
        RefusalWording(
            stored:
                "{} is a verifier, which has neither a vote nor an address; remove it, and add it without --verifier",
            displayed:
                "{} is a verifier and cannot have a role or an address; remove it, and add it again without --verifier"),
        RefusalWording(
            stored: "all other members are set to be replicas; set one of them to voter or automatic first",
            displayed: "all other members have the role replica; first set one of them to voter or automatic"),
        RefusalWording(
            stored:
                "the joining member's version knows feature level {}, the cluster is at {}; install the cluster's version there",
            displayed:
                "the joining member supports only feature level {}, but the cluster is at level {}; install the cluster's version on that member"
        ),
        RefusalWording(
            stored: "the join token was used by another machine; make a new one",
            displayed: "the join token was used by another machine; create a new one"),
        RefusalWording(
            stored: "the join token has expired; make a new one",
            displayed: "the join token has expired; create a new one"),
        RefusalWording(
            stored: "no such join token: it was never made, or was revoked or replaced",
            displayed: "no such join token: it was never created, or was revoked or replaced"),
        RefusalWording(
            stored: "field \"before\" must be at most {} s in the future: tokens not yet issued are not revoked",
            displayed:
                "field \"before\" must be at most {} s in the future, because tokens cannot be revoked before they are issued"
        ),
        RefusalWording(
            stored: "no subject or certificate is revoked under this id; a revoked token stays revoked",
            displayed: "no revocation that can be undone has this id; it is mistyped, already undone or permanent"),
        RefusalWording(
            stored: "only revocations of subjects and certificates can be withdrawn",
            displayed: "this revocation is permanent, and cannot be undone"),
        RefusalWording(
            stored: "a token with this id is recorded",
            displayed: "a token with this id is already stored"),
        RefusalWording(
            stored: "no token with this id is recorded",
            displayed: "no stored token has this id"),
        RefusalWording(
            stored: "field \"{}\" must hold {}",
            displayed: "field \"{}\" must contain {}"),
    ]
}
