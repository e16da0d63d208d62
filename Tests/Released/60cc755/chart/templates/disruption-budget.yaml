{{- $name := include "credence.name" . -}}
# A quorum needs a majority of the voters, so allow only one member to be evicted at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ $name }}, labels: { app: {{ $name }} } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: {{ $name }} } }
