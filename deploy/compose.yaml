# Three nodes on one machine. First: docker compose run --rm --build init
name: rotamq

x-image: &image
  image: rotamq:local
  pull_policy: never

x-node: &node
  <<: *image
  command: [start, --config, /etc/rotamq/rotamq.yaml, --data, /var/lib/rotamq/data]
  environment: {ROTAMQ_MQTT_RECEIVE_MAXIMUM_OVERRUN: slow}
  restart: unless-stopped
  stop_grace_period: 2m
  mem_limit: 2g
  ulimits: {nofile: 262144}
  healthcheck:
    test: [CMD, curl, -fsS, --cacert, /etc/rotamq/client-ca.pem, "https://localhost:8080/health/caught-up"]
    interval: 5s
    start_period: 5m

services:
  init: # writes the cluster folder, and prints the admin token and a login
    <<: *image
    build: {context: .., dockerfile: deploy/Dockerfile}
    profiles: [init]
    command: [cluster, init, --peers, "node1=node1,node2=node2,node3=node3", --output, /etc/rotamq]
    volumes: ["conf:/etc/rotamq"]

  node1:
    <<: *node
    hostname: node1
    ports: ["127.0.0.1:8881:8883", "127.0.0.1:8081:8080"]
    volumes: ["node1:/var/lib/rotamq", "conf:/etc/rotamq:ro"]

  node2:
    <<: *node
    hostname: node2
    ports: ["127.0.0.1:8882:8883", "127.0.0.1:8082:8080"]
    volumes: ["node2:/var/lib/rotamq", "conf:/etc/rotamq:ro"]

  node3:
    <<: *node
    hostname: node3
    ports: ["127.0.0.1:8883:8883", "127.0.0.1:8083:8080"]
    volumes: ["node3:/var/lib/rotamq", "conf:/etc/rotamq:ro"]

volumes:
  conf:
  node1:
  node2:
  node3:
