paths:
  /api/v1/history:
    get:
      operationId: getHistory
      summary: The last 15 minutes of message rates and backlogs, in total or of one group
      parameters:
        - {name: share, in: query, schema: {type: string}}
        - {name: filter, in: query, schema: {type: string}}
      x-answer:
        type: object
        required: [time, interval-seconds, samples, unreachable]
        properties:
          time: {type: integer, description: "The clock of this node, in epoch milliseconds."}
          interval-seconds: {type: integer}
          samples:
            description: Oldest first. Each node samples its 200 busiest groups; the others have gaps.
            type: array
            items: {$ref: "#/components/schemas/HistorySample"}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
  /api/v1/history/growing:
    get:
      operationId: listGrowingGroups
      summary: The groups whose backlog has kept growing for a minute, fastest first
      x-answer:
        type: object
        required: [items, unreachable]
        properties:
          items:
            type: array
            items:
              type: object
              required: [share, filter, from, to]
              properties:
                share: {type: string}
                filter: {type: string}
                from: {type: integer, description: The backlog a minute ago.}
                to: {type: integer, description: The latest backlog.}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
components:
  schemas:
    HistorySample:
      description: Rates are messages per second. A group has only a backlog and sent messages.
      type: object
      required: [time, backlog, sent]
      properties:
        time: {type: integer, description: Epoch milliseconds.}
        backlog: {type: integer, description: Includes the lag of durable groups.}
        sent: {type: number}
        received: {type: number}
        redispatched: {type: number}
        dropped: {type: number}
