paths:
  /api/v1/dry-run:
    post:
      operationId: dryRun
      summary: Find out whether a sequence of changes to streams and groups would be accepted
      description: >-
        Nothing is changed. Each request sees what those before it would have done. It takes POST /api/v1/streams and /api/v1/groups, PATCH
        and DELETE of a stream and of /api/v1/group, and DELETE of a stream's subscription. A group is named by share and filter, and is
        deleted as with discard.
      x-body:
        type: object
        required: [requests]
        properties:
          requests:
            type: array
            items:
              type: object
              required: [method, path]
              properties:
                method: {type: string}
                path: {type: string}
                query: {type: object, additionalProperties: {type: string}}
                body: {type: object}
      x-answer:
        type: object
        required: [accepted]
        properties:
          accepted:
            description: One for each request before the first that would be refused.
            type: array
            items:
              type: object
              required: [losses]
              properties:
                losses: {type: array, items: {$ref: "#/components/schemas/ForecastLoss"}}
          refused:
            type: object
            required: [status, error]
            properties:
              status: {type: integer}
              error: {type: string}
