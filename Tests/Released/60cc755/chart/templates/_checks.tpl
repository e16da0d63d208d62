{{/*
Fails an upgrade that would cost the running cluster its quorum. Takes the root context and the hash of the new pod template.
`lookup` finds nothing during `helm template`, so tools that only render the chart do not get these checks.
*/}}
{{- define "credence.checkUpgrade" -}}
{{- $root := index . 0 -}}
{{- $name := include "credence.name" $root -}}
{{- $running := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $name -}}
{{- $replicas := int $root.Values.replicas -}}
{{- $ready := 0 -}}
{{- $unready := "" -}}
{{- $blocker := "" -}}
{{- range until (int (dig "spec" "replicas" 0 $running)) -}}
  {{- $pod := printf "%s-%d" $name . -}}
  {{- $isReady := false -}}
  {{- range dig "status" "conditions" list (lookup "v1" "Pod" $root.Release.Namespace $pod) -}}
    {{- if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = true }}{{ end -}}
  {{- end -}}
  {{- if ge . $replicas -}}
    {{- if $isReady -}}
      {{- fail (printf "%s is still a member, and the others would keep counting its vote. Before you decrease replicas, run: kubectl --namespace %s exec %s-0 -- credence cluster remove %s --yes" $pod $root.Release.Namespace $name $pod) -}}
    {{- end -}}
  {{- else if $isReady -}}
    {{- $ready = add1 $ready -}}
    {{- /* A rollout starts with the last pod, so it would stop this pod before it reaches the unready one. */ -}}
    {{- $blocker = $unready -}}
  {{- else -}}
    {{- $unready = $pod -}}
  {{- end -}}
{{- end -}}
{{- $hasQuorum := gt (mul 2 $ready) (min $replicas (dig "spec" "replicas" 0 $running)) -}}
{{- $isSettled := and
  (eq (index . 1) (dig "metadata" "annotations" "credence/template-hash" "" $running))
  (ne "OnDelete" (dig "spec" "updateStrategy" "type" "" $running)) -}}
{{- $rolls := not (or $isSettled (eq (toString $root.Values.maintenance) "true") (eq (toString $root.Values.updateStrategy) "OnDelete")) -}}
{{- if and $blocker $hasQuorum $rolls -}}
  {{- fail (printf "%s is not ready, and a rollout would stop a second member, which can lose the quorum. Repair %s first. If it needs this upgrade, add --set updateStrategy=OnDelete (with Helm 4, also --server-side=false), and then delete that pod." $blocker $blocker) -}}
{{- end -}}
{{- end }}
