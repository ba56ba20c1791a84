# The settings that all nodes of compose.yaml and kubernetes/ share. Each node's name and address,
# and etcd's, come from the environment.
node:
  data: /var/lib/rotamq/data

mqtt:
  host: 0.0.0.0
  control-characters: refuse
  receive-maximum-overrun: slow

security:
  users-file: /etc/rotamq-secrets/users

admin:
  host: 0.0.0.0
  tokens-file: /etc/rotamq-secrets/tokens

cluster:
  enabled: true
  replicas: 3
  bootstrap-wait: 365d # all nodes start together, so an empty one never creates a cluster alone
  link.port: 7883
  replication.port: 7884
