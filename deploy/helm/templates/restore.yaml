{{- /* Rendered by hand, for a release that is scaled to zero: see docs/operations/deploy.md. */}}
{{- with (.Values.backup | default dict).restore }}
{{- $name := $.Release.Name }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0 # the StatefulSet gives it to its first pod
  annotations: {helm.sh/resource-policy: keep}
spec:
  {{- include "rotamq.dataClaim" $ | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
spec:
  backoffLimit: 0
  template:
    spec:
      {{- include "rotamq.pod" $ | nindent 6 }}
      {{- include "rotamq.placement" $ | trim | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: restore
          image: {{ quote $.Values.image }}
          args: [restore, {{ print "/backups/" . | quote }}, --data=/var/lib/rotamq/data]
          resources:
            {{- toYaml $.Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rotamq}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: tmp, mountPath: /tmp}
          {{- include "rotamq.container" $ | nindent 10 }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
        - {name: backups, persistentVolumeClaim: {claimName: {{ include "rotamq.backupClaim" $ }}}}
        - {name: tmp, emptyDir: {}}
{{- end }}
