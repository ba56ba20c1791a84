paths:
  /api/v1/bans:
    get:
      operationId: listBans
      summary: List the bans in force, newest first
      x-answer:
        type: object
        required: [items, unreachable]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/Ban"}}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
    post:
      operationId: addBan
      summary: Ban a client identifier, user or address on all nodes, and disconnect its clients
      description: A ban that would shorten the one in force gets 409.
      x-body:
        type: object
        required: [kind, value]
        properties:
          kind: {$ref: "#/components/schemas/BanKind"}
          value: {type: string, description: An address may be a range in CIDR notation}
          duration: {type: string, description: "Such as 1h; without it, until the ban is lifted"}
          reason: {type: string}
      x-answer: {$ref: "#/components/schemas/BanChange"}
    delete:
      operationId: liftBan
      summary: Lift a ban on all nodes
      parameters:
        - {name: kind, in: query, required: true, schema: {$ref: "#/components/schemas/BanKind"}}
        - {name: value, in: query, required: true, schema: {type: string}}
      x-answer: {$ref: "#/components/schemas/BanChange"}
components:
  schemas:
    BanKind: {type: string, enum: [client-id, user, address]}
    Ban:
      type: object
      required: [kind, value, reason, created-at, until]
      properties:
        kind: {$ref: "#/components/schemas/BanKind"}
        value: {type: string}
        reason: {type: string}
        created-at: {type: string, format: date-time}
        until: {type: [string, "null"], format: date-time}
    BanChange:
      allOf: [{$ref: "#/components/schemas/Ban"}]
      type: object
      required: [unreachable]
      properties:
        disconnected: {type: integer, description: Only for a new ban. The matching clients that were connected.}
        unreachable: {$ref: "#/components/schemas/Unreachable"}
