paths:
  /api/v1/doctor:
    get:
      operationId: runChecks
      summary: Check the machines of all nodes, their clocks, versions and replicas
      x-answer:
        type: object
        required: [findings]
        properties:
          findings:
            type: array
            items:
              type: object
              required: [level, check, node, text, fix]
              properties:
                level: {type: string, enum: [ok, warning, error]}
                check: {type: string}
                node: {type: [string, "null"], description: Null for the whole cluster}
                text: {type: string}
                fix: {type: [string, "null"], description: Null if the level is ok}
