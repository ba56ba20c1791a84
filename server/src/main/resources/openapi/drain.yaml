paths:
  /api/v1/cluster/nodes/{node}/drain:
    post:
      operationId: drainNode
      summary: Make a node unready, move its leadership and disconnect its clients at a set pace; /api/v1/cluster shows the progress
      x-body:
        type: object
        properties:
          rate: {type: string, description: "Such as 500/s; without it, 100/s or the rate of the running drain"}
          delay: {type: string, description: "The time in which load balancers notice, and the node still accepts clients; without it, 10s"}
          job-timeout: {type: string, description: "How long a worker may take to finish its jobs; without it, 20s or that of the running drain"}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Drain"}]
        type: object
        required: [node]
        properties:
          node: {type: string}
    delete:
      operationId: cancelDrain
      summary: Let a node accept clients again
      x-answer:
        allOf: [{$ref: "#/components/schemas/Drain"}]
        type: object
        required: [node, cancelled]
        properties:
          node: {type: string}
          cancelled: {type: boolean, description: False if the node was not draining.}
components:
  schemas:
    Drain:
      type: [object, "null"]
      description: Null for a node of an older release.
      required: [draining, rate, clients, finishing, disconnected]
      properties:
        draining: {type: boolean, description: It stays true when no clients are left.}
        rate: {type: [string, "null"]}
        clients: {type: integer, description: Those that the drain has yet to disconnect.}
        finishing: {type: integer, description: The workers among them that are finishing their jobs.}
        disconnected: {type: integer}
        restart:
          type: [object, "null"]
          description: Whether the node may be restarted. Null for a node of an older release.
          required: [drained, safe, accepting, leads, obstacles, warnings]
          properties:
            drained: {type: boolean, description: "It refuses clients, has none, leads nothing, and has checked the other nodes."}
            safe: {type: boolean, description: "It is drained, and there is no obstacle."}
            accepting: {type: boolean, description: "It takes new clients, as it does during the delay."}
            leads: {type: array, items: {type: string}, description: "The slots, and etcd, that it has yet to hand over."}
            obstacles: {type: array, items: {type: string}, description: The majorities that a restart would cost now.}
            warnings: {type: array, items: {type: string}, description: "What every restart costs in this cluster, as with one replica."}
