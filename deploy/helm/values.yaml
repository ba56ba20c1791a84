# Where you pushed the image of deploy/Dockerfile.
image: rotamq:local
imagePullSecrets: []

# 3, 5 or 1. It cannot be changed by an upgrade.
nodes: 3

# The Secret with the folder of `rotamq cluster init`; by default it has the release's name.
# The chart generates no keys, since they would change under `helm template` and split the cluster.
# It replaces the folder's cluster.peers and tls.ca.hosts.
folderSecret: ""

# Settings by their full keys. They override the folder's, and a change restarts the pods in turn.
settings:
  mqtt.control-characters: refuse
  mqtt.receive-maximum-overrun: slow

# Further variables, as of a container. Use them for settings that come from Secrets.
env: []

tls:
  # Names by which clients connect, besides those of the Services.
  hosts: []
  # A kubernetes.io/tls Secret for the MQTT listener, as cert-manager writes it, instead of a
  # certificate from the folder's CA. A renewal needs no restart. The workers trust its ca.crt,
  # or the public CAs if it has none.
  secret: ""

# Also serves MQTT on 1883 and WebSocket on 8083, both unencrypted.
plaintext: false

# The Service for MQTT clients. It never has the admin port.
service:
  type: ClusterIP
  # ClientIP keeps a device on its node, so that its session need not move. Use None if most clients
  # share a few addresses, or if the cloud's load balancer refuses affinity.
  sessionAffinity: ClientIP
  annotations: {}

# Fixed at the installation. An empty class is the cluster's default.
storage:
  size: 20Gi
  className: ""

resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}
nodeSelector: {}
tolerations: []
affinity: {}
# The nodes prefer different machines anyway. This also requires an even spread over zones.
spreadOverZones: false
podAnnotations: {}

# For the nodes, as of a pod and of a container. Use them for files that settings name.
extraVolumes: []
extraVolumeMounts: []

# An existing ServiceAccount for all pods, such as one with a cloud role for the cold tier.
serviceAccountName: ""

# The user and group of all pods. With `auto` the platform assigns them, as OpenShift does.
userId: 10001

# Runs `rotamq cluster drain` in a pod before it stops.
drain:
  # A Secret whose key `token` is an admin's token; by default the release's name with `-token`.
  # Until it exists, pods stop without a drain.
  tokenSecret: ""
  # The command's options of these names.
  rate: 100/s
  delay: 10s
  jobTimeout: 20s
  # Then the pod stops, drained or not. It must cover the delay, the clients at that rate, and the
  # jobs. 0 turns the drain off.
  deadlineSeconds: 180

# Downloads a backup of the cluster into a volume, on a schedule.
backup:
  # In cron's format, such as "0 2 * * *"; empty for never.
  schedule: ""
  # An existing PersistentVolumeClaim for the archives.
  claim: ""
  # A Secret whose key `token` is an admin's token.
  tokenSecret: ""
  # How many archives to keep.
  keep: 7
  # A job that takes longer is ended, and has failed.
  deadlineSeconds: 43200
  nodeSelector: {}
  affinity: {}
  # By default those of the nodes; [] for none.
  tolerations: null
  # The archive to restore, only for `helm template`; see docs/operations/deploy.md.
  restore: ""

# Runs `rotamq apply` after each installation, upgrade and rollback.
apply:
  # The text of the file, as from --set-file apply.file=groups.yaml; empty for none.
  file: ""
  # A Secret whose key `token` is an admin's token.
  tokenSecret: ""
  # The command's options of these names.
  prune: false
  discard: false
  force: false

# Closes the ports between the nodes, and the workers' port 9100 for metrics, to other pods.
networkPolicy: true

# A Secret whose key `token` is a viewer's token, for the ServiceMonitor and KEDA.
viewerSecret: ""

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}

# A pool of `rotamq work`. Create its group first, in `apply.file` or with a command such as
# `rotamq groups create billing 'orders/#' --key topic-level:2 --affinity none`. With that affinity,
# a key's next job goes to whichever pod is free.
workers:
  enabled: false
  # The group, such as $share/billing/orders/#.
  group: ""
  # What follows the options: [--http, URL], or [--, COMMAND, ...]. With `database` or `kafka`,
  # further options such as --at-least-once. For long jobs, begin with one such as --drain-timeout=30m:
  # a pod that is stopped then has that long to finish its jobs.
  args: []
  # Runs a statement for each job. The URL is such as postgresql://app@db/meters.
  database:
    url: ""
    sql: ""
  # Forwards each job. The servers are HOST:PORT, separated by commas.
  kafka:
    servers: ""
    topic: ""
  # A Secret with the key `password` for the database, or `producer.properties` for Kafka. All of its
  # keys are files in /etc/rotamq-output, so it can also hold certificates. With `sslcert` in the
  # database's URL, the password may be missing.
  outputSecret: ""
  # A Secret with the keys `username` and `password`.
  loginSecret: ""
  # An image built FROM the broker's, with your command in it; by default the broker's.
  image: ""
  # HOST:PORT with a name in the certificate of tls.secret; by default the Service.
  broker: ""
  # The jobs that one pod runs at once; with `database` or `kafka`, the batches.
  concurrency: 1
  # Without KEDA.
  replicas: 1
  env: []
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  nodeSelector: {}
  affinity: {}
  # By default those of the nodes; [] for none.
  tolerations: null
  # Runs as many pods as could be busy. Only a durable group may have minReplicas: 0.
  keda:
    enabled: false
    minReplicas: 1
    maxReplicas: 20
