paths:
  /api/v1/users:
    get:
      operationId: listUsers
      summary: List the users of this node's file and the runtime users, by name
      parameters:
        - {$ref: "#/components/parameters/search"}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Page"}]
        type: object
        required: [items, names-verified, anonymous-allowed, warnings]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/User"}}
          names-verified: {type: boolean, description: False while a client can claim any user name}
          anonymous-allowed: {type: boolean}
          warnings: {type: array, items: {type: string}}
    post:
      operationId: addUsers
      summary: Add users on all nodes
      description: The first user of an open broker gets 428 while sessions exist, unless force is true.
      x-body:
        allOf: [{$ref: "#/components/schemas/UserPasswords"}]
        type: object
        properties:
          force: {type: boolean}
      x-answer: {$ref: "#/components/schemas/UserChange"}
    patch:
      operationId: setPasswords
      summary: Set the passwords of runtime users, and disconnect their clients
      x-body: {$ref: "#/components/schemas/UserPasswords"}
      x-answer: {$ref: "#/components/schemas/UserChange"}
    delete:
      operationId: removeUser
      summary: Remove a runtime user, and disconnect its clients
      parameters:
        - {name: name, in: query, required: true, schema: {type: string}}
      x-answer: {$ref: "#/components/schemas/UserChange"}
  /api/v1/users/remove:
    post:
      operationId: removeUsers
      summary: Remove runtime users, and disconnect their clients
      x-body: {$ref: "#/components/schemas/UserNames"}
      x-answer: {$ref: "#/components/schemas/UserChange"}
components:
  schemas:
    AccessOrigin:
      type: object
      required: [source, changed-at, changed-by]
      properties:
        source: {type: string, enum: [file, runtime]}
        changed-at: {type: [string, "null"], format: date-time}
        changed-by: {type: [string, "null"], description: The name of the admin token}
    AccessChange:
      type: object
      required: [unreachable, warnings]
      properties:
        unreachable: {$ref: "#/components/schemas/Unreachable"}
        warnings: {type: array, items: {type: string}}
    User:
      allOf: [{$ref: "#/components/schemas/AccessOrigin"}]
      type: object
      required: [name, generated]
      properties:
        name: {type: string}
        generated: {type: boolean, description: Whether the broker generated its secret}
    UserNames:
      type: object
      description: Either name or names. Of names, those to which the change does not apply are skipped.
      properties:
        name: {type: string, maxLength: 256}
        names: {type: array, minItems: 1, maxItems: 1000, items: {type: string, maxLength: 256}}
    UserPasswords:
      allOf: [{$ref: "#/components/schemas/UserNames"}]
      type: object
      properties:
        password: {type: string, format: password, description: Only with name}
        generate: {type: boolean, description: In place of a password}
    UserChange:
      allOf: [{$ref: "#/components/schemas/AccessChange"}]
      type: object
      required: [items, skipped]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name]
            properties:
              name: {type: string}
              password: {type: string, description: A generated secret; it cannot be read again}
        skipped:
          type: array
          items:
            type: object
            required: [name, reason]
            properties:
              name: {type: string}
              reason: {type: string}
