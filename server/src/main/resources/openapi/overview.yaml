paths:
  /api/v1/whoami:
    get:
      operationId: whoami
      summary: Check a token and show its role
      x-answer:
        type: object
        required: [name, role, tokens, node, version]
        properties:
          name: {type: string}
          role: {type: string, enum: [viewer, admin]}
          tokens: {type: boolean}
          node: {type: string}
          version: {type: string}
  /api/v1/overview:
    get:
      operationId: getOverview
      summary: Counters and drops since the start, in total and per node
      x-answer:
        allOf: [{$ref: "#/components/schemas/NodeTotals"}]
        type: object
        required: [time, groups, retained, nodes, unreachable]
        properties:
          time: {type: integer}
          groups: {type: integer}
          retained: {type: integer, description: Without the topics under $SYS.}
          nodes: {type: array, items: {$ref: "#/components/schemas/NodeStatus"}}
          down: {$ref: "#/components/schemas/DownNodes"}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
  /api/v1/cluster:
    get:
      operationId: getCluster
      summary: The nodes, and this node's links to them and to etcd
      x-answer:
        type: object
        required: [enabled, node, nodes, unreachable]
        properties:
          enabled: {type: boolean}
          node: {type: string}
          incarnation: {type: integer}
          problem: {type: string}
          facts-of-others: {type: integer}
          facts-announced: {type: integer}
          facts-not-held: {type: integer}
          session-owners: {type: integer}
          etcd: {$ref: "#/components/schemas/Etcd"}
          peers: {type: array, items: {$ref: "#/components/schemas/Peer"}}
          replication: {type: object}
          file-problems:
            type: array
            description: Of the files that must be equal on all nodes, once they have lasted for a minute.
            items: {$ref: "#/components/schemas/FileProblem"}
          nodes: {type: array, items: {$ref: "#/components/schemas/NodeStatus"}}
          down: {$ref: "#/components/schemas/DownNodes"}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
components:
  schemas:
    NodeTotals:
      type: object
      required: [node, version, connections, sessions, backlog, memory-bytes, memory-limit, counters, dropped]
      properties:
        node: {type: string}
        version: {type: string}
        connections: {type: integer}
        sessions: {type: integer}
        backlog: {type: integer, description: Includes the backlogs of durable groups.}
        memory-bytes: {type: integer}
        memory-limit: {type: integer}
        disk-bytes: {type: [integer, "null"], description: Queued messages that were moved to disk.}
        disk-limit: {type: [integer, "null"], description: The current value of storage.queues.max-bytes.}
        counters: {$ref: "#/components/schemas/Counts"}
        dropped: {$ref: "#/components/schemas/Counts"}
        losses:
          type: [array, "null"]
          description: Groups first, then the largest. Null for a node of an older release.
          items: {$ref: "#/components/schemas/Loss"}
    NodeStatus:
      allOf: [{$ref: "#/components/schemas/NodeTotals"}]
      type: object
      required: [uptime-seconds, health, shards]
      properties:
        uptime-seconds: {type: integer}
        health: {type: string}
        shards: {type: integer}
        drain: {$ref: "#/components/schemas/Drain"}
        rebalance: {$ref: "#/components/schemas/NodeRebalance"}
        retained:
          type: [object, "null"]
          description: Null for a node of an older release.
          properties:
            used-percent: {type: integer, description: Of the nearer of retained.max-messages and retained.max-bytes.}
            problem:
              type: [object, "null"]
              description: Null below 80 percent.
              properties:
                text: {type: string}
                fix: {type: string}
        admission:
          type: [array, "null"]
          description: The stages of a connect, in the order in which clients pass them. Null for a node of an older release.
          items: {$ref: "#/components/schemas/AdmissionStage"}
        certificates:
          type: [array, "null"]
          description: For each file of certificates that the node reads, the one that limits its use. Null for a node of an older release.
          items: {$ref: "#/components/schemas/NodeCertificate"}
        resources:
          type: [object, "null"]
          description: Null for a node of an older release, as is any figure that is unknown.
          properties:
            cpu-used: {type: [number, "null"], description: The cores that the broker used in the last five seconds.}
            cpu-total: {type: integer}
            memory-used: {type: [integer, "null"], description: The broker's resident bytes.}
            memory-total: {type: [integer, "null"], description: Of the machine or container.}
            disk-used: {type: [integer, "null"], description: "By all programs, on the disk of the data directory."}
            disk-total: {type: [integer, "null"]}
    FileProblem:
      type: object
      required: [node, file, kind, text, fix]
      properties:
        node: {type: string}
        file: {type: string, enum: [tokens, users, access-rules, jwt-keys, revocations, client-ca, cluster-ca]}
        kind:
          type: string
          enum: [differs, not-in-force]
          description: What the node has in force is not the copy that was changed last, or not what its own file holds.
        text: {type: string}
        fix: {type: string}
    NodeCertificate:
      type: object
      required: [name, file, expires-at, problem]
      properties:
        name: {type: string, description: "What the node uses it for, as in the label of rotamq_certificate_expiry_timestamp_seconds."}
        file: {type: string}
        expires-at: {type: string, format: date-time}
        problem:
          type: [object, "null"]
          description: Null unless it ends within 14 days, or is not valid yet.
          required: [text, fix]
          properties:
            text: {type: string}
            fix: {type: string}
    AdmissionStage:
      type: object
      required: [stage, waiting, delayed, in-progress, permits, turned-away, problem]
      properties:
        stage: {type: string, enum: [rate, handshake, password, login_hook, other_node, session]}
        waiting: {type: integer}
        delayed: {type: integer, description: Those of the waiting clients that have waited for two seconds or more.}
        in-progress: {type: integer}
        permits: {type: [integer, "null"], description: "How many may be in progress; 0 until the stage is first used. Null for rate and other_node."}
        turned-away: {type: integer, description: "Clients that waited too long or tried again meanwhile, since the node started."}
        problem:
          type: [object, "null"]
          description: Null unless some clients are delayed.
          required: [text, fix]
          properties:
            text: {type: string}
            fix: {type: string}
    DownNodes:
      type: array
      description: >-
        Unreachable nodes that are listed in cluster.peers, hold replicas, or have crashed within the last hour.
      items:
        type: object
        required: [node, since]
        properties:
          node: {type: string}
          since: {type: [string, "null"], format: date-time, description: Null if it has not been seen since this node started.}
    Etcd:
      type: object
      required: [serving, watch-lag-ms, revision, requests, leases-lost]
      properties:
        serving: {type: boolean}
        watch-lag-ms: {type: integer}
        revision: {type: integer}
        requests: {type: integer}
        leases-lost: {type: integer}
        members:
          type: array
          description: Only if the peers run etcd themselves. An absent peer is listed, but has no vote
          items:
            type: object
            required: [node, address, state]
            properties:
              node: {type: string}
              address: {type: string}
              state: {type: string, enum: [serving, waiting, down, absent]}
        leader:
          type: string
          description: The node whose member leads, or empty while that is not known. Only if the peers run etcd themselves
    Peer:
      type: object
      required: [node, address, software, registered, reachable, beyond-limit, breaker, members, queued-bytes, round-trip-ms, frames-sent, frames-received, last-failure]
      properties:
        node: {type: string}
        address: {type: string}
        software: {type: string}
        registered: {type: boolean}
        reachable: {type: boolean}
        beyond-limit: {type: boolean}
        breaker: {type: string}
        members: {type: integer}
        queued-bytes: {type: integer}
        round-trip-ms: {type: number}
        frames-sent: {type: integer}
        frames-received: {type: integer}
        last-failure: {type: string}
