# A three-member cluster on one host, for evaluation (docs/getting-started/containers.md). In production, run each member on its own host.
# From the repository root:
#
#   openssl rand -hex 32 > cluster/passphrase
#   openssl rand -hex 32 > cluster/cluster-secret
#   chmod 400 cluster/passphrase cluster/cluster-secret
#   sudo chown 10001 cluster/passphrase cluster/cluster-secret      (members run as user 10001)
#   docker compose -f cluster/compose.yaml up --build --wait
#   docker compose -f cluster/compose.yaml exec m1 credence cluster list
#
# The chmod and chown are for Docker Engine on Linux. Docker Desktop, which is untested, reads the files as your own user, so omit the chown there.
# `down` stops the members and keeps their volumes. `down --volumes` also deletes the volumes.

name: credence

x-member: &member
  image: credence
  # The image is built here. Do not look for one with the same name in a registry.
  pull_policy: never
  # A member with an empty volume joins the cluster of its peers. It creates one only if all of them respond and are empty.
  command:
    - serve
    - --peer=m1:8443
    - --peer=m2:8443
    - --peer=m3:8443
    - --cluster-secret-file=/run/secrets/cluster-secret
    - --keystore-passphrase-file=/run/secrets/passphrase
    - --shutdown-delay=5s
    - --service-address=credence:8443
  # Other containers reach any member by this name. It is also the host of the issuer URL.
  networks: { default: { aliases: [credence] } }
  healthcheck: { test: [CMD, credence, member, ready], interval: 5s, start_period: 2m }
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ulimits:
    core: 0
  # After the shutdown delay, a leader transfers leadership, and requests in progress get up to 10 more seconds.
  stop_grace_period: 30s
  secrets: [passphrase, cluster-secret]

services:
  m1:
    <<: *member
    build:
      context: ..
      dockerfile: cluster/Containerfile
    environment: { CREDENCE_NAME: m1, CREDENCE_ADVERTISE: "m1:8443" }
    ports: ["127.0.0.1:8441:8443"]
    volumes: ["m1:/var/lib/credence"]

  m2:
    <<: *member
    environment: { CREDENCE_NAME: m2, CREDENCE_ADVERTISE: "m2:8443" }
    ports: ["127.0.0.1:8442:8443"]
    volumes: ["m2:/var/lib/credence"]

  m3:
    <<: *member
    environment: { CREDENCE_NAME: m3, CREDENCE_ADVERTISE: "m3:8443" }
    ports: ["127.0.0.1:8443:8443"]
    volumes: ["m3:/var/lib/credence"]

volumes:
  m1:
  m2:
  m3:

secrets:
  passphrase:
    file: ./passphrase
  cluster-secret:
    file: ./cluster-secret
