paths:
  /api/v1/stream-options:
    get:
      operationId: listStreamOptions
      summary: Describe the options of streams, as a form needs them
      x-answer:
        type: object
        required: [options]
        properties:
          options: {type: array, items: {$ref: "#/components/schemas/StreamOptionField"}}
  /api/v1/streams:
    get:
      operationId: listStreams
      summary: List the streams
      parameters:
        - {$ref: "#/components/parameters/search"}
        - {name: limit, in: query, description: All items if absent, schema: {type: integer, minimum: 1, maximum: 1000}}
        - {$ref: "#/components/parameters/cursor"}
      x-answer:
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
      x-body:
        allOf: [{$ref: "#/components/schemas/StreamOptions"}]
        type: object
        properties:
          subscriptions: {type: array, items: {$ref: "#/components/schemas/DurableSubscriptionOptions"}}
      x-answer: {$ref: "#/components/schemas/Stream"}
  /api/v1/streams/{stream}:
    get:
      operationId: getStream
      summary: Show a stream
      x-answer: {$ref: "#/components/schemas/Stream"}
    patch:
      operationId: updateStream
      summary: Change the named options of a stream; its name, partitions and key are fixed
      description: >-
        Lower limits that remove messages need discard. With "dry-run": true in the body, the request is only checked, and the
        answer shows the stream as it is.
      parameters:
        - $ref: "#/components/parameters/discard"
      x-body: {$ref: "#/components/schemas/StreamOptions"}
      x-answer: {$ref: "#/components/schemas/Stream"}
    delete:
      operationId: deleteStream
      summary: Delete a stream and its messages
      parameters:
        - $ref: "#/components/parameters/discard"
      x-answer:
        type: object
        required: [deleted]
        properties:
          deleted: {type: string}
          dropped: {type: integer, description: The jobs that were unfinished}
  /api/v1/streams/{stream}/messages:
    get:
      operationId: readStream
      summary: Read stored messages
      parameters:
        - {name: partition, in: query, schema: {type: integer}}
        - {name: from, in: query, description: "earliest, latest, an offset, an age such as 1h, or a time (UTC if it has no zone)", schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer}}
      x-answer:
        type: object
        required: [messages]
        properties:
          from: {type: string, description: The position that was used; a time is in UTC.}
          messages: {type: array, items: {$ref: "#/components/schemas/StreamMessage"}}
  /api/v1/streams/{stream}/search:
    get:
      operationId: searchStream
      summary: Find stored messages in all partitions, in order of time
      description: >-
        A request ends at `limit` matches, at `max-scanned` messages or after about two seconds. Repeat it with the same
        parameters and `cursor` until `next-cursor` is null.
      parameters:
        - {name: key, in: query, description: The key; only its partition is scanned, schema: {type: string}}
        - {name: topic, in: query, description: A topic filter, schema: {type: string}}
        - {name: publisher, in: query, description: A client identifier, schema: {type: string}}
        - {name: from, in: query, description: "An age such as 1h, or a time (UTC if it has no zone)", schema: {type: string}}
        - {name: to, in: query, description: The same; exclusive, schema: {type: string}}
        - {name: order, in: query, description: Which come first, schema: {type: string, enum: [oldest, newest], default: oldest}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: max-scanned, in: query, schema: {type: integer, minimum: 1, maximum: 1000000, default: 100000}}
        - {$ref: "#/components/parameters/cursor"}
      x-answer: {$ref: "#/components/schemas/StreamSearch"}
  /api/v1/streams/{stream}/subscriptions:
    get:
      operationId: listSubscriptions
      summary: List the stream's durable groups
      parameters:
        - {$ref: "#/components/parameters/search"}
        - {name: limit, in: query, description: All items if absent, schema: {type: integer, minimum: 1, maximum: 1000}}
        - {$ref: "#/components/parameters/cursor"}
      x-answer:
        type: object
        required: [subscriptions, total, next-cursor]
        properties:
          total: {type: integer}
          next-cursor: {type: [string, "null"]}
          subscriptions: {type: array, items: {$ref: "#/components/schemas/DurableSubscription"}}
    post:
      operationId: createSubscription
      summary: Create a durable group from at least a share and a filter
      x-body: {$ref: "#/components/schemas/DurableSubscriptionOptions"}
      x-answer: {$ref: "#/components/schemas/DurableSubscription"}
  /api/v1/streams/{stream}/subscriptions/{share}:
    get:
      operationId: getSubscription
      summary: Show a durable group
      parameters:
        - {name: filter, in: query, schema: {type: string}}
      x-answer: {$ref: "#/components/schemas/DurableSubscription"}
    delete:
      operationId: deleteSubscription
      summary: Delete a durable group
      parameters:
        - {name: filter, in: query, schema: {type: string}}
        - $ref: "#/components/parameters/discard"
      x-answer:
        type: object
        required: [deleted]
        properties:
          deleted: {type: string}
          dropped: {type: integer, description: The jobs that were unfinished}
components:
  schemas:
    # StreamOption declares the properties of these four.
    Retention:
      type: object
    Deduplicate:
      description: Absent while it is off. A request removes it with null, or with the id none.
      type: [object, "null"]
    Sequence:
      description: Absent while it is off. A request removes it with null, or with the number none.
      type: [object, "null"]
    StreamOptions:
      type: object
    StreamOptionField:
      type: object
      required: [key, section, label, help, type, default, allowed, fixed, required]
      properties:
        key: {type: string, description: "With a dot after its section, as a request may give it."}
        section: {type: string}
        label: {type: string}
        help: {type: string}
        type: {type: string, enum: [text, filters, integer, duration, size, flag, choice, key, source]}
        default: {type: string}
        allowed: {type: string}
        choices: {type: array, items: {type: string}}
        fixed: {type: boolean, description: Only a new stream can be given it.}
        required: {type: boolean}
        needs: {type: string, description: The option without which it has no effect.}
    Stream:
      allOf: [{$ref: "#/components/schemas/StreamOptions"}]
      type: object
      required: [messages, bytes, offsets, subscriptions]
      properties:
        messages: {type: integer}
        bytes: {type: integer}
        offsets: {type: array, items: {$ref: "#/components/schemas/PartitionOffsets"}}
        losses: {type: array, items: {$ref: "#/components/schemas/ForecastLoss"}, description: Only in the answer to an update.}
        warnings: {type: array, items: {type: string}}
        slots-in-use: {type: integer, description: "The slots that hold some of it now. Only in a cluster, as is moves."}
        moves: {type: array, items: {$ref: "#/components/schemas/PartitionMove"}}
        gate:
          description: Only with deduplicate or sequence. The figures of the metrics rotamq_stream_gate_*, with dashes in their names.
          type: object
          additionalProperties: {type: integer}
        problems: {type: array, items: {$ref: "#/components/schemas/GroupProblem"}}
        declared-in-file: {type: boolean, description: Then it cannot be updated or deleted here.}
        retiring: {type: boolean, description: "Only if it stores nothing more, and ends once its groups have left it."}
        reserved-for: {type: string, description: The changing group whose later jobs it collects.}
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
        messages: {type: integer, description: Without the purged ones.}
        bytes: {type: integer, description: With the purged ones until retention reaches them.}
        leader: {type: string, description: The node that leads the partition. Only in a cluster.}
        slot: {type: integer, description: Only in a cluster.}
    PartitionMove:
      type: object
      required: [partition, from, to, step, messages-left]
      properties:
        partition: {type: integer}
        from: {type: integer}
        to: {type: integer}
        step: {type: string, enum: [copying, deleting], description: A partition is served by its new slot while its old copy is deleted.}
        messages-left: {type: integer}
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
        payload-format: {type: string, enum: [text, bytes]}
        content-type: {type: string}
        response-topic: {type: string}
        correlation-data-base64: {type: string}
        user-properties: {type: array, items: {$ref: "#/components/schemas/UserProperty"}}
        payload: {type: string}
        payload-base64: {type: string}
        rejected:
          description: Only for a message that a stream's sequence has rejected, or the notice of a gap.
          type: object
          required: [reason, key]
          properties:
            reason: {type: string, description: "late, conflict, unreadable or gap"}
            key: {type: string, description: "The key of the original, which names its device."}
    DurableSubscriptionOptions:
      allOf: [{$ref: "#/components/schemas/RetryOptions"}, {$ref: "#/components/schemas/DurableOptions"}]
      type: object
      properties:
        share: {type: string}
        filter: {type: string}
        type: {type: string, enum: [exclusive, shared, failover, key_shared]}
        start: {type: string}
        paused: {type: boolean}
    DurableSubscription:
      allOf: [{$ref: "#/components/schemas/DurableSubscriptionOptions"}]
      type: object
      required: [paused, consumers, lag, in-flight, oldest-unacknowledged-seconds, blocked-keys, counts, cursors]
      properties:
        paused: {type: boolean}
        former-streams: {type: array, items: {type: string}, description: "Those that it has left by a change, if there are any."}
        later-streams:
          description: While it is changing, those that it will read next, in their order.
          type: array
          items: {type: object, properties: {name: {type: string}, filter: {type: string}}}
        consumers: {type: array, items: {type: string}}
        lag: {type: integer}
        in-flight: {type: integer}
        oldest-unacknowledged-seconds: {type: number}
        blocked-keys: {type: integer}
        dead-letters: {type: integer, description: Those that await a decision.}
        dead-letters-complete: {type: boolean, description: False while a partition with dead letters is unreachable or still being scanned.}
        declared-in-file: {type: boolean, description: Then it cannot be updated or deleted here.}
        counts: {$ref: "#/components/schemas/Counts"}
        warnings: {type: array, items: {type: string}, description: "Only in the answer to a creation, a change or a seek."}
        to: {type: string, description: Only in the answer to a seek. The position that was used; a time is in UTC.}
        moved: {$ref: "#/components/schemas/Moved"}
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
    StreamSearch:
      type: object
      required: [from, to, messages, scanned, remaining, next-cursor]
      properties:
        from: {type: string, description: A time is in UTC.}
        to: {type: string}
        messages: {type: array, items: {$ref: "#/components/schemas/StreamMessage"}}
        scanned: {type: integer, description: Messages that this request looked at.}
        remaining: {type: integer, description: Messages that are still to be scanned.}
        next-cursor: {type: [string, "null"]}
    DeadLetter:
      type: object
      required: [id, time, reason, detail, attempts, consumer, topic, publisher, user-properties]
      properties:
        id: {type: string}
        time: {type: string, description: When it was given up.}
        reason: {type: string, description: "disconnected, ack_timeout, rejected or skipped"}
        detail: {type: string, description: The error of the last attempt; empty if the worker gave none.}
        error: {type: string, description: "What letters are grouped by: the detail, or else the reason, with # for the words that have a digit."}
        job-id: {type: [string, "null"], description: "Null for a plain group, a bridge, and letters of earlier releases."}
        job-time: {type: [string, "null"], description: When the job was first stored.}
        history: {$ref: "#/components/schemas/FailedAttempts"}
        attempts: {type: integer}
        consumer: {type: string, description: The client of the last attempt.}
        cut-from-bytes: {type: integer, description: "The size of the whole payload, if max-payload has cut it."}
        topic: {type: string, description: "Of the original, as are the publisher, properties and payload."}
        publisher: {type: string}
        key: {type: string, description: Only if the group was durable.}
        origin:
          description: Where the original is stored. Only if the group was durable.
          type: object
          required: [stream, partition, offset]
          properties:
            stream: {type: string}
            partition: {type: integer}
            offset: {type: integer}
        payload-format: {type: string, enum: [text, bytes]}
        content-type: {type: string}
        response-topic: {type: string}
        correlation-data-base64: {type: string}
        user-properties: {type: array, items: {$ref: "#/components/schemas/UserProperty"}}
        payload: {type: string}
        payload-base64: {type: string}
    FailedAttempts:
      description: The first and the last four failed attempts of a job.
      type: array
      items:
        type: object
        required: [attempt, time, worker, reason, error]
        properties:
          attempt: {type: integer}
          time: {type: string}
          worker: {type: string}
          reason: {type: string}
          error: {type: string}
    DeadLetterErrors:
      type: object
      required: [items, other, total, complete]
      properties:
        items:
          description: The most frequent first.
          type: array
          items:
            type: object
            required: [error, example, count, first, last]
            properties:
              error: {type: string}
              example: {type: string, description: The full error of the latest letter.}
              count: {type: integer}
              first: {type: string}
              last: {type: string}
        other: {type: integer, description: The letters that no item counts.}
        total: {type: integer}
        complete: {type: boolean, description: False if the time ran out before all letters were read.}
    DeadLetterPage:
      type: object
      required: [items, total, next-cursor]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}
        total: {type: integer}
        next-cursor: {type: [string, "null"]}
        stream: {type: [string, "null"], description: Where new dead letters are kept.}
    DeadLetterSelection:
      description: Either ids, or all with an optional limit and error.
      type: object
      properties:
        ids: {type: array, items: {type: string}, minItems: 1, maxItems: 1000}
        all: {type: boolean}
        limit: {type: integer, minimum: 1, maximum: 10000, default: 10000}
        error: {type: string, description: Only the letters with this error. Then remaining counts only those.}
    DeadLettersDecided:
      type: object
      required: [remaining, unknown]
      properties:
        redriven: {type: integer}
        discarded: {type: integer}
        remaining: {type: integer, description: The group's dead letters that still await a decision.}
        unknown: {type: array, items: {type: string}, description: The given ids that awaited no decision.}
    MakeDurable:
      description: Options in place of the plain group's. Partitions, key and retention are for a new stream.
      allOf: [{$ref: "#/components/schemas/DurableSubscriptionOptions"}]
      type: object
      properties:
        stream: {type: string}
        partitions: {type: integer}
        key: {type: string}
        retention: {$ref: "#/components/schemas/Retention"}
        deduplicate: {$ref: "#/components/schemas/Deduplicate"}
        sequence: {$ref: "#/components/schemas/Sequence"}
        dry-run: {type: boolean}
    MadeDurable:
      type: object
      required: [stream, subscription, stream-created, dry-run, warnings]
      properties:
        stream: {$ref: "#/components/schemas/StreamOptions"}
        subscription: {$ref: "#/components/schemas/DurableSubscriptionOptions"}
        stream-created: {type: boolean}
        dry-run: {type: boolean}
        retries: {type: string, description: "How long a failing job is retried, in words"}
        moving:
          type: string
          description: How far the backlog has moved. Repeat the request until this is absent.
        warnings: {type: array, items: {type: string}}
