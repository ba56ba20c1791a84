{{- /* An upgrade with --reuse-values has none of the defaults that are newer than the release. */}}
{{- $backup := .Values.backup | default dict }}
{{- if $backup.schedule }}
{{- $name := .Release.Name }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that hangs would keep all later ones from starting.
      activeDeadlineSeconds: {{ $backup.deadlineSeconds | default 43200 | int }}
      template:
        metadata:
          labels: {app: {{ $name }}-backup}
        spec:
          {{- include "rotamq.pod" . | nindent 10 }}
          {{- include "rotamq.ownPlacement" (list . $backup) | trim | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              image: {{ quote .Values.image }}
              command: [tini, -s, --, sh, -ec]
              # An incomplete backup fails the job and displaces no other.
              args:
                - |
                  cd /backups
                  rm -f {{ $name }}-*Z.zip.*.part
                  file={{ $name }}-`date -u +%Y%m%dT%H%M%SZ`
                  rotamq backup --download $file.zip --json --admin https://{{ $name }}-admin:8080 \
                    --ca-file /etc/rotamq/ca.crt --token-file /etc/rotamq/token ||
                    { [ ! -e $file.zip ] || mv $file.zip {{ $name }}-incomplete.zip; exit 1; }
                  ls {{ $name }}-????????T??????Z.zip | head -n -{{ $backup.keep | default 7 }} | xargs -r rm --
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 512Mi}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: login, mountPath: /etc/rotamq, readOnly: true}
                - {name: tmp, mountPath: /tmp}
              {{- include "rotamq.container" . | nindent 14 }}
          volumes:
            - {name: backups, persistentVolumeClaim: {claimName: {{ include "rotamq.backupClaim" . }}}}
            - name: login
              projected: # single keys, since the folder holds private keys too
                defaultMode: 288 # r--r-----
                sources:
                  - secret: {name: {{ required "backup.tokenSecret must name a Secret whose key token is an admin's token" $backup.tokenSecret | quote }}, items: [{key: token, path: token}]}
                  - secret: {name: {{ include "rotamq.folderSecret" . }}, items: [{key: client-ca.pem, path: ca.crt}]}
            - {name: tmp, emptyDir: {}}
{{- end }}
