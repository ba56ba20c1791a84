paths:
  /api/v1/explain:
    get:
      summary: Predict the deliveries of a publish
      description: Publishes nothing, takes no credit and moves no cursor.
      operationId: explain
      parameters:
        - {name: topic, in: query, required: true, schema: {type: string}}
        - {name: client, in: query, description: The subscriber. Without it all matching groups are listed., schema: {type: string}}
        - {name: publisher, in: query, description: The publisher's client identifier., schema: {type: string}}
        - {name: qos, in: query, description: By default the highest allowed., schema: {type: integer, minimum: 0, maximum: 2}}
        - {name: retain, in: query, schema: {type: boolean, default: false}}
        - {name: size, in: query, description: Bytes of payload., schema: {type: integer, minimum: 0, maximum: 16777216, default: 0}}
        - {name: property, in: query, description: A user property as NAME=VALUE., schema: {type: string}}
      responses:
        "200":
          description: The prediction
          content: {application/json: {schema: {$ref: "#/components/schemas/Explanation"}}}
components:
  schemas:
    Explanation:
      type: object
      required: [topic, qos, connected, ingress, text, deliveries, groups, more-groups, excluded, unreachable]
      properties:
        topic: {type: string}
        qos: {type: integer}
        client: {type: string}
        node: {type: string, description: The node of the client's session.}
        connected: {type: boolean}
        delay: {type: integer, description: "Seconds, for $delayed/SECONDS/TOPIC. The other fields then describe TOPIC."}
        ingress: {type: string, description: The node at which the publish is taken to arrive.}
        text: {type: string}
        deliveries: {type: array, description: Copies by non-shared subscriptions., items: {$ref: "#/components/schemas/ExpectedDelivery"}}
        groups: {type: array, items: {$ref: "#/components/schemas/GroupExplanation"}}
        subscribers:
          type: array
          description: Without `client`, up to 50 of the clients that have a matching non-shared subscription.
          items: {type: object, required: [client, node], properties: {client: {type: string}, node: {type: string}}}
        more-subscribers: {type: integer, description: Such clients that are not listed.}
        stored:
          type: object
          description: The first of `streams`.
          required: [stream, partition, key]
          properties: {stream: {type: string}, partition: {type: integer}, key: {type: string}}
        streams:
          type: array
          description: Where each stream that captures the topic would store the message.
          items:
            type: object
            required: [stream, partition, key]
            properties: {stream: {type: string}, partition: {type: integer}, key: {type: string}}
        more-groups: {type: integer, description: Matching groups that are not listed.}
        excluded:
          type: array
          items:
            type: object
            required: [reason, text]
            properties:
              reason: {type: string, description: "no_local, no_session or a drop reason."}
              filter: {type: string}
              text: {type: string}
        unreachable: {$ref: "#/components/schemas/Unreachable"}
    ExpectedDelivery:
      type: object
      required: [qos, identifiers, subscriptions, retain, queued, text]
      properties:
        qos: {type: integer}
        identifiers: {type: array, description: "As on the wire, repeats included.", items: {type: integer}}
        subscriptions: {type: array, items: {$ref: "#/components/schemas/MatchedSubscription"}}
        retain: {type: boolean}
        queued: {type: boolean, description: It would wait in the session first.}
        text: {type: string}
    MatchedSubscription:
      type: object
      required: [generation]
      properties:
        filter: {type: string, description: Absent if the subscription has since been replaced or removed.}
        identifier: {type: integer}
        generation: {type: integer, format: int64}
        qos: {type: integer}
    GroupExplanation:
      type: object
      required: [group, strategy, outcome, backlog, members, candidates, text]
      properties:
        group: {type: string}
        strategy: {type: string, description: Or the type of a durable group.}
        affinity: {type: string, enum: [hash, none], description: "Of a durable key_shared group. Under none, any free worker gets the message."}
        strategy-origin: {type: [string, "null"], description: "Why a plain group has it: a worker's choice, a rule or the default."}
        outcome: {type: string, enum: [chosen, random, waits, dropped]}
        chosen: {type: string, description: The worker that would get the message or be waited for.}
        reason: {type: string}
        backlog: {type: integer, format: int64}
        key: {type: string}
        stream: {type: string}
        partition: {type: integer}
        members: {type: integer}
        candidates:
          type: array
          maxItems: 50
          items:
            type: object
            required: [client, node, status, text]
            properties:
              client: {type: string}
              node: {type: string}
              status: {type: string, enum: [chosen, eligible, passed_over]}
              reason: {type: string}
              text: {type: string}
        delivery: {$ref: "#/components/schemas/ExpectedDelivery"}
        text: {type: string}
