{{/* The secrets that the pods mount: the user's own, or else those of secrets.yaml. */}}
{{- define "barnabas.tlsSecret" -}}
{{ .Values.security.tlsSecret | default (print (include "barnabas.name" .) "-generated-tls") }}
{{- end -}}

{{- define "barnabas.passwordSecret" -}}
{{ .Values.security.passwordSecret | default (print (include "barnabas.name" .) "-generated-passwords") }}
{{- end -}}

{{/* The host names and addresses of the generated certificate, with commas between them. */}}
{{- define "barnabas.certificateHosts" -}}
{{- $name := include "barnabas.name" . -}}
{{- $short := print $name "." .Release.Namespace -}}
{{- /* The last two are for kubectl port-forward. */ -}}
{{- $hosts := list (include "barnabas.service" .) (print "*." (include "barnabas.domain" .)) $name $short (print $short ".svc") "localhost" "127.0.0.1" -}}
{{- if and .Values.external.enabled .Values.external.host (not .Values.external.tlsSecret) -}}
{{- range until (int .Values.replicas) -}}
{{- $hosts = append $hosts (replace "{id}" (toString .) $.Values.external.host) -}}
{{- end -}}
{{- end -}}
{{- uniq $hosts | join "," -}}
{{- end -}}

{{/*
Refuses an installation or upgrade that would lock out nodes or clients. Security is not switched while pods run, and a
secret is generated only where no earlier one can be in use.
*/}}
{{- define "barnabas.validateSecurity" -}}
{{- $security := .Values.security -}}
{{- $name := include "barnabas.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- if and (not $security.enabled) (or $security.tlsSecret $security.passwordSecret .Values.external.tlsSecret) -}}
{{- fail "a secret for TLS or passwords is named, but security.enabled is false" -}}
{{- end -}}

{{- $pod := lookup "apps/v1" "StatefulSet" $namespace $name | dig "spec" "template" "spec" dict -}}
{{- if $pod -}}
{{- $secured := false -}}
{{- range $pod.containers -}}
{{- if eq .name "barnabas" -}}
{{- $secured = eq (dig "readinessProbe" "httpGet" "scheme" "" .) "HTTPS" -}}
{{- end -}}
{{- end -}}
{{- if ne $secured $security.enabled -}}
{{- fail (printf "this cluster runs %s TLS and authentication; set security.enabled=%t to keep it so. A change needs a stop of all pods; see 'Change the security' in docs/deploy/kubernetes.md" (ternary "with" "without" $secured) $secured) -}}
{{- end -}}

{{- /* A replaced pod must trust the others, and have their password. */ -}}
{{- range $pod.volumes -}}
{{- $mounted := dig "secret" "secretName" "" . -}}
{{- with and $secured (get (dict "tls" (list "tlsSecret" "ca.crt") "passwords" (list "passwordSecret" "node-password")) .name) -}}
{{- $value := first . -}}
{{- $wanted := include (print "barnabas." $value) $ -}}
{{- if ne $mounted $wanted -}}
{{- $old := lookup "v1" "Secret" $namespace $mounted | dig "data" (last .) "" -}}
{{- $new := lookup "v1" "Secret" $namespace $wanted | dig "data" (last .) "" -}}
{{- if or (not $new) (and $old (ne $old $new)) -}}
{{- fail (printf "the running pods use the secret %s, and %s does not have the same %s; set security.%s=%s. A change needs a stop of all pods; see 'Change the security' in docs/deploy/kubernetes.md" $mounted $wanted (last .) $value $mounted) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- if and $security.enabled (not (and $security.tlsSecret $security.passwordSecret)) -}}
{{- /* A cluster returns a list even if it is empty. Without a cluster, each rendering would generate other secrets. */ -}}
{{- $claims := lookup "v1" "PersistentVolumeClaim" $namespace "" -}}
{{- if not $claims -}}
{{- fail "secrets can't be generated without access to the cluster, as in helm template and Argo CD; name your own in security.tlsSecret and security.passwordSecret, or set security.enabled=false for a cluster without TLS and authentication" -}}
{{- end -}}

{{- if and $pod (not $security.tlsSecret) (not (lookup "v1" "Secret" $namespace (print $name "-generated-ca"))) -}}
{{- fail (printf "the secret %s-generated-ca is missing, and nodes and clients would not trust a new CA; restore it, or set security.tlsSecret" $name) -}}
{{- end -}}

{{- $hasData := not (empty $pod) -}}
{{- range $claims.items -}}
{{- $hasData = or $hasData (regexMatch (printf "^data-%s-[0-9]+$" (regexQuoteMeta $name)) .metadata.name) -}}
{{- end -}}
{{- if and $hasData (not $security.passwordSecret) (not (lookup "v1" "Secret" $namespace (include "barnabas.passwordSecret" .))) -}}
{{- fail (printf "this cluster has data, and the secret %s is missing; name a secret with its passwords in security.passwordSecret, or set security.enabled=false if it ran without TLS and authentication" (include "barnabas.passwordSecret" .)) -}}
{{- end -}}

{{- $external := .Values.external -}}
{{- if and $external.enabled (not (or $external.host $external.tlsSecret $security.tlsSecret)) -}}
{{- fail "the generated certificate can't name the machines' addresses; set external.host or external.tlsSecret" -}}
{{- end -}}
{{- end -}}
{{- end -}}
