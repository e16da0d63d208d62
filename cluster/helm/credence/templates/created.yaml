{{- $name := include "credence.name" . -}}
{{- $created := printf "%s-created" $name -}}
{{- /* Only a ready member proves that the cluster exists. The release's revision does not, because a first installation can fail. */ -}}
{{- $exists := or
  (dig "data" "createCluster" "" (lookup "v1" "ConfigMap" .Release.Namespace $created))
  (dig "status" "readyReplicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace $name)) -}}
# This gets the entry createCluster: "false" once the cluster exists. It outlives the volumes, and keeps empty pods from creating a cluster.
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $created }}, labels: { app: {{ $name }} } }
{{- if $exists }}
data: { createCluster: "false" }
{{- else if not (or (eq (toString .Values.createCluster) "false") (eq (toString .Values.createdJob) "false")) }}
{{- $template := include "credence.createdJob" . }}
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $created }}, labels: { app: {{ $name }} } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $created }}, labels: { app: {{ $name }} } }
rules:
- { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get, list, watch] }
- { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $created }}], verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $created }}, labels: { app: {{ $name }} } }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $created }} }
subjects: [{ kind: ServiceAccount, name: {{ $created }} }]
---
# Waits for the first ready member, and then records that the cluster exists. The name has a hash, because a Job is immutable.
apiVersion: batch/v1
kind: Job
metadata: { name: {{ $created }}-{{ fromYaml $template | toJson | sha256sum | trunc 8 }}, labels: { app: {{ $name }} } }
spec:
  backoffLimit: 10000
  template:
    {{- $template | nindent 4 }}
{{- end }}

{{- define "credence.createdJob" -}}
{{- $name := include "credence.name" . -}}
metadata: { labels: { app: {{ $name }}-created } }
spec:
  restartPolicy: OnFailure
  serviceAccountName: {{ $name }}-created
  {{- include "credence.podSettings" . | nindent 2 }}
  initContainers:
  - name: wait
    image: {{ quote .Values.tls.kubectlImage }}
    command: [kubectl, wait, statefulset/{{ $name }}, "--for=jsonpath={.status.readyReplicas}", --timeout=24h]
    resources: { requests: { cpu: 10m, memory: 64Mi } }
    securityContext: {{ include "credence.containerSecurity" . }}
  containers:
  - name: record
    image: {{ quote .Values.tls.kubectlImage }}
    command: [kubectl, patch, configmap/{{ $name }}-created, --patch, "{\"data\": {\"createCluster\": \"false\"}}"]
    resources: { requests: { cpu: 10m, memory: 64Mi } }
    securityContext: {{ include "credence.containerSecurity" . }}
{{- end }}
