paths:
  /api/v1/sharing:
    get:
      operationId: getSharing
      summary: Show the sharing settings of all groups or of one
      parameters:
        - {name: share, in: query, schema: {type: string}}
        - {name: filter, in: query, schema: {type: string}}
      x-answer: {$ref: "#/components/schemas/SharingSettings"}
    patch:
      operationId: updateSharing
      summary: Change them at once, on all nodes and across restarts
      parameters:
        - {name: share, in: query, schema: {type: string}}
        - {name: filter, in: query, schema: {type: string}}
        - $ref: "#/components/parameters/discard"
      x-body:
        type: object
        properties:
          enabled: {type: boolean}
          strategy: {type: string}
          initial-pick: {type: string}
          key: {type: string}
      x-answer: {$ref: "#/components/schemas/SharingSettings"}
    delete:
      operationId: resetSharing
      summary: Remove what was set at runtime
      parameters:
        - $ref: "#/components/parameters/discard"
        - {name: share, in: query, schema: {type: string}}
        - {name: filter, in: query, schema: {type: string}}
      x-answer: {$ref: "#/components/schemas/SharingSettings"}
components:
  schemas:
    SharingSettings:
      type: object
      required: [enabled, strategy, initial-pick, key, rule, overridden, strategies, initial-picks]
      properties:
        enabled: {type: boolean}
        strategy: {type: string}
        initial-pick: {type: string}
        key: {type: string}
        rule: {type: string}
        overridden: {type: boolean}
        strategies: {type: array, items: {type: string}}
        initial-picks: {type: array, items: {type: string}}
        warnings: {type: array, items: {type: string}}
