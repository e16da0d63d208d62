{{/* The pod template of the members. Any change to its output restarts all of them. */}}
{{- define "credence.member" -}}
{{- $name := include "credence.name" . -}}
metadata:
  labels: {{ merge (dict "app" $name) (.Values.podLabels | default dict) | toJson }}
  {{- with .Values.podAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  # After the shutdown delay, a leader transfers leadership, and requests in progress get up to 10 more seconds.
  terminationGracePeriodSeconds: {{ add (int .Values.shutdownDelaySeconds) 25 }}
  automountServiceAccountToken: false
  # Service links would add variables that start with CREDENCE_, which is the prefix of the member's options.
  enableServiceLinks: false
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  {{- include "credence.podSettings" . | nindent 2 }}
  {{- $affinity := deepCopy (.Values.affinity | default dict) }}
  {{- if eq (toString .Values.requireSeparateNodes) "true" }}
  {{- $rules := dig "podAntiAffinity" "requiredDuringSchedulingIgnoredDuringExecution" list $affinity }}
  {{- $rules = append $rules (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (dict "app" $name))) }}
  {{- $affinity = mergeOverwrite $affinity (dict "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" $rules)) }}
  {{- end }}
  {{- with $affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints:
  {{- range . }}
  - {{ merge (deepCopy .) (dict "labelSelector" (.labelSelector | default (dict "matchLabels" (dict "app" $name)))) | toJson }}
  {{- end }}
  {{- end }}
  containers:
  - name: credence
    {{- include "credence.containerSettings" . | nindent 4 }}
    {{- if eq (toString .Values.maintenance) "true" }}
    # The pod holds its volume without running a member. It never becomes ready.
    command: {{ include "credence.idle" . }}
    {{- else }}
    # A pod with an empty volume joins the cluster of its peers. It creates one only if all of them respond and are empty.
    args:
    - serve
    {{- if eq (toString .Values.inlinePeers) "true" }}
    {{- range until (int .Values.replicas) }}
    - --peer={{ $name }}-{{ . }}.{{ $name }}-members.$(NAMESPACE).svc:8443
    {{- end }}
    {{- end }}
    - --cluster-secret-file=/etc/credence/cluster-secret/cluster-secret
    - --shutdown-delay={{ int .Values.shutdownDelaySeconds }}s
    {{- range .Values.extraArgs }}
    - {{ quote . }}
    {{- end }}
    {{- end }}
    envFrom:
    - configMapRef: { name: {{ $name }}-settings }
    # These are variables instead of arguments, so that commands under `kubectl exec` use them too.
    env:
    - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
    - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
    - { name: CREDENCE_NAME, value: $(POD) }
    - { name: CREDENCE_ADVERTISE, value: "$(POD).{{ $name }}-members.$(NAMESPACE).svc:8443" }
    - name: CREDENCE_SERVICE_ADDRESS
      value: {{ $name }}.$(NAMESPACE).svc:443,{{ $name }}:443,{{ $name }}.$(NAMESPACE):443,{{ $name }}.$(NAMESPACE).svc.{{ .Values.clusterDomain | default "cluster.local" }}:443
    - { name: CREDENCE_DATA, value: /var/lib/credence/data }
    - { name: CREDENCE_KEYSTORE_PASSPHRASE_FILE, value: /etc/credence/passphrase/passphrase }
    - { name: CREDENCE_LOG_FORMAT, value: json }
    - { name: CREDENCE_CREATE_CLUSTER, valueFrom: { configMapKeyRef: { name: {{ $name }}-created, key: createCluster, optional: true } } }
    {{- range .Values.extraEnv }}
    - {{ toJson . }}
    {{- end }}
    ports: [{ name: https, containerPort: 8443 }]
    # Ready means that the member accepts tokens. Restarting a member that is not ready would not help.
    readinessProbe: { httpGet: { path: /readyz, port: https, scheme: HTTPS }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2 }
    {{- if not (eq (toString .Values.maintenance) "true") }}
    # The startup probe is generous, because a large state takes time to load.
    startupProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, periodSeconds: 5, failureThreshold: 720 }
    livenessProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
    {{- end }}
    resources:
      {{- toYaml .Values.resources | nindent 6 }}
    volumeMounts:
    - { name: data, mountPath: /var/lib/credence }
    - { name: temporary, mountPath: /tmp }
    - { name: passphrase, mountPath: /etc/credence/passphrase, readOnly: true }
    - { name: cluster-secret, mountPath: /etc/credence/cluster-secret, readOnly: true }
    {{- if .Values.tls.existingSecret }}
    - { name: tls, mountPath: /etc/credence/tls, readOnly: true }
    {{- end }}
    {{- range .Values.extraVolumeMounts }}
    - {{ toJson . }}
    {{- end }}
  volumes:
  - { name: temporary, emptyDir: {} }
  - { name: passphrase, secret: { secretName: {{ .Values.passphrase.existingSecret | default (printf "%s-passphrase" $name) | quote }}, defaultMode: 288 } }
  - { name: cluster-secret, secret: { secretName: {{ .Values.clusterSecret.existingSecret | default (printf "%s-cluster-secret" $name) | quote }}, defaultMode: 288 } }
  {{- with .Values.tls.existingSecret }}
  # Optional, so that members start while the certificate is still being issued.
  - { name: tls, secret: { secretName: {{ quote . }}, optional: true, defaultMode: 288 } }
  {{- end }}
  {{- range .Values.extraVolumes }}
  - {{ toJson . }}
  {{- end }}
{{- end }}
