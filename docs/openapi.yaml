openapi: 3.1.0
info:
  title: Records of a stack
  version: 1.0.0
  description: "Written by `npm run docs` from the schemas in the code. What the records mean: docs/data-model.md."
servers:
  - url: /
    description: Alertmanager, behind the login of the web interfaces
paths:
  /api/v2/silences:
    post:
      operationId: acknowledgeAlert
      summary: Acknowledge an alert
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Silence"
      responses:
        "200":
          description: Recorded
          content:
            application/json:
              schema:
                type: object
        "400":
          description: Refused, such as an end in the past
          content:
            application/json:
              schema: {}
        "422":
          description: A field is missing or wrong
          content:
            application/json:
              schema:
                type: object
components:
  schemas:
    ClusterNodeProfile:
      type: object
      properties:
        hostname:
          type: string
        model:
          type: string
          description: Board or product
        os:
          type: string
        kernel:
          type: string
        arch:
          type: string
          enum:
            - amd64
            - arm64
        bits:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        cpus:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        memoryMb:
          type: integer
          minimum: 0
          maximum: 9007199254740991
          description: MiB
        cgroup:
          type: string
          enum:
            - v1
            - v2
        disk:
          type: string
          enum:
            - sd
            - ssd
            - hdd
            - virtual
          description: The disk under /var/lib
        diskFreeMb:
          type: integer
          minimum: 0
          maximum: 9007199254740991
          description: MiB free under /var/lib
        interface:
          type: string
          description: Of the default route; may be empty
      required:
        - hostname
        - model
        - os
        - kernel
        - arch
        - bits
        - cpus
        - memoryMb
        - cgroup
        - disk
        - diskFreeMb
        - interface
      additionalProperties: false
      description: A host, as in `pulumi stack output nodes`
    ConfigurationChangeRecord:
      type: object
      properties:
        type:
          type: string
          const: change
        time:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: When it happened or started, in UTC
        operator:
          type: string
          minLength: 1
          description: Who did it
        kind:
          type: string
          minLength: 1
          description: "Pulumi's command: `update`, `destroy`, `refresh` or `import`"
        endedAt:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
        outcome:
          type: string
          enum:
            - running
            - succeeded
            - failed
        commit:
          description: The Git commit of the configuration
          type: string
          minLength: 1
        resources:
          description: Numbers of resources by operation
          type: object
          propertyNames:
            type: string
          additionalProperties:
            type: integer
            minimum: 0
            maximum: 9007199254740991
        nodes:
          description: Hosts that were changed
          type: array
          items:
            type: string
        diff:
          description: What changed in each resource, with secrets masked
          type: string
      required:
        - type
        - time
        - operator
        - kind
        - outcome
      additionalProperties: false
      description: A change by Pulumi
    ProvisioningRun:
      type: object
      properties:
        type:
          type: string
          const: run
        time:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: When it happened or started, in UTC
        operator:
          type: string
          minLength: 1
          description: Who did it
        id:
          type: string
          format: uuid
          pattern: ^([0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[1-8][0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-[0-9a-fA-F]{12}|00000000-0000-0000-0000-000000000000|[fF]{8}-[fF]{4}-[fF]{4}-[fF]{4}-[fF]{12})$
          description: A run that ended has two lines with the same id; the last one counts
        kind:
          type: string
          enum:
            - update
            - rebuild
            - failover
            - restore
            - destroy
            - power
            - rotation
            - adopt
            - backup
            - handover
            - rehearsal
            - migration
            - bootstrap
            - manual
            - deletion
        endedAt:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
        outcome:
          type: string
          enum:
            - running
            - succeeded
            - failed
            - interrupted
        nodes:
          type: array
          items:
            type: string
          description: Hosts that it worked on
        phases:
          type: array
          items:
            type: object
            properties:
              name:
                type: string
                minLength: 1
              startedAt:
                type: string
                format: date-time
                pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
              seconds:
                type: number
                minimum: 0
              outcome:
                type: string
                enum:
                  - succeeded
                  - failed
                  - skipped
              reason:
                description: Why it was skipped
                type: string
                minLength: 1
            required:
              - name
              - startedAt
              - seconds
              - outcome
            additionalProperties: false
        measured:
          type: object
          propertyNames:
            type: string
          additionalProperties:
            type:
              - number
              - string
          description: Measurements, with the unit in the name, such as `apiAwaySeconds`
        error:
          type: string
          minLength: 1
      required:
        - type
        - time
        - operator
        - id
        - kind
        - outcome
        - nodes
        - phases
        - measured
      additionalProperties: false
      description: A command of Bramble that worked on hosts or cluster
    DriftCheck:
      type: object
      properties:
        type:
          type: string
          const: drift
        time:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: When it happened or started, in UTC
        operator:
          type: string
          minLength: 1
          description: Who did it
        hosts:
          type: integer
          minimum: 0
          maximum: 9007199254740991
          description: Hosts that answered
        checks:
          type: integer
          minimum: 0
          maximum: 9007199254740991
          description: Checks on hosts and in the cluster
        drifted:
          type: integer
          minimum: 0
          maximum: 9007199254740991
          description: Checks that found a difference
        unseen:
          type: integer
          minimum: 0
          maximum: 9007199254740991
          description: Hosts and parts of the cluster that were not checked
        seconds:
          type: number
          minimum: 0
      required:
        - type
        - time
        - operator
        - hosts
        - checks
        - drifted
        - unseen
        - seconds
      additionalProperties: false
      description: A comparison of hosts and cluster with the program
    SecretUse:
      type: object
      properties:
        type:
          type: string
          const: secrets
        time:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: When it happened or started, in UTC
        operator:
          type: string
          minLength: 1
          description: Who did it
        action:
          type: string
          enum:
            - read
            - set
            - import
            - rotate
            - rotated
            - rekey
            - audit
          description: "`rotate`: a rotation began; `rotated`: the new values are in use"
        names:
          type: array
          items:
            type: string
        reason:
          type: string
      required:
        - type
        - time
        - operator
        - action
        - names
        - reason
      additionalProperties: false
      description: Secrets that a command read or changed; never a value
    AccessGrant:
      type: object
      properties:
        type:
          type: string
          const: access
        time:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: When it happened or started, in UTC
        operator:
          type: string
          minLength: 1
          description: Who did it
        to:
          type: string
          enum:
            - hosts
            - cluster
        name:
          type: string
          minLength: 1
          description: The person, or the fingerprint of the SSH key
        as:
          type: string
          minLength: 1
          description: Users on the hosts, or role in the cluster
        serial:
          type: string
          minLength: 1
        until:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
      required:
        - type
        - time
        - operator
        - to
        - name
        - as
        - serial
        - until
      additionalProperties: false
      description: A certificate that lets somebody in for some hours
    Note:
      type: object
      properties:
        type:
          type: string
          const: note
        time:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: When it happened or started, in UTC
        operator:
          type: string
          minLength: 1
          description: Who did it
        text:
          type: string
          minLength: 1
      required:
        - type
        - time
        - operator
        - text
      additionalProperties: false
      description: What somebody did or checked by hand
    Silence:
      type: object
      properties:
        matchers:
          minItems: 1
          type: array
          items:
            type: object
            properties:
              name:
                type: string
                minLength: 1
              value:
                type: string
              isRegex:
                type: boolean
            required:
              - name
              - value
              - isRegex
            additionalProperties: false
          description: Which alerts, such as `alertname` and `node`
        startsAt:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
        endsAt:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: No more messages until then
        createdBy:
          type: string
          description: Who has seen the alert
        comment:
          type: string
      required:
        - matchers
        - startsAt
        - endsAt
        - createdBy
        - comment
      additionalProperties: false
      description: Acknowledges an alert
    AlertAcknowledgement:
      type: object
      properties:
        type:
          type: string
          const: acknowledgement
        time:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
          description: When it happened or started, in UTC
        operator:
          type: string
          minLength: 1
          description: Who did it
        alert:
          type: string
          minLength: 1
          description: Labels of the alerts
        until:
          type: string
          format: date-time
          pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))T(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?(?:Z))$
        comment:
          type: string
      required:
        - type
        - time
        - operator
        - alert
        - until
        - comment
      additionalProperties: false
      description: "An alert that somebody has seen: a silence, which Alertmanager keeps"
