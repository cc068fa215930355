{{- $name := include "sluice.name" . }}
{{- $backup := .Values.backup | default dict }}
{{- if $backup.schedule }}
{{- if eq (empty $backup.url) (empty $backup.claimName) }}
{{- fail "backup: give either url or claimName" }}
{{- else if and $backup.url (not (hasPrefix "s3://" $backup.url)) }}
{{- fail "backup.url: give s3://BUCKET/PREFIX; a folder in the pod would be lost with it" }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name | trunc 45 | trimSuffix "-" }}-backup
  labels: {{- include "sluice.labels" . | nindent 4 }}
spec:
  schedule: {{ $backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int $backup.deadlineSeconds }}
      template:
        metadata:
          labels: {{- include "sluice.backupSelector" . | nindent 12 }}
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ . }}
          {{- end }}
          {{- with .Values.imagePullSecrets }}
          imagePullSecrets: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            runAsNonRoot: true
            runAsUser: 7610
            runAsGroup: 7610
            fsGroup: 7610
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: "{{ .Values.image.repository }}:{{ include "sluice.tag" . }}"
              imagePullPolicy: {{ .Values.image.pullPolicy }}
              args:
                - backup
                - {{ $backup.url | default "/backups" | quote }}
                - --keep={{ int $backup.keep }}
                - --rate={{ int $backup.rate }}
                {{- if $backup.full }}
                - --full
                {{- end }}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              env:
                - name: SLUICE_SERVER
                  value: http://{{ $name }}.{{ .Release.Namespace }}.svc:7615
                - name: SLUICE_ADMIN_TOKEN
                  valueFrom:
                    secretKeyRef:
                      name: {{ include "sluice.tokenSecret" . }}
                      key: token
                {{- range $variable, $value := $backup.env }}
                - name: {{ $variable }}
                  value: {{ include "sluice.value" $value | quote }}
                {{- end }}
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
