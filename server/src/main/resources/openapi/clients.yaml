paths:
  /api/v1/clients:
    get:
      operationId: listClients
      summary: List the sessions of all nodes; a search matches client identifiers, user names and the start of addresses
      parameters:
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
        - {name: state, in: query, schema: {type: string, enum: [all, connected, offline, rate-limited]}}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Page"}]
        type: object
        required: [items]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/ClientSummary"}}
  /api/v1/client:
    get:
      operationId: getClient
      summary: Show a session and its subscriptions
      parameters:
        - {name: id, in: query, required: true, schema: {type: string}}
      x-answer:
        allOf: [{$ref: "#/components/schemas/ClientState"}]
        type: object
        required: [subscriptions, unreachable]
        properties:
          subscriptions: {type: array, items: {$ref: "#/components/schemas/ClientSubscription"}}
          listener: {type: [string, "null"]}
          certificate: {type: [string, "null"], description: The subject of the client certificate}
          queued-bytes: {type: integer, description: The memory of queued and in-flight messages}
          disk:
            type: object
            description: The part of the queue that is on disk, and the bytes that it may use there
            properties:
              messages: {type: integer}
              bytes: {type: integer}
              quota: {type: integer}
          limit: {$ref: "#/components/schemas/QueueLimit"}
          traffic: {$ref: "#/components/schemas/ClientTraffic"}
          drops: {type: object, additionalProperties: {type: integer}}
          rate-limit:
            type: [object, "null"]
            properties:
              messages: {type: [number, "null"], description: Per second}
              bytes: {type: [number, "null"], description: Per second}
              delayed-ms: {type: integer, description: For how long in all the connection was not read}
              slowed: {type: boolean, description: Whether that happened in the last ten seconds}
          jobs:
            type: [array, "null"]
            description: Its unsettled jobs from durable groups; the 100 that have run longest
            items:
              type: object
              required: [group, topic, stream, partition, offset, attempt, running-seconds, explicit, overdue]
              properties:
                group: {type: string}
                topic: {type: string}
                stream: {type: string}
                partition: {type: integer}
                offset: {type: integer, format: int64}
                attempt: {type: integer}
                running-seconds: {type: number}
                explicit: {type: boolean, description: "Whether a publish ends it, and not its PUBACK"}
                overdue: {type: boolean, description: Whether its deadline has passed}
          refusals: {type: array, items: {$ref: "#/components/schemas/ClientRefusal"}}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
    delete:
      operationId: deleteSession
      summary: Disconnect a client and delete its session
      parameters:
        - {name: id, in: query, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/discard"
      x-answer: {$ref: "#/components/schemas/ClientChange"}
  /api/v1/client/disconnect:
    post:
      operationId: disconnectClient
      summary: Close a client's connection
      parameters:
        - {name: id, in: query, required: true, schema: {type: string}}
      x-answer: {$ref: "#/components/schemas/ClientChange"}
  /api/v1/refusals:
    get:
      operationId: listRefusals
      summary: List recent refusals and forced disconnects, newest first
      parameters:
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/limit"
        - {name: operation, in: query, schema: {type: string, enum: [all, connect, subscribe, publish, connection]}}
      x-answer:
        type: object
        required: [items, unreachable]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/ClientRefusal"}}
          problems:
            type: array
            description: The reasons for which a client was refused five times or more, last within a minute
            items:
              type: object
              required: [client-id, text, fix]
              properties:
                client-id: {type: string}
                text: {type: string}
                fix: {type: string}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
components:
  schemas:
    QueueLimit:
      type: [object, "null"]
      description: How far the queue may grow on its node now, and why. Null for a durable group
      required: [messages, bytes, spills, reason, explanation]
      properties:
        messages: {type: [integer, "null"], description: Null if only the bytes are limited}
        bytes: {type: integer}
        spills: {type: boolean, description: Whether a long queue continues on disk}
        reason:
          type: string
          description: disk_quota, configured, key_limit, not_persistent, migrating, paging_off or disk_full
        explanation: {type: string}
    ClientState:
      type: object
      required: [client-id, node, connected, username, remote-address, protocol, session-expiry, queued, in-flight, window]
      properties:
        client-id: {type: string}
        node: {type: string}
        connected: {type: boolean}
        username: {type: [string, "null"]}
        remote-address: {type: [string, "null"]}
        protocol: {type: [string, "null"]}
        session-expiry: {type: integer}
        queued: {type: integer}
        in-flight: {type: integer, description: "Deliveries that are unacknowledged, or not yet settled explicitly"}
        window: {type: integer}
        login: {type: [string, "null"], description: "anonymous, unverified, password, token, certificate, http or admin"}
        connected-at: {type: [string, "null"], format: date-time}
        disconnected-at: {type: [string, "null"], format: date-time}
        disconnect-reason: {type: [string, "null"]}
        disconnect-detail: {type: [string, "null"]}
        rate-limited: {type: [boolean, "null"]}
    ClientTraffic:
      type: object
      description: Messages and payload bytes of the current or last connection, seen from the broker
      required: [messages-received, bytes-received, messages-sent, bytes-sent]
      properties:
        messages-received: {type: integer}
        bytes-received: {type: integer}
        messages-sent: {type: integer}
        bytes-sent: {type: integer}
    ClientRefusal:
      type: object
      required: [time, node, operation, client-id, username, address, reason, detail, count]
      properties:
        time: {type: string, format: date-time}
        node: {type: string}
        operation:
          type: string
          enum: [connect, subscribe, publish, connection]
          description: "`connection` means that the broker has closed an established connection"
        client-id: {type: string}
        username: {type: [string, "null"]}
        address: {type: [string, "null"]}
        reason: {type: string}
        detail: {type: string}
        remedy: {type: [string, "null"], description: Null if there is nothing to add to the detail}
        count: {type: integer}
    ClientSummary:
      allOf: [{$ref: "#/components/schemas/ClientState"}]
      type: object
      required: [subscriptions]
      properties:
        subscriptions: {type: integer}
    ClientSubscription:
      type: object
      required: [filter, qos, identifier, generation, no-local, retain-as-published]
      properties:
        filter: {type: string}
        qos: {type: integer}
        identifier: {type: [integer, "null"]}
        generation: {type: integer}
        no-local: {type: boolean}
        retain-as-published: {type: boolean}
    ClientChange:
      type: object
      required: [client-id, node, unreachable]
      properties:
        client-id: {type: string}
        node: {type: string}
        unreachable: {$ref: "#/components/schemas/Unreachable"}
