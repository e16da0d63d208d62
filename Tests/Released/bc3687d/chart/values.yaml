# See docs/guides/deploy-kubernetes.md.

# The number of members, from 1 to 16. Three members tolerate the loss of one.
replicas: 3

image:
  # Build cluster/Containerfile, and push the image to a registry that Kubernetes can pull from.
  repository: credence
  tag: latest
  # For example, [{ name: registry }].
  pullSecrets: []

# One volume per member. Kubernetes does not allow changing these values after the installation.
storage:
  size: 10Gi
  # Empty means the default storage class.
  className: ""

# An existing Secret with the keystore passphrase in the key `passphrase`. If empty, the chart generates one.
# Set both existingSecret values with `helm template`, Argo CD and other tools that cannot read the generated Secrets.
passphrase:
  existingSecret: ""

# An existing Secret with the cluster secret in the key `cluster-secret`. If empty, the chart generates one.
clusterSecret:
  existingSecret: ""

# How long a stopping member keeps serving while Kubernetes removes it from the Service.
shutdownDelaySeconds: 5

# Whether each member needs a node of its own. Set to false on a test cluster with a single node.
requireSeparateNodes: true

resources:
  requests: { cpu: 100m, memory: 256Mi }
  limits: { memory: 2Gi }

# More options for `credence serve`, for example [--audit-keep=365d].
extraArgs: []

# Your own server certificate. A CronJob installs it, and installs it again after a renewal.
tls:
  # A Secret of type kubernetes.io/tls, such as one that cert-manager maintains. If empty, the cluster CA issues the certificate.
  existingSecret: ""
  schedule: "41 * * * *"
  kubectlImage: registry.k8s.io/kubectl:v1.34.0

# A ServiceMonitor for the Prometheus Operator.
serviceMonitor:
  enabled: false
  # A Secret with a client certificate of type metrics (`tls.crt`, `tls.key`) and the CA of the server certificate (`ca.crt`).
  existingSecret: ""
  # A name in the server certificate. Change it if you use your own certificate.
  serverName: credence
  interval: 30s
  labels: {}

# A CronJob that saves backups to a volume.
backup:
  enabled: false
  schedule: "17 3 * * *"
  # After a successful backup, the job deletes its backups that are older than this.
  keepDays: 7
  # The PersistentVolumeClaim to write to.
  existingClaim: ""
  # A Secret with an admin token (`token`) and the CA of the server certificate (`ca.crt`).
  existingSecret: ""
  # Default: the Service for clients. With your own certificate, use an address that the certificate covers.
  address: ""
