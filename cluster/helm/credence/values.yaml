# See docs/getting-started/containers.md.

# The number of members, from 1 to 16. Three members tolerate the loss of one.
replicas: 3

# How many members vote: 1, 3, 5 or 7. With 0, it is the highest of these that `replicas` allows.
# This only raises the cluster setting voters_max, and takes effect when a pod starts.
voters: 0

# Whether the release may create its first cluster. Set to false if you install it to restore a backup. Changing it restarts no pod.
createCluster: true

# Whether a Job forbids another cluster as soon as the first member is ready. It needs a Role and the image in tls.kubectlImage.
# Without it, the next `helm upgrade` does that. With Argo CD or `helm template`, you must then set createCluster=false yourself.
createdJob: true

# Runs the pods without starting their members, for a restore or a recovery (docs/operating/backups.md).
maintenance: false

# RollingUpdate or OnDelete. With OnDelete, a pod gets the changes of an upgrade only when you delete it.
updateStrategy: RollingUpdate

# Lists the peers in the pod template instead of a ConfigMap. The rendered manifest then works in any namespace, but changing
# `replicas` restarts every pod.
inlinePeers: false

image:
  # Build cluster/Containerfile, and push the image to a registry that Kubernetes can pull from.
  repository: credence
  # The members and the backup job use this tag. Default: the chart's appVersion.
  tag: ""
  # Always, IfNotPresent or Never.
  pullPolicy: ""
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

# A constraint without a labelSelector selects the members. With DoNotSchedule, a pod waits instead of sharing a zone unevenly.
topologySpreadConstraints:
- { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway }

# For the pods of the members.
affinity: {}
priorityClassName: ""
serviceAccountName: ""
podAnnotations: {}
podLabels: {}

# For all pods, including those of the jobs.
nodeSelector: {}
tolerations: []

# Set to true on OpenShift, which assigns the user and group IDs. Otherwise, the pods run as user and group 10001.
openshift: false
# These fields replace the chart's defaults, which meet the restricted Pod Security Standard.
podSecurityContext: {}
securityContext: {}

# The Service for clients.
service:
  # ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  annotations: {}

# The DNS suffix of the Kubernetes cluster, for the names in the default server certificate.
clusterDomain: cluster.local

resources:
  requests: { cpu: 100m, memory: 256Mi }
  limits: { memory: 2Gi }

# More options for `credence serve`, for example [--audit-keep=365d].
extraArgs: []
# More variables and volumes for the members, in the format of a pod, for example [{ name: HTTPS_PROXY, value: "http://proxy:3128" }].
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Your own server certificate. A CronJob installs it, and installs it again after a renewal. To install it immediately, run
# `kubectl create job --from=cronjob/credence-certificate first-certificate`. Each run adds an entry to the audit log.
# The job's service account can execute commands in the first pod, which makes it a cluster administrator.
tls:
  # A Secret of type kubernetes.io/tls, such as one that cert-manager maintains. If empty, the cluster CA issues the certificate.
  existingSecret: ""
  schedule: "41 * * * *"
  # The Job of createdJob uses this image too.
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
  schedule: "17 * * * *"
  # After a successful backup, the job deletes its backups that are older than this.
  # If the volume is nearly full, it also deletes newer ones. It deletes a day's last backup only if that is not enough.
  keepDays: 7
  # Whether to also export the changes since the previous backup. A restore needs them for --until, and if a backup is damaged.
  # With auto, the job exports it if its role allows `audit`. With true, the job fails without that permission.
  auditExport: auto
  # The PersistentVolumeClaim to write to.
  existingClaim: ""
  # A Secret with a token (`token`) and the CA of the server certificate (`ca.crt`). The token needs a role that allows `backup`
  # (docs/operating/backups.md). Replace it before it expires.
  # Restoring these backups needs the keystore passphrase.
  existingSecret: ""
  # Default: the Service for clients. With your own certificate, use an address that the certificate covers.
  address: ""
