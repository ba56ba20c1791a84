{{/* The pod template of the StatefulSet. */}}
{{- define "rotamq.node" -}}
{{- $name := .Release.Name -}}
{{- /* An upgrade with --reuse-values has none of the defaults that are newer than the release. */}}
{{- $drain := .Values.drain | default dict }}
{{- $deadline := gt (int .Values.nodes) 1 | ternary (dig "deadlineSeconds" 180 $drain | int) 0 -}}
metadata:
  labels: {app: {{ $name }}}
  {{- with .Values.podAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- include "rotamq.pod" . | nindent 2 }}
  terminationGracePeriodSeconds: {{ add $deadline 120 }}
  {{- with include "rotamq.placement" . | trim }}
  {{- nindent 2 . }}
  {{- end }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {app: {{ $name }}}
    {{- if .Values.spreadOverZones }}
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: DoNotSchedule
      labelSelector:
        matchLabels: {app: {{ $name }}}
    {{- end }}
  containers:
    - name: rotamq
      image: {{ quote .Values.image }}
      args:
        - start
        - --config=/etc/rotamq/rotamq.yaml
        {{- range $key, $value := .Values.settings }}
        - {{ printf "--set=%s=%s" $key (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
        {{- end }}
      env: # not arguments, so that commands in the pod see the same settings
        - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: ROTAMQ_CLUSTER_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: ROTAMQ_CLUSTER_PEERS, value: {{ include "rotamq.peers" . | quote }}}
        - {name: ROTAMQ_NODE_DATA, value: /var/lib/rotamq/data}
        - {name: ROTAMQ_TLS_CA_HOSTS, value: {{ include "rotamq.hosts" . | quote }}}
        {{- if .Values.plaintext }}
        - {name: ROTAMQ_MQTT_HOST, value: 0.0.0.0}
        - {name: ROTAMQ_WEBSOCKET_HOST, value: 0.0.0.0}
        {{- end }}
        {{- if .Values.tls.secret }}
        - {name: ROTAMQ_TLS_CERTIFICATE, value: /etc/rotamq-tls/tls.crt}
        - {name: ROTAMQ_TLS_PRIVATE_KEY, value: /etc/rotamq-tls/tls.key}
        # The admin port keeps the certificate that names its Service.
        - {name: ROTAMQ_ADMIN_TLS_CERTIFICATE, value: /var/lib/rotamq/data/certificates/listener.pem}
        - {name: ROTAMQ_ADMIN_TLS_PRIVATE_KEY, value: /var/lib/rotamq/data/certificates/listener.pem}
        {{- end }}
        {{- range .Values.env }}
        - {{ toJson . }}
        {{- end }}
      ports:
        {{- range $port, $number := include "rotamq.clientPorts" . | fromYaml }}
        - {name: {{ $port }}, containerPort: {{ $number }}}
        {{- end }}
        - {name: admin, containerPort: 8080}
      startupProbe:
        httpGet: {path: /health/live, port: 8080, scheme: HTTPS}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 300
      livenessProbe:
        httpGet: {path: /health/live, port: 8080, scheme: HTTPS}
        timeoutSeconds: 5
        failureThreshold: 6
      # A rollout goes on once this pod's replicas have caught up. That needs a majority, not all
      # pods, and is asked only after a start; from then on the route answers as /health/ready.
      readinessProbe:
        httpGet: {path: /health/caught-up, port: 8080, scheme: HTTPS}
        periodSeconds: 5
        timeoutSeconds: 5
      {{- if $deadline }}
      # The pod is stopped whatever comes of this. A failure shows as the event FailedPreStopHook.
      lifecycle:
        preStop:
          exec:
            command:
              - sh
              - -c
              - exec timeout {{ $deadline }} rotamq cluster drain "$ROTAMQ_CLUSTER_NODE" "$@"
              - drain
              - --config=/etc/rotamq/rotamq.yaml
              - --token-file=/etc/rotamq-drain/token
              {{- range $flag, $key := dict "rate" "rate" "delay" "delay" "job-timeout" "jobTimeout" }}
              {{- if hasKey $drain $key }}
              - {{ printf "--%s=%v" $flag (get $drain $key) | quote }}
              {{- end }}
              {{- end }}
      {{- end }}
      resources:
        {{- toYaml .Values.resources | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/rotamq}
        - {name: folder, mountPath: /etc/rotamq, readOnly: true}
        {{- if .Values.tls.secret }}
        - {name: tls, mountPath: /etc/rotamq-tls, readOnly: true}
        {{- end }}
        {{- if $deadline }}
        - {name: drain, mountPath: /etc/rotamq-drain, readOnly: true}
        {{- end }}
        - {name: tmp, mountPath: /tmp} # native libraries are unpacked here
        {{- range .Values.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
      {{- include "rotamq.container" . | nindent 6 }}
  volumes:
    - {name: folder, secret: {secretName: {{ include "rotamq.folderSecret" . }}, defaultMode: 288}} # r--r-----
    {{- with .Values.tls.secret }}
    - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 288}}
    {{- end }}
    {{- if $deadline }}
    - {name: drain, secret: {secretName: {{ include "rotamq.drainSecret" . }}, optional: true, defaultMode: 288}}
    {{- end }}
    - {name: tmp, emptyDir: {}}
    {{- range .Values.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{/*
Fails if a rollout would take the cluster's majority away. With podManagementPolicy: Parallel, Kubernetes
deletes the last pod whether or not the others are ready. That does no harm if the last pod is the unready
one, or if there is no majority to lose. Of five nodes too only one may be down, since a store has three replicas.
*/}}
{{- define "rotamq.requireSafeRollout" -}}
{{- $unready := list }}
{{- $nodes := int .Values.nodes }}
{{- range until $nodes }}
{{- $name := printf "%s-%d" $.Release.Name . }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $name }}
{{- $ready := false }}
{{- range dig "status" "conditions" list $pod }}
{{- $ready = or $ready (and (eq .type "Ready") (eq .status "True")) }}
{{- end }}
{{- if or (not $ready) (dig "metadata" "deletionTimestamp" "" $pod) }}
{{- $unready = append $unready $name }}
{{- end }}
{{- end }}
{{- $others := without $unready (printf "%s-%d" .Release.Name (sub $nodes 1)) }}
{{- if and $others (le (len $unready) (div $nodes 2)) }}
{{- fail (printf "%s is not ready, and this upgrade would restart a second pod, which stops the cluster. Wait for it. If it needs this change to get ready, see Upgrades in docs/operations/deploy.md" (first $others)) }}
{{- end }}
{{- end }}
