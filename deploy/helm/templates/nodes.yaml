{{- $name := .Release.Name }}
{{- $pod := include "rotamq.node" . }}
{{- $rollout := sha256sum $pod | trunc 16 }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $installed := dig "metadata" "annotations" "rotamq.io/nodes" "" . }}
{{- if and $installed (ne $installed (toString $.Values.nodes)) }}
{{- fail (printf "nodes: this release has %s, and an upgrade cannot change the peers of its cluster" $installed) }}
{{- end }}
{{- $changes := ne $rollout (dig "metadata" "annotations" "rotamq.io/rollout" "" .) }}
{{- if and $changes (eq .spec.updateStrategy.type "RollingUpdate") (gt (int $.Values.nodes) 1) }}
{{- include "rotamq.requireSafeRollout" $ }}
{{- end }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  annotations:
    rotamq.io/nodes: {{ quote .Values.nodes }}
    rotamq.io/rollout: {{ quote $rollout }} # tells an upgrade whether it restarts pods
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.nodes }}
  podManagementPolicy: Parallel # a pod gets ready only when a majority runs
  minReadySeconds: 30 # lets clients settle; the readiness probe alone keeps a rollout safe
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "rotamq.dataClaim" . | nindent 8 }}
{{- if gt (int .Values.nodes) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ $name }}}
{{- end }}
