{{- $name := include "sluice.name" . }}
{{- $backup := .Values.backup | default dict }}
{{- if $backup.schedule }}
{{- if eq (empty $backup.url) (empty $backup.claimName) }}
{{- fail "backup: give either url or claimName" }}
{{- else if and $backup.url (not (hasPrefix "s3://" $backup.url)) }}
{{- fail "backup.url: give s3://BUCKET/PREFIX; a directory in the pod would be lost with it" }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name | trunc 45 | trimSuffix "-" }}-backup
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
spec:
  schedule: {{ $backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int $backup.deadlineSeconds }}
      template:
        {{- $metadata := dict "root" . "selector" (include "sluice.backupSelector" .) }}
        metadata: {{- include "sluice.jobPodMetadata" $metadata | nindent 10 }}
        spec:
          restartPolicy: Never
          {{- include "sluice.podFields" . | nindent 10 }}
          automountServiceAccountToken: false
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ . }}
          {{- end }}
          containers:
            - name: backup
              {{- include "sluice.containerFields" . | nindent 14 }}
              args:
                - backup
                - {{ $backup.url | default "/backups" | quote }}
                - --keep={{ int $backup.keep }}
                - --rate={{ int $backup.rate }}
                {{- if $backup.full }}
                - --full
                {{- end }}
              {{- $variables := dict "own" (include "sluice.adminVariables" .) "settings" $backup.env }}
              env: {{- include "sluice.variables" $variables | nindent 16 }}
              {{- with $backup.secretName }}
              envFrom:
                - secretRef: {name: {{ . }}}
              {{- end }}
              resources: {{- toYaml $backup.resources | nindent 16 }}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                {{- if $backup.claimName }}
                - {name: backups, mountPath: /backups}
                {{- end }}
          volumes:
            - name: tmp
              emptyDir: {}
            {{- with $backup.claimName }}
            - name: backups
              persistentVolumeClaim: {claimName: {{ . }}}
            {{- end }}
{{- end }}
