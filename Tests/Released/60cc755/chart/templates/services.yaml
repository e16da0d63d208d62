{{- $name := include "credence.name" . -}}
# Members find each other through this headless Service. It includes pods that are not ready, because readiness needs a quorum.
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}-members, labels: { app: {{ $name }}, app.kubernetes.io/name: credence, app.kubernetes.io/component: members } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports: [{ name: https, port: 8443 }]
---
# Clients use this Service to reach a ready member.
apiVersion: v1
kind: Service
{{- $service := .Values.service | default dict }}
metadata: { name: {{ $name }}, labels: { app: {{ $name }} }{{ with $service.annotations }}, annotations: {{ toJson . }}{{ end }} }
spec:
  {{- with $service.type }}
  type: {{ . }}
  {{- end }}
  selector: { app: {{ $name }} }
  ports: [{ name: https, port: 443, targetPort: https }]
