{{- $name := include "barnabas.name" . -}}
{{- $external := .Values.external -}}
# The pods' names. They must resolve before a pod is ready, or no quorum would form.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "barnabas.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: broker, port: 9091}
    - {name: controller, port: 9093}
---
# The address for clients in the cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  # A session of the console belongs to one broker.
  sessionAffinity: ClientIP
  selector: {{- include "barnabas.selector" . | nindent 4 }}
  ports:
    {{- range $port, $number := include "barnabas.clientPorts" . | fromYaml }}
    - {name: {{ $port }}, port: {{ $number }}}
    {{- end }}
{{- if $external.enabled }}
{{- range $id := until (int .Values.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $id }}-external
  labels: {{- include "barnabas.labels" $ | nindent 4 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key }}: {{ toString $value | replace "{id}" (toString $id) | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  # A broker leads partitions before it is ready, and while it waits to stop.
  publishNotReadyAddresses: true
  {{- if or (eq $external.type "LoadBalancer") (and (eq $external.type "NodePort") (not $external.host)) }}
  # Keeps the clients' addresses, for ACLs, connection limits and the audit log.
  externalTrafficPolicy: Local
  {{- end }}
  {{- if and (eq $external.type "LoadBalancer") $external.sourceRanges }}
  loadBalancerSourceRanges: {{- toYaml $external.sourceRanges | nindent 4 }}
  {{- end }}
  selector:
    {{- include "barnabas.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $id }}
  ports:
    - name: kafka
      port: {{ int $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $id }}
      {{- end }}
{{- end }}
{{- end }}
