{{- if (.Values.backup).url -}}
{{- $backup := .Values.backup -}}
{{- $security := .Values.security -}}
{{- /* A CronJob's name has at most 52 characters. */ -}}
{{- $name := printf "%s-backup" (include "barnabas.name" . | trunc 45 | trimSuffix "-") -}}
{{- if not (include "barnabas.isStore" $backup) -}}
{{- fail "backup.url: a folder must be below a writable mountPath of backup.volumeMounts" -}}
{{- end -}}
{{- if and $security.enabled (not $backup.passwordSecret) (not (has "--unencrypted" ($backup.options | default list))) -}}
{{- fail "backups contain the hashes of passwords: set backup.passwordSecret, or add --unencrypted to backup.options" -}}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  {{- with ($backup.serviceAccount).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  schedule: {{ required "backup.schedule is missing" $backup.schedule | quote }}
  suspend: {{ $backup.suspend | default false }}
  # Pruning takes no lock.
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            {{- include "barnabas.backupSelector" . | nindent 12 }}
            {{- with $backup.podLabels }}{{ toYaml . | nindent 12 }}{{ end }}
        spec:
          serviceAccountName: {{ $name }}
          restartPolicy: Never
          {{- include "barnabas.podSpec" . | nindent 10 }}
          containers:
            - name: backup
              image: {{ include "barnabas.image" . | quote }}
              imagePullPolicy: {{ .Values.image.pullPolicy }}
              command: [bash, /etc/barnabas/backup, {{ $backup.url | quote }}, {{ int $backup.keep | quote }}]
              args: {{ $backup.options | default list | toJson }}
              env:
                - name: BARNABAS_BOOTSTRAP_SERVER
                  value: {{ include "barnabas.service" . }}:9092
                {{- if $security.enabled }}
                - name: BARNABAS_COMMAND_CONFIG
                  value: /run/barnabas/admin.properties
                {{- end }}
              {{- with $backup.credentialsSecret }}
              envFrom:
                - secretRef: {name: {{ . | quote }}}
              {{- end }}
              terminationMessagePolicy: FallbackToLogsOnError
              {{- $memory := required "backup.memoryMiB is missing" $backup.memoryMiB | int }}
              resources:
                requests: {cpu: 100m, memory: {{ $memory }}Mi}
                limits:
                  {{- with .Values.cpu.limit }}
                  cpu: {{ . | quote }}
                  {{- end }}
                  memory: {{ $memory }}Mi
              securityContext: {{- include "barnabas.containerSecurity" . | nindent 16 }}
              volumeMounts:
                - {name: settings, mountPath: /etc/barnabas, readOnly: true}
                - {name: tmp, mountPath: /tmp}
                {{- if $security.enabled }}
                - {name: run, mountPath: /run/barnabas}
                - {name: tls, mountPath: /etc/barnabas-tls, readOnly: true}
                - {name: passwords, mountPath: /etc/barnabas-passwords, readOnly: true}
                {{- end }}
                {{- if $backup.passwordSecret }}
                - {name: encryption, mountPath: /etc/barnabas-encryption, readOnly: true}
                {{- end }}
                {{- with $backup.volumeMounts }}{{ toYaml . | nindent 16 }}{{ end }}
          volumes:
            - name: settings
              configMap:
                name: {{ include "barnabas.name" . }}
                items: [{key: backup, path: backup}, {key: login.sh, path: login.sh}]
            - name: tmp
              emptyDir: {}
            {{- if $security.enabled }}
            - name: run
              emptyDir: {medium: Memory, sizeLimit: 1Mi}
            - name: tls
              secret:
                secretName: {{ include "barnabas.tlsSecret" . | quote }}
                items: [{key: ca.crt, path: ca.crt}]
            - name: passwords
              secret:
                secretName: {{ include "barnabas.passwordSecret" . | quote }}
                items: [{key: admin-password, path: admin-password, mode: 0440}]
            {{- end }}
            {{- with $backup.passwordSecret }}
            - name: encryption
              secret: {secretName: {{ . | quote }}, defaultMode: 0440}
            {{- end }}
            {{- with $backup.volumes }}{{ toYaml . | nindent 12 }}{{ end }}
{{- end }}
