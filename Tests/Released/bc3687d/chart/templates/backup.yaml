{{- if .Values.backup.enabled -}}
{{- $name := include "credence.name" . -}}
{{- $secret := required "backup.existingSecret is required" .Values.backup.existingSecret | quote -}}
{{- if lt (int .Values.backup.keepDays) 1 }}{{ fail "backup.keepDays must be at least 1" }}{{ end -}}
apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ $name }}-backup, labels: { app: {{ $name }} } }
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        # Not the members' label, or the Services would send requests to this pod.
        metadata: { labels: { app: {{ $name }}-backup } }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          {{- with .Values.image.pullSecrets }}
          imagePullSecrets: {{ toJson . }}
          {{- end }}
          securityContext:
            {{- include "credence.podSecurity" . | nindent 12 }}
          initContainers:
          - name: backup
            image: {{ include "credence.image" . }}
            args:
            - snapshot
            - save
            - /backups/$(POD).snapshot
            - --ca=/etc/credence/backup/ca.crt
            env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CREDENCE_ADDRESS, value: {{ .Values.backup.address | default (printf "https://%s.%s.svc:443" $name .Release.Namespace) | quote }} }
            - { name: CREDENCE_TOKEN, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: token } } }
            resources: { requests: { cpu: 100m, memory: 128Mi } }
            securityContext: {{ include "credence.containerSecurity" . }}
            volumeMounts:
            - { name: backups, mountPath: /backups }
            - { name: temporary, mountPath: /tmp }
            - { name: ca, mountPath: /etc/credence/backup, readOnly: true }
          # This runs only if the backup succeeded, so the newest good backup is never deleted.
          containers:
          - name: retention
            image: {{ include "credence.image" . }}
            command: [find]
            args: [/backups, -maxdepth, "1", -type, f, -name, "{{ $name }}-backup-*.snapshot*", -mmin, "+{{ mul (int .Values.backup.keepDays) 1440 }}", -delete]
            resources: { requests: { cpu: 10m, memory: 16Mi } }
            securityContext: {{ include "credence.containerSecurity" . }}
            volumeMounts: [{ name: backups, mountPath: /backups }]
          volumes:
          - { name: backups, persistentVolumeClaim: { claimName: {{ required "backup.existingClaim is required" .Values.backup.existingClaim | quote }} } }
          - { name: temporary, emptyDir: {} }
          - { name: ca, secret: { secretName: {{ $secret }}, items: [{ key: ca.crt, path: ca.crt }] } }
{{- end }}
