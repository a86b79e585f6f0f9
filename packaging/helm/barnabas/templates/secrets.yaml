{{- /*
The secrets that the user has not named. An upgrade keeps their content, and like the volumes they outlive the release.
barnabas.validateSecurity decides whether they may be generated.
*/ -}}
{{- $security := .Values.security -}}
{{- $name := include "barnabas.name" . -}}
{{- if and $security.enabled (not $security.passwordSecret) }}
{{- $secret := include "barnabas.passwordSecret" . }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace $secret | dig "data" dict }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- range list "admin-password" "node-password" }}
  {{ . }}: {{ get $stored . | default (randAlphaNum 32 | b64enc) | quote }}
  {{- end }}
{{- end }}
{{- if and $security.enabled (not $security.tlsSecret) }}
{{- $ca := dict }}
{{- with (lookup "v1" "Secret" .Release.Namespace (print $name "-generated-ca")).data }}
{{- $ca = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
{{- $ca = genCA (print $name "-ca") 7300 }}
{{- end }}
{{- $secret := include "barnabas.tlsSecret" . }}
{{- $hosts := include "barnabas.certificateHosts" . }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace $secret }}
{{- $data := dig "data" dict $stored }}
{{- if or (ne (dig "metadata" "annotations" "barnabas/hosts" "" $stored) $hosts) (ne (get $data "ca.crt") (b64enc $ca.Cert)) }}
{{- $addresses := list }}
{{- $names := list }}
{{- range splitList "," $hosts }}
{{- if regexMatch "^[0-9.]+$" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- end }}
{{- /* Ten years, since nothing renews it between two upgrades. */}}
{{- $own := genSignedCert $name $addresses $names 3650 $ca }}
{{- $data = dict "tls.crt" (b64enc $own.Cert) "tls.key" (b64enc $own.Key) "ca.crt" (b64enc $ca.Cert) }}
{{- end }}
---
# No pod mounts the CA's key.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-generated-ca
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    barnabas/hosts: {{ $hosts | quote }}
type: kubernetes.io/tls
data: {{- toYaml $data | nindent 2 }}
{{- end }}
