{{/* With `helm upgrade --reuse-values`, values that an earlier chart did not have are missing. Every template allows for that. */}}

{{/* The prefix of every object's name. It leaves room for the suffixes within the 52 characters of a CronJob's name. */}}
{{- define "credence.name" -}}
{{- ternary .Release.Name (printf "%s-credence" .Release.Name) (contains "credence" .Release.Name) | trunc 40 | trimSuffix "-" -}}
{{- end }}

{{/* Takes the defaults of a security context and the user's fields. A field that the user sets to null is omitted. */}}
{{- define "credence.overridden" -}}
{{- $context := index . 0 -}}
{{- range $field, $value := index . 1 | default dict -}}
{{- $_ := set $context $field $value -}}
{{- if kindIs "invalid" $value }}{{ $_ = unset $context $field }}{{ end -}}
{{- end -}}
{{- toJson $context -}}
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "credence.podSettings" -}}
{{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- if not (eq (toString .Values.openshift) "true") }}{{ $context = merge $context (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}{{ end -}}
securityContext: {{ include "credence.overridden" (list $context .Values.podSecurityContext) }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "credence.containerSecurity" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- include "credence.overridden" (list $context .Values.securityContext) -}}
{{- end }}

{{/* The fields that all containers with the Credence image share. */}}
{{- define "credence.containerSettings" -}}
image: {{ printf "%s:%s" .Values.image.repository (toString (.Values.image.tag | default .Chart.AppVersion)) | quote }}
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext: {{ include "credence.containerSecurity" . }}
{{- end }}

{{/* A command that waits until its container is stopped. The first process of a container ignores SIGTERM without a handler. */}}
{{- define "credence.idle" -}}
[sh, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
{{- end }}
