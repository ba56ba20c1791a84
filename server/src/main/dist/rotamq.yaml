# RotaMQ: sample configuration. Everything is commented out. Lines that begin with "# " explain;
# the others show the default, or an example of a file name or rule. Remove the # to change one.
# docs/reference/configuration.md describes every setting; "rotamq config check rotamq.yaml"
# validates this file.

#node:
#  data: data               # persistent state; relative to this file's directory
#  shards: 0                # event loops; 0: one per two cores

# Persistent sessions, their queued messages, retained messages and streams.
#storage:
#  enabled: true
#  sync: commit             # commit: survives a power cut; os: survives a process crash
#  reserve: 1GiB            # free disk space, below which publishes are refused
#  queue: 64MiB             # pending disk writes
#  write-buffers: 64MiB     # off-heap memory
#  block-cache: 32MiB

# Plain TCP. Other hosts can connect when host is an address of this machine, or 0.0.0.0 for all of
# them; that needs users, or security.allow-anonymous: true.
#mqtt:
#  enabled: true
#  host: 127.0.0.1
#  port: 1883
#  max-qos: 2
#  receive-maximum: 100     # unacknowledged publishes of one client
#  topic-alias-maximum: 32
#  server-keep-alive: 0     # seconds; 0: the client's own
#  max-keep-alive: 0        # seconds; 0: no limit

# TLS. The files are read again when they change. For both tls and wss.
#tls:
#  enabled: false
#  port: 8883
#  certificate: server.pem
#  private-key: server.key
#  client-certificate: none # none, optional, required; the latter two need client-ca
#  versions: [TLSv1.2, TLSv1.3]

#websocket:
#  enabled: true
#  host: 127.0.0.1
#  port: 8083
#  path: /mqtt
#wss:
#  enabled: false
#  port: 8084

# Health, metrics, the dashboard and the API. With users or access rules, the last two need the token
# in data/admin.token, which the commands find. A host beyond loopback needs tokens-file.
# Add a token to that with: rotamq token create NAME --role admin --file tokens
#admin:
#  enabled: true
#  host: 127.0.0.1
#  port: 8080
#  tokens-file: tokens      # not set by default

# Without users, any client on this machine can connect. "rotamq passwd users alice" adds a user to
# the file "users"; then set security.users-file to that file.
#security:
#  allow-anonymous: loopback

#limits:
#  max-connections: 100000
#  connect-timeout: 10s
#  max-packet-size: 1MiB
#  max-subscriptions-per-session: 10000
#  memory: 40%              # of the heap, for all queued messages

# Long queues and backlogs move to disk. A number in place of auto, or a named overflow policy, makes their limits binding.
#session:
#  max-expiry: 4294967295   # no expiry; or a time such as 7d
#  max-inflight: 100
#  max-queued-messages: auto
#  max-queued-age: 0         # or 7d: older messages are dropped
#  memory: 20%              # of the heap; identifiers, subscriptions and wills of all sessions

# Shared subscriptions. The first rule that matches a group overrides these defaults.
#sharing:
#  enabled: true
#  default-strategy: round_robin_per_group
#  # round_robin, random, sticky, local, hash_clientid, hash_topic, least_inflight, failover,
#  # exclusive, key_shared: see docs/guides/sharing.md
#  initial-pick: random     # of sticky; local, hash_clientid, hash_topic
#  key: client-id           # of key_shared; topic, topic-level:2, user-property:device
#  offline-members: skip    # keep: queue an offline member's share for it
#  max-members: 1000000
#  backlog:
#    high-water: 1000
#    slow-limit: 30s
#  rules:
#    - share: billing*
#      filter: orders/*
#      strategy: key_shared
#      key: user-property:customer
#      offline-members: keep
#      backlog:
#        max-messages: 1000000

#log:
#  level: info
#  format: text             # json
