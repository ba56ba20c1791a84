paths:
  /api/v1/streams/{stream}/gaps:
    get:
      operationId: listGaps
      summary: List the keys that wait for a missing sequence number, the stopped and the oldest first
      parameters:
        - {name: key, in: query, description: Only this key, schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      x-answer:
        type: object
        required: [items, total, unavailable-partitions]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/Gap"}}
          total: {type: integer}
          unavailable-partitions: {type: array, items: {type: integer}, description: Their keys are not listed.}
  /api/v1/streams/{stream}/gaps/skip:
    post:
      operationId: skipGap
      summary: Give up a key's missing numbers, and release its parked messages up to the next gap
      description: Answers with the gaps as they were.
      x-body:
        type: object
        required: [key]
        properties:
          key: {type: string}
          generation: {type: string, description: By default each one that waits.}
      x-answer: {$ref: "#/components/schemas/ChangedGaps"}
  /api/v1/streams/{stream}/gaps/set:
    post:
      operationId: setCheckpoint
      summary: Make a number the next one of a key
      description: Parked messages below it are rejected as late. Answers with the key as it is afterwards.
      x-body:
        type: object
        required: [key, number]
        properties:
          key: {type: string}
          number: {type: integer, minimum: 0}
          generation: {type: string, description: "Needed if the stream has generations, unless exactly one of the key waits."}
      x-answer: {$ref: "#/components/schemas/ChangedGaps"}
components:
  schemas:
    Gap:
      type: object
      required: [key, generation, partition, next, missing, parked, age-seconds, stopped]
      properties:
        key: {type: string}
        generation: {type: string, description: Empty if the stream has none.}
        partition: {type: integer}
        next: {type: integer, description: The first missing number.}
        missing: {type: integer, description: How many numbers are missing before the first parked message.}
        parked: {type: integer}
        age-seconds: {type: number}
        stopped: {type: boolean, description: Only an operator ends its wait.}
    ChangedGaps:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Gap"}}
