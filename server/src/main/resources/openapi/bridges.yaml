paths:
  /api/v1/bridges:
    get:
      operationId: listBridges
      summary: List the bridges, each as the node that runs it sees it
      x-answer:
        type: object
        required: [items, unreachable]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/Bridge"}}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
  /api/v1/bridges/{name}:
    get:
      operationId: getBridge
      summary: Show a bridge
      x-answer: {$ref: "#/components/schemas/Bridge"}
  /api/v1/bridges/{name}/pause:
    post:
      operationId: pauseBridge
      summary: Disconnect a bridge until it is resumed; both brokers go on queueing
      x-answer: {$ref: "#/components/schemas/Bridge"}
  /api/v1/bridges/{name}/resume:
    post:
      operationId: resumeBridge
      summary: Let a paused bridge connect again
      x-answer: {$ref: "#/components/schemas/Bridge"}
  /api/v1/bridges/{name}/skip:
    post:
      operationId: skipBridgeMessage
      summary: Make the message that holds up a bridge a dead letter
      x-body:
        type: object
        properties:
          topic: {type: string, description: Only if the message is on this topic}
      x-answer:
        type: object
        required: [skipped]
        properties:
          skipped: {$ref: "#/components/schemas/BridgeMessage"}
  /api/v1/bridges/{name}/dead-letters:
    get:
      operationId: listBridgeDeadLetters
      summary: List the messages that a side has refused for good
      description: >-
        A letter's `consumer` is the broker that refused it, `remote` or `local`. A retained message that the bridge has deleted,
        because the remote broker no longer has it, is listed too, with `local`.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
        - $ref: "#/components/parameters/letter-order"
        - $ref: "#/components/parameters/letter-search"
        - $ref: "#/components/parameters/letter-error"
        - $ref: "#/components/parameters/letter-id"
        - $ref: "#/components/parameters/letter-max-payload"
      x-answer: {$ref: "#/components/schemas/DeadLetterPage"}
  /api/v1/bridges/{name}/dead-letters/errors:
    get:
      operationId: countBridgeDeadLetters
      summary: Count the dead letters that await a decision by their error
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      x-answer: {$ref: "#/components/schemas/DeadLetterErrors"}
  /api/v1/bridges/{name}/dead-letters/redrive:
    post:
      operationId: redriveBridgeDeadLetters
      summary: Send dead letters over the connected bridge again; with `all`, up to 500 per request
      x-body: {$ref: "#/components/schemas/DeadLetterSelection"}
      x-answer: {$ref: "#/components/schemas/DeadLettersDecided"}
  /api/v1/bridges/{name}/dead-letters/discard:
    post:
      operationId: discardBridgeDeadLetters
      summary: Give dead letters up
      parameters:
        - $ref: "#/components/parameters/discard"
      x-body: {$ref: "#/components/schemas/DeadLetterSelection"}
      x-answer: {$ref: "#/components/schemas/DeadLettersDecided"}
components:
  schemas:
    BridgeMessage:
      type: [object, "null"]
      description: A message that has failed more than once, and holds up those behind it.
      required: [direction, topic, bytes, attempts]
      properties:
        direction: {type: string, enum: [out, in]}
        topic: {type: string, description: On the side that is to take it.}
        bytes: {type: integer}
        attempts: {type: integer}
    Bridge:
      type: object
      required: [name, state, node, problem, notices, blocking, last-error, connection, queue, counts, addresses, topics, dead-letters]
      properties:
        name: {type: string}
        state: {type: string, enum: [connected, paused, connecting, removing, starting, standby, removed]}
        node: {type: string}
        problem: {type: [string, "null"], description: What keeps messages from crossing now.}
        notices: {type: array, items: {type: string}, description: "What an operator should know, although messages cross."}
        blocking: {$ref: "#/components/schemas/BridgeMessage"}
        last-error:
          type: [object, "null"]
          required: [text, at]
          properties:
            text: {type: string}
            at: {type: string, format: date-time}
        connection:
          type: [object, "null"]
          required: [address, protocol, client-id, since, session-expiry-seconds]
          properties:
            address: {type: string}
            protocol: {type: string, enum: ["5.0", "3.1.1"]}
            client-id: {type: string}
            since: {type: string, format: date-time}
            session-expiry-seconds: {type: [integer, "null"], description: As granted; null with MQTT 3.1.1.}
        queue:
          type: object
          description: The outbound messages that the remote broker has not acknowledged.
          required: [messages, bytes, oldest-seconds]
          properties:
            messages: {type: integer}
            bytes: {type: integer}
            oldest-seconds: {type: integer}
        counts:
          type: object
          description: On that node since its start.
          required: [sent, received, dead-lettered, connections, sessions-lost]
          properties:
            sent: {type: integer}
            received: {type: integer}
            dead-lettered: {type: integer}
            connections: {type: integer}
            sessions-lost: {type: integer}
        addresses: {type: array, items: {type: string}}
        topics:
          type: array
          items:
            type: object
            required: [direction, local, remote, qos]
            properties:
              direction: {type: string, enum: [out, in, both]}
              local: {type: string, description: The filter on this broker.}
              remote: {type: string, description: The filter on the remote broker.}
              qos: {type: integer}
        dead-letters: {type: integer, description: Those that await a decision.}
