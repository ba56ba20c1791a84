# Three brokers and one etcd on one machine. Create secrets/ first: see docs/operations/deploy.md.
name: rotamq

x-broker: &broker
  build: {context: .., dockerfile: deploy/Dockerfile}
  command: [start, --config, /etc/rotamq/rotamq.yaml]
  depends_on: [etcd]
  restart: unless-stopped
  stop_grace_period: 2m
  mem_limit: 2g
  ulimits: {nofile: 262144}
  healthcheck:
    test: # the image has no curl
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/8080 &&
        printf 'GET /health/caught-up HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 &&
        head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    start_period: 5m

services:
  etcd:
    image: gcr.io/etcd-development/etcd:v3.5.21
    command:
      - etcd
      - --data-dir=/var/lib/etcd/data
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd:2379
      - --auto-compaction-mode=periodic
      - --auto-compaction-retention=5m
    restart: unless-stopped
    volumes: ["etcd:/var/lib/etcd"]

  node1:
    <<: *broker
    environment:
      ROTAMQ_CLUSTER_NODE: node1
      ROTAMQ_CLUSTER_LINK_HOST: node1
      ROTAMQ_CLUSTER_ETCD_ENDPOINTS: etcd:2379
    ports: ["127.0.0.1:1881:1883", "127.0.0.1:8081:8080"]
    volumes: ["node1:/var/lib/rotamq", "./rotamq.yaml:/etc/rotamq/rotamq.yaml:ro", "./secrets:/etc/rotamq-secrets:ro"]

  node2:
    <<: *broker
    environment:
      ROTAMQ_CLUSTER_NODE: node2
      ROTAMQ_CLUSTER_LINK_HOST: node2
      ROTAMQ_CLUSTER_ETCD_ENDPOINTS: etcd:2379
    ports: ["127.0.0.1:1882:1883", "127.0.0.1:8082:8080"]
    volumes: ["node2:/var/lib/rotamq", "./rotamq.yaml:/etc/rotamq/rotamq.yaml:ro", "./secrets:/etc/rotamq-secrets:ro"]

  node3:
    <<: *broker
    environment:
      ROTAMQ_CLUSTER_NODE: node3
      ROTAMQ_CLUSTER_LINK_HOST: node3
      ROTAMQ_CLUSTER_ETCD_ENDPOINTS: etcd:2379
    ports: ["127.0.0.1:1883:1883", "127.0.0.1:8083:8080"]
    volumes: ["node3:/var/lib/rotamq", "./rotamq.yaml:/etc/rotamq/rotamq.yaml:ro", "./secrets:/etc/rotamq-secrets:ro"]

volumes:
  etcd:
  node1:
  node2:
  node3:
