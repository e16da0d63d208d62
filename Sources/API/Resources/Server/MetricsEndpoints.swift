import Bodies
import Cluster
import Crypto
import HTTPTypes
import HashTreeCollections
import Health
import JOSE
import Raft
import Tokens
import TrustStore

/// `/metrics` and `/1.0/metrics`: for Prometheus, by a token with the scope read, a client certificate, or one of type metrics.
enum MetricsEndpoints {
    static let all: [Endpoint] = ["/metrics", "/1.0/metrics"].map { path in
        .getWaiting(path, EndpointDocument(
            id: path == "/metrics" ? "getMetrics" : "getIncusMetrics", tag: .monitoring, access: .scopeOrMetrics(.read),
            availability: [.whileJoining, .whenStale, path == "/metrics" ? .onVerifier : []], result: .noJSON,
            summary: "Get metrics in the Prometheus text format", plainType: "text/plain")) {
            (exchange) async throws(Problem) in
            let status = await exchange.member.status()
            return exchange.markingAge(Answer(status: .ok, body: .plain(Array(text(exchange, status).utf8), contentType: PrometheusText.mediaType)))
        }
    }

    private static func text(_ exchange: Exchange, _ status: ClusterStatus) -> String {
        var text = PrometheusText()
        addMember(to: &text, exchange, status)
        addCluster(to: &text, exchange, status)
        addLists(to: &text, exchange)
        addIssuers(to: &text, exchange)
        addRequests(to: &text, exchange.settings.counters)
        addSignatureCache(to: &text, exchange.settings.signatures)
        text.add(
            "tls_handshake_failures_total", .counter, "TLS handshakes that failed since this member started, by cause.",
            exchange.settings.handshakeFailures.counts.map { ([("cause", $0.cause)], Double($0.count)) })
        addDurations(to: &text, exchange.settings.counters, exchange.member.durations)
        return text.text
    }

    private static func addMember(to text: inout PrometheusText, _ exchange: Exchange, _ status: ClusterStatus) {
        let freshness = exchange.member.freshness(of: exchange.view)
        let own = status.members.first { $0.id == exchange.member.id }
        text.add("info", .gauge, "Credence version and member name, as labels.", [([("version", Build.version), ("member", exchange.member.name)], 1)])
        text.add("ready", .gauge, "1 if this member is ready to verify tokens, otherwise 0. Unlike /readyz, it always counts a voter with a full disk as not ready.", freshness.vouches && exchange.member.trouble == nil && status.clusterTimeMilliseconds != nil && !exchange.settings.shutdown.hasBegun ? 1 : 0)
        text.add("state_age_seconds", .gauge, "Seconds since this member's state was last confirmed up to date.", freshness.ageMilliseconds.map { Double($0) / 1_000 })
        text.add("memory_bytes", .gauge, "Resident memory of this member, in bytes.", ProcessLimits.current.residentBytes.map { Double($0) })
        text.add("memory_limit_bytes", .gauge, "Memory limit of this member's cgroup, or the memory of the machine if that is less, in bytes.", ProcessLimits.current.memoryBytes.map { Double($0) })
        let disk: DiskForecast? = exchange.member.diskForecast
        text.add("disk_free_bytes", .gauge, "Free space on the file system of the data directory, in bytes.", disk.map { Double($0.freeBytes) })
        text.add("disk_full_in_seconds", .gauge, "Seconds until the audit log fills the disk, at the rate of the last 7 days. Absent if it never does.", disk?.daysLeft.map { ($0 * 86_400).rounded() })
        text.add("raft_term", .gauge, "Current Raft term.", Double(status.term.rawValue))
        text.add("raft_commit_index", .gauge, "Index of the latest log entry known to be committed.", Double(status.commitIndex.rawValue))
        text.add("raft_applied_index", .gauge, "Index of the latest log entry applied on this member.", Double(status.appliedIndex.rawValue))
        text.add("raft_is_leader", .gauge, "1 if this member is the leader, otherwise 0.", status.leader == exchange.member.id ? 1 : 0)
        text.add("raft_is_voter", .gauge, "1 if this member is a voter, otherwise 0.", own?.role == .voter ? 1 : 0)
    }

    private static func addCluster(to text: inout PrometheusText, _ exchange: Exchange, _ status: ClusterStatus) {
        let state = exchange.state
        func each(_ value: (MemberStatus) -> Double?) -> [(labels: [(String, String)], value: Double?)] {
            status.members.map { ([("member", $0.name)], value($0)) }
        }
        text.add("member_online", .gauge, "1 for each member that this member considers online and reaches without a detour, otherwise 0.", each { $0.state == .online && $0.reachedThrough == nil ? 1 : 0 })
        text.add(
            "member_disk_trouble", .gauge, "1 for each member whose disk is full or has had a write pending for more than a second, otherwise 0.",
            each { [.storage, .slowDisk, .stalledDisk].contains($0.trouble) ? 1 : 0 })
        text.add("member_lag_entries", .gauge, "Number of committed entries that a member has not applied yet.", each { $0.lag.map { Double($0) } })
        text.add("member_clock_skew_seconds", .gauge, "A member's wall clock minus this member's wall clock, in seconds.", each { $0.clockSkewMilliseconds.map { Double($0) / 1_000 } })
        text.add("member_clock_error_seconds", .gauge, "A member's wall clock minus the cluster's time, in seconds.", each { $0.clockErrorMilliseconds.map { Double($0) / 1_000 } })
        text.add(
            "log_ahead_seconds", .gauge, "Seconds by which the timestamp of the latest change is ahead of the cluster's time.",
            status.clusterTimeMilliseconds.map { Double(max(0, status.logTimeMilliseconds - $0)) / 1_000 })
        text.add("member_certificate_expiry_timestamp_seconds", .gauge, "Expiry time of a member's certificate, in Unix seconds.", each { $0.certificateExpiresAt.map { Double($0) } })
        let server: Certificate? = state.cluster?.serverCertificate.first.flatMap { try? Certificate(der: $0) }
        text.add("server_certificate_expiry_timestamp_seconds", .gauge, "Expiry time of the server certificate, in Unix seconds.", server.map { Double($0.notAfterAt) })
        text.add("server_certificate_lifetime_seconds", .gauge, "Validity period of the server certificate, in seconds.", server.map { Double($0.notAfterAt - $0.notBeforeAt) })
        text.add("unusable_keys", .gauge, "Number of replicated keys and certificates that this member cannot load.", Double(UnusableValues(exchange).descriptions.count))
        let stored: [(String, Int)] = [
            ("members", state.members.count), ("signing_keys", state.signingKeys.count), ("imported_keys", state.importedKeys.count),
            ("certificates", state.certificates.count), ("named_tokens", state.namedTokens.count), ("revoked_tokens", state.revokedTokens.count),
            ("broad_revocations", state.broadRevocations.count), ("join_tokens", state.joinTokens.count), ("add_tokens", state.addTokens.count),
            ("roles", state.roles.count), ("suspensions", state.suspensions.count),
        ]
        text.add("stored", .gauge, "Number of objects in the replicated state, by kind.", stored.map { ([("kind", $0.0)], Double($0.1)) })
    }

    private static func addLists(to text: inout PrometheusText, _ exchange: Exchange) {
        let authorities = AuthorityLookup(exchange: exchange).authorities
        func labels(_ authority: AuthorityDescription) -> [(String, String)] {
            [("authority", String(authority.record.fingerprint.prefix(12))), ("name", authority.record.name)]
        }
        func each(_ value: (AuthorityDescription) -> Double?) -> [(labels: [(String, String)], value: Double?)] {
            authorities.map { (labels($0), value($0)) }
        }
        text.add("authority_accepts_clients", .gauge, "1 if the valid clients of a trusted CA are accepted, otherwise 0.", each { $0.status.acceptsClients ? 1 : 0 })
        text.add(
            "authority_accepted_until_timestamp_seconds", .gauge, "Time from which a trusted CA's clients are rejected unless a CRL or a CA certificate is renewed, in Unix seconds.",
            each { $0.status.acceptedUntil.map { Double($0) } })
        text.add(
            "authority_problem", .gauge, "1 for each problem that the doctor reports about a trusted CA, by kind.",
            authorities.flatMap { authority in authority.status.problems.map { (labels(authority) + [("kind", $0.kind.rawValue)], 1) } })
        text.add("crl_next_update_timestamp_seconds", .gauge, "nextUpdate time of a trusted CA's CRL, in Unix seconds.", each { $0.list.map { Double($0.contents.nextUpdateAt) } })
        text.add(
            "crl_fetch_failures", .gauge, "Consecutive failed fetches of a trusted CA's CRL. Reported by the leader, which does the fetching.",
            each { $0.attempt.flatMap { $0.nextAt == nil ? nil : Double($0.failures) } })
        let counts = exchange.member.revocationListCounts
        text.add(
            "crl_fetches_total", .counter, "CRL fetches by this member since it started, by result.",
            [([("result", "done")], Double(counts.done)), ([("result", "failed")], Double(counts.failed))])
    }

    private static func addIssuers(to text: inout PrometheusText, _ exchange: Exchange) {
        let issuers = exchange.state.issuers.values.sorted { $0.name < $1.name }, now = exchange.member.time.roughSeconds
        text.add(
            "issuer_fault_seconds", .gauge, "Seconds for which fetching an external issuer's keys has been failing, with the reason. Cached keys remain valid.",
            issuers.compactMap { issuer in
                issuer.fetch.fault.map { ([("issuer", issuer.name), ("fault", $0)], issuer.fetch.faultSince.map { Double(max(0, now - $0)) }) }
            })
        text.add("issuer_keys", .gauge, "Number of cached keys of an external issuer.", issuers.map { ([("issuer", $0.name)], Double($0.keys.count)) })
    }

    private static func addSignatureCache(to text: inout PrometheusText, _ cache: SharedSignatureCache) {
        let statistics: SharedSignatureCache.Statistics = cache.statistics
        let lookups: [(String, UInt64)] = [("thread_hit", statistics.threadHits), ("shared_hit", statistics.sharedHits), ("miss", statistics.misses)]
        text.add("signature_cache_lookups_total", .counter, "Signature cache lookups, by result. Each miss costs a signature check.", lookups.map { ([("result", $0.0)], Double($0.1)) })
        text.add("signature_cache_evictions_total", .counter, "Unexpired tokens that were evicted because the shared signature cache was full.", Double(statistics.evictions))
        text.add("signature_cache_entries", .gauge, "Number of tokens in the shared signature cache.", Double(statistics.count))
        text.add("signature_cache_bytes", .gauge, "Memory used by the shared signature cache, in bytes.", Double(statistics.byteCount))
        text.add("signature_cache_limit_bytes", .gauge, "Memory limit of the shared signature cache, in bytes.", Double(cache.bytesMax))
    }

    private static func addDurations(to text: inout PrometheusText, _ counters: RequestCounters, _ durations: MemberDurations) {
        text.add("verification_seconds", "Latency of token verification requests from proxies.", counters.verifications)
        text.add("request_seconds", "Time from receiving a request to starting its response.", counters.requests)
        text.add("commit_seconds", "Time from receiving a write on this member to applying it on this member.", durations.commits.sample)
        text.add("fsync_seconds", "Duration of the transactions that sync the Raft log to disk.", durations.syncs.sample)
        text.add("freshness_seconds", "Age of this member's state each time it was confirmed up to date again.", durations.staleness.sample)
    }

    private static func addRequests(to text: inout PrometheusText, _ counters: RequestCounters) {
        text.add("http_answers_total", .counter, "HTTP responses since this member started, by status class.", counters.answersByClass.map { ([("class", $0.name)], Double($0.count)) })
        text.add("tokens_accepted_total", .counter, "Tokens accepted, including both callers' own tokens and tokens submitted for verification.", Double(counters.acceptedCount))
        text.add("tokens_refused_total", .counter, "Tokens rejected, by reason.", counters.refusedByReason.map { ([("reason", $0.name)], Double($0.count)) })
        text.add("tokens_undecided_total", .counter, "Rejected tokens on which this member could not decide, because it was stale or did not know the time.", Double(counters.undecidedCount))
        text.add("calls_refused_total", .counter, "Requests rejected because the caller lacked the required scope.", Double(counters.refusedCallsCount))
    }
}
