{{- $name := include "credence.name" . -}}
{{- if not .Values.passphrase.existingSecret }}
---
# The volumes cannot be decrypted without this Secret, so it is immutable and outlives the release, as the volumes do.
apiVersion: v1
kind: Secret
metadata: { name: {{ $name }}-passphrase, labels: { app: {{ $name }} }, annotations: { helm.sh/resource-policy: keep } }
immutable: true
data:
  passphrase: {{ include "credence.generated" (list . (printf "%s-passphrase" $name) "passphrase") | quote }}
{{- end }}
{{- if not .Values.clusterSecret.existingSecret }}
---
apiVersion: v1
kind: Secret
metadata: { name: {{ $name }}-cluster-secret, labels: { app: {{ $name }} }, annotations: { helm.sh/resource-policy: keep } }
data:
  cluster-secret: {{ include "credence.generated" (list . (printf "%s-cluster-secret" $name) "cluster-secret") | quote }}
{{- end }}
