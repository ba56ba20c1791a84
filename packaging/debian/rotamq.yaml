# RotaMQ, with the settings recommended for a new installation.
# Reference: /usr/share/doc/rotamq/docs/reference/configuration.md
# Check:     rotamq config check /etc/rotamq/rotamq.yaml
# Apply:     systemctl restart rotamq (reload is enough for users, ACL, sharing and log level)

node:
  data: /var/lib/rotamq/data

mqtt:
  # To serve other machines, enable security.users-file below and set 0.0.0.0.
  host: 127.0.0.1
  port: 1883
  # Slow down clients that ignore Receive Maximum, such as MQTT.js, instead of disconnecting them.
  receive-maximum-overrun: slow
  # Detect dead MQTT 5 clients that ask for no keep alive; in seconds.
  max-keep-alive: 600

# Pages of other sites that connect without a password must be in allowed-origins.
websocket:
  enabled: false
  host: 127.0.0.1
  port: 8083

# The group rotamq must be able to read both files. Renewals are picked up automatically.
#tls:
#  enabled: true
#  certificate: server.pem
#  private-key: server.key

# Add a user with: rotamq passwd /etc/rotamq/users NAME
#security:
#  users-file: users
#  acl:
#    - {user: "worker*", action: subscribe, topic: "$share/pool/jobs/#"}
#    - {action: publish, topic: "jobs/%u/#"}

# Dashboard, API and metrics. Once there are users or access rules, the dashboard and the API need the
# token in /var/lib/rotamq/data/admin.token, so run commands with sudo. Another host needs tokens-file.
# Add a token with: rotamq token create NAME --role admin --file /etc/rotamq/tokens
admin:
  host: 127.0.0.1
  port: 8080
#  tokens-file: tokens

sharing:
  # Move the messages of a hung worker to others. Keep this above the duration of your longest job.
  ack-timeout: 10m
  # Give up on a message that keeps failing, and keep it as a dead letter.
#  max-attempts: 10
#  dead-letter-topic: dead-letters
