paths:
  /api/v1/losses:
    delete:
      operationId: dismissLosses
      summary: Dismiss the losses that the overview shows, on all nodes
      parameters:
        - name: until
          in: query
          description: The `time` of an overview from this node. Losses that have grown since then stay.
          schema: {type: integer}
      x-answer:
        type: object
        required: [dismissed, unreachable]
        properties:
          dismissed: {type: array, items: {$ref: "#/components/schemas/Loss"}}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
components:
  schemas:
    Loss:
      type: object
      description: Acknowledged messages that were dropped. Listed until dismissed, or for an hour after the last.
      required: [reason, kind, name, messages, first-at, last-at, cause, fix]
      properties:
        reason: {type: string, description: The drop reason.}
        kind: {type: string, enum: [group, client, peer, node]}
        name:
          type: [string, "null"]
          description: Cut after 256 characters. Null for the kind node, and for the sum of those that are too many to name.
        messages: {type: integer}
        first-at: {type: integer, description: Milliseconds since 1970.}
        last-at: {type: integer}
        cause: {type: string}
        fix: {type: string}
