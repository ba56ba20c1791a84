{{- /* An upgrade with --reuse-values has none of the defaults that are newer than the release. */}}
{{- $apply := .Values.apply | default dict }}
{{- if $apply.file }}
{{- $name := .Release.Name }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-apply
data:
  groups.yaml: {{ toJson $apply.file }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-apply
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation # its log has the differences
spec:
  backoffLimit: 8 # the nodes may still be starting
  activeDeadlineSeconds: 1800
  podFailurePolicy: # a mistake in the file is there the next time too
    rules:
      - {action: FailJob, onExitCodes: {operator: In, values: [2]}}
  template:
    metadata:
      labels: {app: {{ $name }}-apply}
    spec:
      {{- include "rotamq.pod" . | nindent 6 }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      restartPolicy: Never
      containers:
        - name: apply
          image: {{ quote .Values.image }}
          args:
            - apply
            - /etc/rotamq/groups.yaml
            - --admin=https://{{ $name }}-admin:8080
            - --ca-file=/etc/rotamq/ca.crt
            - --token-file=/etc/rotamq/token
            {{- range $flag := list "prune" "discard" "force" }}
            {{- if index $apply $flag }}
            - --{{ $flag }}
            {{- end }}
            {{- end }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: files, mountPath: /etc/rotamq, readOnly: true}
            - {name: tmp, mountPath: /tmp}
          {{- include "rotamq.container" . | nindent 10 }}
      volumes:
        - name: files
          projected: # single keys, since the folder holds private keys too
            defaultMode: 288 # r--r-----
            sources:
              - configMap: {name: {{ $name }}-apply}
              - secret: {name: {{ required "apply.tokenSecret must name a Secret whose key token is an admin's token" $apply.tokenSecret | quote }}, items: [{key: token, path: token}]}
              - secret: {name: {{ include "rotamq.folderSecret" . }}, items: [{key: client-ca.pem, path: ca.crt}]}
        - {name: tmp, emptyDir: {}}
{{- end }}
