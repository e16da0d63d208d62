{{- if .Values.tls.existingSecret -}}
{{- $name := include "credence.name" . -}}
# The server certificate is part of the replicated state, so installing it on one member installs it on all.
# The job uses that member's Unix socket. It therefore needs no token, and works when the current certificate has expired.
apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ $name }}-certificate, labels: { app: {{ $name }} } }
spec:
  schedule: {{ quote .Values.tls.schedule }}
  suspend: {{ eq (toString .Values.maintenance) "true" }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # The retries outlast a rollout, in which the first pod is the last to mount the Secret.
      backoffLimit: 8
      activeDeadlineSeconds: 1800
      template:
        metadata: { labels: { app: {{ $name }}-certificate } }
        spec:
          restartPolicy: Never
          serviceAccountName: {{ $name }}-certificate
          {{- include "credence.podSettings" . | nindent 10 }}
          containers:
          - name: kubectl
            image: {{ quote .Values.tls.kubectlImage }}
            command: [kubectl, exec, {{ $name }}-0, --container=credence, --]
            args: [credence, cluster, update-certificate, /etc/credence/tls/tls.crt, /etc/credence/tls/tls.key]
            resources: { requests: { cpu: 10m, memory: 64Mi } }
            securityContext: {{ include "credence.containerSecurity" . }}
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }}-certificate, labels: { app: {{ $name }} } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}-certificate, labels: { app: {{ $name }} } }
rules:
- { apiGroups: [""], resources: [pods], resourceNames: [{{ $name }}-0], verbs: [get] }
- { apiGroups: [""], resources: [pods/exec], resourceNames: [{{ $name }}-0], verbs: [get, create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}-certificate, labels: { app: {{ $name }} } }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-certificate }
subjects: [{ kind: ServiceAccount, name: {{ $name }}-certificate, namespace: {{ quote .Release.Namespace }} }]
{{- end }}
