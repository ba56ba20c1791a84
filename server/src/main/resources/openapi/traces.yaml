paths:
  /api/v1/traces:
    get:
      summary: List the traces, newest first
      operationId: listTraces
      responses:
        "200":
          description: Running and ended traces
          content:
            application/json:
              schema:
                type: object
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Trace"}}
                  unreachable: {$ref: "#/components/schemas/Unreachable"}
    post:
      summary: Start a trace on all nodes
      description: Name at least one of client, filter and group; an event must match all that are named.
      operationId: startTrace
      x-body:
        type: object
        properties:
          client: {type: string}
          filter: {type: string}
          group: {type: string, description: A share name or $share/NAME/FILTER.}
          seconds: {type: integer, minimum: 1, maximum: 3600, default: 60}
          max-events: {type: integer, description: Per node., minimum: 1, maximum: 50000, default: 1000}
          payloads: {type: boolean, default: false}
      responses:
        "200":
          description: The new trace
          content: {application/json: {schema: {$ref: "#/components/schemas/Trace"}}}
  /api/v1/traces/{id}:
    get:
      summary: Read the events of a trace
      description: Poll with next-cursor until state is ended and more is false. A trace with payloads needs the admin role.
      operationId: readTrace
      parameters:
        - {$ref: "#/components/parameters/cursor"}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 500}}
      responses:
        "200":
          description: The trace with events, next-cursor and more
          content: {application/json: {schema: {$ref: "#/components/schemas/Trace"}}}
    delete:
      summary: Stop a trace and discard its events
      operationId: deleteTrace
      responses:
        "200":
          description: The deleted trace
          content: {application/json: {schema: {$ref: "#/components/schemas/Trace"}}}
  /api/v1/traces/{id}/stop:
    post:
      summary: Stop a trace and keep its events
      operationId: stopTrace
      responses:
        "200":
          description: The stopped trace
          content: {application/json: {schema: {$ref: "#/components/schemas/Trace"}}}
components:
  schemas:
    Trace:
      type: object
      required: [id, started, seconds, max-events, payloads, state, recorded, unreachable]
      properties:
        id: {type: string}
        started: {type: integer, format: int64, description: Milliseconds since 1970.}
        client: {type: string}
        filter: {type: string}
        group: {type: string}
        seconds: {type: integer}
        max-events: {type: integer}
        payloads: {type: boolean}
        state: {type: string, enum: [running, ended]}
        ended-by: {type: string, enum: [events, bytes, time, stopped]}
        recorded: {type: integer}
        unreachable: {$ref: "#/components/schemas/Unreachable"}
        events: {type: array, items: {$ref: "#/components/schemas/TraceEvent"}}
        next-cursor: {type: string}
        more: {type: boolean}
    TraceEvent:
      type: object
      required: [time, node, sequence, type, text]
      properties:
        time: {type: integer, format: int64, description: Milliseconds since 1970 by the node's clock.}
        node: {type: string}
        sequence: {type: integer, description: Position among the node's events.}
        type: {type: string, enum: [connect, publish, match, exclude, queue, choose, forward, receive, send, ack, return, drop, refuse, disconnect,
                                    dead_letter, delay, release, cancel, gate, bridge]}
        text: {type: string}
        message: {type: string, description: The same for all copies; STREAM/PARTITION/OFFSET for a message in a stream.}
        job: {type: string, description: "The id of a durable group's job, which a redrive does not change."}
        topic: {type: string}
        publisher: {type: string}
        client: {type: string}
        group: {type: string}
        groups: {type: array, description: The first ten groups that a publish matches., items: {type: string}}
        plain: {type: boolean, description: The publish matches non-shared subscriptions.}
        captured: {type: boolean, description: The publish matches a stream.}
        stream: {type: string}
        peer: {type: string}
        strategy: {type: string}
        passed-over:
          type: array
          description: The first ten.
          items: {type: object, properties: {client: {type: string}, reason: {type: string}}}
        subscriptions: {type: array, description: The first twenty., items: {$ref: "#/components/schemas/MatchedSubscription"}}
        identifiers: {type: array, items: {type: integer}}
        qos: {type: integer}
        packet: {type: string, enum: [PUBACK, PUBREC, PUBCOMP, PUBLISH], description: PUBLISH for an explicit settlement.}
        age: {type: integer, description: Milliseconds from the delivery to its settlement.}
        packet-id: {type: integer}
        dup: {type: boolean}
        publisher-dup: {type: boolean, description: The publisher had sent the message with DUP.}
        retain: {type: boolean}
        attempt: {type: integer}
        copy: {type: string, enum: [overlap, retransmission, redispatch]}
        reason: {type: string}
        operation: {type: string, enum: [connect, subscribe, connection, out, in]}
        detail: {type: string}
        count: {type: integer, description: "Groups matched, workers passed over, messages dropped or deliveries unacknowledged."}
        bytes: {type: integer, description: Size of the whole payload.}
        payload: {type: string}
        payload-base64: {type: string, description: For a payload that is not UTF-8.}
