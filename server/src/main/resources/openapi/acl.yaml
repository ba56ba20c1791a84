paths:
  /api/v1/acl:
    get:
      operationId: listAclRules
      summary: List the access rules in the order in which they decide
      x-answer:
        type: object
        required: [items, otherwise, warnings]
        properties:
          items:
            type: array
            items:
              allOf: [{$ref: "#/components/schemas/AclRule"}]
              type: object
              required: [problem]
              properties:
                problem: {type: [string, "null"], description: Why it cannot do what it seems to}
          otherwise: {type: string, enum: [allow, deny], description: What holds if no rule applies}
          warnings: {type: array, items: {type: string}}
    post:
      operationId: addAclRule
      summary: Add a rule on all nodes, or move it if it exists
      description: The first rule gets 428 while sessions exist, unless force is true.
      x-body:
        allOf: [{$ref: "#/components/schemas/AclFields"}]
        type: object
        required: [topic]
        properties:
          before: {type: [string, integer], description: "A runtime rule's id or number; without it, the rule comes last"}
          move: {type: boolean, description: "Only move it; 404 if it does not exist"}
          force: {type: boolean}
      x-answer: {$ref: "#/components/schemas/AclChange"}
    patch:
      operationId: setAclRules
      summary: Put a list of runtime rules in force on all nodes, in one change
      description: The first rules get 428 while sessions exist, unless force is true.
      x-body:
        type: object
        required: [rules]
        properties:
          rules: {type: array, description: In the order in which they decide, items: {$ref: "#/components/schemas/AclFields"}}
          prune: {type: boolean, description: "Remove the other runtime rules; otherwise each stays behind the rule that it follows"}
          force: {type: boolean}
          dry-run: {type: boolean, description: Check the request and change nothing}
      x-answer:
        allOf: [{$ref: "#/components/schemas/AccessChange"}]
        type: object
        required: [before, after]
        properties:
          before: {type: array, items: {$ref: "#/components/schemas/AclFields"}}
          after: {type: array, items: {$ref: "#/components/schemas/AclFields"}}
    delete:
      operationId: removeAclRule
      summary: Remove a runtime rule on all nodes
      parameters:
        - {name: rule, in: query, required: true, description: Its id or number, schema: {type: string}}
      x-answer: {$ref: "#/components/schemas/AclChange"}
  /api/v1/acl/test:
    get:
      operationId: testAcl
      summary: Tell which rule decides on a publish or a subscription
      parameters:
        - {name: action, in: query, required: true, schema: {type: string, enum: [publish, subscribe]}}
        - {name: topic, in: query, required: true, schema: {type: string}}
        - {name: user, in: query, description: "Without it, an anonymous client", schema: {type: string}}
        - {name: client, in: query, description: "Without it, the user name", schema: {type: string}}
      x-answer:
        type: object
        required: [allowed, reason, rule, warnings]
        properties:
          allowed: {type: boolean}
          reason: {type: string}
          rule:
            anyOf: [{$ref: "#/components/schemas/AclRule"}, {type: "null"}]
          warnings: {type: array, items: {type: string}, description: What else could decide}
components:
  schemas:
    AclFields:
      type: object
      description: As in security.acl
      properties:
        topic: {type: string}
        user: {type: string}
        client: {type: string}
        action: {type: string, enum: [publish, subscribe, all]}
        permission: {type: string, enum: [allow, deny]}
        anonymous: {type: boolean}
    AclRule:
      allOf: [{$ref: "#/components/schemas/AclFields"}, {$ref: "#/components/schemas/AccessOrigin"}]
      type: object
      required: [number, id, topic, user, client, action, permission, anonymous]
      properties:
        number: {type: integer, description: As refusals name it; it changes when earlier rules do}
        id: {type: [string, "null"], description: Null for a rule of the file}
    AclChange:
      allOf: [{$ref: "#/components/schemas/AclRule"}, {$ref: "#/components/schemas/AccessChange"}]
      type: object
