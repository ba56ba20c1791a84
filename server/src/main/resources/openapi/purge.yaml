paths:
  /api/v1/streams/{stream}/purge:
    post:
      operationId: purgeKey
      summary: Remove the messages of one key, finished or not, and their dead letters
      description: >-
        A request ends after about a second, and counts only what it has removed itself. Repeat it with the same key and `cursor` until
        `next-cursor` is null. The last one also removes the key's payloads from traces.
      parameters:
        - $ref: "#/components/parameters/discard"
      x-body:
        type: object
        required: [key]
        properties:
          key: {type: string}
          cursor: {type: string}
          dry-run: {type: boolean, description: Only count}
      x-answer:
        type: object
        required: [messages, unfinished, dead-letters, remaining, next-cursor]
        properties:
          messages: {type: integer}
          unfinished: {type: integer, description: "The unfinished jobs among them, over all groups"}
          unfinished-by-group: {type: object, additionalProperties: {type: integer}, description: "The same by $share/name/filter"}
          dead-letters: {type: integer, description: "Also those that were redriven, and the messages that a gate has rejected"}
          remaining: {type: integer, description: The messages that are still to be scanned in the present partition}
          confirm: {type: string, description: "Of a dry run. As discard in the later requests and in the purge, it spares what is stored from now on"}
          warnings: {type: array, items: {type: string}}
          next-cursor: {type: [string, "null"]}
