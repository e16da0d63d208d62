# Configuration of this member, read by `credence serve --config FILE`. See credence-serve(1) for details. Flags override
# this file, and this file overrides environment variables (such as CREDENCE_LISTEN). Change cluster-wide settings
# with `credence config set NAME=VALUE` instead.
#
# The format is YAML, with one option per line. Quote strings that contain a colon or a bracket, and write lists as [a, b].
# The values shown are the defaults unless a comment names another. Unknown or repeated options are errors.

# The data directory.
data: /var/lib/credence

# The member's name. Default: the host name. A member that joins with a join token uses the name in that token.
# name: m1

# The listen address for clients and other members. [::] means all IPv4 and IPv6 addresses.
# listen: "[::]:8443"

# The addresses at which other members reach this one. Default: the host name with the listen port.
# advertise: ["10.0.0.1:8443"]

# Addresses of other members, needed when all addresses have changed. Default: their last known addresses.
# peer: ["10.0.0.2:8443"]

# A file with a secret that all members share. The members in `peer` then form one cluster without join tokens. Default: none.
# cluster-secret-file: /etc/credence/cluster-secret

# Whether an empty data directory may become a new cluster. Default: only if no cluster responds at `peer`,
# `service-address` or `advertise`. True allows a second cluster. `credence init` sets it to false with --join or --start.
# create-cluster: true

# Addresses of a load balancer for all members, which the default server certificate includes. Default: none.
# service-address: ["auth.example.com:443"]

# Raises the setting voters_max to this number after each start. Default: the setting is left unchanged.
# voters: 5

# A plain HTTP port on 127.0.0.1 and ::1 for local proxies. It serves verification and health checks only. Default: none.
# listen-loopback: 8451

# Load balancers that may report the client's address, as IP addresses or CIDR ranges. Default: none.
# trusted-proxy: ["10.0.0.10", "10.0.1.0/24"]

# How they report it: proxy-protocol or x-forwarded-for.
# client-address-from: proxy-protocol

# The oldest TLS version that clients may use: 1.3 or 1.2. Members always use TLS 1.3 with each other.
# tls-min-version: "1.3"

# How long to keep serving after a stop request while /readyz returns 503, so that load balancers remove this member first.
# The default is 0, but the systemd unit sets 5s. Keep it at least 15 seconds below TimeoutStopSec in the unit.
# shutdown-delay: 5s

# Whether to encrypt the keystore with a passphrase. The passphrase comes from the file below, from the variable
# CREDENCE_KEYSTORE_PASSPHRASE, or from the systemd credential credence.passphrase.
# encrypt-keystore: true
# keystore-passphrase-file: /etc/credence/passphrase

# The number of threads that serve requests. Default: one per core.
# request-loops: 4

# The memory limit in MiB for remembering tokens whose signature was valid, or 0 to disable this cache. Default: 64.
# signature-cache: 64

# The number of log entries to keep for lagging members. A member that is further behind receives a snapshot.
# log-keep: 16384

# Audit log retention: all, a number of entries, or a number of days (365d).
# audit-keep: all

# Seconds between scans of the state database for corruption.
# scrub-every: 3600

# Disk space in MiB reserved for essential writes on a full disk, up to 1/16 of the disk. 0 disables the reserve.
# Do not choose a small reserve on btrfs, which needs several MiB for any write.
# disk-reserve: 64

# Whether to keep the cluster at its current feature level, so that you can roll back an upgrade. One member is enough.
# hold-feature-level: false

# Whether this member serves the web console at /ui/.
# console: on

# The log format (text or json) and level (trace, debug, info, notice, warning, error or critical).
# log-format: text
# log-level: info
