{{- if (.Values.standby).from -}}
{{- $standby := .Values.standby -}}
{{- if and .Values.security.enabled (not $standby.secret) -}}
{{- fail "with security.enabled, standby.from needs standby.secret" -}}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "barnabas.name" . }}-copier
  labels: {{- include "barnabas.labels" . | nindent 4 }}
spec:
  # A second copier would stop the first.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels: {{- include "barnabas.copierSelector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "barnabas.copierSelector" . | nindent 8 }}
        {{- with $standby.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "barnabas.podSpec" . | nindent 6 }}
      containers:
        - name: copier
          image: {{ include "barnabas.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - /opt/barnabas/image/copier
            - {{ printf "--from=%s" $standby.from | quote }}
            {{- if $standby.fromSecret }}
            - --from-config=/etc/barnabas-primary/client.properties
            {{- end }}
          args: {{ $standby.options | default list | toJson }}
          {{- $memory := $standby.memoryMiB | default 512 | int }}
          env:
            - name: BARNABAS_OPTS
              value: -Xmx{{ sub $memory 212 }}m
            - name: BARNABAS_BOOTSTRAP_SERVER
              value: {{ include "barnabas.service" . }}:9092
            {{- if $standby.secret }}
            - name: BARNABAS_COMMAND_CONFIG
              value: /etc/barnabas-standby/client.properties
            {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 250m, memory: {{ $memory }}Mi}
            limits:
              {{- with .Values.cpu.limit }}
              cpu: {{ . | quote }}
              {{- end }}
              memory: {{ $memory }}Mi
          securityContext: {{- include "barnabas.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $standby.fromSecret }}
            - {name: primary, mountPath: /etc/barnabas-primary, readOnly: true}
            {{- end }}
            {{- if $standby.secret }}
            - {name: standby, mountPath: /etc/barnabas-standby, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with $standby.fromSecret }}
        - name: primary
          secret: {secretName: {{ . | quote }}, defaultMode: 0440}
        {{- end }}
        {{- with $standby.secret }}
        - name: standby
          secret: {secretName: {{ . | quote }}, defaultMode: 0440}
        {{- end }}
{{- end }}
