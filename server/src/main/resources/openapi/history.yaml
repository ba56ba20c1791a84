paths:
  /api/v1/history:
    get:
      operationId: getHistory
      summary: Up to 24 hours of message rates, backlogs, failures and job times, in total or of one group
      parameters:
        - {name: share, in: query, schema: {type: string}}
        - {name: filter, in: query, schema: {type: string}}
        - {name: range, in: query, description: "15m has a sample every 5 seconds, the others every minute", schema: {type: string, enum: [15m, 1h, 6h, 24h], default: 15m}}
      x-answer:
        type: object
        required: [time, interval-seconds, samples, unreachable]
        properties:
          time: {type: integer, description: "The clock of this node, in epoch milliseconds."}
          interval-seconds: {type: integer}
          samples:
            description: Oldest first. Each node samples its 200 busiest groups, and 50 for the longer ranges; the others have gaps.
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
      description: Rates are messages per second. Only the totals have received, redispatched and dropped.
      type: object
      required: [time, backlog, sent]
      properties:
        time: {type: integer, description: Epoch milliseconds.}
        backlog: {type: integer, description: Includes the backlogs of durable groups.}
        sent: {type: number}
        failed: {type: number, description: Attempts that workers rejected or did not answer in time. Absent while a node runs an earlier release.}
        job-seconds: {type: number, description: "The recent mean time of a group's jobs, if it was working."}
        received: {type: number}
        redispatched: {type: number}
        dropped: {type: number}
