{{- $name := include "credence.name" . -}}
{{- $replicas := int .Values.replicas -}}
# A member reads these settings when it starts. They are not part of the pod template, so changing them restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $name }}-settings, {{ if not (eq (toString .Values.inlinePeers) "true") }}namespace: {{ quote .Release.Namespace }}, {{ end }}labels: { app: {{ $name }} } }
data:
  # "false" forbids even the first cluster, as a restore needs. "true" would allow a second cluster behind the Service.
  CREDENCE_CREATE_CLUSTER: {{ eq (toString .Values.createCluster) "false" | ternary "false" "" | quote }}
  CREDENCE_VOTERS: {{ int .Values.voters | default (min 7 (sub $replicas (mod (add1 $replicas) 2))) | quote }}
  {{- if not (eq (toString .Values.inlinePeers) "true") }}
  {{- $peers := list }}
  {{- range until $replicas }}
  {{- $peers = append $peers (printf "%s-%d.%s-members.%s.svc:8443" $name . $name $.Release.Namespace) }}
  {{- end }}
  CREDENCE_PEER: {{ join "," $peers | quote }}
  {{- end }}
