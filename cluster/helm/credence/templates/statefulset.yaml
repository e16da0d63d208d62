{{- include "credence.checkValues" . -}}
{{- $name := include "credence.name" . -}}
{{- $template := include "credence.member" . -}}
{{- $hash := fromYaml $template | toJson | sha256sum | trunc 16 -}}
{{- include "credence.checkUpgrade" (list . $hash) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ $name }}, labels: { app: {{ $name }} }, annotations: { credence/template-hash: {{ quote $hash }} } }
spec:
  serviceName: {{ $name }}-members
  replicas: {{ int .Values.replicas }}
  # Start the pods in parallel, because none becomes ready alone. A rollout replaces one pod at a time, but does not check
  # that the others are ready. Start one only while all pods are ready.
  podManagementPolicy: Parallel
  {{- if eq (toString .Values.updateStrategy) "OnDelete" }}
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  {{- else }}
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  {{- end }}
  minReadySeconds: 10
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    {{- $template | nindent 4 }}
  volumeClaimTemplates:
  # The API server adds apiVersion and kind, so Argo CD would report a difference without them.
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: data }
    spec:
      accessModes: [ReadWriteOnce]
      resources: { requests: { storage: {{ quote .Values.storage.size }} } }
      {{- with .Values.storage.className }}
      storageClassName: {{ quote . }}
      {{- end }}
