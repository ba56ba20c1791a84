paths:
  /api/v1/groups:
    post:
      operationId: createGroup
      summary: Create a durable group, and its stream unless one fits
      description: >-
        Omitted options have their x-pool-default. A plain group of that name is converted, and keeps its backlog, its order and the
        options that it was given. A group that is durable already must have the options that the request names.
      x-body: {$ref: "#/components/schemas/NewGroup"}
      x-answer: {$ref: "#/components/schemas/CreatedGroup"}
  /api/v1/group:
    delete:
      operationId: deleteGroup
      summary: Delete a group
      description: >-
        Its dead letters stay. A stream with until-acknowledged goes with its last group. A plain group must have no connected worker;
        the subscriptions of its offline workers end.
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
        - $ref: "#/components/parameters/discard"
      x-answer: {$ref: "#/components/schemas/DeletedGroup"}
components:
  schemas:
    NewGroup:
      allOf: [{$ref: "#/components/schemas/GroupSettings"}]
      type: object
      description: The type is key_shared if a key or a stream with a key is given, and otherwise shared.
      required: [share, filter]
      properties:
        share: {type: string}
        filter: {type: string}
        stream: {type: string, description: "The stream to read, or the name of a new one"}
        partitions: {type: integer, description: Of a new stream}
        deduplicate: {$ref: "#/components/schemas/Deduplicate"}
        sequence: {$ref: "#/components/schemas/Sequence"}
        start: {type: string, description: "By default latest, but earliest for the first group of a stream with until-acknowledged"}
    CreatedGroup:
      type: object
      required: [created, subscription, stream-created, stream, command, warnings]
      properties:
        created: {type: boolean, description: False if it was durable already}
        subscription: {$ref: "#/components/schemas/DurableSubscriptionOptions"}
        stream-created: {type: boolean}
        stream: {$ref: "#/components/schemas/StreamOptions"}
        moving: {type: string, description: "Present while the backlog of a plain group moves into the stream; repeat the request to wait"}
        retries: {type: string, description: "How long a failing job is retried, in words"}
        command: {type: string, description: Starts a worker}
        warnings: {type: array, items: {type: string}}
    DeletedGroup:
      type: object
      required: [deleted, deleted-stream, warnings]
      properties:
        deleted: {type: string}
        deleted-stream: {type: [string, "null"]}
        dropped: {type: integer, description: The jobs that were unfinished}
        warnings: {type: array, items: {type: string}}
