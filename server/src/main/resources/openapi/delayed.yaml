paths:
  /api/v1/delayed:
    get:
      operationId: listDelayed
      summary: List delayed messages, the first due first
      description: A page may be short or empty before the end, because a request scans for at most 2 s.
      parameters:
        - {name: filter, in: query, description: Selects by the topic after $delayed/SECONDS/., schema: {type: string}}
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      x-answer:
        type: object
        required: [items, next-cursor, stored-messages, stored-bytes, overdue-seconds]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/DelayedMessage"}}
          next-cursor: {type: [string, "null"]}
          stored-messages: {type: integer, format: int64, description: Whatever the filter.}
          stored-bytes: {type: integer, format: int64}
          overdue-seconds: {type: integer, format: int64, description: How long the oldest due message has waited.}
    delete:
      operationId: cancelMatchingDelayed
      summary: Cancel the delayed messages that match a topic filter, or all
      description: Repeat the request with its next-cursor until that is null.
      parameters:
        - {name: filter, in: query, description: Selects by the topic after $delayed/SECONDS/., schema: {type: string}}
        - {name: all, in: query, schema: {type: boolean, default: false}}
        - $ref: "#/components/parameters/cursor"
        - $ref: "#/components/parameters/discard"
      x-answer: {$ref: "#/components/schemas/CancelledDelays"}
  /api/v1/delayed/{id}:
    delete:
      operationId: cancelDelayed
      summary: Cancel a delayed message
      description: A message that may have been delivered already is removed, and the answer is 409.
      x-answer: {$ref: "#/components/schemas/CancelledDelays"}
components:
  schemas:
    DelayedMessage:
      type: object
      required: [id, due, published, topic, publisher, qos, retain, bytes, preview]
      properties:
        id: {type: string}
        due: {type: string, format: date-time}
        published: {type: string, format: date-time}
        topic: {type: string}
        publisher: {type: string}
        qos: {type: integer}
        retain: {type: boolean}
        bytes: {type: integer}
        preview: {type: [string, "null"], description: The start of the payload; null unless it is UTF-8.}
    CancelledDelays:
      type: object
      required: [cancelled, next-cursor]
      properties:
        cancelled: {type: integer, format: int64, description: These are never delivered.}
        uncertain: {type: integer, format: int64, description: "Removed as well, but an earlier attempt may have delivered them."}
        next-cursor: {type: [string, "null"]}
