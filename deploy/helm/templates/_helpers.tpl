{{- define "rotamq.folderSecret" -}}
{{ .Values.folderSecret | default .Release.Name | quote }}
{{- end }}

{{- define "rotamq.drainSecret" -}}
{{ (.Values.drain | default dict).tokenSecret | default (print .Release.Name "-token") | quote }}
{{- end }}

{{- define "rotamq.viewerSecret" -}}
{{ required "viewerSecret must name a Secret with a viewer's token, for the ServiceMonitor and KEDA" .Values.viewerSecret | quote }}
{{- end }}

{{/* The ports for MQTT clients, by name: the one list for the pods, the Service and the NetworkPolicy. */}}
{{- define "rotamq.clientPorts" -}}
mqtts: 8883
{{- if .Values.plaintext }}
mqtt: 1883
websocket: 8083
{{- end }}
{{- end }}

{{- define "rotamq.peers" -}}
{{- $peers := list }}
{{- range until (int .Values.nodes) }}
{{- $peers = append $peers (printf "%s-%d=%[1]s-%[2]d.%[1]s-nodes" $.Release.Name .) }}
{{- end }}
{{- join "," $peers }}
{{- end }}

{{/* The names in the certificate of the listeners. Kubernetes expands $(NAMESPACE). */}}
{{- define "rotamq.hosts" -}}
{{- $hosts := list }}
{{- range list .Release.Name (print .Release.Name "-admin") }}
{{- $hosts = append $hosts (printf "%s,%[1]s.$(NAMESPACE),%[1]s.$(NAMESPACE).svc,%[1]s.$(NAMESPACE).svc.cluster.local" .) }}
{{- end }}
{{- concat $hosts .Values.tls.hosts | join "," }}
{{- end }}

{{- define "rotamq.pod" -}}
automountServiceAccountToken: false
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
enableServiceLinks: false
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  {{- $id := .Values.userId | default 10001 }}
  {{- if ne (toString $id) "auto" }}
  runAsUser: {{ int $id }}
  runAsGroup: {{ int $id }}
  fsGroup: {{ int $id }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* Where other pods may run: `list ROOT SECTION`. Without tolerations of their own, they have the nodes'. */}}
{{- define "rotamq.ownPlacement" -}}
{{- $own := index . 1 }}
{{- $tolerations := kindIs "slice" $own.tolerations | ternary $own.tolerations (first .).Values.tolerations }}
{{- include "rotamq.placement" (dict "Values" (dict "nodeSelector" $own.nodeSelector "tolerations" $tolerations "affinity" $own.affinity)) }}
{{- end }}

{{/* Where a node may run, and so where its volume is made. */}}
{{- define "rotamq.placement" -}}
{{- range $key := list "nodeSelector" "tolerations" "affinity" }}
{{- with index $.Values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/*
The --drain-timeout of a runner with these arguments, in seconds. If it is in a file, in a variable or in a
rare notation, this is the most that a runner accepts: a pod that is done earlier ends earlier.
*/}}
{{- define "rotamq.drainSeconds" -}}
{{- $options := print "\n" (join "\n" .) "\n" | splitList "\n--\n" | first }}
{{- $time := regexFindAll "\n--drain-timeout[=\n].*" $options -1 | last | default "" | trimPrefix "\n--drain-timeout" | trimAll "=\n" | lower }}
{{- if regexMatch "^([0-9]+[hms]?)+$" $time }}
{{- $seconds := 0 }}
{{- range regexFindAll "[0-9]+[hms]?" $time -1 }}
{{- $unit := get (dict "h" 3600 "m" 60) (trunc -1 .) | default 1 }}
{{- $seconds = regexFind "[0-9]+" . | atoi | mul $unit | add $seconds }}
{{- end }}
{{- $seconds }}
{{- else if or $time (regexMatch "\n--config[=\n]" $options) }}
{{- 86400 }}
{{- else }}
{{- 20 }}
{{- end }}
{{- end }}

{{- define "rotamq.dataClaim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .Values.storage.size }}}
{{- end }}

{{- define "rotamq.backupClaim" -}}
{{ required "backup.claim must name a PersistentVolumeClaim for the archives" .Values.backup.claim | quote }}
{{- end }}

{{- define "rotamq.container" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
