{{- $name := include "barnabas.name" . -}}
{{- $policy := .Values.networkPolicy -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "barnabas.selector" . | nindent 6 }}
{{- if $policy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "barnabas.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Only nodes reach the listeners for brokers and controllers.
    - from:
        - podSelector:
            matchLabels: {{- include "barnabas.selector" . | nindent 14 }}
    {{- $clients := $policy.clients | default list }}
    {{- if (.Values.backup).url }}
    {{- $clients = append $clients (dict "podSelector" (dict "matchLabels" (include "barnabas.backupSelector" . | fromYaml))) }}
    {{- end }}
    {{- if (.Values.standby).from }}
    {{- $clients = append $clients (dict "podSelector" (dict "matchLabels" (include "barnabas.copierSelector" . | fromYaml))) }}
    {{- end }}
    {{- /* A rule without peers would admit everyone. */}}
    {{- with $clients }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        {{- range include "barnabas.clientPorts" $ | fromYaml }}
        - port: {{ . }}
        {{- end }}
    {{- end }}
    {{- with $policy.monitoring }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - port: 9404
    {{- end }}
    {{- if .Values.external.enabled }}
    - ports:
        - port: 9094
      {{- with .Values.external.sourceRanges }}
      from:
        {{- range . }}
        - ipBlock: {cidr: {{ . | quote }}}
        {{- end }}
      {{- end }}
    {{- end }}
{{- end }}
