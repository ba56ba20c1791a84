paths:
  /api/v1/cluster/rebalance:
    get:
      operationId: getRebalance
      summary: How the clients are spread over the nodes, and how far the latest rebalance has come
      x-answer: {$ref: "#/components/schemas/Rebalance"}
    post:
      operationId: rebalanceClients
      summary: Disconnect the surplus clients of the fullest nodes at a set pace, but no workers
      x-body:
        type: object
        properties:
          rate: {type: string, description: "For all nodes together, such as 500/s; without it, 100/s or the rate of the running rebalance"}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Rebalance"}]
        type: object
        required: [outcome]
        properties:
          outcome:
            type: string
            enum: [started, running, even]
            description: Nothing is started while another rebalance runs, or if the spread is even.
    delete:
      operationId: cancelRebalance
      summary: Disconnect no further clients
      x-answer:
        allOf: [{$ref: "#/components/schemas/Rebalance"}]
        type: object
        required: [outcome]
        properties:
          outcome: {type: string, enum: [cancelled, not-running]}
components:
  schemas:
    Rebalance:
      type: object
      required: [state, rate, disconnected, left, missing, cancelled, even, nodes]
      properties:
        state:
          type: string
          enum: [disconnecting, waiting, idle]
          description: After the last disconnect, it waits up to 15 s for the clients to connect again.
        rate: {type: [string, "null"], description: Null if there has been no rebalance.}
        disconnected: {type: integer}
        left: {type: integer, description: Clients that are yet to be disconnected.}
        missing: {type: integer, description: "How many fewer clients its nodes have than before, up to the number disconnected."}
        cancelled: {type: boolean, description: "Whether it was ended early, by a request or a drain."}
        even: {type: boolean, description: Whether no node that takes part is more than 5% above their average.}
        nodes:
          type: array
          items:
            type: object
            required: [node, clients, before, disconnected, left, spared, left-out]
            properties:
              node: {type: string}
              clients: {type: [integer, "null"], description: Its connections now. Null if it does not reply.}
              before: {type: [integer, "null"], description: Null if it had no part in the latest rebalance.}
              disconnected: {type: integer}
              left: {type: integer}
              spared: {type: integer, description: The part of its surplus for which it had only workers.}
              left-out: {type: [string, "null"], description: "Why it cannot take part now, such as: is draining."}
    NodeRebalance:
      type: [object, "null"]
      description: The node's part in its latest rebalance. Null for a node of an older release.
      required: [pass, rate, before, disconnected, left, spared, cancelled, idle-millis]
      properties:
        pass: {type: integer, description: The number of that rebalance; 0 if the node has had none since its start.}
        rate: {type: [string, "null"]}
        before: {type: integer}
        disconnected: {type: integer}
        left: {type: integer}
        spared: {type: integer}
        cancelled: {type: boolean}
        idle-millis: {type: integer, description: "Since its latest disconnect, or else since the beginning."}
