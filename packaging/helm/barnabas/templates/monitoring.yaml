{{- $name := include "barnabas.name" . -}}
{{- $job := include "barnabas.job" . -}}
{{- $monitoring := .Values.monitoring -}}
{{- if $monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels:
    {{- include "barnabas.labels" . | nindent 4 }}
    {{- with $monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "barnabas.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
      {{- if .Values.security.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ include "barnabas.service" . }}
        ca:
          secret: {name: {{ include "barnabas.tlsSecret" . | quote }}, key: ca.crt}
      basicAuth:
        username: {name: {{ $monitoring.basicAuthSecret | quote }}, key: username}
        password: {name: {{ $monitoring.basicAuthSecret | quote }}, key: password}
      {{- end }}
{{- end }}
{{- if $monitoring.rules }}
{{- /* Each series in a rule is limited to this release, so that one Prometheus can watch several. */}}
{{- $series := `\b((?:barnabas|jvm)_\w+|\w+:\w+:\w+)` }}
{{- $selector := printf `{job="%s"}` $job }}
{{- $rules := .Files.Get "files/alerts.yaml" | fromYaml }}
{{- range $rules.groups }}
{{- range .rules }}
{{- $limited := regexReplaceAll $series .expr (print "${1}" $selector) | replace "}{" "," | replace `{job="barnabas"}` $selector }}
{{- $_ := set . "expr" $limited }}
{{- $_ := set . "labels" (merge (dict "job" $job "namespace" $.Release.Namespace) (.labels | default dict)) }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels:
    {{- include "barnabas.labels" . | nindent 4 }}
    {{- with $monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
