{{/* The settings that all nodes share, and that the chart depends on. files/start adds those of one node. */}}
{{- define "barnabas.ownSettings" -}}
{{- $name := include "barnabas.name" . -}}
{{- $secure := .Values.security.enabled -}}
{{- $protocol := ternary "SASL_SSL" "PLAINTEXT" $secure -}}
{{- $scheme := ternary "https://" "" $secure -}}
{{- $voters := list -}}
{{- range until (int .Values.voters) -}}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" . $name . (include "barnabas.domain" $)) -}}
{{- end -}}
{{- $hosts := list -}}
{{- range list $name (print $name "-nodes") -}}
{{- $host := print . "." $.Release.Namespace -}}
{{- $hosts = concat $hosts (list . $host (print $host ".svc") (print $host ".svc." $.Values.clusterDomain)) -}}
{{- end -}}
controller.quorum.voters={{ join "," $voters }}
controller.listener.names=CONTROLLER
inter.broker.listener.name=BROKER
listener.security.protocol.map=CLIENT:{{ $protocol }},EXTERNAL:{{ $protocol }},BROKER:{{ $protocol }},CONTROLLER:{{ $protocol }}
log.dirs=/var/lib/barnabas/data
log.cache.bytes={{ mul .Values.memory.writeCacheMiB 1048576 }}
metrics.listener={{ $scheme }}0.0.0.0:9404
schema.registry.listener={{ $scheme }}0.0.0.0:9481
http.allowed.hosts={{ concat $hosts ((.Values.http).allowedHosts | default list) | join "," }}
console.mode={{ .Values.console.mode }}
connect.enable={{ .Values.connect.enabled }}
sql.enable={{ .Values.sql.enabled }}
{{- with (.Values.tieredStorage).url }}
{{- if not (include "barnabas.isStore" (dict "url" . "volumeMounts" $.Values.volumeMounts)) }}
{{- fail "tieredStorage.url: a folder needs a volume that all pods share, and must be below a writable mountPath of volumeMounts" }}
{{- end }}
remote.log.storage.url={{ . }}
{{- end }}
{{- if (.Values.tables).enabled }}
{{- if not (include "barnabas.isStore" (dict "url" (.Values.tables.warehouse | default (.Values.tieredStorage).url | default "") "volumeMounts" .Values.volumeMounts)) }}
{{- fail "tables.warehouse: give a bucket, or a folder that all pods share below a writable mountPath of volumeMounts" }}
{{- end }}
iceberg.warehouse={{ .Values.tables.warehouse }}
iceberg.jvm.options=-Xmx{{ int (.Values.tables.heapMiB | default 320) }}m
{{- else }}
iceberg.warehouse=off
{{- end }}
{{- if .Values.connect.enabled }}
connect.listener={{ $scheme }}0.0.0.0:8083
connect.jvm.options=-Xmx{{ int .Values.connect.heapMiB }}m
{{- end }}
{{- if .Values.sql.enabled }}
sql.node=0
sql.listener={{ $scheme }}0.0.0.0:8088
sql.postgres.listener=0.0.0.0:5488
sql.jvm.options=-Xmx{{ int .Values.sql.serverHeapMiB }}m
sql.flink.jvm.options=-Xmx{{ int .Values.sql.flinkHeapMiB }}m
{{- end }}
{{- if .Values.racks.enabled }}
broker.rack=${directory:/run/barnabas:rack}
replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
{{- end }}
{{- if $secure }}
ssl.keystore.key=/etc/barnabas-tls/tls.key
ssl.keystore.certificate.chain=/etc/barnabas-tls/tls.crt
ssl.truststore.certificates=/etc/barnabas-tls/ca.crt
{{- if and .Values.external.enabled .Values.external.tlsSecret }}
listener.name.external.ssl.keystore.key=/etc/barnabas-external-tls/tls.key
listener.name.external.ssl.keystore.certificate.chain=/etc/barnabas-external-tls/tls.crt
{{- end }}
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
sasl.mechanism.controller.protocol=SCRAM-SHA-512
{{- range list "broker" "controller" }}
listener.name.{{ . }}.sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.{{ . }}.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="${directory:/etc/barnabas-passwords:node-password}";
{{- end }}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin{{ range .Values.security.superUsers }};User:{{ trimPrefix "User:" . }}{{ end }}
initial.users.file=/run/barnabas/users
connect.client.config=/run/barnabas/admin.properties
sql.client.config=/run/barnabas/admin.properties
iceberg.client.config=/run/barnabas/admin.properties
{{- end }}
{{- end -}}

{{- define "barnabas.settings" -}}
{{- $own := include "barnabas.ownSettings" . -}}
{{- $perNode := list "node.id" "broker.id" "process.roles" "listeners" "advertised.listeners" "allow.insecure.public.listener" -}}
{{- $config := deepCopy .Values.config -}}
{{- if .Values.security.enabled -}}
{{- $config = merge $config (dict "sasl.enabled.mechanisms" "SCRAM-SHA-512") -}}
{{- end -}}
{{ $own }}
{{- range $key, $value := $config }}
{{- if or (has $key $perNode) (contains (printf "\n%s=" $key) (printf "\n%s" $own)) }}
{{- fail (printf "config: the chart sets %s itself, from its other values" $key) }}
{{- end }}
{{- /* Helm reads numbers as floating point, and would print a large one with an exponent. */}}
{{ $key }}={{ if kindIs "string" $value }}{{ $value | replace "\\" "\\\\" | replace "\n" "\\n" }}{{ else }}{{ toJson $value }}{{ end }}
{{- end }}
{{- end -}}
