paths:
  /api/v1/certificates:
    get:
      operationId: listCertificates
      summary: List the issued device certificates, by name
      parameters:
        - {$ref: "#/components/parameters/search"}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/cursor"}
      x-answer:
        allOf: [{$ref: "#/components/schemas/Page"}]
        type: object
        required: [items, can-issue, warnings]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/DeviceCertificate"}}
          can-issue: {type: boolean, description: Whether tls.ca.certificate is set}
          warnings: {type: array, items: {type: string}}
    post:
      operationId: issueCertificate
      summary: Make a device's key and certificate. The key cannot be read again
      x-body:
        type: object
        required: [name]
        properties:
          name: {type: string, maxLength: 64, description: The common name}
          validity: {type: string, default: 1825d}
      x-answer:
        allOf: [{$ref: "#/components/schemas/DeviceCertificate"}, {$ref: "#/components/schemas/AccessChange"}]
        type: object
        required: [certificate, private-key, ca]
        properties:
          certificate: {type: string, description: "PEM, followed by any intermediate CAs"}
          private-key: {type: string, description: PEM}
          ca: {type: string, description: "PEM, every CA certificate that the device should trust"}
    delete:
      operationId: revokeCertificates
      summary: Revoke all certificates of a name, or one by its serial, and disconnect their clients
      parameters:
        - {name: name, in: query, schema: {type: string}}
        - {name: serial, in: query, schema: {type: string}}
      x-answer:
        allOf: [{$ref: "#/components/schemas/AccessChange"}]
        type: object
        required: [items]
        properties:
          items: {type: array, items: {$ref: "#/components/schemas/DeviceCertificate"}}
components:
  schemas:
    DeviceCertificate:
      allOf: [{$ref: "#/components/schemas/AccessOrigin"}]
      type: object
      required: [name, serial, state, issued-at, expires-at]
      properties:
        name: {type: string}
        serial: {type: string, description: In hexadecimal digits}
        state: {type: string, enum: [valid, revoked, expired]}
        issued-at: {type: string, format: date-time}
        expires-at: {type: string, format: date-time}
