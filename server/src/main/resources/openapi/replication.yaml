paths:
  /api/v1/cluster/nodes/{node}:
    delete:
      operationId: removeNode
      summary: Start moving a node's replicas to the other nodes, and remove its etcd member; /api/v1/cluster shows the progress
      parameters:
        - name: force
          in: query
          description: Accept fewer replicas than configured, or the loss of a dead node's only copies
          schema: {type: boolean}
        - name: old-disk
          in: query
          description: Keep the node, and give up the slots that only its replaced disk held
          schema: {type: boolean}
      x-answer:
        type: object
        required: [node]
        properties:
          node: {type: string}
