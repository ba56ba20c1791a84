{{- $name := .Release.Name }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $installed := dig "metadata" "annotations" "rotamq.io/nodes" "" . }}
{{- if and $installed (ne $installed (toString $.Values.nodes)) }}
{{- fail (printf "nodes: this release has %s, and an upgrade cannot change the peers of its cluster" $installed) }}
{{- end }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  annotations: {rotamq.io/nodes: {{ quote .Values.nodes }}}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.nodes }}
  podManagementPolicy: Parallel # a pod gets ready only when a majority runs
  minReadySeconds: 30
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      labels: {app: {{ $name }}}
    spec:
      {{- include "rotamq.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 120
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: {{ $name }}}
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
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rotamq}
            - {name: folder, mountPath: /etc/rotamq, readOnly: true}
            {{- if .Values.tls.secret }}
            - {name: tls, mountPath: /etc/rotamq-tls, readOnly: true}
            {{- end }}
            - {name: tmp, mountPath: /tmp} # native libraries are unpacked here
          {{- include "rotamq.container" . | nindent 10 }}
      volumes:
        - {name: folder, secret: {secretName: {{ include "rotamq.folderSecret" . }}, defaultMode: 288}} # r--r-----
        {{- with .Values.tls.secret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 288}}
        {{- end }}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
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
