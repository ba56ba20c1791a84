{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.serviceMonitor.labels }}
  labels: {{ toJson . }}
  {{- end }}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  endpoints:
    - port: admin
      path: /metrics
      scheme: https
      authorization:
        credentials: {name: {{ include "rotamq.viewerSecret" . }}, key: token}
      tlsConfig:
        serverName: {{ .Release.Name }}-admin
        ca:
          secret: {name: {{ include "rotamq.folderSecret" . }}, key: client-ca.pem}
      relabelings: # the alert rules look for this job
        - {targetLabel: job, replacement: {{ contains "rotamq" .Release.Name | ternary .Release.Name (print "rotamq-" .Release.Name) }}}
{{- end }}
