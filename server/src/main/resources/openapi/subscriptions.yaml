paths:
  /api/v1/subscriptions:
    get:
      operationId: listAllSubscriptions
      summary: List the subscriptions of all nodes by filter; a search matches filters and client identifiers
      parameters:
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
        - {name: topic, in: query, description: Only the filters that match this topic, schema: {type: string}}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Page"}]
        type: object
        required: [items]
        properties:
          items:
            type: array
            items:
              type: object
              required: [filter, client-id, node, connected, qos, no-local, retain-as-published]
              properties:
                filter: {type: string}
                client-id: {type: string}
                node: {type: string}
                connected: {type: boolean}
                qos: {type: integer}
                no-local: {type: boolean}
                retain-as-published: {type: boolean}
  /api/v1/subscribe:
    post:
      operationId: subscribe
      summary: Subscribe at QoS 0 for as long as the response is read
      x-body:
        type: object
        required: [filter]
        properties:
          filter: {type: string, description: Not a shared subscription}
      responses:
        "200":
          description: One event per line, and an empty line every second
          content:
            application/x-ndjson:
              schema:
                type: object
                required: [type]
                properties:
                  type: {type: string, enum: [subscribed, message, skipped, ended]}
                  client-id: {type: string, description: Of subscribed}
                  node: {type: string, description: Of subscribed}
                  messages: {type: integer, description: "Of skipped: how many more the caller was too slow for"}
                  reason: {type: string, description: Of ended}
                  time: {type: string, format: date-time}
                  topic: {type: string}
                  qos: {type: integer}
                  retained: {type: boolean, description: Whether it was stored before the subscription began}
                  bytes: {type: integer}
                  payload-format: {type: string, enum: [text, bytes]}
                  content-type: {type: string}
                  response-topic: {type: string}
                  correlation-data-base64: {type: string}
                  user-properties: {type: array, items: {$ref: "#/components/schemas/UserProperty"}}
                  payload: {type: string}
                  payload-base64: {type: string}
