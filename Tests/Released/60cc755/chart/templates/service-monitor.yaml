{{- if eq (toString .Values.serviceMonitor.enabled) "true" -}}
{{- $name := include "credence.name" . -}}
{{- $secret := required "serviceMonitor.existingSecret is required" .Values.serviceMonitor.existingSecret | quote -}}
# Selects the headless Service, so that members are also scraped while they are not ready.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ $name }}, labels: {{ merge (dict "app" $name) .Values.serviceMonitor.labels | toJson }} }
spec:
  # The alerts in cluster/monitoring expect job="credence".
  jobLabel: app.kubernetes.io/name
  selector: { matchLabels: { app: {{ $name }}, app.kubernetes.io/component: members } }
  endpoints:
  - port: https
    scheme: https
    path: /metrics
    interval: {{ quote .Values.serviceMonitor.interval }}
    tlsConfig:
      serverName: {{ quote .Values.serviceMonitor.serverName }}
      ca: { secret: { name: {{ $secret }}, key: ca.crt } }
      cert: { secret: { name: {{ $secret }}, key: tls.crt } }
      keySecret: { name: {{ $secret }}, key: tls.key }
{{- end }}
