{{/* The prefix of all objects. It leaves room for the suffixes of services and of the pods' revision label. */}}
{{- define "barnabas.name" -}}
{{- ternary .Release.Name (printf "%s-barnabas" .Release.Name) (contains "barnabas" .Release.Name) | trunc 48 | trimSuffix "-" -}}
{{- end -}}

{{/* A pod's host name is its own name, a dot and this. */}}
{{- define "barnabas.domain" -}}
{{ include "barnabas.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "barnabas.service" -}}
{{ include "barnabas.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "barnabas.job" -}}
{{ .Release.Namespace }}/{{ include "barnabas.name" . }}
{{- end -}}

{{- define "barnabas.selector" -}}
app.kubernetes.io/name: barnabas
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* The services, the disruption budget and the nodes' own ports must not select a backup's pod. */}}
{{- define "barnabas.backupSelector" -}}
app.kubernetes.io/name: barnabas-backup
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Nor the pod of a standby's copier. */}}
{{- define "barnabas.copierSelector" -}}
app.kubernetes.io/name: barnabas-copier
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "barnabas.labels" -}}
{{ include "barnabas.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The ports for clients, by name. */}}
{{- define "barnabas.clientPorts" -}}
kafka: 9092
registry: 9481
{{- if .Values.connect.enabled }}
connect: 8083
{{- end }}
{{- if .Values.sql.enabled }}
sql: 8088
postgres: 5488
{{- end }}
{{- end -}}

{{/*
The memory of all processes in a pod, in MiB. The broker's part follows docs/deploy/sizing.md, with 128 for the JVM and
the kernel. A child process has 384 beside its heap; those of SQL and tables also have 128 for RocksDB.
Tables have a second process with the same heap, which answers `tables head`, `tables errors` and previews.
*/}}
{{- define "barnabas.memoryMiB" -}}
{{- $memory := .Values.memory -}}
{{- $sum := add $memory.heapMiB $memory.directMiB (div (mul $memory.writeCacheMiB 3) 2) 128 ($memory.commandMiB | default 256) $memory.pageCacheMiB -}}
{{- if .Values.connect.enabled -}}
{{- $sum = add $sum .Values.connect.heapMiB 384 -}}
{{- end -}}
{{- if .Values.sql.enabled -}}
{{- $sum = add $sum .Values.sql.serverHeapMiB 384 128 .Values.sql.flinkHeapMiB 384 128 -}}
{{- end -}}
{{- if (.Values.tables).enabled -}}
{{- $sum = add $sum (mul 2 (add (.Values.tables.heapMiB | default 320) 384)) 128 -}}
{{- end -}}
{{- $sum -}}
{{- end -}}

{{/* The JVM counts the cores of a CPU limit, but ignores a request (JDK-8281181). */}}
{{- define "barnabas.cores" -}}
{{- $request := toString .Values.cpu.request -}}
{{- if .Values.cpu.cores -}}
{{- int .Values.cpu.cores -}}
{{- else if not .Values.cpu.limit -}}
{{- divf (trimSuffix "m" $request) (ternary 1000 1 (hasSuffix "m" $request)) | ceil | max 2 -}}
{{- end -}}
{{- end -}}

{{- define "barnabas.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) }}
{{- end -}}

{{/* What the pods of nodes, backups and copiers have in common. */}}
{{- define "barnabas.podSpec" -}}
automountServiceAccountToken: false
# A service named kafka would add variables such as KAFKA_PORT, which are settings.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Not empty if .url is a bucket, or a folder on one of .volumeMounts that is writable. */}}
{{- define "barnabas.isStore" -}}
{{- if regexMatch "(?i)^(s3|azure)://" .url }}true{{ end -}}
{{- $folder := regexReplaceAll "(?i)^file:/" .url "/" | clean -}}
{{- range .volumeMounts -}}
{{- if and (not .readOnly) (hasPrefix (print (clean .mountPath) "/") (print $folder "/")) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{- define "barnabas.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{/* Refuses values that would expose or break a cluster. */}}
{{- define "barnabas.validate" -}}
{{- $security := .Values.security -}}
{{- $external := .Values.external -}}
{{- if lt (int .Values.replicas) (int .Values.voters) -}}
{{- fail "replicas must be at least voters; for a single node, set both to 1" -}}
{{- end -}}
{{- include "barnabas.validateSecurity" . -}}
{{- if $external.enabled -}}
{{- if not (or $security.enabled $external.allowUnauthenticated) -}}
{{- fail "external.enabled would expose the cluster without authentication; set security.enabled, or external.allowUnauthenticated" -}}
{{- end -}}
{{- if and (ne $external.type "NodePort") (or (not $external.host) (and (gt (int .Values.replicas) 1) (not (contains "{id}" $external.host)))) -}}
{{- fail "external.host must give each pod its own name, such as kafka-{id}.example.org" -}}
{{- end -}}
{{- end -}}
{{- if and .Values.monitoring.podMonitor $security.enabled (not .Values.monitoring.basicAuthSecret) -}}
{{- fail "with security.enabled, monitoring.podMonitor needs monitoring.basicAuthSecret" -}}
{{- end -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "barnabas.name" .) -}}
{{- $voters := dig "metadata" "annotations" "barnabas/voters" "" $installed -}}
{{- if and $voters (ne $voters (toString (int .Values.voters))) -}}
{{- fail (printf "voters can't be changed: this cluster was installed with %s" $voters) -}}
{{- end -}}
{{- $replicas := int .Values.replicas -}}
{{- $running := dig "spec" "replicas" 0 $installed | int -}}
{{- /* A confirmation that stayed in the values while the cluster grew would also cover the next reduction. */ -}}
{{- if and .Values.scaleDownTo (ne (int .Values.scaleDownTo) $replicas) -}}
{{- fail "scaleDownTo differs from replicas; set it to 0 unless you remove brokers" -}}
{{- end -}}
{{- if and (lt $replicas $running) (not .Values.scaleDownTo) -}}
{{- fail (printf "replicas would fall from %d to %d; run `barnabas cluster drain ID --execute` for each broker from %d up, then set scaleDownTo=%d" $running $replicas $replicas $replicas) -}}
{{- end -}}
{{- end -}}
