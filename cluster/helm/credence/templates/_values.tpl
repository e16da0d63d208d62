{{/* Prints the values that the chart does not use. Templates cannot read values.yaml, so a test compares these names with it. */}}
{{- define "credence.unknownValues" -}}
{{- $sections := dict
  "image" "pullPolicy pullSecrets repository tag"
  "storage" "className size"
  "passphrase" "existingSecret"
  "clusterSecret" "existingSecret"
  "service" "annotations type"
  "tls" "existingSecret kubectlImage schedule"
  "serviceMonitor" "enabled existingSecret interval labels serverName"
  "backup" "address auditExport enabled existingClaim existingSecret keepDays schedule" -}}
{{- $others := list
  "replicas" "voters" "createCluster" "createdJob" "maintenance" "updateStrategy" "inlinePeers" "shutdownDelaySeconds" "requireSeparateNodes"
  "topologySpreadConstraints" "affinity" "priorityClassName" "serviceAccountName" "podAnnotations" "podLabels" "nodeSelector"
  "tolerations" "openshift" "podSecurityContext" "securityContext" "clusterDomain" "resources" "extraArgs" "extraEnv"
  "extraVolumes" "extraVolumeMounts" "global" "enabled" -}}
{{- $unknown := list -}}
{{- range $name, $value := .Values -}}
  {{- if hasKey $sections $name -}}
    {{- range $field, $_ := $value -}}
      {{- if not (has $field (splitList " " (get $sections $name))) }}{{ $unknown = append $unknown (printf "%s.%s" $name $field) }}{{ end -}}
    {{- end -}}
  {{- else if not (has $name $others) -}}
    {{- $unknown = append $unknown $name -}}
  {{- end -}}
{{- end -}}
{{- join ", " $unknown -}}
{{- end }}

{{/* Many charts call the number of pods replicaCount. Ignoring it would leave the cluster with less redundancy than the operator expects. */}}
{{- define "credence.checkValues" -}}
{{- if and (hasKey .Values "replicaCount") (ne (int .Values.replicaCount) (int .Values.replicas)) -}}
  {{- fail "This chart has no value replicaCount. Set replicas instead." -}}
{{- end -}}
{{- end }}
