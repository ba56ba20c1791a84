{{- if .Values.workers.enabled }}
{{- $workers := .Values.workers }}
{{- $name := print .Release.Name "-workers" }}
{{- $group := required "workers.group must name a group, such as $share/billing/orders/#" $workers.group }}
{{- $login := required "workers.loginSecret must name a Secret with the keys username and password" $workers.loginSecret }}
{{- /* An upgrade with --reuse-values has none of the defaults that are newer than the release. */}}
{{- $database := $workers.database | default dict }}
{{- $kafka := $workers.kafka | default dict }}
{{- $toDatabase := or $database.url $database.sql }}
{{- $toKafka := or $kafka.servers $kafka.topic }}
{{- if not (or $workers.args $toDatabase $toKafka) }}
{{- fail "workers.args must say what runs a job: [--http, URL] or [--, COMMAND, ...]; or set workers.database or workers.kafka" }}
{{- end }}
{{- if and $toDatabase $toKafka }}
{{- fail "set either workers.database or workers.kafka" }}
{{- end }}
{{- if regexMatch "://[^/]*:[^/]*@|[?&]password=" ($database.url | default "") }}
{{- fail "workers.database.url has a password, which whoever can read pods would see: put it in workers.outputSecret" }}
{{- end }}
{{- if and .Values.tls.secret (not $workers.broker) }}
{{- fail "workers.broker must be a HOST:PORT that the certificate of tls.secret names" }}
{{- end }}
{{- /* Whether workers.args have a --ca-file of their own, before the job's command. */}}
{{- $ownCa := regexMatch "\n--ca-file" (print "\n" (join "\n" $workers.args) | splitList "\n--\n" | first) }}
{{- $optionalCa := and .Values.tls.secret (not $ownCa) }}
{{- $optionalPassword := and $toDatabase $workers.outputSecret (regexMatch "[?&]ssl(cert|key)=|PGSSL(CERT|KEY)" (print $database.url $workers.env)) -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
spec:
  {{- if not $workers.keda.enabled }}
  replicas: {{ $workers.replicas }}
  {{- end }}
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      labels: {app: {{ $name }}}
    spec:
      {{- include "rotamq.pod" . | nindent 6 }}
      # The runner ends by itself within a minute of its --drain-timeout.
      terminationGracePeriodSeconds: {{ add (include "rotamq.drainSeconds" $workers.args) 70 }}
      {{- include "rotamq.ownPlacement" (list . $workers) | trim | nindent 6 }}
      containers:
        - name: worker
          image: {{ $workers.image | default .Values.image | quote }}
          {{- if or $optionalCa $optionalPassword }}
          # Only a private issuer writes ca.crt into its Secret, and a login by certificate may have no password.
          command:
            - tini
            - -s
            - --
            - sh
            - -c
            - >-
              {{- if $optionalCa }}
              [ ! -s /etc/rotamq/ca.crt ] || set -- --ca-file=/etc/rotamq/ca.crt "$@";
              {{- end }}
              {{- if $optionalPassword }}
              [ ! -s /etc/rotamq-output/password ] || set -- --database-password-file=/etc/rotamq-output/password "$@";
              {{- end }}
              exec rotamq "$0" "$@"
          {{- end }}
          args:
            - work
            - {{ quote $group }}
            - --broker={{ $workers.broker | default (print .Release.Name ":8883") }}
            - {{ .Values.tls.secret | empty | ternary "--ca-file=/etc/rotamq/ca.crt" "--tls" }}
            - --username=$(MQTT_USERNAME)
            - --password-file=/etc/rotamq/password
            - --concurrency={{ $workers.concurrency }}
            - --metrics=0.0.0.0:9100
            {{- if $toDatabase }}
            - {{ required "workers.database.url must name the database" $database.url | print "--database=" | quote }}
            {{- /* Kubernetes reads $$ as $, and $(NAME) as a variable. */}}
            - {{ required "workers.database.sql must be the statement for each job" $database.sql | replace "$" "$$" | print "--sql=" | quote }}
            {{- if and $workers.outputSecret (not $optionalPassword) }}
            - --database-password-file=/etc/rotamq-output/password
            {{- end }}
            {{- else if $toKafka }}
            - {{ required "workers.kafka.servers must name Kafka's bootstrap servers" $kafka.servers | print "--kafka=" | quote }}
            - {{ required "workers.kafka.topic must name the topic in Kafka" $kafka.topic | print "--kafka-topic=" | quote }}
            {{- if $workers.outputSecret }}
            - --kafka-config=/etc/rotamq-output/producer.properties
            {{- end }}
            {{- end }}
            {{- range $workers.args }}
            - {{ quote . }}
            {{- end }}
          env:
            - {name: MQTT_USERNAME, valueFrom: {secretKeyRef: {name: {{ quote $login }}, key: username}}}
            {{- range $workers.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: metrics, containerPort: 9100}
          readinessProbe:
            httpGet: {path: /health, port: 9100}
          resources:
            {{- toYaml $workers.resources | nindent 12 }}
          volumeMounts:
            - {name: login, mountPath: /etc/rotamq, readOnly: true}
            {{- if $workers.outputSecret }}
            - {name: output, mountPath: /etc/rotamq-output, readOnly: true}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
          {{- include "rotamq.container" . | nindent 10 }}
      volumes:
        - name: login
          projected: # single keys, since these Secrets hold private keys too
            defaultMode: 288 # r--r-----
            sources:
              - secret: {name: {{ quote $login }}, items: [{key: password, path: password}]}
              {{- with .Values.tls.secret }}
              - secret: {name: {{ quote . }}, optional: true, items: [{key: ca.crt, path: ca.crt}]}
              {{- else }}
              - secret: {name: {{ include "rotamq.folderSecret" . }}, items: [{key: client-ca.pem, path: ca.crt}]}
              {{- end }}
        {{- with $workers.outputSecret }}
        - {name: output, secret: {secretName: {{ quote . }}, defaultMode: 288}}
        {{- end }}
        - {name: tmp, emptyDir: {}}
{{- if .Values.networkPolicy }}
---
# The port for metrics has no login. The kubelet's probe passes any policy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  podSelector:
    matchLabels: {app: {{ $name }}}
  policyTypes: [Ingress]
{{- end }}
{{- if $workers.keda.enabled }}
{{- $parts := splitn "/" 3 $group }}
{{- $pair := (lookup "v1" "Secret" .Release.Namespace (print $name "-keda")).data }}
{{- if not $pair }}
{{- $made := genSelfSignedCert "unused" nil nil 36500 }}
{{- $pair = dict "tls.crt" (b64enc $made.Cert) "tls.key" (b64enc $made.Key) }}
{{- end }}
---
# From 2.18 on, KEDA uses `ca` only in its tls mode, which insists on a client certificate. The admin
# port asks for none, and nothing trusts this one.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-keda
type: kubernetes.io/tls
data: {{ toJson $pair }}
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: {{ $name }}
spec:
  secretTargetRef:
    - {parameter: token, name: {{ include "rotamq.viewerSecret" . }}, key: token}
    - {parameter: ca, name: {{ include "rotamq.folderSecret" . }}, key: client-ca.pem}
    - {parameter: cert, name: {{ $name }}-keda, key: tls.crt}
    - {parameter: key, name: {{ $name }}-keda, key: tls.key}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ $name }}
spec:
  scaleTargetRef: {name: {{ $name }}}
  minReplicaCount: {{ $workers.keda.minReplicas }}
  maxReplicaCount: {{ $workers.keda.maxReplicas }}
  triggers:
    - type: metrics-api
      metadata:
        url: https://{{ .Release.Name }}-admin.{{ .Release.Namespace }}.svc:8080/api/v1/group?share={{ urlquery $parts._1 }}&filter={{ urlquery $parts._2 }}&limit=1
        valueLocation: scale.useful-workers
        targetValue: {{ quote $workers.concurrency }}
        authModes: bearer,tls
        authMode: bearer # for a KEDA before 2.18, which does not read authModes
      authenticationRef: {name: {{ $name }}}
{{- end }}
{{- end }}
