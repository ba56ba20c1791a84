paths:
  /api/v1/retained:
    get:
      operationId: listRetained
      summary: List the retained messages that match a topic filter
      parameters:
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
        - {name: filter, in: query, schema: {type: string}}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Page"}]
        type: object
        required: [items]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/RetainedSummary"}}
  /api/v1/retained/message:
    get:
      operationId: getRetained
      summary: Show a retained message
      parameters:
        - {name: topic, in: query, required: true, schema: {type: string}}
      x-answer:
        type: object
        required: [topic, qos, bytes, expires-in, user-properties]
        properties:
          topic: {type: string}
          qos: {type: integer}
          bytes: {type: integer}
          expires-in: {type: [integer, "null"]}
          payload-format: {type: string, enum: [text, bytes]}
          content-type: {type: string}
          response-topic: {type: string}
          correlation-data-base64: {type: string}
          user-properties: {type: array, items: {$ref: "#/components/schemas/UserProperty"}}
          payload: {type: string}
          payload-base64: {type: string}
    delete:
      operationId: deleteRetained
      summary: Delete a retained message without notifying subscribers
      parameters:
        - {name: topic, in: query, required: true, schema: {type: string}}
      x-answer:
        type: object
        required: [topic, unreachable]
        properties:
          topic: {type: string}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
components:
  schemas:
    RetainedSummary:
      type: object
      required: [topic, qos, bytes, preview]
      properties:
        topic: {type: string}
        qos: {type: integer}
        bytes: {type: integer}
        preview: {type: [string, "null"]}
