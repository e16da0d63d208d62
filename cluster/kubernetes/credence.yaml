# A three-member cluster on Kubernetes (docs/getting-started/containers.md). cluster/helm/render generates this file from the chart.
# In your copy, replace the image and the volume size. Then run:
#
#   kubectl create secret generic credence-passphrase --from-literal=passphrase="$(openssl rand -hex 32)"
#   kubectl create secret generic credence-cluster-secret --from-literal=cluster-secret="$(openssl rand -hex 32)"
#   kubectl apply -f cluster/kubernetes/credence.yaml

# A quorum needs a majority of the voters, so allow only one member to be evicted at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: credence, labels: { app: credence } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: credence } }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: credence-created, labels: { app: credence } }
---
# This gets the entry createCluster: "false" once the cluster exists. It outlives the volumes, and keeps empty pods from creating a cluster.
apiVersion: v1
kind: ConfigMap
metadata: { name: credence-created, labels: { app: credence } }
---
# A member reads these settings when it starts. They are not part of the pod template, so changing them restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata: { name: credence-settings, labels: { app: credence } }
data:
  # "false" forbids even the first cluster, as a restore needs. "true" would allow a second cluster behind the Service.
  CREDENCE_CREATE_CLUSTER: ""
  CREDENCE_VOTERS: "3"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: credence-created, labels: { app: credence } }
rules:
- { apiGroups: [apps], resources: [statefulsets], resourceNames: [credence], verbs: [get, list, watch] }
- { apiGroups: [""], resources: [configmaps], resourceNames: [credence-created], verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: credence-created, labels: { app: credence } }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: credence-created }
subjects: [{ kind: ServiceAccount, name: credence-created }]
---
# Members find each other through this headless Service. It includes pods that are not ready, because readiness needs a quorum.
apiVersion: v1
kind: Service
metadata: { name: credence-members, labels: { app: credence, app.kubernetes.io/name: credence, app.kubernetes.io/component: members } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: credence }
  ports: [{ name: https, port: 8443 }]
---
# Clients use this Service to reach a ready member.
apiVersion: v1
kind: Service
metadata: { name: credence, labels: { app: credence } }
spec:
  type: ClusterIP
  selector: { app: credence }
  ports: [{ name: https, port: 443, targetPort: https }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: credence, labels: { app: credence }, annotations: { credence/template-hash: "aaa35d3739fd500c" } }
spec:
  serviceName: credence-members
  replicas: 3
  # Start the pods in parallel, because none becomes ready alone. A rollout replaces one pod at a time, but does not check
  # that the others are ready. Start one only while all pods are ready.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  minReadySeconds: 10
  selector: { matchLabels: { app: credence } }
  template:
    metadata:
      labels: {"app":"credence"}
    spec:
      # After the shutdown delay, a leader transfers leadership, and requests in progress get up to 10 more seconds.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # Service links would add variables that start with CREDENCE_, which is the prefix of the member's options.
      enableServiceLinks: false
      securityContext: {"fsGroup":10001,"fsGroupChangePolicy":"OnRootMismatch","runAsGroup":10001,"runAsNonRoot":true,"runAsUser":10001,"seccompProfile":{"type":"RuntimeDefault"}}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app: credence
            topologyKey: kubernetes.io/hostname
      topologySpreadConstraints:
      - {"labelSelector":{"matchLabels":{"app":"credence"}},"maxSkew":1,"topologyKey":"topology.kubernetes.io/zone","whenUnsatisfiable":"ScheduleAnyway"}
      containers:
      - name: credence
        image: "credence:0.9.0"
        securityContext: {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}
        # A pod with an empty volume joins the cluster of its peers. It creates one only if all of them respond and are empty.
        args:
        - serve
        - --peer=credence-0.credence-members.$(NAMESPACE).svc:8443
        - --peer=credence-1.credence-members.$(NAMESPACE).svc:8443
        - --peer=credence-2.credence-members.$(NAMESPACE).svc:8443
        - --cluster-secret-file=/etc/credence/cluster-secret/cluster-secret
        - --shutdown-delay=5s
        envFrom:
        - configMapRef: { name: credence-settings }
        # These are variables instead of arguments, so that commands under `kubectl exec` use them too.
        env:
        - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
        - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
        - { name: CREDENCE_NAME, value: $(POD) }
        - { name: CREDENCE_ADVERTISE, value: "$(POD).credence-members.$(NAMESPACE).svc:8443" }
        - name: CREDENCE_SERVICE_ADDRESS
          value: credence.$(NAMESPACE).svc:443,credence:443,credence.$(NAMESPACE):443,credence.$(NAMESPACE).svc.cluster.local:443
        - { name: CREDENCE_DATA, value: /var/lib/credence/data }
        - { name: CREDENCE_KEYSTORE_PASSPHRASE_FILE, value: /etc/credence/passphrase/passphrase }
        - { name: CREDENCE_LOG_FORMAT, value: json }
        - { name: CREDENCE_CREATE_CLUSTER, valueFrom: { configMapKeyRef: { name: credence-created, key: createCluster, optional: true } } }
        ports: [{ name: https, containerPort: 8443 }]
        # Ready means that the member accepts tokens. Restarting a member that is not ready would not help.
        readinessProbe: { httpGet: { path: /readyz, port: https, scheme: HTTPS }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2 }
        # The startup probe is generous, because a large state takes time to load.
        startupProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, periodSeconds: 5, failureThreshold: 720 }
        livenessProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 100m
            memory: 256Mi
        volumeMounts:
        - { name: data, mountPath: /var/lib/credence }
        - { name: temporary, mountPath: /tmp }
        - { name: passphrase, mountPath: /etc/credence/passphrase, readOnly: true }
        - { name: cluster-secret, mountPath: /etc/credence/cluster-secret, readOnly: true }
      volumes:
      - { name: temporary, emptyDir: {} }
      - { name: passphrase, secret: { secretName: "credence-passphrase", defaultMode: 288 } }
      - { name: cluster-secret, secret: { secretName: "credence-cluster-secret", defaultMode: 288 } }
  volumeClaimTemplates:
  # The API server adds apiVersion and kind, so Argo CD would report a difference without them.
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: data }
    spec:
      accessModes: [ReadWriteOnce]
      resources: { requests: { storage: "10Gi" } }
---
# Waits for the first ready member, and then records that the cluster exists. The name has a hash, because a Job is immutable.
apiVersion: batch/v1
kind: Job
metadata: { name: credence-created-82b05eb7, labels: { app: credence } }
spec:
  backoffLimit: 10000
  template:
    metadata: { labels: { app: credence-created } }
    spec:
      restartPolicy: OnFailure
      serviceAccountName: credence-created
      securityContext: {"fsGroup":10001,"fsGroupChangePolicy":"OnRootMismatch","runAsGroup":10001,"runAsNonRoot":true,"runAsUser":10001,"seccompProfile":{"type":"RuntimeDefault"}}
      initContainers:
      - name: wait
        image: "registry.k8s.io/kubectl:v1.34.0"
        command: [kubectl, wait, statefulset/credence, "--for=jsonpath={.status.readyReplicas}", --timeout=24h]
        resources: { requests: { cpu: 10m, memory: 64Mi } }
        securityContext: {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}
      containers:
      - name: record
        image: "registry.k8s.io/kubectl:v1.34.0"
        command: [kubectl, patch, configmap/credence-created, --patch, "{\"data\": {\"createCluster\": \"false\"}}"]
        resources: { requests: { cpu: 10m, memory: 64Mi } }
        securityContext: {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}
