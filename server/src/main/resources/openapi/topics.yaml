paths:
  /api/v1/topics:
    get:
      operationId: getTopicTree
      summary: The tree of the topics that are being published on all nodes
      description: The first request starts to count, and counting stops 15 seconds after the last one.
      parameters:
        - {name: filter, in: query, description: "The topics to count; # if absent", schema: {type: string}}
        - {name: open, in: query, description: "The branches whose children are listed, each followed by #", schema: {type: string}}
        - {name: topic, in: query, description: The topic whose last value is given beyond its first 120 bytes, schema: {type: string}}
      x-answer:
        type: object
        required: [messages, unlisted, items, complete, unreachable]
        properties:
          messages: {type: integer, description: All that were counted.}
          unlisted: {$ref: "#/components/schemas/UnlistedMessages"}
          items:
            description: The first levels and the children of the open branches, the upper levels first.
            type: array
            items: {$ref: "#/components/schemas/TopicLevel"}
          complete: {type: boolean, description: False if the open branches have more children than one answer holds.}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
components:
  schemas:
    UnlistedMessages:
      description: The messages of the topics below for which the tree had no room; null if there are no such topics.
      type: [integer, "null"]
    TopicLevel:
      type: object
      required: [topic, messages, branch, unlisted, last]
      properties:
        topic: {type: string}
        messages: {type: integer, description: On this topic and on all below it.}
        branch: {type: boolean, description: Whether there are topics below it.}
        unlisted: {$ref: "#/components/schemas/UnlistedMessages"}
        last:
          description: Null if nothing was published on the topic itself.
          type: [object, "null"]
          required: [time, bytes, retained, payload, payload-base64, complete]
          properties:
            time: {type: [integer, "null"], description: Epoch milliseconds; null for a retained message that is older than the tree.}
            bytes: {type: integer}
            retained: {type: boolean}
            payload: {type: [string, "null"], description: Null unless it is UTF-8.}
            payload-base64: {type: [string, "null"], description: Of a binary payload of the topic that the request names.}
            complete: {type: boolean, description: Whether the answer holds the whole payload.}
