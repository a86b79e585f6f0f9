apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "barnabas.name" . }}
  labels: {{- include "barnabas.labels" . | nindent 4 }}
data:
  server.properties: | {{- include "barnabas.settings" . | nindent 4 }}
  login.sh: | {{- .Files.Get "files/login.sh" | trim | nindent 4 }}
  backup: | {{- .Files.Get "files/backup" | trim | nindent 4 }}
  start: | {{- .Files.Get "files/start" | trim | nindent 4 }}
  stop: | {{- .Files.Get "files/stop" | trim | nindent 4 }}
