{{/* The prefix of every object's name. It leaves room for the suffixes within the 52 characters of a CronJob's name. */}}
{{- define "credence.name" -}}
{{- ternary .Release.Name (printf "%s-credence" .Release.Name) (contains "credence" .Release.Name) | trunc 40 | trimSuffix "-" -}}
{{- end }}

{{- define "credence.image" -}}
{{- printf "%s:%s" .Values.image.repository (toString .Values.image.tag) | quote -}}
{{- end }}

{{- define "credence.podSecurity" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "credence.containerSecurity" -}}
{ allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{/* A random secret in base64, or the one that an earlier release generated. Takes the root context, a Secret's name and a key. */}}
{{- define "credence.generated" -}}
{{- $existing := lookup "v1" "Secret" (index . 0).Release.Namespace (index . 1) -}}
{{- dig "data" (index . 2) (randAlphaNum 64 | b64enc) $existing -}}
{{- end }}
