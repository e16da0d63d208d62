{{- $name := include "credence.name" . -}}
{{- $replicas := int .Values.replicas -}}
{{- if or (lt $replicas 1) (gt $replicas 16) }}{{ fail "replicas must be from 1 to 16" }}{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ $name }}, labels: { app: {{ $name }} } }
spec:
  serviceName: {{ $name }}-members
  replicas: {{ $replicas }}
  # Start the pods in parallel, because none becomes ready alone. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata: { labels: { app: {{ $name }} } }
    spec:
      # After the shutdown delay, a leader transfers leadership, and requests in progress get up to 10 more seconds.
      terminationGracePeriodSeconds: {{ add (int .Values.shutdownDelaySeconds) 25 }}
      automountServiceAccountToken: false
      # Service links would add variables that start with CREDENCE_, which is the prefix of the member's options.
      enableServiceLinks: false
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      securityContext:
        {{- include "credence.podSecurity" . | nindent 8 }}
      {{- if .Values.requireSeparateNodes }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector: { matchLabels: { app: {{ $name }} } }
      {{- end }}
      containers:
      - name: credence
        image: {{ include "credence.image" . }}
        # A pod with an empty volume joins the cluster of its peers. It creates one only if all of them respond and are empty.
        args:
        - serve
        - --name=$(POD)
        - --advertise=$(POD).{{ $name }}-members.$(NAMESPACE).svc:8443
        {{- range until $replicas }}
        - --peer={{ $name }}-{{ . }}.{{ $name }}-members.$(NAMESPACE).svc:8443
        {{- end }}
        - --cluster-secret-file=/etc/credence/cluster-secret/cluster-secret
        - --shutdown-delay={{ int .Values.shutdownDelaySeconds }}s
        {{- range .Values.extraArgs }}
        - {{ quote . }}
        {{- end }}
        env:
        - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
        - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
        - { name: CREDENCE_DATA, value: /var/lib/credence/data }
        - { name: CREDENCE_KEYSTORE_PASSPHRASE_FILE, value: /etc/credence/passphrase/passphrase }
        - { name: CREDENCE_LOG_FORMAT, value: json }
        ports: [{ name: https, containerPort: 8443 }]
        # Ready means that the member accepts tokens. Restarting a member that is not ready would not help.
        readinessProbe: { httpGet: { path: /readyz, port: https, scheme: HTTPS }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2 }
        # The startup probe is generous, because a large state takes time to load.
        startupProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, periodSeconds: 5, failureThreshold: 720 }
        livenessProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
        resources:
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext: {{ include "credence.containerSecurity" . }}
        volumeMounts:
        - { name: data, mountPath: /var/lib/credence }
        - { name: temporary, mountPath: /tmp }
        - { name: passphrase, mountPath: /etc/credence/passphrase, readOnly: true }
        - { name: cluster-secret, mountPath: /etc/credence/cluster-secret, readOnly: true }
        {{- if .Values.tls.existingSecret }}
        - { name: tls, mountPath: /etc/credence/tls, readOnly: true }
        {{- end }}
      volumes:
      - { name: temporary, emptyDir: {} }
      - { name: passphrase, secret: { secretName: {{ .Values.passphrase.existingSecret | default (printf "%s-passphrase" $name) | quote }}, defaultMode: 288 } }
      - { name: cluster-secret, secret: { secretName: {{ .Values.clusterSecret.existingSecret | default (printf "%s-cluster-secret" $name) | quote }}, defaultMode: 288 } }
      {{- with .Values.tls.existingSecret }}
      # Optional, so that members start while the certificate is still being issued.
      - { name: tls, secret: { secretName: {{ quote . }}, optional: true, defaultMode: 288 } }
      {{- end }}
  volumeClaimTemplates:
  - metadata: { name: data }
    spec:
      accessModes: [ReadWriteOnce]
      resources: { requests: { storage: {{ quote .Values.storage.size }} } }
      {{- with .Values.storage.className }}
      storageClassName: {{ quote . }}
      {{- end }}
