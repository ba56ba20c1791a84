paths:
  /api/v1/streams:
    get:
      operationId: listStreams
      summary: List the streams
      parameters:
        - {$ref: "#/components/parameters/search"}
        - {name: limit, in: query, description: All items if absent, schema: {type: integer, minimum: 1, maximum: 1000}}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [streams, total, next-cursor]
                properties:
                  total: {type: integer}
                  next-cursor: {type: [string, "null"]}
                  streams: {type: array, items: {$ref: "#/components/schemas/Stream"}}
                  unreachable: {$ref: "#/components/schemas/Unreachable"}
    post:
      operationId: createStream
      summary: Create a stream from at least a name and topics
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf: [{$ref: "#/components/schemas/StreamOptions"}]
              type: object
              properties:
                subscriptions: {type: array, items: {$ref: "#/components/schemas/DurableSubscriptionOptions"}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Stream"}
  /api/v1/streams/{stream}:
    get:
      operationId: getStream
      summary: Show a stream
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Stream"}
    patch:
      operationId: updateStream
      summary: Change a stream's topics or retention
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/StreamOptions"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Stream"}
    delete:
      operationId: deleteStream
      summary: Delete a stream and its messages
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [deleted]
                properties:
                  deleted: {type: string}
  /api/v1/streams/{stream}/messages:
    get:
      operationId: readStream
      summary: Read stored messages
      parameters:
        - {name: partition, in: query, schema: {type: integer}}
        - {name: from, in: query, description: "earliest, latest, an offset, an age such as 1h, or a time (UTC if it has no zone)", schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [messages]
                properties:
                  from: {type: string, description: The position that was used; a time is in UTC.}
                  messages: {type: array, items: {$ref: "#/components/schemas/StreamMessage"}}
  /api/v1/streams/{stream}/subscriptions:
    get:
      operationId: listSubscriptions
      summary: List the durable subscriptions
      parameters:
        - {$ref: "#/components/parameters/search"}
        - {name: limit, in: query, description: All items if absent, schema: {type: integer, minimum: 1, maximum: 1000}}
        - {$ref: "#/components/parameters/cursor"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [subscriptions, total, next-cursor]
                properties:
                  total: {type: integer}
                  next-cursor: {type: [string, "null"]}
                  subscriptions: {type: array, items: {$ref: "#/components/schemas/DurableSubscription"}}
    post:
      operationId: createSubscription
      summary: Create a durable subscription from at least a share and a filter
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DurableSubscriptionOptions"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DurableSubscription"}
  /api/v1/streams/{stream}/subscriptions/{share}:
    get:
      operationId: getSubscription
      summary: Show a durable subscription
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DurableSubscription"}
    patch:
      operationId: updateSubscription
      summary: Change a durable subscription
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DurableSubscriptionOptions"}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DurableSubscription"}
    delete:
      operationId: deleteSubscription
      summary: Delete a durable subscription
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [deleted]
                properties:
                  deleted: {type: string}
  /api/v1/streams/{stream}/subscriptions/{share}/pause:
    post:
      operationId: pause
      summary: Pause deliveries
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DurableSubscription"}
  /api/v1/streams/{stream}/subscriptions/{share}/resume:
    post:
      operationId: resume
      summary: Resume deliveries
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DurableSubscription"}
  /api/v1/streams/{stream}/subscriptions/{share}/seek:
    post:
      operationId: seek
      summary: Move the cursor
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                to: {type: string, description: "earliest, latest, an offset, an age such as 1h, or a past time (UTC if it has no zone)"}
                partition: {type: integer}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DurableSubscription"}
  /api/v1/streams/{stream}/subscriptions/{share}/redrive:
    post:
      operationId: redrive
      summary: Deliver dead letters again
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                limit: {type: integer}
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [sent, examined, remaining]
                properties:
                  sent: {type: integer}
                  examined: {type: integer}
                  remaining: {type: integer}
components:
  schemas:
    Retention:
      type: object
      properties:
        max-age: {type: string}
        max-bytes: {type: string}
        max-messages: {type: integer}
        until-acknowledged: {type: boolean}
    StreamOptions:
      type: object
      properties:
        name: {type: string}
        topics: {type: array, items: {type: string}}
        partitions: {type: integer}
        key: {type: string}
        retention: {$ref: "#/components/schemas/Retention"}
        client-subscriptions: {type: boolean}
    Stream:
      allOf: [{$ref: "#/components/schemas/StreamOptions"}]
      type: object
      required: [messages, bytes, offsets, subscriptions]
      properties:
        messages: {type: integer}
        bytes: {type: integer}
        offsets: {type: array, items: {$ref: "#/components/schemas/PartitionOffsets"}}
        unavailable-partitions:
          description: Partitions without a reachable leader, which no other field covers.
          type: array
          items: {type: integer}
        unreachable:
          description: Nodes that did not reply.
          type: array
          items: {type: string}
        subscriptions: {type: array, items: {$ref: "#/components/schemas/DurableSubscription"}}
    PartitionOffsets:
      type: object
      required: [partition, start, end, bytes]
      properties:
        partition: {type: integer}
        start: {type: integer}
        end: {type: integer}
        bytes: {type: integer}
        leader: {type: string, description: The node that leads the partition. Only in a cluster.}
    StreamMessage:
      type: object
      required: [partition, offset, time, topic, key, publisher, qos, user-properties]
      properties:
        partition: {type: integer}
        offset: {type: integer}
        time: {type: string}
        topic: {type: string}
        key: {type: string}
        publisher: {type: string}
        qos: {type: integer}
        user-properties: {type: array, items: {$ref: "#/components/schemas/UserProperty"}}
        payload: {type: string}
        payload-base64: {type: string}
    DurableSubscriptionOptions:
      allOf: [{$ref: "#/components/schemas/RetryOptions"}]
      type: object
      properties:
        share: {type: string}
        filter: {type: string}
        type: {type: string, enum: [exclusive, shared, failover, key_shared]}
        start: {type: string}
        retry-delay: {type: string}
        on-reject: {type: string}
        unmatched-keys: {type: string}
    DurableSubscription:
      allOf: [{$ref: "#/components/schemas/DurableSubscriptionOptions"}]
      type: object
      required: [paused, consumers, lag, in-flight, oldest-unacknowledged-seconds, blocked-keys, counts, cursors]
      properties:
        paused: {type: boolean}
        consumers: {type: array, items: {type: string}}
        lag: {type: integer}
        in-flight: {type: integer}
        oldest-unacknowledged-seconds: {type: number}
        blocked-keys: {type: integer}
        counts: {$ref: "#/components/schemas/Counts"}
        to: {type: string, description: Only in the answer to a seek. The position that was used; a time is in UTC.}
        cursors: {type: array, items: {$ref: "#/components/schemas/PartitionCursor"}}
    PartitionCursor:
      type: object
      required: [partition, position, lag, in-flight, oldest-unacknowledged-seconds, blocked]
      properties:
        partition: {type: integer}
        position: {type: integer}
        lag: {type: integer}
        in-flight: {type: integer}
        oldest-unacknowledged-seconds: {type: number}
        active-consumer: {type: string}
        blocked: {type: array, items: {$ref: "#/components/schemas/BlockedKey"}}
    BlockedKey:
      type: object
      required: [key, offset, queued, reason]
      properties:
        key: {type: string}
        offset: {type: integer}
        queued: {type: integer}
        reason: {type: string}
