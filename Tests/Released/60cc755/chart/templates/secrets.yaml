{{- $name := include "credence.name" . -}}
{{- if not .Values.passphrase.existingSecret }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace (printf "%s-passphrase" $name) }}
---
# The volumes cannot be decrypted without this Secret, so it is immutable and outlives the release, as the volumes do.
apiVersion: v1
kind: Secret
metadata: { name: {{ $name }}-passphrase, labels: { app: {{ $name }} }, annotations: { helm.sh/resource-policy: keep } }
immutable: true
data:
  passphrase: {{ dig "data" "passphrase" (randAlphaNum 64 | b64enc) $existing | quote }}
{{- end }}
{{- if not (or .Values.clusterSecret.existingSecret (lookup "v1" "Secret" .Release.Namespace (printf "%s-cluster-secret" $name))) }}
---
# A hook creates this Secret if it is missing. It is not part of the release, so `helm rollback` cannot bring back an old secret.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-cluster-secret
  labels: { app: {{ $name }} }
  annotations: { helm.sh/hook: "pre-install,pre-upgrade", helm.sh/resource-policy: keep }
data:
  cluster-secret: {{ randAlphaNum 64 | b64enc | quote }}
{{- end }}
