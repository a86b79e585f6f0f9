# docs/deploy/kubernetes.md explains these values.

image:
  # In a registry that the cluster can reach. The chart of a release names the image of that release.
  repository: barnabas
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of secrets, such as [regcred].
  pullSecrets: []

replicas: 3
# To lower replicas, drain the last brokers, and confirm the new number here.
scaleDownTo: 0
# The first pods are also controllers. This number can't be changed after the installation.
voters: 3
clusterDomain: cluster.local

# Further broker settings, such as num.partitions: 6. They are stored in a ConfigMap.
config: {}
# Further variables of the broker's container, as in a pod: for settings that come from secrets.
env: []
volumes: []
volumeMounts: []

storage:
  size: 50Gi
  # Default: the cluster's default class.
  className: ""

# The bucket of tiered topics.
tieredStorage:
  # Such as s3://BUCKET/PREFIX?region=eu-west-1 or azure://ACCOUNT/CONTAINER.
  url: ""
  # A secret whose keys become variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""

serviceAccount:
  # For a cloud identity instead of that secret, such as eks.amazonaws.com/role-arn.
  annotations: {}

# A CronJob that runs `barnabas backup`, if url is set.
backup:
  # A bucket, or a folder below one of these volumeMounts.
  url: ""
  schedule: "0 * * * *"
  suspend: false
  # Further options, such as [--exclude, logs].
  options: []
  # After a backup, all but this many are deleted. 0 keeps all.
  keep: 0
  # 2048 if batches have tens of megabytes.
  memoryMiB: 512
  # A secret with the key password, which encrypts the backups.
  passwordSecret: ""
  # These are like the brokers' values of the same names.
  credentialsSecret: ""
  serviceAccount:
    annotations: {}
  podLabels: {}
  volumes: []
  volumeMounts: []

# A Deployment that runs `barnabas standby follow`, if from is set. That makes this cluster a standby.
standby:
  # Brokers of the primary, as HOST:PORT with commas between them.
  from: ""
  # Secrets with the key client.properties, for the primary and for this cluster. Their keys become files in
  # /etc/barnabas-primary and /etc/barnabas-standby, so the properties can name certificates there.
  fromSecret: ""
  secret: ""
  # Further options, such as [--exclude, "tmp-*"].
  options: []
  # 2048 if batches have tens of megabytes.
  memoryMiB: 512
  podLabels: {}

# The container's memory request and limit are computed from these sizes, and from those of connect, sql and tables.
memory:
  heapMiB: 512
  directMiB: 512
  writeCacheMiB: 64
  # For a command in the pod, such as the preStop hook.
  commandMiB: 256
  # Left to the kernel, which serves consumers that lag from it.
  pageCacheMiB: 1024
cpu:
  request: 1
  limit: ""
  # The cores that the broker sizes itself for. Default: the limit, or else the request, but at least 2.
  cores: 0

# TLS, SCRAM and ACLs on every port.
security:
  # With false, whoever reaches the pods can read, change and delete everything.
  enabled: true
  # A secret with tls.crt, tls.key and ca.crt. Default: generated. helm template and Argo CD need your own.
  tlsSecret: ""
  # A secret with admin-password and node-password. Default: generated, as above.
  passwordSecret: ""
  # Further super users, besides admin.
  superUsers: []

# A listener for clients outside of Kubernetes, with a service for each pod.
external:
  enabled: false
  # LoadBalancer, NodePort or ClusterIP.
  type: LoadBalancer
  # The host that clients use for a pod; {id} is its number. With NodePort, the default is its machine's address.
  host: ""
  port: 9094
  # With NodePort: the port of pod 0. The others follow it.
  firstNodePort: 31090
  # For each service; {id} is replaced here too.
  annotations: {}
  # The addresses that may connect, as CIDR blocks. Default: all.
  sourceRanges: []
  # A secret with tls.crt and tls.key for this listener. Default: security.tlsSecret.
  tlsSecret: ""
  # Allows this listener without security.enabled. Anyone who reaches it can then read, change and delete everything.
  allowUnauthenticated: false

# Spreads pods and replicas over zones, and lets consumers read in their own. Creates a ClusterRole to get nodes.
racks:
  enabled: false
  nodeLabel: topology.kubernetes.io/zone

http:
  # Host names of the HTTP ports besides those of the services, such as that of an Ingress.
  allowedHosts: []

# on, read-only or off, in quotes.
console:
  mode: "on"

# Kafka Connect. Whoever may add a connector can run code in the pods; without security, that is every client.
connect:
  enabled: false
  heapMiB: 512

sql:
  enabled: false
  serverHeapMiB: 512
  flinkHeapMiB: 1024

# Topics as Iceberg tables.
tables:
  enabled: false
  # A bucket, with the credentials of tieredStorage, or a shared folder. Default: iceberg below tieredStorage.url.
  warehouse: ""
  heapMiB: 320

networkPolicy:
  enabled: true
  # Who may connect as a client, as peers of a NetworkPolicy. Default: the pods of this namespace.
  clients:
    - podSelector: {}
  # Who may read metrics.
  monitoring: []

# These need the resource definitions of the Prometheus operator.
monitoring:
  podMonitor: false
  rules: false
  # Labels by which your Prometheus selects both.
  labels: {}
  # With security: a secret with the username and password of a user that may describe the cluster.
  basicAuthSecret: ""

# How long a pod that is to stop waits for the other nodes to be up and in sync. 0 turns that off.
stopHoldSeconds: 300

# required: one pod per machine. preferred: pods may share one, as in a test cluster.
antiAffinity: required
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
