paths:
  /api/v1/groups:
    get:
      operationId: listGroups
      summary: List the plain and durable groups
      parameters:
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
        - {name: sort, in: query, schema: {type: string, enum: [name, backlog]}}
        - {name: problems, in: query, description: Only the groups that need attention, schema: {type: boolean}}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Page"}]
        type: object
        required: [items]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/GroupSummary"}}
          problems: {type: array, description: Rules for mistyped groups, items: {$ref: "#/components/schemas/GroupProblem"}}
  /api/v1/group:
    get:
      operationId: getGroup
      summary: Show a group and a page of its members
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
        - $ref: "#/components/parameters/search"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      x-answer: {$ref: "#/components/schemas/GroupDetails"}
    patch:
      operationId: updateGroup
      summary: Change the named options of a group, and no others
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-body: {$ref: "#/components/schemas/GroupSettings"}
      x-answer: {$ref: "#/components/schemas/GroupDetails"}
  /api/v1/group/pause:
    post:
      operationId: pauseGroup
      summary: Stop a group's deliveries
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-answer: {$ref: "#/components/schemas/GroupDetails"}
  /api/v1/group/resume:
    post:
      operationId: resumeGroup
      summary: Let a paused group deliver again
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-answer: {$ref: "#/components/schemas/GroupDetails"}
  /api/v1/group/seek:
    post:
      operationId: seekGroup
      summary: Move a group; a plain one only to latest, which drops its backlog
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-body: {$ref: "#/components/schemas/GroupSeek"}
      x-answer: {$ref: "#/components/schemas/GroupDetails"}
  /api/v1/group/make-durable:
    post:
      operationId: makeGroupDurable
      summary: Serve a plain group from a stream
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/MakeDurable"}}}
      x-answer: {$ref: "#/components/schemas/MadeDurable"}
  /api/v1/group/dead-letters:
    get:
      operationId: listGroupDeadLetters
      summary: List the dead letters that await a decision
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      x-answer: {$ref: "#/components/schemas/DeadLetterPage"}
  /api/v1/group/dead-letters/redrive:
    post:
      operationId: redriveGroupDeadLetters
      summary: Send dead letters back to the group
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-body: {$ref: "#/components/schemas/DeadLetterSelection"}
      x-answer: {$ref: "#/components/schemas/DeadLettersDecided"}
  /api/v1/group/dead-letters/discard:
    post:
      operationId: discardGroupDeadLetters
      summary: Give dead letters up
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-body: {$ref: "#/components/schemas/DeadLetterSelection"}
      x-answer: {$ref: "#/components/schemas/DeadLettersDecided"}
  /api/v1/group/dead-letters/store:
    post:
      operationId: storeGroupDeadLetters
      summary: Keep the group's dead letters in a stream, and give it a dead-letter topic if it has none
      description: A plain group whose rules do not set on-reject gets dead_letter.
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-answer: {$ref: "#/components/schemas/GroupDetails"}
  /api/v1/group/backlog:
    delete:
      operationId: purgeBacklog
      summary: Drop a plain group's backlog on all nodes
      parameters:
        - $ref: "#/components/parameters/group-share"
        - $ref: "#/components/parameters/group-filter"
      x-answer:
        type: object
        required: [purged, unreachable]
        properties:
          purged: {type: integer}
          unreachable: {$ref: "#/components/schemas/Unreachable"}
components:
  parameters:
    group-share: {name: share, in: query, required: true, schema: {type: string}}
    group-filter: {name: filter, in: query, description: Needed only if several groups have the share name, schema: {type: string}}
  schemas:
    DeliveryCounts:
      type: object
      required: [delivered, acknowledged, refused, redispatched]
      properties:
        delivered: {type: integer}
        acknowledged: {type: integer}
        refused: {type: integer}
        redispatched: {type: integer}
    GroupBacklog:
      type: object
      required: [messages, bytes, lines, longest-line, keys-in-flight, publishers-slowed, dropping-oldest, retrying]
      properties:
        messages: {type: integer, description: "The backlog; if durable all unfinished jobs, the running ones too"}
        bytes: {type: integer}
        lines: {type: integer}
        longest-line: {type: integer}
        keys-in-flight: {type: integer}
        publishers-slowed: {type: boolean}
        dropping-oldest: {type: boolean}
        retrying: {type: integer}
    GroupTotals:
      allOf: [{$ref: "#/components/schemas/DeliveryCounts"}]
      type: object
      required: [share, filter, strategy, rule, stream, connected, next, waiting, dropped, durable, paused, in-flight, disk, dead-letters, scale, problems]
      properties:
        share: {type: string}
        filter: {type: string}
        strategy: {type: string, description: "The strategy, or the type of a durable group"}
        rule: {type: string}
        stream: {type: [string, "null"]}
        connected: {type: integer}
        next: {type: [string, "null"]}
        waiting: {$ref: "#/components/schemas/GroupBacklog"}
        dropped: {$ref: "#/components/schemas/Counts"}
        durable: {type: boolean}
        paused: {type: boolean}
        in-flight: {type: integer}
        retries: {type: string, description: "How long a failing job is retried, in words"}
        failing:
          type: [object, "null"]
          description: The unfinished jobs that have had a failed attempt; null for a plain group
          required: [jobs, parked, oldest-seconds, last-error]
          properties:
            jobs: {type: integer}
            parked: {type: integer, description: "The jobs that have been copied out of the stream's log, failing or not"}
            oldest-seconds: {type: number, description: The time since the first failure of the oldest}
            last-error: {type: [string, "null"]}
        limit: {$ref: "#/components/schemas/QueueLimit"}
        disk:
          type: object
          description: The part of a plain group's backlog that is on disk
          properties:
            messages: {type: integer}
            bytes: {type: integer}
            quota: {type: integer, description: The bytes at which it counts as full; 0 while all is in memory}
            replaces-default-limits: {type: boolean, description: "The quota bounds the backlog, and not the default of max-messages"}
        dead-letters:
          type: object
          required: [topic, stream, waiting]
          properties:
            topic: {type: [string, "null"]}
            kept: {type: boolean, description: Whether new ones are stored}
            stream: {type: [string, "null"], description: The stream that keeps them; the default one is created for its first letter}
            waiting: {type: [integer, "null"], description: Those that await a decision; null without a stream or if they cannot be counted now}
        scale:
          type: object
          required: [oldest-job-seconds, longest-running-seconds, job-seconds, useful-workers]
          properties:
            oldest-job-seconds: {type: number, description: The age of the oldest unfinished message}
            longest-running-seconds: {type: number, description: The longest time that a member has had a job}
            job-seconds: {type: [number, "null"], description: The recent mean time of a job}
            useful-workers: {type: integer, description: "How many workers could be busy now, given the runnable keys"}
        problems: {type: array, items: {$ref: "#/components/schemas/GroupProblem"}}
    GroupProblem:
      type: object
      required: [kind, text, fix]
      properties:
        kind:
          type: string
          enum: [no_workers, stuck_job, lagging, paused, disk_quota, dead_letters, dead_letters_unreachable, rejections_discarded,
                 partitions_unavailable, leader_busy, unmatched_rule, dead_letters_expiring, moving_backlog, keys_stopped, stream_limit,
                 messages_rejected, ids_missing, failing_jobs]
        text: {type: string}
        fix: {type: string}
    GroupSettings:
      allOf: [{$ref: "#/components/schemas/GroupOptions"}, {$ref: "#/components/schemas/DurableOptions"}]
      type: object
      description: A durable group has no backlog, initial-pick or offline-members, and its key is the stream's.
      properties:
        type: {type: string, description: "In a request, another name for strategy"}
    GroupSeek:
      type: object
      required: [to]
      properties:
        to: {type: string, description: "earliest, latest, an offset, an age or a time"}
        partition: {type: integer}
    GroupDetails:
      allOf: [{$ref: "#/components/schemas/GroupTotals"}, {$ref: "#/components/schemas/Page"}]
      type: object
      required: [settings, strategies, read-only, members, jobs, cursors]
      properties:
        settings: {$ref: "#/components/schemas/GroupSettings"}
        automatic: {type: array, description: "The keys of the options that are auto. In settings they have the value that auto starts from, which is a limit if it is sent back", items: {type: string}}
        lifted-limits: {type: array, description: The keys of the default limits in settings that do not hold while the backlog is on disk, items: {type: string}}
        strategy-origin: {type: [string, "null"], description: "Why a plain group has its strategy: a consumer's choice, a rule or the default"}
        key-origin: {type: [string, "null"], description: The same for the key of a plain key_shared group}
        strategies: {type: array, description: The values that strategy may take, items: {type: string}}
        read-only: {type: [string, "null"], description: Why its options cannot be changed here}
        members: {type: array, items: {$ref: "#/components/schemas/GroupMember"}}
        jobs: {type: array, description: The oldest running jobs of a durable group, items: {$ref: "#/components/schemas/GroupJob"}}
        cursors: {type: array, items: {$ref: "#/components/schemas/PartitionCursor"}}
        command: {type: string, description: Starts a worker}
        to: {type: string, description: After a seek}
        warnings: {type: array, description: After a change, items: {type: string}}
    GroupJob:
      type: object
      required: [client-id, partition, offset, key, attempt, running-seconds]
      properties:
        client-id: {type: string}
        partition: {type: integer}
        offset: {type: integer}
        key: {type: [string, "null"]}
        attempt: {type: integer}
        running-seconds: {type: number}
    GroupSummary:
      allOf: [{$ref: "#/components/schemas/GroupTotals"}]
      type: object
      required: [members]
      properties:
        members: {type: integer}
    GroupMember:
      allOf: [{$ref: "#/components/schemas/DeliveryCounts"}]
      type: object
      required: [client-id, node, shard, connected, qos, keeps-turn, key-filters, queued, backlog, state, in-flight, longest-running-seconds, stuck]
      properties:
        client-id: {type: string}
        node: {type: string}
        shard: {type: [integer, "null"]}
        connected: {type: boolean}
        remote-address: {type: string}
        window: {type: integer}
        window-used: {type: integer}
        socket-full: {type: boolean}
        qos: {type: integer}
        keeps-turn: {type: boolean}
        key-filters: {type: array, items: {type: string}}
        queued: {type: integer, description: Messages queued in its session}
        backlog: {type: integer, description: Messages of the group's backlog that wait for room in its window. Those behind a key in flight are not counted.}
        state: {type: string, enum: [active, standby, offline]}
        in-flight: {type: integer, description: Its jobs of this group}
        longest-running-seconds: {type: number, description: How long it has had its oldest job}
        stuck: {type: boolean}
