{{- if eq (toString .Values.backup.enabled) "true" -}}
{{- $name := include "credence.name" . -}}
{{- $secret := required "backup.existingSecret is required" .Values.backup.existingSecret | quote -}}
{{- $claim := required "backup.existingClaim is required" .Values.backup.existingClaim | quote -}}
{{- $exports := ne (toString .Values.backup.auditExport) "false" -}}
{{- $address := .Values.backup.address | default (printf "https://%s.%s.svc:443" $name .Release.Namespace) | quote -}}
apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ $name }}-backup, labels: { app: {{ $name }} } }
spec:
  schedule: {{ quote .Values.backup.schedule }}
  suspend: {{ eq (toString .Values.maintenance) "true" }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      {{- if $exports }}
      # A retry of the export would also save another backup.
      podFailurePolicy:
        rules: [{ action: FailJob, onExitCodes: { containerName: audit-export, operator: NotIn, values: [0] } }]
      {{- end }}
      template:
        # Not the members' label, or the Services would send requests to this pod.
        metadata: { labels: { app: {{ $name }}-backup } }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          {{- include "credence.podSettings" . | nindent 10 }}
          {{ if $exports }}initContainers{{ else }}containers{{ end }}:
          - name: backup
            {{- include "credence.containerSettings" . | nindent 12 }}
            args:
            - snapshot
            - save
            - /backups/
            - --prefix={{ $name }}-backup
            - --keep-days={{ int .Values.backup.keepDays }}
            - --ca=/etc/credence/backup/ca.crt
            env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CREDENCE_ADDRESS, value: {{ $address }} }
            - { name: CREDENCE_TOKEN, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: token } } }
            resources: { requests: { cpu: 100m, memory: 128Mi } }
            volumeMounts:
            - { name: backups, mountPath: /backups }
            - { name: temporary, mountPath: /tmp }
            - { name: ca, mountPath: /etc/credence/backup, readOnly: true }
          {{- if $exports }}
          containers:
          - name: audit-export
            {{- include "credence.containerSettings" . | nindent 12 }}
            command: [sh, -ec]
            args:
            - |
              prefix={{ $name }}-backup
              if ! output=$(credence audit export /backups/ --prefix "$prefix" --ca=/etc/credence/backup/ca.crt 2>&1); then
                echo "$output" >&2
                {{- if ne (toString .Values.backup.auditExport) "true" }}
                case "$output" in *"permission audit is not allowed"*)
                  echo "WARNING: The backup was saved without an audit export. Allow audit in the job's role." >&2
                  exit 0
                esac
                {{- end }}
                exit 1
              fi
              echo "$output"
            env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CREDENCE_ADDRESS, value: {{ $address }} }
            - { name: CREDENCE_TOKEN, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: token } } }
            resources: { requests: { cpu: 100m, memory: 64Mi } }
            volumeMounts:
            - { name: backups, mountPath: /backups }
            - { name: ca, mountPath: /etc/credence/backup, readOnly: true }
          {{- end }}
          volumes:
          - { name: backups, persistentVolumeClaim: { claimName: {{ $claim }} } }
          - { name: temporary, emptyDir: {} }
          - { name: ca, secret: { secretName: {{ $secret }}, items: [{ key: ca.crt, path: ca.crt }] } }
{{- if eq (toString .Values.maintenance) "true" }}
---
# Gives `kubectl exec` access to the backups during a restore.
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ $name }}-backups, labels: { app: {{ $name }} } }
spec:
  strategy: { type: Recreate }
  selector: { matchLabels: { app: {{ $name }}-backups } }
  template:
    metadata: { labels: { app: {{ $name }}-backups } }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "credence.podSettings" . | nindent 6 }}
      containers:
      - name: backups
        {{- include "credence.containerSettings" . | nindent 8 }}
        command: {{ include "credence.idle" . }}
        resources: { requests: { cpu: 10m, memory: 16Mi } }
        volumeMounts: [{ name: backups, mountPath: /backups, readOnly: true }]
      volumes:
      - { name: backups, persistentVolumeClaim: { claimName: {{ $claim }} } }
{{- end }}
{{- end }}
