{{- include "barnabas.validate" . -}}
{{- $name := include "barnabas.name" . -}}
{{- $image := include "barnabas.image" . -}}
{{- $secure := .Values.security.enabled -}}
{{- $external := .Values.external -}}
{{- $scheme := ternary "HTTPS" "HTTP" $secure -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
  annotations:
    barnabas/voters: {{ int .Values.voters | quote }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No node is ready before it has found the others.
  podManagementPolicy: Parallel
  # The next pod is replaced when this one is ready.
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels: {{- include "barnabas.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "barnabas.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        barnabas/settings: {{ print (include "barnabas.settings" .) (.Files.Get "files/start") (.Files.Get "files/login.sh") | sha256sum }}
        {{- with (.Values.serviceAccount).annotations }}
        # Only a new pod gets a changed identity.
        barnabas/account: {{ toJson . | sha256sum }}
        {{- end }}
        kubectl.kubernetes.io/default-container: barnabas
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: {{ add .Values.stopHoldSeconds 90 }}
      {{- include "barnabas.podSpec" . | nindent 6 }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "barnabas.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "barnabas.selector" . | nindent 20 }}
          {{- end }}
      {{- if .Values.racks.enabled }}
      topologySpreadConstraints:
        - topologyKey: {{ .Values.racks.nodeLabel | quote }}
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- include "barnabas.selector" . | nindent 14 }}
      initContainers:
        # Only this container has a token for the API server.
        - name: rack
          image: {{ $image | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - /opt/barnabas/runtime/bin/java
            - -Xmx64m
            - -XX:+UseSerialGC
            - -XX:TieredStopAtLevel=1
            - -XX:-UsePerfData
            - -cp
            - /opt/barnabas/lib/*
            - barnabas.tools.KubernetesLabel
            - $(KUBERNETES_SERVICE_HOST)
            - $(KUBERNETES_SERVICE_PORT)
            - /etc/barnabas-account
            - $(NODE_NAME)
            - {{ .Values.racks.nodeLabel | quote }}
            - /run/barnabas/rack
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          securityContext: {{- include "barnabas.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: run, mountPath: /run/barnabas}
            - {name: account, mountPath: /etc/barnabas-account, readOnly: true}
      {{- end }}
      containers:
        - name: barnabas
          image: {{ $image | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /etc/barnabas/start]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NODES_DOMAIN
              value: {{ include "barnabas.domain" . }}
            - name: VOTERS
              value: {{ int .Values.voters | quote }}
            {{- if $external.enabled }}
            {{- $nodePort := eq $external.type "NodePort" }}
            - name: EXTERNAL_HOST
              {{- if $external.host }}
              value: {{ $external.host | quote }}
              {{- else }}
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
              {{- end }}
            - name: EXTERNAL_PORT
              value: {{ ternary $external.firstNodePort $external.port $nodePort | int | quote }}
            - name: EXTERNAL_PORT_STEP
              value: {{ ternary 1 0 $nodePort | quote }}
            {{- end }}
            - name: KAFKA_ALLOW_INSECURE_PUBLIC_LISTENER
              value: {{ not $secure | quote }}
            - name: KAFKA_HEAP_OPTS
              value: -Xmx{{ int .Values.memory.heapMiB }}m -XX:MaxDirectMemorySize={{ int .Values.memory.directMiB }}m
                {{- with include "barnabas.cores" . }} -XX:ActiveProcessorCount={{ . }}{{ end }}
            - name: BARNABAS_BOOTSTRAP_SERVER
              value: $(POD_NAME).$(NODES_DOMAIN):9092
            {{- if $secure }}
            - name: BARNABAS_COMMAND_CONFIG
              value: /run/barnabas/admin.properties
            {{- end }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with (.Values.tieredStorage).credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ . | quote }}}
          {{- end }}
          ports:
            {{- range $port, $number := include "barnabas.clientPorts" . | fromYaml }}
            - {name: {{ $port }}, containerPort: {{ $number }}}
            {{- end }}
            - {name: broker, containerPort: 9091}
            - {name: controller, containerPort: 9093}
            - {name: metrics, containerPort: 9404}
            {{- if $external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
          # /health also answers during recovery and without a quorum, which a restart would not cure.
          startupProbe:
            httpGet: {path: /health, port: metrics, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health, port: metrics, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # A pod is ready at least 10 s after it is in sync, when it has had time to lead its partitions again.
          # minReadySeconds can't give that pause: evictions ignore it, and so do updates up to Kubernetes 1.33
          # (kubernetes/kubernetes#119234).
          readinessProbe:
            httpGet: {path: /ready, port: metrics, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            successThreshold: 7
            failureThreshold: 7
          {{- if and (gt (int .Values.stopHoldSeconds) 0) (gt (int .Values.voters) 1) }}
          lifecycle:
            preStop:
              exec:
                command: [bash, /etc/barnabas/stop, {{ int .Values.stopHoldSeconds | quote }}]
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests:
              cpu: {{ .Values.cpu.request | quote }}
              memory: {{ include "barnabas.memoryMiB" . }}Mi
            limits:
              {{- with .Values.cpu.limit }}
              cpu: {{ . | quote }}
              {{- end }}
              memory: {{ include "barnabas.memoryMiB" . }}Mi
          securityContext: {{- include "barnabas.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/barnabas}
            - {name: settings, mountPath: /etc/barnabas, readOnly: true}
            - {name: run, mountPath: /run/barnabas}
            - {name: tmp, mountPath: /tmp}
            {{- if $secure }}
            - {name: tls, mountPath: /etc/barnabas-tls, readOnly: true}
            - {name: passwords, mountPath: /etc/barnabas-passwords, readOnly: true}
            {{- end }}
            {{- if and $external.enabled $external.tlsSecret }}
            - {name: external-tls, mountPath: /etc/barnabas-external-tls, readOnly: true}
            {{- end }}
            {{- with .Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: settings
          configMap: {name: {{ $name }}}
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {}
        {{- if $secure }}
        - name: tls
          secret: {secretName: {{ include "barnabas.tlsSecret" . | quote }}, defaultMode: 0440}
        - name: passwords
          secret: {secretName: {{ include "barnabas.passwordSecret" . | quote }}, defaultMode: 0440}
        {{- end }}
        {{- if and $external.enabled $external.tlsSecret }}
        - name: external-tls
          secret: {secretName: {{ $external.tlsSecret | quote }}, defaultMode: 0440}
        {{- end }}
        {{- if .Values.racks.enabled }}
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 600}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
        {{- with .Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
