openapi: "3.1.0"
info:
  title: Credence
  version: "0.9.0"
  description: "Responses under /1.0 are wrapped in an envelope, whose metadata field holds the result. Later versions may add fields to any result, and values to any x-extensible-enum. Every response has the headers Credence-Member, Credence-Index, Credence-Age and X-Request-Id. A request may set Credence-Min-Index, Credence-Timeout (5, 5s or 250ms), Idempotency-Key (for writes) and ?consistency=linearizable (for GET). x-credence-scope is the scope that an operation requires, x-credence-role is the permission with which a role can use it, and x-credence-needs lists the other credentials that it accepts (see docs/reference/permissions.md). x-credence-exceptions gives the reason if an operation does not follow a convention of docs/reference/api.md. Under /1.0, a request without credentials gets 403, as in Incus. Any operation may return 405, 408, 414 or 431 for a request that is invalid at the HTTP level."
  license:
    name: Apache-2.0
    identifier: Apache-2.0
tags:
  -
    name: server
    description: "Server information and the caller's identity."
  -
    name: tokens
    description: "Issue, list, verify and explain tokens."
  -
    name: revocations
    description: "Revoke tokens and certificates."
  -
    name: keys
    description: "Manage signing keys."
  -
    name: certificates
    description: "Manage trusted client certificates, and issue certificates."
  -
    name: authorities
    description: "Manage trusted client CAs."
  -
    name: clients
    description: "Manage OAuth clients."
  -
    name: issuers
    description: "Manage external token issuers."
  -
    name: roles
    description: "Manage roles."
  -
    name: access
    description: "Review and revoke the credentials that a principal created."
  -
    name: audit
    description: "Read the audit log and follow events."
  -
    name: cluster
    description: "Manage the cluster, its settings, its certificates and its backups."
  -
    name: members
    description: "Manage cluster members."
  -
    name: operations
    description: "List and cancel pending join tokens and enrollment tokens."
  -
    name: monitoring
    description: "Health checks, metrics and diagnostics."
  -
    name: oauth
    description: "OAuth 2.0 endpoints."
  -
    name: discovery
    description: "Public documents, such as the JWKS and the server metadata."
  -
    name: verification
    description: "Token verification for reverse proxies and Kubernetes."
  -
    name: rpc
    description: "JSON-RPC 2.0."
  -
    name: console
    description: "The web console and its sign-in."
paths:
  "/":
    get:
      operationId: listAPIVersions
      tags:
        - server
      summary: "List API versions"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ListAPIVersionsResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0":
    get:
      operationId: getServer
      tags:
        - server
      summary: "Get server information and the caller's authentication status"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: target
          in: query
          description: "Name of the member to describe. Default: the member that handles the request."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ServerResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: replaceServerConfig
      tags:
        - server
      summary: "Update the Incus-compatible settings. PUT resets omitted settings to their defaults"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                config:
                  type:
                    - object
                    - "null"
                  description: "core.remote_token_expiry and cluster.join_token_expiry, such as 3H or 1d 12H."
              additionalProperties: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateServerConfig
      tags:
        - server
      summary: "Update the Incus-compatible settings. PUT resets omitted settings to their defaults"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                config:
                  type:
                    - object
                    - "null"
                  description: "core.remote_token_expiry and cluster.join_token_expiry, such as 3H or 1d 12H."
              additionalProperties: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/tokens":
    post:
      operationId: createToken
      tags:
        - tokens
      summary: "Issue a JWT or an API key. A record is stored for a key, and for a JWT that has a name or the admin scope"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: tokens
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                subject:
                  type: string
                  description: "Subject (sub) of the token."
                scopes:
                  type: array
                  items:
                    type: string
                  description: "Scopes of the token: read, write, sign, admin (each includes the preceding ones), or any application scopes."
                audience:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Audience (aud) of the token: one name or several."
                expires_in:
                  type:
                    - integer
                    - "null"
                  description: Seconds.
                not_before:
                  type:
                    - integer
                    - "null"
                  description: "Unix time in seconds before which the token is not valid."
                algorithm:
                  type:
                    - string
                    - "null"
                  description: "Signing algorithm: ES256, ES384, ES512, EdDSA, RS256, RS384, RS512, PS256, PS384, PS512, HS256, HS384, HS512. Default: the setting token_algorithm."
                type:
                  type:
                    - string
                    - "null"
                  description: "The token's typ header: JWT (default), or at+jwt (RFC 9068) for applications that require it."
                claims:
                  type:
                    - object
                    - "null"
                  description: "Additional claims."
                name:
                  type:
                    - string
                    - "null"
                  description: "Name under which the token is listed at /1.0/tokens."
                certificate_fingerprint:
                  type:
                    - string
                    - "null"
                  description: "Bind the token to the client certificate with this fingerprint (hexadecimal SHA-256 of the DER)."
                api_key:
                  type:
                    - boolean
                    - "null"
                  description: "Issue an API key instead of a JWT. It needs an audience, and does not expire by default."
                prefix:
                  type:
                    - string
                    - "null"
                  description: "Prefix of the API key. Default: crd."
                metadata:
                  type:
                    - object
                    - "null"
                  description: "Up to 1 KiB of JSON that is returned as the API key's claim metadata."
                expires_at:
                  type:
                    - string
                    - "null"
                  anyOf:
                    -
                      type: string
                      format: date-time
                    -
                      type:
                        - string
                        - "null"
                  description: "The expiry time of the API key, instead of expires_in."
                wait:
                  type:
                    - string
                    - "null"
                  description: "When to respond. Default for an API key: everywhere."
              additionalProperties: false
              required:
                - subject
                - scopes
            example:
              api_key: true
              prefix: acme
              name: production
              subject: "customer/42"
              scopes:
                - "orders:read"
              audience: api.example
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuedTokenResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  token: acme_EXAMPLE3jbw
                  id: cYYcThfEeSgZ-gvbZUvAsQ
                  key_id: ""
                  expires_at: "9999-12-31T23:59:59Z"
                  effective_everywhere: true
                  members:
                    -
                      name: m1
                      reason: applied
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    get:
      operationId: listTokens
      tags:
        - tokens
      summary: "List stored tokens, oldest first: API keys, named tokens and all tokens with the admin scope"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: tokens
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: 1000."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID of the last item of the previous page."
          schema:
            type: string
        -
          name: name_or_id
          in: query
          description: "Return only the tokens that have exactly this name or ID."
          schema:
            type: string
        -
          name: resolve
          in: query
          description: "Set to true with name_or_id to prefer an ID to a name, tokens of the caller's roles to others, and valid tokens to revoked or expired ones. An API key of another subject is left out only if it is permanently revoked."
          schema:
            type: string
        -
          name: issuing_for
          in: query
          description: "Return only tokens of the role through which the caller would issue a token for this subject. For an administrator, these are the tokens that were issued without a role."
          schema:
            type: string
        -
          name: order
          in: query
          description: "Which items come first: oldest (default) or newest."
          schema:
            type: string
        -
          name: subject
          in: query
          description: "Return only tokens with exactly this subject."
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Return only items that grant this scope. For example, admin also grants read."
          schema:
            type: string
        -
          name: expires_before
          in: query
          description: "Return only items that expire before this time: an RFC 3339 time, a UTC date, Unix seconds, or a duration from now such as 30d."
          schema:
            type: string
        -
          name: unused_since
          in: query
          description: "Return only items that have not been used on this UTC day (YYYY-MM-DD) or later. Items that have been tracked only since a later day are omitted. The status is 409 if the cluster does not track use."
          schema:
            type: string
        -
          name: last_four
          in: query
          description: "Return only API keys that have a secret with these last four characters."
          schema:
            type: string
        -
          name: status
          in: query
          description: "Return only tokens with this status: active, expired, revoked, disabled, suspended."
          schema:
            type: string
        -
          name: role
          in: query
          description: "Return only tokens that belong to the role with this name."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Return only items with exactly this name."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/TokenListResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  -
                    id: cYYcThfEeSgZ-gvbZUvAsQ
                    name: production
                    subject: "customer/42"
                    scopes:
                      - "orders:read"
                    key_id: ""
                    created_at: "2026-12-31T12:00:00Z"
                    created_by: "uid:0"
                    created_by_name: null
                    expires_at: "9999-12-31T23:59:59Z"
                    role: null
                    revoked: false
                    last_used_on: null
                    use_tracked_since: "2026-12-31"
                    audience:
                      - api.example
                    api_key: true
                    prefix: acme
                    last_four: "3jbw"
                    disabled: false
                    status: active
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/tokens/{id}":
    get:
      operationId: getToken
      tags:
        - tokens
      summary: "Get a stored token's record"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: tokens
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/TokenResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  id: cYYcThfEeSgZ-gvbZUvAsQ
                  name: production
                  subject: "customer/42"
                  scopes:
                    - "orders:read"
                  key_id: ""
                  created_at: "2026-12-31T12:00:00Z"
                  created_by: "uid:0"
                  created_by_name: null
                  expires_at: "9999-12-31T23:59:59Z"
                  role: null
                  revoked: false
                  last_used_on: null
                  use_tracked_since: "2026-12-31"
                  audience:
                    - api.example
                  api_key: true
                  prefix: acme
                  last_four: "3jbw"
                  disabled: false
                  status: active
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteToken
      tags:
        - tokens
      summary: "Revoke a named token and delete its record"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: revoke
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  effective_everywhere: true
                  members:
                    -
                      name: m1
                      reason: applied
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateAPIKey
      tags:
        - tokens
      summary: "Change an API key without changing its secret. Omitted fields keep their values"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: tokens
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type:
                    - string
                    - "null"
                scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                audience:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                metadata:
                  type:
                    - object
                    - "null"
                  description: "Replaces the metadata. An empty object removes it. So does null, unless the request has another null that keeps a field."
                expires_at:
                  type:
                    - string
                    - "null"
                  anyOf:
                    -
                      type: string
                      format: date-time
                    -
                      type:
                        - string
                        - "null"
                  description: "The new expiry time. Null means that the key does not expire."
                expires_in:
                  type:
                    - integer
                    - "null"
                  description: "The new expiry, in seconds from now."
                disabled:
                  type:
                    - boolean
                    - "null"
                role:
                  type:
                    - string
                    - "null"
                  description: "The role that gets the key, or an empty string for none. Requires the admin scope."
                end_overlap:
                  type:
                    - boolean
                    - "null"
                  description: "End every secret that a rotation replaced, and keep the current one."
                reason:
                  type:
                    - string
                    - "null"
                  description: "The reason, for the audit log and for explanations."
                wait:
                  type:
                    - string
                    - "null"
                  description: "When to respond. Default: everywhere."
              additionalProperties: false
            example:
              scopes:
                - "orders:read"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EditedAPIKeyResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  id: cYYcThfEeSgZ-gvbZUvAsQ
                  name: production
                  subject: "customer/42"
                  scopes:
                    - "orders:read"
                  key_id: ""
                  created_at: "2026-12-31T12:00:00Z"
                  created_by: "uid:0"
                  created_by_name: null
                  expires_at: "9999-12-31T23:59:59Z"
                  role: null
                  revoked: false
                  last_used_on: null
                  use_tracked_since: "2026-12-31"
                  audience:
                    - api.example
                  api_key: true
                  prefix: acme
                  last_four: "3jbw"
                  disabled: false
                  status: active
                  effective_everywhere: true
                  members:
                    -
                      name: m1
                      reason: applied
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/tokens/verify":
    post:
      operationId: verifyToken
      tags:
        - tokens
      summary: "Verify a token. Unauthenticated callers are rate-limited, and any reason that cannot be derived from the token itself is reported to them as invalid_token"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: inspect
          in: query
          description: "Set to true to report the token's audience and projects, even if the body requires none. Do not use it to admit a caller."
          schema:
            type: boolean
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                token:
                  type: string
                  description: "The token to check."
                scope:
                  type:
                    - string
                    - "null"
                  description: "Required scopes, separated by spaces."
                audience:
                  type:
                    - string
                    - "null"
                  description: "Required audience (aud), or ** for any. Without it, verification rejects a token for a service."
                project:
                  type:
                    - string
                    - "null"
                  description: "Required project. The token must have it, or come from an unrestricted certificate."
              additionalProperties: false
              required:
                - token
            example:
              token: acme_EXAMPLE3jbw
              scope: "orders:read"
              audience: api.example
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/TokenVerificationResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  valid: true
                  method: cluster
                  subject: "customer/42"
                  scopes:
                    - "orders:read"
                  claims:
                    sub: "customer/42"
                    aud: api.example
                    jti: cYYcThfEeSgZ-gvbZUvAsQ
                    scope: "orders:read"
                  token_id: cYYcThfEeSgZ-gvbZUvAsQ
                  key_id: ""
                  expires_at: null
                  index: 6
                  age_ms: 160
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/tokens/explain":
    post:
      operationId: explainToken
      tags:
        - tokens
      summary: "Explain why a token is accepted or rejected: each check in order, and the likely cause"
      x-credence-scope: "read or unix-socket"
      security:
        -
          bearer: []
      x-credence-role: "tokens or revoke"
      parameters:
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                token:
                  type: string
                  description: "The token to check."
                scope:
                  type:
                    - string
                    - "null"
                  description: "Required scopes, separated by spaces."
                audience:
                  type:
                    - string
                    - "null"
                  description: "Required audience (aud), or ** for any. Without it, verification rejects a token for a service."
                project:
                  type:
                    - string
                    - "null"
                  description: "Required project. The token must have it, or come from an unrestricted certificate."
                accept_id:
                  type:
                    - boolean
                    - "null"
                  description: "Allow the ID, name or hash of a stored token in token. The result then does not show that the caller has the secret."
              additionalProperties: false
              required:
                - token
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/TokenExplanationResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/tokens/{id}/rotate":
    post:
      operationId: rotateAPIKey
      tags:
        - tokens
      summary: "Give an API key a new secret. Its ID and everything else stay the same"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: tokens
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                overlap_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Seconds for which the previous secret remains valid. Default: 0."
                prefix:
                  type:
                    - string
                    - "null"
                  description: "Prefix of the new secret. Default: the current prefix."
                wait:
                  type:
                    - string
                    - "null"
                  description: "When to respond. Default: everywhere."
              additionalProperties: false
            example:
              overlap_seconds: 604800
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuedTokenResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  token: acme_EXAMPLE3jbw
                  id: cYYcThfEeSgZ-gvbZUvAsQ
                  key_id: ""
                  expires_at: "9999-12-31T23:59:59Z"
                  effective_everywhere: true
                  members:
                    -
                      name: m1
                      reason: applied
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/tokens/import":
    post:
      operationId: importAPIKeys
      tags:
        - tokens
      summary: "Import the hashes of up to 10000 API keys. Repeating the request is safe"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                keys:
                  type: array
                  items:
                    type: object
                update:
                  type:
                    - boolean
                    - "null"
                  description: "Correct stored keys. A field that an entry omits stays unchanged, and null resets it."
                latest:
                  type:
                    - boolean
                    - "null"
                  description: "Like update, and confirms that the entries come from the latest export. They can then give a key more access, and their secrets permanently replace the imported ones."
                role:
                  type:
                    - string
                    - "null"
                  description: "The role that gets the keys. They must be within its limits."
                dry_run:
                  type:
                    - boolean
                    - "null"
                  description: "Count the outcomes and change nothing."
                wait:
                  type:
                    - string
                    - "null"
                  description: "When to respond. Default: everywhere, which is when the keys work on every member."
              additionalProperties: false
              required:
                - keys
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/APIKeyImportResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/tokens/export":
    post:
      operationId: exportAPIKeys
      tags:
        - tokens
      summary: "Export the hashes of the working API keys among the next 5000 stored tokens. Each page is recorded in the audit log"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes no credential."
        retry: "Each attempt is recorded in the audit log."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                after:
                  type:
                    - string
                    - "null"
                  description: "The value of next_after on the previous page."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/APIKeyExportResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/subjects/suspend":
    post:
      operationId: suspendSubject
      tags:
        - tokens
      summary: "Reject all tokens and API keys of a subject, including later ones, until it is resumed"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: revoke
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                subject:
                  type: string
                  description: "A subject, or a person's verified address."
                reason:
                  type:
                    - string
                    - "null"
                  description: "The reason, for the audit log and for explanations."
                unseen:
                  type:
                    - boolean
                    - "null"
                  description: "Whether to accept a subject that has no stored token. Default: true, except for an email address in a cluster with single sign-on."
                wait:
                  type:
                    - string
                    - "null"
                  description: "When to respond. Default: everywhere."
              additionalProperties: false
              required:
                - subject
            example:
              subject: "customer/42"
              reason: "invoice overdue"
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SuspensionResultResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  subject: "customer/42"
                  suspended: true
                  warnings: []
                  effective_everywhere: true
                  members:
                    -
                      name: m1
                      reason: applied
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/subjects/resume":
    post:
      operationId: resumeSubject
      tags:
        - tokens
      summary: "Resume a suspended subject. A role can lift only its own suspension"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: revoke
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                subject:
                  type: string
                  description: "A subject, or a person's verified address."
                reason:
                  type:
                    - string
                    - "null"
                  description: "The reason, for the audit log and for explanations."
                unseen:
                  type:
                    - boolean
                    - "null"
                  description: "Whether to accept a subject that has no stored token. Default: true, except for an email address in a cluster with single sign-on."
                wait:
                  type:
                    - string
                    - "null"
                  description: "When to respond. Default: everywhere."
              additionalProperties: false
              required:
                - subject
            example:
              subject: "customer/42"
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SuspensionResultResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  subject: "customer/42"
                  suspended: false
                  warnings: []
                  effective_everywhere: true
                  members:
                    -
                      name: m1
                      reason: applied
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/subjects/suspended":
    get:
      operationId: listSuspensions
      tags:
        - tokens
      summary: "List the suspended subjects. The ID of an item is its subject"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: "tokens or certificates or revoke"
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: 1000."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID of the last item of the previous page."
          schema:
            type: string
        -
          name: subject
          in: query
          description: "Return only this subject."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SuspensionListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/revoke":
    post:
      operationId: revokeCredential
      tags:
        - revocations
      summary: "Revoke the credential or owner that a text identifies, and report what stops working and what still works"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: revoke
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                secrets:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Instead of text: strings from a leak. Each one that is a secret of this cluster is revoked, and the others are ignored. For a private key, send its public key in PEM."
                text:
                  type:
                    - string
                    - "null"
                  description: "Text that contains secrets, a certificate in PEM, a subject, or the name, ID, hash or fingerprint of a credential, a key or an issuer."
                kind:
                  type:
                    - string
                    - "null"
                  description: "Match only this kind: owner, token, certificate, client, key, issuer, add_token, join_token."
                unseen:
                  type:
                    - boolean
                    - "null"
                  description: "Accept a token ID or a fingerprint of which the cluster has no record. With the kind owner, accept any subject."
                with_descendants:
                  type:
                    - boolean
                    - "null"
                  description: "Also revoke everything that the credential issued, at any depth. Requires the admin scope."
                since:
                  type:
                    - integer
                    - "null"
                  description: "Unix seconds. Descendants that were issued earlier stay valid."
                dry_run:
                  type:
                    - boolean
                    - "null"
                  description: "Return the plan and change nothing. The status is then 200 even if the text is unknown or ambiguous."
                reason:
                  type:
                    - string
                    - "null"
                  description: "The reason, for the audit log."
                wait:
                  type:
                    - string
                    - "null"
                  description: "everywhere (default), or committed to respond before every member enforces the revocation."
              additionalProperties: false
            example:
              text: "customer/42"
              kind: owner
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RevokeResultResponse"
              example:
                type: sync
                status: Success
                status_code: 200
                operation: ""
                error_code: 0
                error: ""
                metadata:
                  outcome: revoked
                  matches:
                    -
                      kind: owner
                      id: "customer/42"
                      name: "customer/42"
                      subject: null
                      matched_by: name
                      works: true
                      command: "credence revoke --kind owner customer/42"
                  warnings: []
                  index: 11
                  still_works: []
                  still_works_count: 0
                  effective_everywhere: true
                  members:
                    -
                      name: m1
                      reason: applied
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/revocations":
    get:
      operationId: listRevocations
      tags:
        - revocations
      summary: "List revocations, oldest first (newest first with before)"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: "tokens or certificates or revoke"
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: 1000."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID of the last item of the previous page."
          schema:
            type: string
        -
          name: before
          in: query
          description: "Return revocations before this ID, newest first. If empty, start at the newest. Returns at most 1000 per page."
          schema:
            type: string
        -
          name: about
          in: query
          description: "Return only revocations whose ID, subject, certificate, certificate name, actor or reason contains this string."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RevocationListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createRevocation
      tags:
        - revocations
      summary: "Revoke a token, token ID, subject, key or certificate, or all tokens issued up to a given time. Responds once a majority of the voters has stored the revocation on disk"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: revoke
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                token:
                  type:
                    - string
                    - "null"
                  description: "The token to revoke. Its signature must be valid."
                token_id:
                  type:
                    - string
                    - "null"
                  description: "ID of the token to revoke. For a token issued by the cluster, this is its jti."
                token_ids:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Up to 100000 token IDs to revoke. The body may then be up to 8 MiB. The list is committed in batches, and each batch takes effect when it is committed. An error reports how many IDs from the start of the list were revoked."
                subject:
                  type:
                    - string
                    - "null"
                  description: "Revoke all tokens of this subject issued up to now, or up to the time in before."
                issuer:
                  type:
                    - string
                    - "null"
                  description: "Name of an external issuer. Revokes all of its tokens issued up to now, or up to the time in before."
                key_id:
                  type:
                    - string
                    - "null"
                  description: "Revoke all tokens signed with this key, immediately and permanently. A client certificate's fingerprint given here is treated as certificate."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "Client certificate to revoke, as a fingerprint or PEM. This covers its connections, its tokens, and tokens bound to it."
                keep_api_keys:
                  type:
                    - boolean
                    - "null"
                  description: "With only before, revoke JWTs and keep API keys."
                before:
                  type:
                    - integer
                    - "null"
                  description: "Unix time in seconds, at most 600 s in the future. Revokes tokens issued in or before that second. If given alone, it applies to every token."
                expires_at:
                  type:
                    - integer
                    - "null"
                  description: "With token_id or token_ids: the Unix time in seconds at which the tokens expire. Must be in the future. If omitted, the revocation is kept permanently, unless the cluster has a record of the token."
                reason:
                  type:
                    - string
                    - "null"
                  description: "Free-form reason, stored in the audit log."
                wait:
                  type:
                    - string
                    - "null"
                  description: "committed (default) or everywhere. With everywhere, the request waits until no member accepts the revoked credential, or until it times out, and reports the state of each member."
              additionalProperties: false
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RevocationResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/revocations/{id}":
    get:
      operationId: getRevocation
      tags:
        - revocations
      summary: "Get a revocation, and whether each member enforces it yet"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: "tokens or certificates or revoke"
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RevocationStatusResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteRevocation
      tags:
        - revocations
      summary: "Undo the revocation of a subject, a certificate, descendants or all tokens. What another revocation covers stays revoked"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        if_match: "A revocation never changes."
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/WithdrawalResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/access":
    get:
      operationId: listAccess
      tags:
        - access
      summary: "List an owner's stored credentials and the stored credentials that descend from them. The response has at most 1000 items, working ones first. Unnamed tokens are not stored and do not appear"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        paging: "The result is one report, which counts the items that it omits."
      parameters:
        -
          name: of
          in: query
          description: "The owner: a token subject, the name or fingerprint of a certificate, or the name or id of an OAuth client."
          schema:
            type: string
        -
          name: administrators
          in: query
          description: "Set to true, instead of giving an owner, to list everything that grants cluster administration."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Instead of an owner: list everything that has or can get a token for this audience, including the administrators."
          schema:
            type: string
        -
          name: since
          in: query
          description: "Unix seconds. Omits descendants that the owner issued before this time."
          schema:
            type: integer
            format: int64
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OwnerAccessResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/access/revoke":
    post:
      operationId: revokeAccess
      tags:
        - access
      summary: "Revoke an owner's certificates, OAuth clients, enrollment tokens and tokens, and optionally everything that they issued. Repeat the request while the response has complete set to false"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                of:
                  type: string
                  description: "The owner: a token subject, the name or fingerprint of a certificate, or the name or id of an OAuth client."
                with_descendants:
                  type:
                    - boolean
                    - "null"
                  description: "Also revoke everything that the owner issued, at any depth, including unnamed tokens."
                only_descendants:
                  type:
                    - boolean
                    - "null"
                  description: "Revoke the descendants, but not the owner's own credentials."
                since:
                  type:
                    - integer
                    - "null"
                  description: "Unix seconds. Descendants that the owner issued earlier stay valid."
                reason:
                  type:
                    - string
                    - "null"
                  description: "The reason, for the audit log."
                wait:
                  type:
                    - string
                    - "null"
                  description: "committed (default), or everywhere to respond only when no member accepts the credentials any more."
              additionalProperties: false
              required:
                - of
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/AccessRevocationResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/audit":
    get:
      operationId: listAuditEntries
      tags:
        - audit
      summary: "List audit log entries, oldest first (newest first with before). The response has entries and next_after, the cursor for the next page (null on the last page). through is the last entry scanned, and base is the position that precedes the first entry scanned. A role without the audit permission sees only the entries about its own subjects"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: "audit or tokens or revoke or clients"
      parameters:
        -
          name: after
          in: query
          description: "Return entries after this index. Default: 0."
          schema:
            type: integer
            format: int64
        -
          name: before
          in: query
          description: "Return entries before this index, newest first. If empty, start at the newest entry. Use next_before for the next page."
          schema:
            type: string
        -
          name: about
          in: query
          description: "Return only entries whose actor or target contains this string."
          schema:
            type: string
        -
          name: subject
          in: query
          description: "Return only entries about exactly this subject or the person with this address, its tokens and its API keys, and about the certificates and trusted CAs with this name or fingerprint."
          schema:
            type: string
        -
          name: limit
          in: query
          description: "Maximum number of entries to return, 1 to 1000. Default: 100."
          schema:
            type: integer
            format: int64
        -
          name: actor
          in: query
          description: "Return only entries by this actor: a subject, a person's address, or the name, ID or fingerprint of a certificate or client."
          schema:
            type: string
        -
          name: kind
          in: query
          description: "Return only entries of this kind (revoke_token), or of all kinds that start with this word (revoke). Separate several with commas. Entries of the kind note_use are returned only if this parameter selects them, or with raw."
          schema:
            type: string
        -
          name: since
          in: query
          description: "Return only entries at or after this time: an RFC 3339 time, a UTC date, Unix seconds, or an age such as 12h."
          schema:
            type: string
        -
          name: until
          in: query
          description: "Return only entries at or before this time. A date includes the whole day."
          schema:
            type: string
        -
          name: raw
          in: query
          description: "Set to 1 to include the raw bytes of each entry (base64), from which the hash chain is computed. They contain encrypted keys and hashes of secrets, but no plaintext secrets."
          schema:
            type: integer
            format: int64
        -
          name: wait
          in: query
          description: "Seconds to wait for a new entry if none follows after, 0 to 25. Default: 0."
          schema:
            type: integer
            format: int64
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/AuditPageResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/audit/head":
    get:
      operationId: getAuditHead
      tags:
        - audit
      summary: "Get the first and last positions of this member's audit log"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: audit
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/AuditHeadResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/snapshot":
    get:
      operationId: downloadBackup
      tags:
        - cluster
      summary: "Download a backup of this member's applied state. The file contains a format line, a line of JSON, a SQLite database and a SHA-256 checksum. Private keys are encrypted with the cluster's encryption key, which is encrypted with the passphrase of this member's keystore"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: backup
      parameters:
        -
          name: data_key
          in: query
          description: "Set to clear to store the encryption key in plaintext. Anyone who can read the file then has every key of the cluster."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/vnd.credence.snapshot":
              schema:
                type: string
                format: binary
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: downloadBackupWithPassphrase
      tags:
        - cluster
      summary: "Download a backup whose encryption key is protected by a passphrase that you supply"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes no credential."
        retry: "Each attempt is recorded in the audit log."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                passphrase:
                  type: string
                  description: "Passphrase required to restore the backup. It is not stored."
              additionalProperties: false
              required:
                - passphrase
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/vnd.credence.snapshot":
              schema:
                type: string
                format: binary
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/events":
    get:
      operationId: streamEvents
      tags:
        - audit
      summary: "Stream events as server-sent events (id, event and data), or as the same objects over a WebSocket if the client requests an upgrade. A client that reads too slowly receives a lagged event with the number of events it missed"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: audit
      parameters:
        -
          name: type
          in: query
          description: "Comma-separated event types: lifecycle, logging, cluster, usage. Default: all types that the caller may see, except usage. usage requires the same access as lifecycle. logging requires the admin scope, and lifecycle requires the admin scope or a role that allows audit."
          schema:
            type: string
        -
          name: after
          in: query
          description: "Index of the last entry already received. Later entries are replayed from the audit log first. The Last-Event-ID header has the same effect. Default: only new events."
          schema:
            type: integer
            format: int64
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Last-Event-ID"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "101":
          description: "Switched to the WebSocket protocol"
        "200":
          description: Done
          content:
            "text/event-stream":
              schema:
                type: string
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "426":
          description: "Protocol upgrade required"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/keys":
    get:
      operationId: listKeys
      tags:
        - keys
      summary: "List signing keys, oldest first, followed by imported keys"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return. Default, or if 0: all."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID, name or fingerprint of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/KeyListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createKey
      tags:
        - keys
      summary: "Create a signing key. It is published first, and starts signing once every member has it"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                algorithm:
                  type: string
                  description: "ES256, ES384, ES512, EdDSA, RS256, RS384, RS512, PS256, PS384, PS512, HS256, HS384, HS512."
                activate_in:
                  type:
                    - integer
                    - "null"
                  description: "Minimum delay in seconds before the key starts signing. Default: 7200 when replacing a key pair, so that JWKS caches can refresh; otherwise 0."
              additionalProperties: false
              required:
                - algorithm
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/KeyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/keys/{id}":
    get:
      operationId: getKey
      tags:
        - keys
      summary: "Get a key. For a key pair, the response includes the public key as jwk and pem"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/KeyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteKey
      tags:
        - keys
      summary: "Delete a retired key. With force=true, delete any key, including an imported one, and immediately reject all tokens that it signed"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: force
          in: query
          description: "Set to true to delete a key that still signs or verifies tokens."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/keys/{id}/retire":
    post:
      operationId: retireKey
      tags:
        - keys
      summary: "Retire a signing key. It stops signing, and its tokens are accepted until retire_in has passed"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                retire_in:
                  type:
                    - integer
                    - "null"
                  description: "Seconds for which the key's tokens remain valid. 0 rejects them immediately. Default: the maximum token lifetime."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/KeyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/keys/import":
    post:
      operationId: importKey
      tags:
        - keys
      summary: "Import a key, so that every member accepts tokens signed with it. Importing the same secret again changes only admin"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                kind:
                  type: string
                  description: "Type of the key: forest, lotus, jwk, pem."
                private_key:
                  type:
                    - string
                    - "null"
                  description: "For forest and lotus: the base64 secret of the auth-jwt-private entry in the node's keystore. Do not send any other part of the keystore."
                jwk:
                  type:
                    - object
                    - "null"
                  description: "For jwk: a private or symmetric key. A symmetric key without a kid is treated as a node's secret. The kid is preserved, because tokens use it to identify their key."
                pem:
                  type:
                    - string
                    - "null"
                  description: "For pem: one unencrypted private key."
                algorithm:
                  type:
                    - string
                    - "null"
                  description: "For jwk and pem: the signing algorithm, if the key does not determine it. Required for RSA keys that do not name one."
                kid:
                  type:
                    - string
                    - "null"
                  description: "For pem: the kid in the key's tokens. Default: the RFC 7638 thumbprint."
                activate_in:
                  type:
                    - integer
                    - "null"
                  description: "For jwk and pem: minimum delay in seconds before the key starts signing, as for a new key."
                name:
                  type:
                    - string
                    - "null"
                  description: "For a node's secret: a display name that identifies the node."
                admin:
                  type:
                    - boolean
                    - "null"
                  description: "For a node's secret: whether its tokens can also call and administer the cluster's API. Default: false, or the stored value."
              additionalProperties: false
              required:
                - kind
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/KeyResponse"
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/KeyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster":
    get:
      operationId: getCluster
      tags:
        - cluster
      summary: "Report whether this server is clustered (always true)"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ClusterResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/members":
    post:
      operationId: createJoinToken
      tags:
        - members
      summary: "Create a join token for a new member. The result is an operation of class token"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                server_name:
                  type: string
                  description: "Name of the new member."
                verifier:
                  type:
                    - boolean
                    - "null"
                  description: "If true, the new member is a verifier: it only verifies tokens, receives no cluster secrets and cannot make changes."
                ephemeral:
                  type:
                    - boolean
                    - "null"
                  description: "If true, the token works until it is revoked, and its verifiers are forgotten when they stop. replicas then limits how many run at once (default: 100)."
                replicas:
                  type:
                    - integer
                    - "null"
                  description: "Number of machines that may join with this token, 1 to 1024. They join as non-voting replicas named server_name-ID."
              additionalProperties: true
              required:
                - server_name
        required: true
      responses:
        "202":
          description: "Operation created"
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OperationResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    get:
      operationId: listMembers
      tags:
        - members
      summary: "List members, as URLs or objects"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      x-credence-exceptions:
        filter: "Incus clients send their own expressions, and filter the result again."
      parameters:
        -
          name: recursion
          in: query
          description: "Set to 1 to return objects instead of URLs."
          schema:
            type: string
            x-extensible-enum:
              - "0"
              - "1"
        -
          name: limit
          in: query
          description: "Maximum number of items to return. Default, or if 0: all."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID, name or fingerprint of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ListMembersResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/status":
    get:
      operationId: getClusterStatus
      tags:
        - cluster
      summary: "Get the status of the Raft log and of every member, as this member sees it"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ClusterStatusResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/leader":
    post:
      operationId: transferLeadership
      tags:
        - cluster
      summary: "Transfer leadership, and respond once the new leader is known"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes no credential."
        retry: "It is not a change in the log. Name the new leader to make a retry safe."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                member:
                  type:
                    - string
                    - "null"
                  description: "Name of the voter to transfer to. Default: the most up-to-date voter."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/LeaderResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/heal":
    post:
      operationId: healMember
      tags:
        - cluster
      summary: "Replace this member's Raft log and state with a snapshot from the leader"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes no credential."
        retry: "It is not a change in the log, and is safe to repeat."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/join":
    get:
      operationId: getMembership
      tags:
        - cluster
      summary: "Check whether a member ID belongs to the cluster (used internally by ephemeral verifiers)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: member
          in: query
          description: "A member ID."
          schema:
            type: string
        -
          name: test_copy
          in: query
          description: "The ID of the test copy that the member belongs to."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/MembershipResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: joinCluster
      tags:
        - cluster
      summary: "Redeem a join token (used internally by joining members). The token's secret in the body authenticates the request"
      x-credence-scope: none
      security: []
      x-credence-needs: join-token
      x-credence-exceptions:
        effect: "It takes no access away."
        retry: "The key of the joining member identifies a retry."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/JoinResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/bootstrap":
    post:
      operationId: bootstrapCluster
      tags:
        - cluster
      summary: "Report this member's cluster, or create a join token (used internally by members with --cluster-secret-file)"
      x-credence-scope: none
      security: []
      x-credence-needs: cluster-secret
      x-credence-exceptions:
        effect: "It takes no access away."
        retry: "It is internal, and is safe to repeat."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                proof:
                  type: string
                  description: "HMAC of the TLS channel binding with the cluster secret, in base64url."
                server_name:
                  type:
                    - string
                    - "null"
                  description: "Name of the member to create a join token for."
                address:
                  type:
                    - string
                    - "null"
                  description: "The address that the caller dialed."
              additionalProperties: true
              required:
                - proof
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/BootstrapResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/successor":
    post:
      operationId: findSuccessor
      tags:
        - cluster
      summary: "Report whether this cluster has replaced the caller's cluster (used internally by members)"
      x-credence-scope: none
      security: []
      x-credence-needs: member-key
      x-credence-exceptions:
        effect: "It changes no credential."
        retry: "It is internal, and is safe to repeat."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                member_id:
                  type: string
                server_name:
                  type: string
                certificate:
                  type: string
                  description: "The caller's member certificate, in base64url."
                proof:
                  type: string
                  description: "Signature of the TLS channel binding, in base64url."
                address:
                  type: string
                  description: "The address that the caller dialed."
                rebuilt_at:
                  type: integer
                  description: "When the caller's cluster may last have been rebuilt."
                rebuilt_index:
                  type: integer
                  description: "The log index of that rebuild."
                superseded:
                  type: boolean
                  description: "Whether the caller has stopped verifying tokens."
                verifier_index:
                  type:
                    - integer
                    - "null"
                  description: "The index of a verifier's last log entry."
                lost_revocations:
                  type:
                    - boolean
                    - "null"
                  description: "Whether a verifier has revocations that this cluster lacks. False requests a join token."
                rebuilds:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "The caller's recent rebuilds, as SECONDS.INDEX."
                test_copy:
                  type:
                    - string
                    - "null"
                  description: "The ID of the caller's test copy."
                join_token_id:
                  type:
                    - string
                    - "null"
                  description: "The join token of an ephemeral verifier."
                predecessors:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Signatures that link a verifier's previous keys to its current one."
                kept_export:
                  type:
                    - string
                    - "null"
                  description: "A file with changes that this cluster lacks."
                kept_through:
                  type:
                    - integer
                    - "null"
                  description: "The index of the last change in that file."
                second_cluster:
                  type:
                    - object
                    - "null"
                  description: "Set if the caller looks for a second cluster instead of a successor."
              additionalProperties: true
              required:
                - member_id
                - server_name
                - certificate
                - proof
                - address
                - rebuilt_at
                - rebuilt_index
                - superseded
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SuccessorResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/declare-gone":
    post:
      operationId: declareMembersGone
      tags:
        - members
      summary: "Declare that members from before a restore or a recovery no longer accept tokens"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes no credential."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                names:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Default: all previous members, except permanent verifiers that may be running."
                discard_revocations:
                  type:
                    - boolean
                    - "null"
                  description: "Let verifiers join again even if they have revocations that this cluster lacks."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/PreviousMembersResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/members/{name}":
    get:
      operationId: getMember
      tags:
        - members
      summary: "Get a member"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/MemberResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: replaceMember
      tags:
        - members
      summary: "Replace a member's editable fields. role and addresses keep their values if omitted"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                role:
                  type:
                    - string
                    - "null"
                  description: "voter, replica, or automatic (becomes a voter when one is needed)."
                roles:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Incus-style roles. Include database to make the member a voter, or omit it to make the member a replica."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
                failure_domain:
                  type:
                    - string
                    - "null"
                  description: "Informational label. Default: default."
                addresses:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Addresses (HOST:PORT) at which the member is reachable, in order of preference."
                config:
                  type:
                    - object
                    - "null"
                  description: Empty.
                groups:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: default.
              additionalProperties: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateMember
      tags:
        - members
      summary: "Update the given fields of a member"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                role:
                  type:
                    - string
                    - "null"
                  description: "voter, replica, or automatic (becomes a voter when one is needed)."
                roles:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Incus-style roles. Include database to make the member a voter, or omit it to make the member a replica."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
                failure_domain:
                  type:
                    - string
                    - "null"
                  description: "Informational label. Default: default."
                addresses:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Addresses (HOST:PORT) at which the member is reachable, in order of preference."
                config:
                  type:
                    - object
                    - "null"
                  description: Empty.
                groups:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: default.
              additionalProperties: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: renameMember
      tags:
        - members
      summary: "Rename a member"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes no credential."
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                server_name:
                  type: string
                  description: "The new name."
              additionalProperties: true
              required:
                - server_name
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RenameMemberResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteMember
      tags:
        - members
      summary: "Remove a member, even if it is offline or the leader. Responds once the member's key no longer grants any access. Fails if too few reachable voters would remain"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/MemberRemovalResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/certificate":
    put:
      operationId: replaceServerCertificate
      tags:
        - cluster
      summary: "Install a custom server certificate on every member. You are responsible for renewing it"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                cluster_certificate:
                  type: string
                  description: "Server certificate and its intermediate certificates, in PEM."
                cluster_certificate_key:
                  type: string
                  description: "Unencrypted private key in PEM. It is stored encrypted and never returned."
              additionalProperties: true
              required:
                - cluster_certificate
                - cluster_certificate_key
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: resetServerCertificate
      tags:
        - cluster
      summary: "Switch back to a server certificate issued by the cluster CA, with a new key and the addresses of all members"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/data-key":
    post:
      operationId: rotateDataKey
      tags:
        - cluster
      summary: "Rotate the cluster's encryption key and re-encrypt every secret with it. Only current members can decrypt the new key"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/rotate-secrets":
    post:
      operationId: rotateSecrets
      tags:
        - cluster
      summary: "Replace every secret that a backup or a member's disk reveals. All tokens that the cluster has signed are rejected afterwards"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                since:
                  type: integer
                  description: "The earliest possible time of the theft, in Unix seconds. Later credentials and changes are listed for review."
                dry_run:
                  type:
                    - boolean
                    - "null"
                  description: "Return the plan and change nothing."
              additionalProperties: false
              required:
                - since
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SecretRotationResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/time":
    get:
      operationId: getClusterTime
      tags:
        - cluster
      summary: "Get the cluster's time, and when each member last reported the use of credentials"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: "tokens or certificates or revoke or audit or backup or introspect or clients"
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ClusterTimeResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: resetClusterTime
      tags:
        - cluster
      summary: "Reset the log's time to the cluster's time when `log_ahead_ms` in the status exceeds one minute. This revokes all tokens issued so far and all join and enrollment tokens, and replaces the signing keys"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/authority":
    get:
      operationId: getClusterAuthority
      tags:
        - cluster
      summary: "Get the cluster CA and, during a rotation, the previous CA"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ClusterAuthorityResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: rotateClusterAuthority
      tags:
        - cluster
      summary: "Rotate the cluster CA. Members keep serving a certificate from the previous CA until the overlap ends"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                overlap_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Length of the overlap in seconds, at most 7776000. Default: 2592000."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ClusterAuthorityResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/authority/former":
    delete:
      operationId: deletePreviousClusterAuthority
      tags:
        - cluster
      summary: "End the CA overlap now. Members serve a certificate from the new CA, and the previous CA is deleted"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        retry: "A retry gets 404, because no overlap is in progress."
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ClusterAuthorityResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/cluster/settings":
    get:
      operationId: getSettings
      tags:
        - cluster
      summary: "Get the cluster settings"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SettingsResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateSettings
      tags:
        - cluster
      summary: "Update the given settings atomically. With If-Match set to the ETag from a GET, the request fails if the settings have changed since"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                nbf_leeway_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Clock skew allowed when checking a token's nbf (not before) claim."
                max_staleness_milliseconds:
                  type:
                    - integer
                    - "null"
                  description: "Maximum age of a member's state when it accepts a token, and therefore the maximum delay before a revocation takes effect."
                staleness_policy:
                  type:
                    - string
                    - "null"
                  description: "What a member does when its state is older than the staleness limit: refuse (reject tokens) or serve (respond with a warning)."
                join_token_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Lifetime of a join token."
                add_token_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Lifetime of an enrollment token; 0 means valid until used or revoked."
                token_seconds_default:
                  type:
                    - integer
                    - "null"
                  description: "Default lifetime of a token."
                token_seconds_max:
                  type:
                    - integer
                    - "null"
                  description: "Maximum lifetime of a token; a rotated key keeps verifying tokens for this long."
                api_key_seconds_max:
                  type:
                    - integer
                    - "null"
                  description: "Maximum and default lifetime of a new API key; 0 allows keys that do not expire."
                key_rotation_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Interval between automatic rotations of a signing key pair; 0 disables automatic rotation."
                voters_max:
                  type:
                    - integer
                    - "null"
                  description: "Maximum number of voters (1, 3, 5 or 7); other members are replicas."
                replace_after_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long a voter may be offline before a replica is promoted in its place; 0 disables automatic replacement."
                forget_after_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long a verifier, or a member with the role replica, may be offline before it is removed; 0 disables automatic removal."
                token_algorithm:
                  type:
                    - string
                    - "null"
                  description: "Default signing algorithm for tokens; automatic uses a key pair, preferring ES256."
                api_audience:
                  type:
                    - string
                    - "null"
                  description: "Whether a token needs the cluster's issuer URL as its audience to call the API. With optional, tokens without an audience can call it too."
                audit_tokens:
                  type:
                    - string
                    - "null"
                  description: "Which issued tokens the audit log records: only stored (named and admin) tokens, or all. With all, issuing any token writes a log entry."
                track_use:
                  type:
                    - boolean
                    - "null"
                  description: "Whether to record the day on which each stored token, certificate and client secret was last used."
                use_report_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Interval at which members report used credentials to the leader, and at which the leader records them."
                renew_after_expiry_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long after its expiry a renewable client certificate can still be renewed; it can do nothing else in that time."
                issuer:
                  type:
                    - string
                    - "null"
                  description: "Issuer URL (iss) of tokens, at which clients discover the public keys. Tokens with a previous issuer URL stay valid."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SettingsResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/rehearsals":
    post:
      operationId: rehearseChanges
      tags:
        - cluster
      summary: "Check a sequence of configuration changes without making them. The member fetches the keys of issuers, as it does for the real requests"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes no credential."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                steps:
                  type: array
                  items:
                    type: object
                  description: "Up to 2000 requests, in the order in which they would be sent."
                revoke_everything:
                  type:
                    - boolean
                    - "null"
                  description: "Also rehearse a revocation of all tokens, after the steps."
                before:
                  type:
                    - integer
                    - "null"
                  description: "The cutoff of that revocation. Default: now."
                keep_api_keys:
                  type:
                    - boolean
                    - "null"
                  description: "Whether that revocation applies only to JWTs."
                undo:
                  type:
                    - string
                    - "null"
                  description: "The ID of a revocation. Also rehearse undoing it, before the steps."
              additionalProperties: false
              required:
                - steps
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RehearsalResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/operations":
    get:
      operationId: listOperations
      tags:
        - operations
      summary: "List join tokens and enrollment tokens, grouped by status"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: certificates
      x-credence-exceptions:
        filter: "Incus clients send their own expressions, and filter the result again."
        paging: "The result is an object, as in Incus."
      parameters:
        -
          name: recursion
          in: query
          description: "Set to 1 to return objects instead of URLs."
          schema:
            type: string
            x-extensible-enum:
              - "0"
              - "1"
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OperationsByStatusResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/operations/{id}":
    get:
      operationId: getOperation
      tags:
        - operations
      summary: "Get a join token or enrollment token"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: certificates
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OperationResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteOperation
      tags:
        - operations
      summary: "Revoke a join token or enrollment token that has not been redeemed"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: certificates
      x-credence-exceptions:
        if_match: "A join token or an enrollment token never changes."
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/certificates":
    get:
      operationId: listCertificates
      tags:
        - certificates
      summary: "List trusted certificates, including those of members"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      x-credence-role: certificates
      parameters:
        -
          name: recursion
          in: query
          description: "Set to 1 to return objects instead of URLs."
          schema:
            type: string
            x-extensible-enum:
              - "0"
              - "1"
        -
          name: filter
          in: query
          description: "Filter expression, such as \"type eq client and name eq ci\"."
          schema:
            type: string
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: all."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "Fingerprint of the last item of the previous page."
          schema:
            type: string
        -
          name: expires_before
          in: query
          description: "Return only items that expire before this time: an RFC 3339 time, a UTC date, Unix seconds, or a duration from now such as 30d."
          schema:
            type: string
        -
          name: unused_since
          in: query
          description: "Return only items that have not been used on this UTC day (YYYY-MM-DD) or later. Items that have been tracked only since a later day are omitted. The status is 409 if the cluster does not track use."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ListCertificatesResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createCertificate
      tags:
        - certificates
      summary: "Trust a certificate, create an enrollment token (a certificate add token in Incus), or redeem one for the client certificate of the TLS connection"
      x-credence-scope: none
      security:
        - {}
        -
          bearer: []
      x-credence-needs: "admin or add-token"
      x-credence-role: certificates
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type:
                    - string
                    - "null"
                  description: "Display name. Default: the certificate's common name."
                type:
                  type:
                    - string
                    - "null"
                  description: "client (the default), or metrics for a certificate that may only read metrics. Cannot be changed later."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "False makes the client a cluster administrator. A new entry is restricted by default."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Projects that a restricted certificate may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "Certificate, as PEM or base64-encoded DER. In an update, it replaces the entry's certificate."
                token:
                  type:
                    - boolean
                    - "null"
                  description: "If true, create an enrollment token."
                trust_token:
                  type:
                    - string
                    - "null"
                  description: "Enrollment token to redeem."
                password:
                  type:
                    - string
                    - "null"
                  description: "Alias of trust_token, used by older clients."
              additionalProperties: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/CreateCertificateResponse"
        "202":
          description: "Operation created"
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/CreateCertificateResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/certificates/{fingerprint}":
    get:
      operationId: getCertificate
      tags:
        - certificates
      summary: "Get a trusted certificate by fingerprint or fingerprint prefix"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      x-credence-role: certificates
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/CertificateResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: replaceCertificate
      tags:
        - certificates
      summary: "Replace a trust store entry. Omitted fields are cleared, except certificate, name and renewable"
      x-credence-scope: "admin or restricted"
      security:
        -
          bearer: []
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type:
                    - string
                    - "null"
                  description: "Display name. Default: the certificate's common name."
                type:
                  type:
                    - string
                    - "null"
                  description: "client (the default), or metrics for a certificate that may only read metrics. Cannot be changed later."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "False makes the client a cluster administrator. A new entry is restricted by default."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Projects that a restricted certificate may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "Certificate, as PEM or base64-encoded DER. In an update, it replaces the entry's certificate."
                renewable:
                  type:
                    - boolean
                    - "null"
                  description: "Whether the holder can renew a certificate from the cluster CA. If omitted, it is unchanged."
                certificate_request:
                  type:
                    - string
                    - "null"
                  description: "Required when a non-administrator renews their own certificate: a PKCS #10 request in PEM, signed with the new certificate's key, with the old certificate's fingerprint as its common name."
              additionalProperties: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateCertificate
      tags:
        - certificates
      summary: "Update the given fields of a trust store entry"
      x-credence-scope: "admin or restricted"
      security:
        -
          bearer: []
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type:
                    - string
                    - "null"
                  description: "Display name. Default: the certificate's common name."
                type:
                  type:
                    - string
                    - "null"
                  description: "client (the default), or metrics for a certificate that may only read metrics. Cannot be changed later."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "False makes the client a cluster administrator. A new entry is restricted by default."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Projects that a restricted certificate may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "Certificate, as PEM or base64-encoded DER. In an update, it replaces the entry's certificate."
                renewable:
                  type:
                    - boolean
                    - "null"
                  description: "Whether the holder can renew a certificate from the cluster CA. If omitted, it is unchanged."
                certificate_request:
                  type:
                    - string
                    - "null"
                  description: "Required when a non-administrator renews their own certificate: a PKCS #10 request in PEM, signed with the new certificate's key, with the old certificate's fingerprint as its common name."
              additionalProperties: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteCertificate
      tags:
        - certificates
      summary: "Remove a certificate from the trust store on every member"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: certificates
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/certificates/explain":
    post:
      operationId: explainCertificate
      tags:
        - certificates
      summary: "Explain why a client certificate is accepted or rejected: each check in order, and the likely cause"
      x-credence-scope: "admin or unix-socket"
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes nothing."
        retry: "It changes nothing."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                certificate:
                  type: string
                  description: "The certificate as PEM (followed by any intermediates that the client sends) or base64-encoded DER, or the fingerprint of a trusted certificate."
              additionalProperties: false
              required:
                - certificate
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ExplanationResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/projects":
    get:
      operationId: listProjects
      tags:
        - certificates
      summary: "List the project names in use. A restricted client sees only its own"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      x-credence-exceptions:
        filter: "Incus clients send their own expressions, and filter the result again."
      parameters:
        -
          name: recursion
          in: query
          description: "Set to 1 to return objects instead of URLs."
          schema:
            type: string
            x-extensible-enum:
              - "0"
              - "1"
        -
          name: limit
          in: query
          description: "Maximum number of items to return. Default, or if 0: all."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID, name or fingerprint of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ListProjectsResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/projects/{name}":
    get:
      operationId: getProject
      tags:
        - certificates
      summary: "Get a project"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ProjectResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/authorities":
    get:
      operationId: listAuthorities
      tags:
        - authorities
      summary: "List trusted client CAs"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: recursion
          in: query
          description: "Set to 1 to return objects instead of URLs."
          schema:
            type: string
            x-extensible-enum:
              - "0"
              - "1"
        -
          name: limit
          in: query
          description: "Maximum number of items to return. Default, or if 0: all."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID, name or fingerprint of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ListAuthoritiesResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createAuthority
      tags:
        - authorities
      summary: "Trust a client CA, or a chain of CAs with their CRLs. Any client that presents a certificate issued by it is trusted. A request with a chain, a CRL or crl_urls can be repeated, and then adds what is missing. Only such a request takes wait and reports its effect"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: dry_run
          in: query
          description: "Set to true to get the response and its warnings without changing anything."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                certificate:
                  type: string
                  description: "CA certificate, or a chain of them in any order, as PEM or as base64-encoded DER or PKCS #7. Every CA of a chain gets the same settings. CRLs in it are imported."
                name:
                  type:
                    - string
                    - "null"
                  description: "Display name. In a chain, it names the issuing CA. Default: the certificate's common name."
                type:
                  type:
                    - string
                    - "null"
                  description: "Type of the CA's clients: client (default) or metrics."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "False makes the CA's clients cluster administrators. A new CA is restricted by default."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Projects that restricted clients may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
                crl_overdue:
                  type:
                    - string
                    - "null"
                  description: "How to treat the CA's certificates when its CRL is past nextUpdate, or is missing although the CA has a crl_url or another CA in the chain has a CRL: refuse (default), warn, or ignore-delta, which is like refuse but needs no delta CRL."
                crl_url:
                  type:
                    - string
                    - "null"
                  description: "HTTP or HTTPS URL from which the leader fetches the complete CRL. It also fetches the delta CRL that this announces. The request tries the URL immediately. If empty (default), you import the CRL manually."
                crl_refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Interval between CRL fetches in seconds, 10 to 604800. Default: 3600. The CRL is fetched sooner when its nextUpdate is near."
                crl_ca:
                  type:
                    - string
                    - "null"
                  description: "CA certificate (PEM) for verifying the CRL's HTTPS server. If empty, the system CAs are used."
                crls:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "CRL files, as PEM or base64-encoded DER. Each CRL is enforced from the moment that the CA which signed it is trusted."
                crl_urls:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Like crls, but each URL is fetched, and becomes the crl_url of the CA that signed its CRL."
              additionalProperties: false
              required:
                - certificate
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/CreateAuthorityResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/authorities/{fingerprint}":
    get:
      operationId: getAuthority
      tags:
        - authorities
      summary: "Get a trusted CA by fingerprint or fingerprint prefix"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/AuthorityResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateAuthority
      tags:
        - authorities
      summary: "Update the given fields of a trusted CA. Its certificate and type cannot be changed"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: dry_run
          in: query
          description: "Set to true to get the response and its warnings without changing anything."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type:
                    - string
                    - "null"
                  description: "Display name."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "False makes the CA's clients cluster administrators. A new CA is restricted by default."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Projects that restricted clients may use."
                crl_overdue:
                  type:
                    - string
                    - "null"
                  description: "How to treat the CA's certificates when its CRL is overdue: refuse, warn or ignore-delta."
                crl_url:
                  type:
                    - string
                    - "null"
                  description: "HTTP or HTTPS URL from which the leader fetches the complete CRL. It also fetches the delta CRL that this announces. The request tries the URL immediately. If empty (default), you import the CRL manually."
                crl_refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Interval between CRL fetches in seconds, 10 to 604800. Default: 3600. The CRL is fetched sooner when its nextUpdate is near."
                crl_ca:
                  type:
                    - string
                    - "null"
                  description: "CA certificate (PEM) for verifying the CRL's HTTPS server. If empty, the system CAs are used."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/AuthorityResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteAuthority
      tags:
        - authorities
      summary: "Remove a certificate of a trusted CA. Every member stops trusting it within max_staleness. Another certificate of the same CA takes over the CRL and its URL, and certificates that the CRL revoked stay revoked. The request fails if any client would gain access: because another CA would trust it with more rights or without a CRL, because this CA constrains another CA, or because this CA's CRL is overdue"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: force
          in: query
          description: "Set to true to remove the CA even if clients would gain access."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: dry_run
          in: query
          description: "Set to true to get the response and its warnings without changing anything."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/authorities/{fingerprint}/crl":
    put:
      operationId: importCRL
      tags:
        - authorities
      summary: "Import the CA's complete and delta CRLs, in DER, PEM or base64. Every member enforces them within max_staleness. Earlier revocations stay in effect, unless they are holds"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        if_match: "The number and the dates of a CRL decide whether it replaces the current one."
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: dry_run
          in: query
          description: "Set to true to get the response and its warnings without changing anything."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: accept_removals
          in: query
          description: "Set to true to undo the revocations that the CA's earlier CRLs had, and that these omit. The body must have every current CRL of one CA."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: moved
          in: query
          description: "Set to true if these CRLs replace all of the CA's other CRLs. The revocations of those stay in effect."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/pkix-crl":
            schema:
              type: string
              format: binary
          "application/octet-stream":
            schema:
              type: string
              format: binary
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ImportCRLResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/authorities/{fingerprint}/crl/fetch":
    post:
      operationId: fetchCRL
      tags:
        - authorities
      summary: "Fetch the CA's CRL from its crl_url now and activate it. The member that handles the request does the fetch. A failed fetch returns 502 with the reason"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        if_match: "The number and the dates of a CRL decide whether it replaces the current one."
        retry: "Each attempt fetches the current CRL."
      parameters:
        -
          name: fingerprint
          in: path
          required: true
          schema:
            type: string
        -
          name: dry_run
          in: query
          description: "Set to true to get the response and its warnings without changing anything."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/FetchCRLResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "502":
          description: Error
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/crls":
    get:
      operationId: listCRLs
      tags:
        - authorities
      summary: "List active certificate revocation lists (CRLs)"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-exceptions:
        paging: "The cluster's own CRL has no ID, and each CA has only one."
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/CRLListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: importCRLs
      tags:
        - authorities
      summary: "Import CRLs in DER, PEM or base64, each for the trusted CA that signed it. If one is rejected, the request imports the others and then fails"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        if_match: "The number and the dates of a CRL decide whether it replaces the current one."
      parameters:
        -
          name: dry_run
          in: query
          description: "Set to true to get the response and its warnings without changing anything."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: accept_removals
          in: query
          description: "Set to true to undo the revocations that the CA's earlier CRLs had, and that these omit. The body must have every current CRL of one CA."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: moved
          in: query
          description: "Set to true if these CRLs replace all of the CA's other CRLs. The revocations of those stay in effect."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/pkix-crl":
            schema:
              type: string
              format: binary
          "application/octet-stream":
            schema:
              type: string
              format: binary
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ImportedCRLsResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/issuers":
    get:
      operationId: listIssuers
      tags:
        - issuers
      summary: "List trusted external issuers"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return. Default, or if 0: all."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID, name or fingerprint of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuerListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createIssuer
      tags:
        - issuers
      summary: "Trust an external issuer. Its tokens have no scopes until a rule grants some. The member that handles the request fetches the issuer's keys first"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type: string
                  description: "Name of the issuer. The subjects of its tokens are prefixed with it: NAME:SUB."
                issuer:
                  type: string
                  description: "Issuer URL, exactly as it appears in the iss claim."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Accepted audiences (aud). A token must have at least one. Required unless client_id is set."
                client_id:
                  type:
                    - string
                    - "null"
                  description: "OAuth client ID with which users sign in at the issuer. It is also accepted as an audience."
                ca:
                  type:
                    - string
                    - "null"
                  description: "CA certificate (PEM) for verifying the issuer's server. If empty, the system CAs are used."
                discovery_url:
                  type:
                    - string
                    - "null"
                  description: "URL of the OpenID Connect discovery document. If empty, ISSUER/.well-known/openid-configuration is used."
                login_scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Scopes that a sign-in requests from the issuer, in addition to openid. If empty: profile, email and offline_access, if the issuer supports them."
                audience_claim:
                  type:
                    - string
                    - "null"
                  description: "Claim that is checked against the audiences if a token has no aud, such as client_id. If empty, aud is required."
                subject_claim:
                  type:
                    - string
                    - "null"
                  description: "Claim that is used as the subject if a token has no sub. If empty, sub is required."
                keys_url:
                  type:
                    - string
                    - "null"
                  description: "JWKS URL, for an issuer without a discovery document. If empty, OpenID Connect discovery is used."
                keys:
                  type:
                    - object
                    - "null"
                  description: "Public keys of an issuer that no member can reach, as a JWKS object or a string of PEM keys."
                refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Interval between key fetches in seconds, 10 to 604800. Default: 300."
              additionalProperties: false
              required:
                - name
                - issuer
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuerResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/issuers/{name}":
    get:
      operationId: getIssuer
      tags:
        - issuers
      summary: "Get an issuer"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuerResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateIssuer
      tags:
        - issuers
      summary: "Update an issuer. Its name and its iss cannot be changed"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Accepted audiences (aud). A token must have at least one."
                rules:
                  type:
                    - array
                    - "null"
                  items:
                    type: object
                  description: "Replaces all rules in one step. Each rule has a unique name, match and scopes, and optionally projects and version."
                client_id:
                  type:
                    - string
                    - "null"
                  description: "OAuth client ID with which users sign in at the issuer. It is also accepted as an audience."
                ca:
                  type:
                    - string
                    - "null"
                  description: "CA certificate (PEM) for verifying the issuer's server. If empty, the system CAs are used."
                discovery_url:
                  type:
                    - string
                    - "null"
                  description: "URL of the OpenID Connect discovery document. If empty, ISSUER/.well-known/openid-configuration is used."
                login_scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Scopes that a sign-in requests from the issuer, in addition to openid. If empty: profile, email and offline_access, if the issuer supports them."
                audience_claim:
                  type:
                    - string
                    - "null"
                  description: "Claim that is checked against the audiences if a token has no aud, such as client_id. If empty, aud is required."
                subject_claim:
                  type:
                    - string
                    - "null"
                  description: "Claim that is used as the subject if a token has no sub. If empty, sub is required."
                keys_url:
                  type:
                    - string
                    - "null"
                  description: "JWKS URL, for an issuer without a discovery document. If empty, OpenID Connect discovery is used."
                keys:
                  type:
                    - object
                    - "null"
                  description: "Public keys of an issuer that no member can reach, as a JWKS object or a string of PEM keys."
                refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Interval between key fetches in seconds, 10 to 604800. Default: 300."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuerResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteIssuer
      tags:
        - issuers
      summary: "Remove an issuer. Its tokens, and tokens derived from them, are rejected from then on"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/issuers/{name}/rules":
    post:
      operationId: createIssuerRule
      tags:
        - issuers
      summary: "Add a rule that grants scopes to an issuer's tokens. A token gets the scopes of every rule that it matches"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type:
                    - string
                    - "null"
                  description: "Name of the rule, used to remove it. Default: a number."
                match:
                  type: object
                  description: "Required value of each claim: a string, or an array of alternatives. * matches any characters except /, and ** matches any characters. Write a nested claim as outer/inner. The claims scope and scp are compared word by word."
                scopes:
                  type: array
                  items:
                    type: string
                  description: "Scopes granted to matching tokens."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Projects to which matching tokens are restricted."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences for which a matching token can be exchanged, or @cluster for the API. Required with the scopes read, write and sign."
              additionalProperties: false
              required:
                - match
                - scopes
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/CreatedIssuerRuleResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/issuers/{name}/test":
    post:
      operationId: testIssuerRules
      tags:
        - issuers
      summary: "Test an issuer's rules against a sample token. The token's signature and expiry are not checked"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                token:
                  type: string
                  description: "Sample token. It may be expired."
                rule:
                  type:
                    - object
                    - "null"
                  description: "A rule to test as if it were added, in the form for adding a rule."
              additionalProperties: false
              required:
                - token
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuerTestResultResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/issuers/{name}/rules/{rule}":
    delete:
      operationId: deleteIssuerRule
      tags:
        - issuers
      summary: "Remove a rule of an issuer. Fails with 409 if the removal could give a token more access"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: rule
          in: path
          required: true
          schema:
            type: string
        -
          name: force
          in: query
          description: "true removes the rule even if a token could gain access."
          schema:
            type: string
            x-extensible-enum:
              - "true"
              - "false"
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/providers":
    get:
      operationId: listSignInProviders
      tags:
        - issuers
      summary: "List identity providers for sign-in (issuers that have a client ID)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return. Default, or if 0: all."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID, name or fingerprint of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/SignInProviderListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/people":
    get:
      operationId: listPeople
      tags:
        - issuers
      summary: "List the people who have signed in, latest first. The ID of an item is its subject"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: 1000."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID of the last item of the previous page."
          schema:
            type: string
        -
          name: subject
          in: query
          description: "Return only this subject."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/PersonListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/oidc/backchannel-logout":
    post:
      operationId: backChannelLogout
      tags:
        - issuers
      summary: "Receive a logout notification from an identity provider and revoke all of that user's tokens (OpenID Connect Back-Channel Logout 1.0)"
      x-credence-scope: none
      security: []
      requestBody:
        content:
          "application/x-www-form-urlencoded":
            schema:
              type: object
              properties:
                logout_token:
                  type: string
                  description: "Logout token (a JWT) signed by the provider."
              additionalProperties: true
              required:
                - logout_token
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/ErrorResponse"
                  -
                    "$ref": "#/components/schemas/OAuthError"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/ErrorResponse"
                  -
                    "$ref": "#/components/schemas/OAuthError"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/ErrorResponse"
                  -
                    "$ref": "#/components/schemas/OAuthError"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/ErrorResponse"
                  -
                    "$ref": "#/components/schemas/OAuthError"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/ErrorResponse"
                  -
                    "$ref": "#/components/schemas/OAuthError"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/ErrorResponse"
                  -
                    "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/ErrorResponse"
                  -
                    "$ref": "#/components/schemas/OAuthError"
  "/1.0/certificates/issue":
    post:
      operationId: issueCertificate
      tags:
        - certificates
      summary: "Issue a client certificate from the cluster CA for a certificate signing request, and trust it"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: certificates
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type: string
                  description: "Common name of the certificate and name of its trust store entry, at most 64 bytes."
                certificate_request:
                  type: string
                  description: "PKCS #10 request in PEM. Only its public key is used."
                days:
                  type:
                    - integer
                    - "null"
                  description: "Validity in days, 1 to 825. Default: 90."
                expires_in:
                  type:
                    - integer
                    - "null"
                  description: "Validity in seconds, from 30. Use it instead of days."
                renewable:
                  type:
                    - boolean
                    - "null"
                  description: "If true, the holder can renew the certificate. If a role issues it, it renews only while the role allows it."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "False makes the client a cluster administrator. A new entry is restricted by default."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Projects that a restricted certificate may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "Free-form description."
              additionalProperties: false
              required:
                - name
                - certificate_request
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuedCertificateResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/crl/cluster.crl":
    get:
      operationId: getClusterCRL
      tags:
        - certificates
      summary: "Get the CRL of the cluster CA in DER format. It is identical on every member"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/pkix-crl":
              schema:
                type: string
                format: binary
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/crl/cluster-former.crl":
    get:
      operationId: getPreviousClusterCRL
      tags:
        - certificates
      summary: "Get the same CRL signed by the previous cluster CA, during a CA rotation"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/pkix-crl":
              schema:
                type: string
                format: binary
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/certificates/renew":
    post:
      operationId: renewCertificate
      tags:
        - certificates
      summary: "Renew the client certificate of this TLS connection. The body may also be the request itself (application/pkcs10). With Accept: application/pem-certificate-chain, the response is the certificate in PEM"
      x-credence-scope: none
      security: []
      x-credence-needs: renewable-certificate
      x-credence-exceptions:
        effect: "The caller replaces its own certificate, and the response can be PEM."
        retry: "The key in the certificate request identifies a retry."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                certificate_request:
                  type: string
                  description: "PKCS #10 request in PEM. Only its public key is used."
                force:
                  type:
                    - boolean
                    - "null"
                  description: "If true, renew even if the certificate is not due, and stop trusting it immediately. The key must be new."
              additionalProperties: false
              required:
                - certificate_request
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/IssuedCertificateResponse"
            "application/pem-certificate-chain":
              schema:
                type: string
                format: binary
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    get:
      operationId: getCertificateRenewal
      tags:
        - certificates
      summary: "Get the time at which the client certificate of this TLS connection should be renewed. The status is 403 if it cannot be renewed"
      x-credence-scope: none
      security: []
      x-credence-needs: renewable-certificate
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RenewalScheduleResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/clients":
    get:
      operationId: listClients
      tags:
        - clients
      summary: "List OAuth clients that authenticate with a secret"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: clients
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: 1000."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID of the last item of the previous page."
          schema:
            type: string
        -
          name: order
          in: query
          description: "Which items come first: oldest (default) or newest."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Return only items with exactly this name."
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Return only items that grant this scope. For example, admin also grants read."
          schema:
            type: string
        -
          name: unused_since
          in: query
          description: "Return only items that have not been used on this UTC day (YYYY-MM-DD) or later. Items that have been tracked only since a later day are omitted. The status is 409 if the cluster does not track use."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthClientListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createClient
      tags:
        - clients
      summary: "Create an OAuth client that authenticates with an ID and a secret. The secret is returned only in this response and is not stored"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: clients
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type: string
                  description: "Unique display name."
                client_id:
                  type:
                    - string
                    - "null"
                  description: "ID of the client and subject of its tokens, such as shop/checkout. Default: a random ID, or the name if a role creates the client."
                scopes:
                  type: array
                  items:
                    type: string
                  description: "Scopes that the client's tokens may have. read allows introspection, and admin allows administration."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences of the client's tokens, as for roles, or @cluster. Required unless the client has the admin scope or a role, which imply @cluster."
                exchange_from:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences of the tokens that the client may exchange for one of its own audiences."
                claims:
                  type:
                    - object
                    - "null"
                  description: "Fixed claims of the tokens from the client credentials grant, up to 2 KiB. An update replaces all of them."
                token_type:
                  type:
                    - string
                    - "null"
                  description: "The typ header of the client's tokens, unless a request has requested_token_type. Default: at+jwt."
              additionalProperties: false
              required:
                - name
                - scopes
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthClientSecretResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/clients/{id}":
    get:
      operationId: getClient
      tags:
        - clients
      summary: "Get an OAuth client"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: clients
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthClientResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateClient
      tags:
        - clients
      summary: "Update an OAuth client. Existing tokens with a scope, a claim or an audience that the client no longer has are rejected"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: clients
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type:
                    - string
                    - "null"
                  description: "Display name."
                scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Scopes that the client's tokens may have."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences of the client's tokens, as for roles, or @cluster. Required unless the client has the admin scope or a role, which imply @cluster."
                exchange_from:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences of the tokens that the client may exchange for one of its own audiences."
                claims:
                  type:
                    - object
                    - "null"
                  description: "Fixed claims of the tokens from the client credentials grant, up to 2 KiB. An update replaces all of them."
                token_type:
                  type:
                    - string
                    - "null"
                  description: "The typ header of the client's tokens, unless a request has requested_token_type. Default: at+jwt."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthClientResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteClient
      tags:
        - clients
      summary: "Delete an OAuth client. The tokens issued to it are rejected from then on"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: clients
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/EmptyResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/clients/{id}/secret":
    post:
      operationId: rotateClientSecret
      tags:
        - clients
      summary: "Rotate an OAuth client's secret"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-role: clients
      parameters:
        -
          name: id
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                overlap_seconds:
                  type:
                    - integer
                    - "null"
                  description: "Seconds for which the previous secret remains valid. Default: 0."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthClientSecretResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/roles":
    get:
      operationId: listRoles
      tags:
        - roles
      summary: "List roles, sorted by name. A caller without the read scope sees only its own roles"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: "tokens or certificates or revoke or audit or backup or introspect or clients"
      parameters:
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: 1000."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RoleListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createRole
      tags:
        - roles
      summary: "Create a role. The request is rejected while a client or an issuer rule has the scope role:NAME"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It takes no access away."
      parameters:
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type: string
                  description: "Name of the role: lowercase letters, digits, dots, underscores and hyphens."
                allow:
                  type: array
                  items:
                    type: string
                  description: "Permissions of the role: tokens, certificates, revoke, audit, backup, introspect, clients."
                subjects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for token subjects and certificate names. * matches any characters except /, and ** matches any characters. Required if allow contains tokens, certificates or revoke."
                scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the scopes of tokens. A wildcard must follow text and a colon, as in shop:*."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences of the tokens that the role issues or introspects. Required if allow contains tokens, clients or introspect."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the projects of certificates."
                expires_in_max:
                  type:
                    - integer
                    - "null"
                  description: "Longest lifetime of a token or certificate, in seconds. With 0, only the cluster's limits apply."
              additionalProperties: false
              required:
                - name
                - allow
        required: true
      responses:
        "201":
          description: Created
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/StoredRoleResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/roles/{name}":
    get:
      operationId: getRole
      tags:
        - roles
      summary: "Get a role"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: "tokens or certificates or revoke or audit or backup or introspect or clients"
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            ETag:
              "$ref": "#/components/headers/ETag"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RoleResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: updateRole
      tags:
        - roles
      summary: "Replace the given limits of a role. Tokens that it issued are rejected if they exceed the new limits"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                allow:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Permissions of the role: tokens, certificates, revoke, audit, backup, introspect, clients."
                subjects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for token subjects and certificate names. * matches any characters except /, and ** matches any characters. Required if allow contains tokens, certificates or revoke."
                scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the scopes of tokens. A wildcard must follow text and a colon, as in shop:*."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences of the tokens that the role issues or introspects. Required if allow contains tokens, clients or introspect."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the projects of certificates."
                expires_in_max:
                  type:
                    - integer
                    - "null"
                  description: "Longest lifetime of a token or certificate, in seconds. With 0, only the cluster's limits apply."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/StoredRoleResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteRole
      tags:
        - roles
      summary: "Delete a role. The tokens that it issued are rejected from then on, and its certificates stay trusted"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        retry: "A retry gets 404, because the result describes the deleted role."
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          name: wait
          in: query
          description: "When to respond: committed, everywhere, or after at most a duration such as 2s. It overrides wait in the body."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RemovedRoleResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/roles/{name}/preview":
    post:
      operationId: previewRoleChange
      tags:
        - roles
      summary: "Count the stored credentials that updating or deleting a role would invalidate. Nothing is changed"
      x-credence-scope: admin
      security:
        -
          bearer: []
      x-credence-exceptions:
        effect: "It changes nothing."
      parameters:
        -
          name: name
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Idempotency-Key"
        -
          "$ref": "#/components/parameters/If-Match"
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                remove:
                  type:
                    - boolean
                    - "null"
                  description: "Preview the removal of the role. No other field is allowed with it."
                allow:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Permissions of the role: tokens, certificates, revoke, audit, backup, introspect, clients."
                subjects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for token subjects and certificate names. * matches any characters except /, and ** matches any characters. Required if allow contains tokens, certificates or revoke."
                scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the scopes of tokens. A wildcard must follow text and a colon, as in shop:*."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the audiences of the tokens that the role issues or introspects. Required if allow contains tokens, clients or introspect."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Patterns for the projects of certificates."
                expires_in_max:
                  type:
                    - integer
                    - "null"
                  description: "Longest lifetime of a token or certificate, in seconds. With 0, only the cluster's limits apply."
              additionalProperties: false
      responses:
        "200":
          description: Done
          headers:
            Credence-Index:
              "$ref": "#/components/headers/Credence-Index"
            Credence-Notice:
              "$ref": "#/components/headers/Credence-Notice"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/RolePreviewResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "412":
          description: "The resource has changed since it was read"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/.well-known/jwks.json":
    get:
      operationId: getJWKS
      tags:
        - discovery
      summary: "Get the public signing keys as a JWKS (RFC 7517)"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/JWKS"
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/healthz":
    get:
      operationId: getLiveness
      tags:
        - monitoring
      summary: "Liveness check: succeeds while the process is running"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Health"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/readyz":
    get:
      operationId: getReadiness
      tags:
        - monitoring
      summary: "Readiness check: succeeds while this member can verify tokens"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Health"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/openapi.json":
    get:
      operationId: getOpenAPIDocument
      tags:
        - discovery
      summary: "Get this OpenAPI document"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                type: object
                additionalProperties: true
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/auth/verify":
    get:
      operationId: forwardAuthGet
      tags:
        - verification
      summary: "Verify the bearer token of this request (forward auth for proxies)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: forwardAuthPost
      tags:
        - verification
      summary: "Verify the bearer token of this request (forward auth for proxies)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: forwardAuthPut
      tags:
        - verification
      summary: "Verify the bearer token of this request (forward auth for proxies)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: forwardAuthPatch
      tags:
        - verification
      summary: "Verify the bearer token of this request (forward auth for proxies)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: forwardAuthDelete
      tags:
        - verification
      summary: "Verify the bearer token of this request (forward auth for proxies)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    options:
      operationId: forwardAuthOptions
      tags:
        - verification
      summary: "Verify the bearer token of this request (forward auth for proxies)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/auth/envoy/{path}":
    get:
      operationId: envoyAuthGet
      tags:
        - verification
      summary: "Verify the bearer token for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Scope and Credence-Audience headers set the required scopes and audience, and Credence-Claims names the claims to return"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: envoyAuthPost
      tags:
        - verification
      summary: "Verify the bearer token for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Scope and Credence-Audience headers set the required scopes and audience, and Credence-Claims names the claims to return"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: envoyAuthPut
      tags:
        - verification
      summary: "Verify the bearer token for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Scope and Credence-Audience headers set the required scopes and audience, and Credence-Claims names the claims to return"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: envoyAuthPatch
      tags:
        - verification
      summary: "Verify the bearer token for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Scope and Credence-Audience headers set the required scopes and audience, and Credence-Claims names the claims to return"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: envoyAuthDelete
      tags:
        - verification
      summary: "Verify the bearer token for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Scope and Credence-Audience headers set the required scopes and audience, and Credence-Claims names the claims to return"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    options:
      operationId: envoyAuthOptions
      tags:
        - verification
      summary: "Verify the bearer token for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Scope and Credence-Audience headers set the required scopes and audience, and Credence-Claims names the claims to return"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/auth/envoy-project/{path}":
    get:
      operationId: envoyProjectAuthGet
      tags:
        - verification
      summary: "Verify the bearer token as /auth/envoy does, and require the project in the Credence-Project header"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Project"
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: envoyProjectAuthPost
      tags:
        - verification
      summary: "Verify the bearer token as /auth/envoy does, and require the project in the Credence-Project header"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Project"
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: envoyProjectAuthPut
      tags:
        - verification
      summary: "Verify the bearer token as /auth/envoy does, and require the project in the Credence-Project header"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Project"
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: envoyProjectAuthPatch
      tags:
        - verification
      summary: "Verify the bearer token as /auth/envoy does, and require the project in the Credence-Project header"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Project"
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: envoyProjectAuthDelete
      tags:
        - verification
      summary: "Verify the bearer token as /auth/envoy does, and require the project in the Credence-Project header"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Project"
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    options:
      operationId: envoyProjectAuthOptions
      tags:
        - verification
      summary: "Verify the bearer token as /auth/envoy does, and require the project in the Credence-Project header"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Project"
        -
          "$ref": "#/components/parameters/Credence-Scope"
        -
          "$ref": "#/components/parameters/Credence-Audience"
        -
          "$ref": "#/components/parameters/Credence-Claims"
        -
          "$ref": "#/components/parameters/Credence-From"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/auth/certificate/{header}":
    get:
      operationId: certificateAuthGet
      tags:
        - verification
      summary: "Check the client certificate that a proxy forwards in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: project
          in: query
          description: "Project that a restricted certificate must have. Without it, only an unrestricted certificate passes."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Set to upn to get the user principal name in X-Auth-Name. A client gets 403 unless a trusted CA has certified exactly one."
          schema:
            type: string
            x-extensible-enum:
              - upn
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: certificateAuthPost
      tags:
        - verification
      summary: "Check the client certificate that a proxy forwards in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: project
          in: query
          description: "Project that a restricted certificate must have. Without it, only an unrestricted certificate passes."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Set to upn to get the user principal name in X-Auth-Name. A client gets 403 unless a trusted CA has certified exactly one."
          schema:
            type: string
            x-extensible-enum:
              - upn
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: certificateAuthPut
      tags:
        - verification
      summary: "Check the client certificate that a proxy forwards in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: project
          in: query
          description: "Project that a restricted certificate must have. Without it, only an unrestricted certificate passes."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Set to upn to get the user principal name in X-Auth-Name. A client gets 403 unless a trusted CA has certified exactly one."
          schema:
            type: string
            x-extensible-enum:
              - upn
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: certificateAuthPatch
      tags:
        - verification
      summary: "Check the client certificate that a proxy forwards in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: project
          in: query
          description: "Project that a restricted certificate must have. Without it, only an unrestricted certificate passes."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Set to upn to get the user principal name in X-Auth-Name. A client gets 403 unless a trusted CA has certified exactly one."
          schema:
            type: string
            x-extensible-enum:
              - upn
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: certificateAuthDelete
      tags:
        - verification
      summary: "Check the client certificate that a proxy forwards in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: project
          in: query
          description: "Project that a restricted certificate must have. Without it, only an unrestricted certificate passes."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Set to upn to get the user principal name in X-Auth-Name. A client gets 403 unless a trusted CA has certified exactly one."
          schema:
            type: string
            x-extensible-enum:
              - upn
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    options:
      operationId: certificateAuthOptions
      tags:
        - verification
      summary: "Check the client certificate that a proxy forwards in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: project
          in: query
          description: "Project that a restricted certificate must have. Without it, only an unrestricted certificate passes."
          schema:
            type: string
        -
          name: name
          in: query
          description: "Set to upn to get the user principal name in X-Auth-Name. A client gets 403 unless a trusted CA has certified exactly one."
          schema:
            type: string
            x-extensible-enum:
              - upn
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/auth/envoy-certificate/{path}":
    get:
      operationId: envoyCertificateAuthGet
      tags:
        - verification
      summary: "Check the client certificate in the Client-Cert header for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Project header sets the required project. Without it, only an unrestricted certificate passes"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Client-Cert"
        -
          "$ref": "#/components/parameters/Credence-Project"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: envoyCertificateAuthPost
      tags:
        - verification
      summary: "Check the client certificate in the Client-Cert header for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Project header sets the required project. Without it, only an unrestricted certificate passes"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Client-Cert"
        -
          "$ref": "#/components/parameters/Credence-Project"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: envoyCertificateAuthPut
      tags:
        - verification
      summary: "Check the client certificate in the Client-Cert header for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Project header sets the required project. Without it, only an unrestricted certificate passes"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Client-Cert"
        -
          "$ref": "#/components/parameters/Credence-Project"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: envoyCertificateAuthPatch
      tags:
        - verification
      summary: "Check the client certificate in the Client-Cert header for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Project header sets the required project. Without it, only an unrestricted certificate passes"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Client-Cert"
        -
          "$ref": "#/components/parameters/Credence-Project"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: envoyCertificateAuthDelete
      tags:
        - verification
      summary: "Check the client certificate in the Client-Cert header for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Project header sets the required project. Without it, only an unrestricted certificate passes"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Client-Cert"
        -
          "$ref": "#/components/parameters/Credence-Project"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    options:
      operationId: envoyCertificateAuthOptions
      tags:
        - verification
      summary: "Check the client certificate in the Client-Cert header for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Project header sets the required project. Without it, only an unrestricted certificate passes"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Client-Cert"
        -
          "$ref": "#/components/parameters/Credence-Project"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/auth/bound/{header}":
    get:
      operationId: boundTokenAuthGet
      tags:
        - verification
      summary: "Verify the bearer token, which must be bound to the client certificate in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: boundTokenAuthPost
      tags:
        - verification
      summary: "Verify the bearer token, which must be bound to the client certificate in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    put:
      operationId: boundTokenAuthPut
      tags:
        - verification
      summary: "Verify the bearer token, which must be bound to the client certificate in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    patch:
      operationId: boundTokenAuthPatch
      tags:
        - verification
      summary: "Verify the bearer token, which must be bound to the client certificate in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: boundTokenAuthDelete
      tags:
        - verification
      summary: "Verify the bearer token, which must be bound to the client certificate in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    options:
      operationId: boundTokenAuthOptions
      tags:
        - verification
      summary: "Verify the bearer token, which must be bound to the client certificate in the request header that the path names"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: header
          in: path
          required: true
          schema:
            type: string
        -
          name: scope
          in: query
          description: "Required scopes, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Required audience (aud)."
          schema:
            type: string
        -
          name: project
          in: query
          description: "Required project. The token must have it, or come from an unrestricted certificate."
          schema:
            type: string
        -
          name: from
          in: query
          description: "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
          schema:
            type: string
        -
          name: claims
          in: query
          description: "Names of up to 32 claims to return in X-Auth-Claims, separated by spaces."
          schema:
            type: string
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/.well-known/openid-configuration":
    get:
      operationId: getOpenIDConfiguration
      tags:
        - discovery
      summary: "Get the OpenID Connect discovery document"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/AuthorizationServerMetadata"
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/.well-known/oauth-authorization-server":
    get:
      operationId: getAuthorizationServerMetadata
      tags:
        - discovery
      summary: "Get the OAuth authorization server metadata (RFC 8414)"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/AuthorizationServerMetadata"
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/oauth2/authorize":
    get:
      operationId: authorize
      tags:
        - oauth
      summary: "Authorization endpoint. Always returns an error, because Credence has no browser authorization flow"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/oauth2/introspect":
    post:
      operationId: introspectToken
      tags:
        - oauth
      summary: "Introspect a token: whether it is active, and its claims (RFC 7662)"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: introspect
      parameters:
        -
          name: exp
          in: query
          description: "With bounded, exp and expires_in are lowered to the time until which the response may be cached."
          schema:
            type: string
            x-extensible-enum:
              - bounded
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/x-www-form-urlencoded":
            schema:
              type: object
              properties:
                token:
                  type: string
                  description: "The token."
                token_type_hint:
                  type: string
                  description: "Ignored, because there is only one token type."
                claims:
                  type: string
                  description: "Names of up to 32 claims to return in the claims field, separated by spaces."
              additionalProperties: true
              required:
                - token
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Introspection"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/oauth2/revoke":
    post:
      operationId: revokeOAuthToken
      tags:
        - oauth
      summary: "Revoke a token (RFC 7009) as an administrator, as its bearer, or as the client it was issued to. Revoking an invalid token is not an error"
      x-credence-scope: none
      security:
        - {}
        -
          bearer: []
      x-credence-needs: "admin or that-token"
      x-credence-role: revoke
      parameters:
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/x-www-form-urlencoded":
            schema:
              type: object
              properties:
                token:
                  type: string
                  description: "The token."
                token_type_hint:
                  type: string
                  description: "Ignored, because there is only one token type."
              additionalProperties: true
              required:
                - token
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/oauth2/token":
    post:
      operationId: requestOAuthToken
      tags:
        - oauth
      summary: "Issue a token to a client that authenticates with a trusted certificate or a secret. Supports client_credentials (RFC 6749) and exchange for a narrower token (RFC 8693)"
      x-credence-scope: none
      security: []
      x-credence-needs: "client-certificate or client-secret"
      parameters:
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      requestBody:
        content:
          "application/x-www-form-urlencoded":
            schema:
              type: object
              properties:
                grant_type:
                  type: string
                  description: "client_credentials or urn:ietf:params:oauth:grant-type:token-exchange."
                client_id:
                  type: string
                  description: "ID of a client with a secret, or the fingerprint of the client certificate (optional for certificate clients)."
                client_secret:
                  type: string
                  description: "Client secret, unless it is sent with Authorization: Basic."
                client_assertion_type:
                  type: string
                  description: "urn:ietf:params:oauth:client-assertion-type:jwt-bearer. Omit it when the client authenticates with mTLS."
                client_assertion:
                  type: string
                  description: "A JWT signed with the certificate's key. iss and sub are the certificate's fingerprint, aud is the issuer or the request URL, and iat and exp are set. Each assertion is valid for one request within 600 s."
                scope:
                  type: string
                  description: "Scopes, separated by spaces. Default for client_credentials: read, or all of the client's scopes if it has a secret. Default for an exchange: all of the token's scopes that the client may have."
                audience:
                  type: string
                  description: "Audience (aud) of the token. May be repeated."
                expires_in:
                  type: string
                  description: "Lifetime in seconds. It can only shorten the token's default lifetime."
                resource:
                  type: string
                  description: "Alias of audience (RFC 8707)."
                certificate_bound:
                  type: string
                  description: "Set to true to bind the token to the client certificate (RFC 8705 §3)."
                subject_token:
                  type: string
                  description: "The token to exchange. A token from a trusted external issuer needs no other client authentication."
                subject_token_type:
                  type: string
                  description: "urn:ietf:params:oauth:token-type:access_token, urn:ietf:params:oauth:token-type:jwt, or urn:ietf:params:oauth:token-type:id_token."
                signed_in_at:
                  type: string
                  description: "For a refreshed ID token: the Unix time of the original sign-in. A later revocation of the subject rejects the exchange."
                previous_token_id:
                  type: string
                  description: "With signed_in_at: the ID of the token being renewed. If it is revoked, the exchange is rejected."
                requested_token_type:
                  type: string
                  description: "An access token or JWT type, as for subject_token_type. Use urn:ietf:params:oauth:token-type:jwt for applications that accept only typ JWT."
              additionalProperties: true
              required:
                - grant_type
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthToken"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/statuslists/{number}":
    get:
      operationId: getStatusList
      tags:
        - discovery
      summary: "Get a signed status list with one bit for each named token, which is 0 while the token is valid (IETF Token Status List)"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: number
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/statuslist+jwt":
              schema:
                type: string
                format: binary
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/kubernetes/tokenreview":
    post:
      operationId: reviewToken
      tags:
        - verification
      summary: "Review a token for Kubernetes. Accepts a TokenReview of authentication.k8s.io/v1 or v1beta1, and responds in the same version"
      x-credence-scope: none
      security: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                spec:
                  type: object
                  description: "Contains token and, optionally, audiences. If audiences is set, the token must have one of them."
              additionalProperties: true
              required:
                - spec
        required: true
      responses:
        "200":
          description: Done
          headers:
            Credence-Valid-For:
              "$ref": "#/components/headers/Credence-Valid-For"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/TokenReview"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/rpc/v0":
    post:
      operationId: callRPCV0
      tags:
        - rpc
      summary: "Call the JSON-RPC 2.0 methods Filecoin.AuthNew, Filecoin.AuthVerify, Filecoin.Shutdown, Filecoin.Version and rpc.discover. Send one call or a batch of at most 64. Pass the token as Authorization: Bearer T, Authorization: T or ?token=T. Without a token, the caller has the read permission"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: token
          in: query
          description: "The token, for clients that cannot send headers."
          schema:
            type: string
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/RPCResponse"
                  -
                    type: array
                    items:
                      "$ref": "#/components/schemas/RPCResponse"
        "204":
          description: "No content"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    get:
      operationId: openRPCWebSocketV0
      tags:
        - rpc
      summary: "Call the same JSON-RPC methods over a WebSocket. Each message is one call or a batch. Requires a token"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: token
          in: query
          description: "The token, for clients that cannot send headers."
          schema:
            type: string
      responses:
        "101":
          description: "Switched to the WebSocket protocol"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "426":
          description: "Protocol upgrade required"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/rpc/v1":
    post:
      operationId: callRPCV1
      tags:
        - rpc
      summary: "Call the JSON-RPC 2.0 methods Filecoin.AuthNew, Filecoin.AuthVerify, Filecoin.Shutdown, Filecoin.Version and rpc.discover. Send one call or a batch of at most 64. Pass the token as Authorization: Bearer T, Authorization: T or ?token=T. Without a token, the caller has the read permission"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: token
          in: query
          description: "The token, for clients that cannot send headers."
          schema:
            type: string
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                anyOf:
                  -
                    "$ref": "#/components/schemas/RPCResponse"
                  -
                    type: array
                    items:
                      "$ref": "#/components/schemas/RPCResponse"
        "204":
          description: "No content"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    get:
      operationId: openRPCWebSocketV1
      tags:
        - rpc
      summary: "Call the same JSON-RPC methods over a WebSocket. Each message is one call or a batch. Requires a token"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: token
          in: query
          description: "The token, for clients that cannot send headers."
          schema:
            type: string
      responses:
        "101":
          description: "Switched to the WebSocket protocol"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "426":
          description: "Protocol upgrade required"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/metrics":
    get:
      operationId: getMetrics
      tags:
        - monitoring
      summary: "Get metrics in the Prometheus text format"
      x-credence-scope: "read or metrics"
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "text/plain":
              schema:
                type: string
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/metrics":
    get:
      operationId: getIncusMetrics
      tags:
        - monitoring
      summary: "Get metrics in the Prometheus text format"
      x-credence-scope: "read or metrics"
      security:
        -
          bearer: []
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "text/plain":
              schema:
                type: string
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/doctor":
    get:
      operationId: runDoctor
      tags:
        - monitoring
      summary: "Run health checks on this member and the cluster, with advice for each problem"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/FindingListResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/expiries":
    get:
      operationId: listExpiries
      tags:
        - monitoring
      summary: "List trusted items by expiry time. The response has the total, the number that expire in each coming week ([renewed automatically, not renewed]), and one page of items"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: certificates
      parameters:
        -
          name: kind
          in: query
          description: "Return only items of this kind: certificate, token, client, authority, key, member, add_token, join_token, cluster."
          schema:
            type: string
        -
          name: about
          in: query
          description: "Return only items whose name or ID contains this string."
          schema:
            type: string
        -
          name: with_project
          in: query
          description: "Return only the restricted client certificates that have this project."
          schema:
            type: string
        -
          name: issuers
          in: query
          description: "Set to true to name the issuer of each client certificate."
          schema:
            type: string
        -
          name: include_ended
          in: query
          description: "Set to true to list expired and revoked client certificates too."
          schema:
            type: string
        -
          name: totals
          in: query
          description: "Set to false to skip counting total and weeks, for which the member reads every item. Default: true."
          schema:
            type: string
        -
          name: limit
          in: query
          description: "Maximum number of items to return, 1 to 5000. Default: 1000."
          schema:
            type: integer
            format: int64
        -
          name: after
          in: query
          description: "ID of the last item of the previous page."
          schema:
            type: string
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ExpiryPageResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/1.0/history":
    get:
      operationId: getMetricsHistory
      tags:
        - monitoring
      summary: "Get this member's recent metrics from memory: the last hour in 10 s steps, or the last day in 60 s steps. Values are null for periods when the member was not running"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: step
          in: query
          description: "Step in seconds: 10 (default) or 60."
          schema:
            type: integer
            format: int64
        -
          name: consistency
          in: query
          description: "With linearizable, the response reflects every acknowledged change."
          schema:
            type: string
            x-extensible-enum:
              - local
              - linearizable
        -
          "$ref": "#/components/parameters/Credence-Cluster"
        -
          "$ref": "#/components/parameters/Credence-Min-Index"
        -
          "$ref": "#/components/parameters/Credence-Timeout"
        -
          "$ref": "#/components/parameters/X-Request-Id"
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/MetricsHistoryResponse"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "421":
          description: "This member cannot serve the request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/ui":
    get:
      operationId: redirectToConsole
      tags:
        - console
      summary: "Redirect to the web console at /ui/"
      x-credence-scope: none
      security: []
      responses:
        "308":
          description: "Permanent redirect; see Location"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/ui/":
    get:
      operationId: getConsolePage
      tags:
        - console
      summary: "Open the web console"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "text/html":
              schema:
                type: string
        "304":
          description: "Not modified"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/ui/{version}/{file}":
    get:
      operationId: getConsoleAsset
      tags:
        - console
      summary: "Get a static asset of the web console"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: version
          in: path
          required: true
          schema:
            type: string
        -
          name: file
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "*/*":
              schema:
                type: string
                format: binary
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/ui/sign-in":
    get:
      operationId: getConsoleSession
      tags:
        - console
      summary: "Get an access token for the current console session (used by the console)"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ConsoleSession"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    post:
      operationId: createConsoleSession
      tags:
        - console
      summary: "Sign in to the console with a token or a client certificate"
      x-credence-scope: read
      security:
        -
          bearer: []
      x-credence-role: "tokens or certificates or revoke or audit or backup or introspect or clients"
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ConsoleSession"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
    delete:
      operationId: deleteConsoleSession
      tags:
        - console
      summary: "Sign out of the console and revoke the session's tokens"
      x-credence-scope: none
      security: []
      x-credence-needs: console-cookie
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ConsoleSignOut"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "401":
          description: "Missing or invalid token"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/ui/sign-in-provider":
    post:
      operationId: startProviderSignIn
      tags:
        - console
      summary: "Start a console sign-in at an identity provider (used by the console)"
      x-credence-scope: none
      security: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                provider:
                  type: string
                  description: "Name of the identity provider."
                redirect:
                  type: string
                  description: "URL of the console, to which the browser returns after sign-in."
                page:
                  type:
                    - string
                    - "null"
                  description: "Console page to show after sign-in."
              additionalProperties: false
              required:
                - provider
                - redirect
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ProviderRedirect"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
  "/ui/sign-in-answer":
    post:
      operationId: completeProviderSignIn
      tags:
        - console
      summary: "Complete a console sign-in at an identity provider, or extend the session (used by the console)"
      x-credence-scope: none
      security: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                answer:
                  type:
                    - string
                    - "null"
                  description: "Query string of the provider's redirect. If omitted, the current session is extended."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ConsoleSession"
        "400":
          description: "Invalid request; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "403":
          description: "Permission denied"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "404":
          description: "Not found"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "409":
          description: "Conflict with the current state; the error gives the reason"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "413":
          description: "Request body too large"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "415":
          description: "Unsupported Content-Type"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
        "503":
          description: "Temporarily unavailable; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/ErrorResponse"
components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      bearerFormat: JWT
  parameters:
    Client-Cert:
      name: Client-Cert
      in: header
      description: "The client certificate (RFC 9440)."
      schema:
        type: string
    Credence-Audience:
      name: Credence-Audience
      in: header
      description: "Required audience (aud)."
      schema:
        type: string
    Credence-Claims:
      name: Credence-Claims
      in: header
      description: "Names of the claims to return in X-Auth-Claims, separated by spaces."
      schema:
        type: string
    Credence-Cluster:
      name: Credence-Cluster
      in: header
      description: "The cluster.id of GET /1.0. A member of another cluster responds with 421."
      schema:
        type: string
    Credence-From:
      name: Credence-From
      in: header
      description: "The same as the parameter from of /auth/verify."
      schema:
        type: string
    Credence-Min-Index:
      name: Credence-Min-Index
      in: header
      description: "The Credence-Index of an earlier response. The member waits until it has applied that index."
      schema:
        type: integer
        format: int64
    Credence-Project:
      name: Credence-Project
      in: header
      description: "Project that the credential must be able to use."
      schema:
        type: string
    Credence-Scope:
      name: Credence-Scope
      in: header
      description: "Required scopes, separated by spaces."
      schema:
        type: string
    Credence-Timeout:
      name: Credence-Timeout
      in: header
      description: "How long to wait for a leader or an index, such as 5s or 250ms. The maximum is 60s."
      schema:
        type: string
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      description: "A unique value of up to 255 ASCII characters. A retry with the same key and body does not repeat the change."
      schema:
        type: string
    If-Match:
      name: If-Match
      in: header
      description: "The ETag of an earlier GET. The response is 412 if the resource has changed since."
      schema:
        type: string
    Last-Event-ID:
      name: Last-Event-ID
      in: header
      description: "The ID of the last event that was received. The stream resumes after it."
      schema:
        type: string
    X-Request-Id:
      name: X-Request-Id
      in: header
      description: "An ID that is echoed in the response and written to the member's log."
      schema:
        type: string
  headers:
    Credence-Index:
      description: "A log index that contains the change. Send it as Credence-Min-Index to read the change on another member."
      schema:
        type: integer
        format: int64
    Credence-Notice:
      description: "A sentence for the operator, such as that the change has granted cluster administration."
      schema:
        type: string
    Credence-Valid-For:
      description: "Present if the credential is accepted. The caller may rely on that for this many milliseconds, counted from when it sent the request."
      schema:
        type: integer
        format: int64
    ETag:
      description: "The version of the resource, for If-Match."
      schema:
        type: string
  schemas:
    APIKeyExport:
      type: object
      required:
        - keys
        - exported
        - left_out
        - next_after
      properties:
        keys:
          type: array
          items:
            "$ref": "#/components/schemas/ImportedAPIKey"
          description: "One entry for each valid secret of a working key, as an import reads it."
        exported:
          type: integer
          format: int64
          description: "The number of working keys on this page."
        left_out:
          type: object
          additionalProperties:
            type: integer
            format: int64
          description: "The number of keys that do not work, by status, and of stored JWTs, as jwt."
        next_after:
          type:
            - string
            - "null"
          description: "Null on the last page."
      description: "One page of an export of API keys."
    APIKeyExportResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/APIKeyExport"
      description: "An envelope whose metadata field holds the result."
    APIKeyImportResult:
      type: object
      required:
        - imported
        - already_stored
        - revoked
        - expired
      properties:
        imported:
          type: integer
          format: int64
        already_stored:
          type: integer
          format: int64
          description: "These keys were left unchanged."
        revoked:
          type: integer
          format: int64
          description: "These keys were skipped, because they or their subjects are revoked."
        expired:
          type: integer
          format: int64
          description: "These keys were skipped, because they have expired."
        updated:
          type: integer
          format: int64
          description: "With update, these stored keys were corrected."
        different:
          type: integer
          format: int64
          description: "This many stored keys differ from their entries, and were left unchanged."
        differences:
          type: array
          items:
            type: string
          description: "The first of those keys, each with the fields that differ."
        unapplied_secrets:
          type: integer
          format: int64
          description: "In a dry run, how many of the different keys have a secret that cannot be applied. The reasons are in differences. Without dry_run, such a request fails with 409."
        possibly_replaced:
          type: array
          items:
            type: string
          description: "The IDs of imported keys that have the subject of a rotated key in the request. Version 0.6.0 stored each secret of a rotated key as a key of its own. Revoke those whose secrets were replaced."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        gaining_access:
          type: integer
          format: int64
          description: "How many of the updated or different keys get a further scope or audience, a later expiry, or another subject, role or metadata. They come first in differences."
      description: "The number of entries with each outcome."
    APIKeyImportResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/APIKeyImportResult"
      description: "An envelope whose metadata field holds the result."
    AccessItem:
      type: object
      required:
        - kind
        - id
        - name
        - state
        - own
        - created_at
        - created_by
        - created_by_name
        - expires_at
      properties:
        kind:
          type: string
          x-extensible-enum:
            - certificate
            - token
            - client
            - add_token
            - join_token
            - authority
            - issuer
            - imported_key
            - member
            - role
        id:
          type: string
        name:
          type: string
        subject:
          type: string
        scopes:
          type: array
          items:
            type: string
        state:
          type: string
          x-extensible-enum:
            - works
            - revoked
            - expired
            - disabled
            - suspended
        blocked_by:
          type: string
          description: "Present if the credential is rejected now, but can work again. It is the reason, such as role_changed."
        own:
          type: boolean
          description: "True if the item belongs to the owner, and false if it is a descendant."
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        created_by_name:
          type:
            - string
            - "null"
        expires_at:
          type:
            - string
            - "null"
          format: date-time
        last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field."
        use_tracked_since:
          type:
            - string
            - "null"
          description: "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use."
        previous_secret_last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day on which an OAuth client's previous secret was last used."
      description: "A stored credential, or another item that grants access."
    AccessRevocationResult:
      type: object
      required:
        - id
        - index
        - effective_everywhere
        - of
        - complete
        - revoked
        - remaining
        - revoked_count
        - remaining_count
        - warnings
      properties:
        id:
          type: string
        index:
          type: integer
          format: int64
          description: "The log index of the revocation."
        effective_everywhere:
          type: boolean
          description: "Whether it is certain that no member accepts the credential."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present with wait=everywhere."
        of:
          type: string
        complete:
          type: boolean
          description: "If false, repeat the request."
        revoked:
          type: array
          items:
            "$ref": "#/components/schemas/AccessItem"
        remaining:
          type: array
          items:
            "$ref": "#/components/schemas/AccessItem"
        revoked_count:
          type: integer
          format: int64
        remaining_count:
          type: integer
          format: int64
        warnings:
          type: array
          items:
            type: string
        still_works:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "Related access that this request does not end. At most 1000 entries are listed."
        still_works_count:
          type: integer
          format: int64
        undo_ids:
          type: array
          items:
            type: string
          description: "The IDs of the new revocations that can be undone."
        ends:
          "$ref": "#/components/schemas/CredentialLoss"
        descendant_undo_ids:
          type: array
          items:
            type: string
          description: "The IDs in undo_ids that bring back only descendants. The others bring back the owner's own credentials, including a leaked one."
      description: "The result of revoking an owner's access."
    AccessRevocationResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/AccessRevocationResult"
      description: "An envelope whose metadata field holds the result."
    AuditActor:
      type: object
      required:
        - id
        - name
        - method
        - address
        - role
      properties:
        id:
          type: string
        name:
          type:
            - string
            - "null"
        method:
          type: string
        address:
          type:
            - string
            - "null"
        role:
          type:
            - string
            - "null"
          description: "The role through which the actor made the change."
      description: "The caller that requested a change."
    AuditEntry:
      type: object
      required:
        - index
        - term
        - time
        - kind
        - actor
        - request_id
        - summary
        - outcome
        - code
        - chain
      properties:
        index:
          type: integer
          format: int64
        term:
          type: integer
          format: int64
        time:
          type:
            - string
            - "null"
          format: date-time
        kind:
          type: string
        actor:
          anyOf:
            -
              "$ref": "#/components/schemas/AuditActor"
            -
              type: "null"
        request_id:
          type:
            - string
            - "null"
        summary:
          type: object
          additionalProperties: true
          description: "The fields of the change, which depend on its kind."
        outcome:
          type:
            - string
            - "null"
          x-extensible-enum:
            - done
            - refused
            - repeated
        code:
          type:
            - string
            - "null"
          description: "The cause, if the outcome is refused."
        chain:
          type: string
          description: "The hash chain up to this entry, in hexadecimal."
        raw:
          "$ref": "#/components/schemas/AuditRawEntry"
          description: "Present with raw=1."
        token_name:
          type: string
          description: "The name of the token, if it is stored."
        token_subject:
          type: string
          description: "The subject of the token, if it is stored."
        target_name:
          type: string
          description: "The current name of the certificate, trusted CA or person that the entry is about."
      description: "An entry of the audit log."
    AuditGap:
      type: object
      required:
        - first
        - last
      properties:
        first:
          type: integer
          format: int64
          description: "The index of the first missing entry."
        last:
          type: integer
          format: int64
          description: "The index of the last missing entry."
      description: "Consecutive entries that a member's audit log lacks."
    AuditHead:
      type: object
      required:
        - index
        - term
        - chain
        - from_index
        - archived_through
        - trouble
        - refused_calls
      properties:
        index:
          type: integer
          format: int64
        term:
          type: integer
          format: int64
        chain:
          type: string
        from_index:
          type: integer
          format: int64
        archived_through:
          type: integer
          format: int64
        trouble:
          type:
            - string
            - "null"
        refused_calls:
          type: integer
          format: int64
        unstored:
          type: integer
          format: int64
          description: "The number of later entries that a verifier holds only in memory, because its disk is full. Absent if there are none."
        missing:
          type: array
          items:
            "$ref": "#/components/schemas/AuditGap"
          description: "The entries that this member lacks. Absent if it has all of them."
        mac:
          type: string
          description: "Authenticates an export that ends with this chain hash. Absent on a verifier."
      description: "The extent of a member's audit log."
    AuditHeadResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/AuditHead"
      description: "An envelope whose metadata field holds the result."
    AuditPage:
      type: object
      required:
        - entries
      properties:
        entries:
          type: array
          items:
            "$ref": "#/components/schemas/AuditEntry"
        base:
          anyOf:
            -
              "$ref": "#/components/schemas/AuditPosition"
            -
              type: "null"
        through:
          type: integer
          format: int64
        next_after:
          type:
            - integer
            - "null"
          format: int64
        next_before:
          type:
            - integer
            - "null"
          format: int64
        missing:
          type: array
          items:
            "$ref": "#/components/schemas/AuditGap"
          description: "The entries that this member lacks. Absent if it has all of them."
      description: "One page of the audit log. With before, it has only entries, next_before and missing."
    AuditPageResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/AuditPage"
      description: "An envelope whose metadata field holds the result."
    AuditPosition:
      type: object
      required:
        - index
        - term
        - chain
      properties:
        index:
          type: integer
          format: int64
        term:
          type: integer
          format: int64
        chain:
          type: string
      description: "A position in the hash chain of the audit log."
    AuditRawEntry:
      type: object
      required:
        - kind
        - bytes
      properties:
        kind:
          type: integer
          format: int64
        bytes:
          type: string
          description: "The payload in base64."
      description: "A log entry as it is hashed."
    Authority:
      type: object
      required:
        - fingerprint
        - certificate
        - name
        - type
        - restricted
        - projects
        - description
        - crl_overdue
        - crl
        - crl_url
        - crl_refresh_seconds
        - crl_fetch
        - revoked
      properties:
        fingerprint:
          type: string
        certificate:
          type: string
        name:
          type: string
        type:
          type: string
          x-extensible-enum:
            - client
            - metrics
        restricted:
          type: boolean
        projects:
          type: array
          items:
            type: string
        description:
          type: string
        crl_overdue:
          type: string
          x-extensible-enum:
            - refuse
            - ignore-delta
            - warn
        crl:
          anyOf:
            -
              "$ref": "#/components/schemas/CRL"
            -
              type: "null"
        crl_url:
          type:
            - string
            - "null"
        crl_refresh_seconds:
          type: integer
          format: int64
        crl_fetch:
          anyOf:
            -
              "$ref": "#/components/schemas/CRLFetchStatus"
            -
              type: "null"
        revoked:
          type: boolean
          description: "Whether the CA's own certificate has been revoked."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        status:
          type: string
          x-extensible-enum:
            - active
            - blocked
            - expired
            - revoked
          description: "The status of this certificate. Another one of the same CA may still admit clients."
        expires_at:
          type: string
          format: date-time
          description: "The expiry time of this certificate."
        accepts_clients:
          type: boolean
          description: "Whether members accept the CA's valid clients that have no trust store entry."
        accepted_until:
          type: string
          format: date-time
          description: "When that ends, unless a CRL or a CA certificate is renewed."
        crl_status:
          type: string
          x-extensible-enum:
            - none
            - missing
            - current
            - overdue
            - delta_missing
          description: "The CA's revocations are fully enforced only while this is current."
        siblings:
          type: array
          items:
            type: string
          description: "Fingerprints of the other trusted certificates with the same name and key. They share the CRL."
        problems:
          type: array
          items:
            "$ref": "#/components/schemas/AuthorityProblem"
          description: "The most important one comes first."
        crl_ca:
          type: string
          description: "CA certificate (PEM) for verifying the CRL's HTTPS server. If empty, the system CAs are used."
        subject:
          type: string
          description: "The subject (RFC 2253). The list of trusted certificates omits it."
        issuer:
          type: string
          description: "The issuer (RFC 2253). The list of trusted certificates omits it."
        serial:
          type: string
          description: "The serial number in hexadecimal. The list of trusted certificates omits it."
        not_before:
          type: string
          format: date-time
          description: "The list of trusted certificates omits it."
        warnings:
          type: array
          items:
            type: string
          description: "After a change to a trusted CA or a CRL: whom it affects."
        warning_kinds:
          type: array
          items:
            type: string
          description: "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
      description: "A trusted client CA."
    AuthorityProblem:
      type: object
      required:
        - kind
        - outcome
        - detail
        - advice
      properties:
        kind:
          type: string
          x-extensible-enum:
            - clients_rejected
            - revoked
            - defective
            - expiring
            - dependent_clients
            - crl_of_other_key
            - crl_missing
            - crl_overdue
            - crl_due
            - crl_fetch_failed
            - crl_delta_missing
            - overridden
        outcome:
          type: string
          x-extensible-enum:
            - warning
            - failure
          description: "The outcome in the doctor's report."
        detail:
          type: string
        advice:
          type: string
      description: "Something about a trusted CA that needs attention."
    AuthorityResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Authority"
      description: "An envelope whose metadata field holds the result."
    AuthorityWarning:
      type: object
      required:
        - warning
      properties:
        warning:
          type: string
          description: "All warnings in one string. It is empty only beside authorities."
        authorities:
          type: array
          items:
            "$ref": "#/components/schemas/Authority"
          description: "For a request with several CAs, or with crls or crl_urls. Each CA follows its issuer."
        warnings:
          type: array
          items:
            type: string
          description: "After a change to a trusted CA or a CRL: whom it affects."
        warning_kinds:
          type: array
          items:
            type: string
          description: "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "A problem with a CA that was added anyway, or the CAs of a chain."
    AuthorizationServerMetadata:
      type: object
      required:
        - issuer
        - jwks_uri
        - introspection_endpoint
        - introspection_endpoint_auth_methods_supported
        - revocation_endpoint
        - revocation_endpoint_auth_methods_supported
        - scopes_supported
        - authorization_endpoint
        - response_types_supported
        - subject_types_supported
        - token_endpoint
        - grant_types_supported
        - token_endpoint_auth_methods_supported
        - token_endpoint_auth_signing_alg_values_supported
        - revocation_endpoint_auth_signing_alg_values_supported
        - tls_client_certificate_bound_access_tokens
        - id_token_signing_alg_values_supported
      properties:
        issuer:
          type: string
        jwks_uri:
          type: string
        introspection_endpoint:
          type: string
        introspection_endpoint_auth_methods_supported:
          type: array
          items:
            type: string
        revocation_endpoint:
          type: string
        revocation_endpoint_auth_methods_supported:
          type: array
          items:
            type: string
        scopes_supported:
          type: array
          items:
            type: string
        authorization_endpoint:
          type: string
        response_types_supported:
          type: array
          items:
            type: string
        subject_types_supported:
          type: array
          items:
            type: string
        token_endpoint:
          type: string
        grant_types_supported:
          type: array
          items:
            type: string
        token_endpoint_auth_methods_supported:
          type: array
          items:
            type: string
        token_endpoint_auth_signing_alg_values_supported:
          type: array
          items:
            type: string
        revocation_endpoint_auth_signing_alg_values_supported:
          type: array
          items:
            type: string
        tls_client_certificate_bound_access_tokens:
          type: boolean
        id_token_signing_alg_values_supported:
          type: array
          items:
            type: string
      description: "The server metadata of RFC 8414 and OpenID Connect Discovery."
    BootstrapResult:
      type: object
      required:
        - state
        - proof
      properties:
        state:
          type: string
          x-extensible-enum:
            - empty
            - member
            - admitted
            - not_admitted
        proof:
          type: string
        instance:
          type: string
        addresses:
          type: array
          items:
            type: string
        peers:
          type: array
          items:
            type: string
        cluster_id:
          type: string
        join_token:
          type: string
        reason:
          type: string
        test_copy:
          type: boolean
          description: "True for a member of a test copy."
      description: "The state of a process during bootstrap. Internal to Credence."
    BootstrapResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/BootstrapResult"
      description: "An envelope whose metadata field holds the result."
    CRL:
      type: object
      required:
        - number
        - this_update
        - next_update
        - entries
        - sha256
      properties:
        number:
          type:
            - string
            - "null"
          description: "The CRL number in hexadecimal."
        this_update:
          type: string
          format: date-time
        next_update:
          type: string
          format: date-time
          description: "With a delta CRL: the later of their two times. With several CRLs: the one that is due first."
        entries:
          type: integer
          format: int64
        sha256:
          type: string
        imported_at:
          type: string
          format: date-time
          description: "Absent for the CRL of the cluster CA."
        imported_by:
          type: string
        stored_with:
          type: string
          description: "The fingerprint of the CA certificate with which the CRL is stored."
        authority:
          type:
            - string
            - "null"
          description: "In the list of all CRLs: the fingerprint of the CA, or null for the cluster CA."
        issuer:
          type: string
          description: "In the list of all CRLs: the name of the CA."
        new:
          type: boolean
          description: "After a fetch: whether the CRL changed."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        delta:
          "$ref": "#/components/schemas/DeltaCRL"
        kept_entries:
          type: integer
          format: int64
          description: "The revocations that only earlier CRLs list. They stay in effect. Absent if there are none."
        warnings:
          type: array
          items:
            type: string
          description: "After a change to a trusted CA or a CRL: whom it affects."
        warning_kinds:
          type: array
          items:
            type: string
          description: "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
      description: "A certificate revocation list."
    CRLFetchStatus:
      type: object
      required:
        - member
        - attempted_at
        - succeeded_at
        - error
        - failures
        - next_at
      properties:
        member:
          type: string
        attempted_at:
          type:
            - string
            - "null"
          format: date-time
        succeeded_at:
          type:
            - string
            - "null"
          format: date-time
        error:
          type:
            - string
            - "null"
        failures:
          type: integer
          format: int64
        next_at:
          type:
            - string
            - "null"
          format: date-time
      description: "One member's attempts to fetch a CRL."
    CRLListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/CRL"
      description: "An envelope whose metadata field holds the result."
    CallerSources:
      type: object
      required:
        - issuers
        - clients
        - certificates
        - authorities
      properties:
        issuers:
          type: array
          items:
            type: string
        clients:
          type: array
          items:
            type: string
        certificates:
          type: array
          items:
            type: string
        authorities:
          type: array
          items:
            type: string
        issuer_claims:
          type: object
          additionalProperties: true
          description: "The claims of the caller's token, if an external issuer signed it."
        issuer_rules:
          type: array
          items:
            type: string
          description: "The issuer's rules, if the caller's token depends only on those."
      description: "The resources on which the caller's credential depends."
    Certificate:
      type: object
      required:
        - fingerprint
        - name
        - type
        - certificate
        - restricted
        - projects
        - description
      properties:
        fingerprint:
          type: string
        name:
          type: string
        type:
          type: string
          x-extensible-enum:
            - client
            - metrics
            - server
        certificate:
          type: string
          description: "The certificate in PEM."
        restricted:
          type: boolean
        projects:
          type: array
          items:
            type: string
        description:
          type: string
        role:
          type: string
          description: "The role through which the certificate was issued, while that role exists."
        role_id:
          type: string
          description: "The ID of the role through which the certificate was issued, even if that role was removed."
        renewable:
          type: boolean
          description: "Whether the holder can renew it. Absent for the certificate of a member."
        renews_for_seconds:
          type:
            - integer
            - "null"
          format: int64
          description: "The lifetime of each renewed certificate. Null if it is not renewable, or if its role no longer allows it."
        former_fingerprints:
          type: array
          items:
            type: string
          description: "Certificates that the holder has replaced or renewed, as far as the cluster remembers them."
        first_fingerprint:
          type: string
          description: "The fingerprint before the first renewal. Renewals do not change it."
        previous:
          type:
            - object
            - "null"
          required:
            - fingerprint
            - trusted_until
          properties:
            fingerprint:
              type: string
            trusted_until:
              type: string
              format: date-time
          description: "The certificate that the last renewal replaced."
        revoked:
          type: boolean
          description: "Absent for the certificate of a member."
        last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field."
        use_tracked_since:
          type:
            - string
            - "null"
          description: "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use."
        status:
          type: string
          x-extensible-enum:
            - active
            - blocked
            - expired
            - revoked
          description: "Members accept the certificate only while it is active. Absent for the certificate of a member."
        status_detail:
          type: string
          description: "The cause, if a CRL or the lack of one rejects the certificate."
        subject:
          type: string
          description: "The subject (RFC 2253). The list of trusted certificates omits it."
        issuer:
          type: string
          description: "The issuer (RFC 2253). The list of trusted certificates omits it."
        serial:
          type: string
          description: "The serial number in hexadecimal. The list of trusted certificates omits it."
        not_before:
          type: string
          format: date-time
          description: "The list of trusted certificates omits it."
        expires_at:
          type: string
          format: date-time
          description: "The list of trusted certificates omits it."
        issued_by_cluster:
          type: boolean
          description: "Whether the cluster CA issued this client certificate. The list of trusted certificates omits it."
      description: "A trusted client certificate, or the certificate of a member."
    CertificateResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Certificate"
      description: "An envelope whose metadata field holds the result."
    Cluster:
      type: object
      required:
        - server_name
        - enabled
        - member_config
      properties:
        server_name:
          type: string
        enabled:
          type: boolean
        member_config:
          type: array
          items:
            type: object
            additionalProperties: true
      description: "The clustering state, as in Incus."
    ClusterAuthority:
      type: object
      required:
        - fingerprint
        - certificate
        - expires_at
        - former
      properties:
        fingerprint:
          type: string
        certificate:
          type: string
        expires_at:
          type:
            - string
            - "null"
          format: date-time
        former:
          anyOf:
            -
              "$ref": "#/components/schemas/PreviousClusterAuthority"
            -
              type: "null"
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "The cluster CA."
    ClusterAuthorityResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/ClusterAuthority"
      description: "An envelope whose metadata field holds the result."
    ClusterResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Cluster"
      description: "An envelope whose metadata field holds the result."
    ClusterStatus:
      type: object
      required:
        - leader
        - term
        - commit_index
        - applied_index
        - feature_level
        - halted
        - out_of_service
        - time
        - log_ahead_ms
        - recovering
        - snapshot
        - storage_trouble
        - members
      properties:
        leader:
          type:
            - string
            - "null"
        term:
          type: integer
          format: int64
        commit_index:
          type: integer
          format: int64
        applied_index:
          type: integer
          format: int64
        feature_level:
          type: integer
          format: int64
        halted:
          type:
            - string
            - "null"
        stored_tokens:
          type: integer
          format: int64
          description: "The number of API keys and named tokens, including those that have ended."
        out_of_service:
          type:
            - string
            - "null"
        time:
          type:
            - string
            - "null"
          format: date-time
        log_ahead_ms:
          type:
            - integer
            - "null"
          format: int64
        recovering:
          type: boolean
        snapshot:
          anyOf:
            -
              "$ref": "#/components/schemas/SnapshotProgress"
            -
              type: "null"
        storage_trouble:
          type:
            - string
            - "null"
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberStatus"
        test_copy:
          type: boolean
          description: "True in a test copy. Absent in other clusters."
        halt_cause:
          type: string
          x-extensible-enum:
            - superseded
            - superseded_verifier
          description: "Present if a restored or recovered cluster has replaced this member's."
      description: "The status of the cluster as one member sees it. Unknown values are null."
    ClusterStatusResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/ClusterStatus"
      description: "An envelope whose metadata field holds the result."
    ClusterSummary:
      type: object
      required:
        - name
        - issuer
        - test_copy
        - feature_level
      properties:
        name:
          type: string
        issuer:
          type: string
          description: "The issuer URL, which is also the audience of the cluster's API."
        test_copy:
          type: boolean
        feature_level:
          type: integer
          format: int64
        addresses:
          type: array
          items:
            type: string
          description: "The addresses of the members, voters first. Present for a caller with the read scope, a role or a certificate."
        id:
          type: string
          description: "The value for the header Credence-Cluster. A restore keeps it, and a test copy has another one."
      description: "What a client needs to recognize the cluster and to reach its members."
    ClusterTime:
      type: object
      required:
        - time
        - members
      properties:
        time:
          type:
            - string
            - "null"
          format: date-time
          description: "The cluster's time. Null if this member cannot determine it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberUseReport"
      description: "The times that a client needs to filter lists by age."
    ClusterTimeResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/ClusterTime"
      description: "An envelope whose metadata field holds the result."
    ConsoleCertificate:
      type: object
      required:
        - name
        - scopes
      properties:
        name:
          type: string
        scopes:
          type: array
          items:
            type: string
      description: "A client certificate with which the user can sign in."
    ConsoleSession:
      type: object
      required:
        - token
        - cluster
      properties:
        token:
          type:
            - string
            - "null"
          description: "A short-lived access token, or null if the user is signed out."
        cluster:
          type: string
        expires_in:
          type: integer
          format: int64
        ends_at:
          type:
            - string
            - "null"
          format: date-time
        user:
          type: string
        scopes:
          type: array
          items:
            type: string
        roles:
          type: array
          items:
            "$ref": "#/components/schemas/Role"
          description: "The roles that the session holds."
        renewable:
          type: boolean
        page:
          type: string
        refused:
          type:
            - string
            - "null"
          description: "When signed out: the reason why the session was rejected."
        certificate:
          anyOf:
            -
              "$ref": "#/components/schemas/ConsoleCertificate"
            -
              type: "null"
        providers:
          type: array
          items:
            type: string
      description: "The state of a console session."
    ConsoleSignOut:
      type: object
      required:
        - revoked
      properties:
        revoked:
          type: boolean
      description: "The result of signing out."
    CreateAuthorityResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          anyOf:
            -
              "$ref": "#/components/schemas/AuthorityWarning"
            -
              type: "null"
      description: "An envelope whose metadata field holds the result."
    CreateCertificateResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          anyOf:
            -
              "$ref": "#/components/schemas/Operation"
            -
              type: "null"
      description: "An envelope whose metadata field holds the result."
    CreatedIssuerRule:
      type: object
      required:
        - name
        - version
      properties:
        name:
          type: string
        version:
          type: integer
          format: int64
      description: "A rule that was added to an issuer."
    CreatedIssuerRuleResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/CreatedIssuerRule"
      description: "An envelope whose metadata field holds the result."
    CredentialGain:
      type: object
      required:
        - api_keys
        - tokens
        - certificates
        - blocked
        - administrators
        - administrators_count
      properties:
        api_keys:
          type: integer
          format: int64
        tokens:
          type: integer
          format: int64
          description: "Tokens without a name are not stored, and are not counted."
        certificates:
          type: integer
          format: int64
        blocked:
          type: integer
          format: int64
          description: "How many of them would still be disabled, suspended or expired."
        administrators:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "The first of those that have the admin scope."
        administrators_count:
          type: integer
          format: int64
        warnings:
          type: array
          items:
            type: string
          description: "After a change to a trusted CA or a CRL: whom it affects."
        warning_kinds:
          type: array
          items:
            type: string
          description: "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
        issuing:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "The first of the others that can issue credentials: trusted CAs, and tokens whose role allows tokens or certificates."
        issuing_count:
          type: integer
          format: int64
      description: "The stored credentials that the undo of a revocation would bring back."
    CredentialLoss:
      type: object
      required:
        - api_keys
        - tokens
        - certificates
        - permanent
      properties:
        api_keys:
          type: integer
          format: int64
        tokens:
          type: integer
          format: int64
          description: "Tokens without a name are not stored, and are not counted."
        certificates:
          type: integer
          format: int64
        permanent:
          type: boolean
          description: "False if reversing the changes makes them work again."
        blocked:
          type: integer
          format: int64
          description: "How many of them are already disabled, suspended or expired. Omitted if none is."
        permanent_part:
          type: string
          description: "If permanent is false, what a reversal does not bring back, in words."
        clients:
          type: array
          items:
            type: string
          description: "The names of the clients that their role would no longer cover. Omitted if there are none."
      description: "The stored credentials that would stop working, including those that are blocked but can work again."
    CredentialMatch:
      type: object
      required:
        - kind
        - id
        - name
        - subject
        - matched_by
        - works
        - command
      properties:
        kind:
          type: string
          x-extensible-enum:
            - owner
            - token
            - certificate
            - client
            - key
            - issuer
            - add_token
            - join_token
        id:
          type: string
        name:
          type: string
        subject:
          type:
            - string
            - "null"
        matched_by:
          type: string
          x-extensible-enum:
            - secret
            - id
            - earlier_fingerprint
            - fingerprint_prefix
            - name
            - subject_without_issuer
            - address
            - format
        works:
          type: boolean
          description: "False if the credential was already revoked or expired. It is true for one that is disabled or suspended."
        command:
          type: string
          description: "The command that revokes exactly this match."
      description: "A credential or an owner that a text identifies."
    DeltaCRL:
      type: object
      required:
        - number
        - this_update
        - next_update
        - sha256
      properties:
        number:
          type: string
          description: "The CRL number in hexadecimal."
        this_update:
          type: string
          format: date-time
        next_update:
          type: string
          format: date-time
        sha256:
          type: string
      description: "The delta CRL that is applied to a complete CRL."
    EditedAPIKey:
      type: object
      required:
        - id
        - name
        - subject
        - scopes
        - key_id
        - created_at
        - created_by
        - created_by_name
        - expires_at
        - revoked
        - role
      properties:
        id:
          type: string
        name:
          type: string
        subject:
          type: string
        scopes:
          type: array
          items:
            type: string
        key_id:
          type: string
          description: "The signing key. It is empty for an API key."
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        created_by_name:
          type:
            - string
            - "null"
          description: "The name of the certificate in created_by, or the address of that person."
        expires_at:
          type: string
          format: date-time
          description: "For an API key that does not expire, this is the end of the year 9999."
        revoked:
          type: boolean
        status:
          type: string
          x-extensible-enum:
            - active
            - expired
            - revoked
            - disabled
            - suspended
          description: "Members accept the token only while it is active."
        blocked_by:
          type: string
          description: "Present if the credential is rejected now, but can work again. It is the reason, such as role_changed."
        role:
          type:
            - string
            - "null"
          description: "The role through which the token was issued, while that role exists."
        audience:
          type:
            - array
            - "null"
          items:
            type: string
          description: "Null if a version before 0.4.0 issued the token and did not store its audience."
        last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field."
        use_tracked_since:
          type:
            - string
            - "null"
          description: "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use."
        api_key:
          type: boolean
          description: "True if the token is an API key."
        prefix:
          type: string
          description: "The prefix of the key. An imported secret has none."
        last_four:
          type: string
          description: "The last four characters of the key, if they are known."
        metadata:
          type: object
          additionalProperties: true
        previous_expires_at:
          type: string
          format: date-time
          description: "The end of the last overlap, while a previous secret is still valid."
        previous_secrets:
          type: array
          items:
            "$ref": "#/components/schemas/PreviousSecret"
        disabled:
          type: boolean
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "The record of an API key after an edit."
    EditedAPIKeyResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/EditedAPIKey"
      description: "An envelope whose metadata field holds the result."
    Empty:
      type: object
      properties:
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        warnings:
          type: array
          items:
            type: string
          description: "After a change to a trusted CA or a CRL: whom it affects."
        warning_kinds:
          type: array
          items:
            type: string
          description: "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
      description: "The result of a change that returns no record."
    EmptyResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Empty"
      description: "An envelope whose metadata field holds the result."
    EnrollmentRequest:
      type: object
      required:
        - name
        - type
        - restricted
        - projects
        - token
      properties:
        name:
          type: string
        type:
          type: string
        restricted:
          type: boolean
        projects:
          type: array
          items:
            type: string
        token:
          type: boolean
      description: "The trust store entry that an enrollment token creates."
    Envelope:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata: {}
      description: "The wrapper of every response under /1.0."
    ErrorResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata: {}
      description: "An error. The field error has the message, and error_code repeats the HTTP status."
    ExpiringItem:
      type: object
      required:
        - kind
        - id
        - name
        - may
        - ends_at
        - renews
      properties:
        kind:
          type: string
          x-extensible-enum:
            - certificate
            - token
            - client
            - authority
            - key
            - member
            - add_token
            - join_token
            - cluster
        id:
          type: string
        name:
          type: string
        may:
          type: string
          description: "The access that the item grants."
        ends_at:
          type:
            - string
            - "null"
          format: date-time
        renews:
          type: boolean
        renewal_status:
          type: string
          x-extensible-enum:
            - manual
            - automatic
            - overdue
            - conflict
          description: "Only for client certificates."
        last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field."
        use_tracked_since:
          type:
            - string
            - "null"
          description: "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use."
        previous_secret_last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day on which an OAuth client's previous secret was last used."
        subject:
          type: string
          description: "Only for tokens."
        status:
          type: string
          x-extensible-enum:
            - active
            - blocked
            - expired
            - revoked
          description: "Only for client certificates and trusted CAs."
        administrator:
          type: boolean
          description: "Only for enrollment tokens: whether the new client is a cluster administrator."
        projects:
          type: array
          items:
            type: string
          description: "Only for restricted client certificates."
        issuer_name:
          type: string
          description: "Only for client certificates, with issuers=true: the common name of the issuer."
      description: "A trusted item and its expiry time."
    ExpiryPage:
      type: object
      required:
        - total
        - weeks
        - items
        - next_after
      properties:
        total:
          type: integer
          format: int64
          description: "The number of items on all pages, or -1 with totals=false."
        weeks:
          type: array
          items:
            type: array
            items:
              type: integer
              format: int64
          description: "For each coming week: the number of expiring items that are renewed automatically, and of the others. Empty with totals=false."
        items:
          type: array
          items:
            "$ref": "#/components/schemas/ExpiringItem"
        next_after:
          type:
            - string
            - "null"
          description: "The value of after for the next page, or null on the last page."
      description: "One page of trusted items, by expiry time."
    ExpiryPageResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/ExpiryPage"
      description: "An envelope whose metadata field holds the result."
    Explanation:
      type: object
      required:
        - valid
        - steps
      properties:
        valid:
          type: boolean
        reason:
          type: string
          description: "The rejection reason."
        steps:
          type: array
          items:
            "$ref": "#/components/schemas/ExplanationStep"
      description: "The checks that led to accepting or rejecting a credential."
    ExplanationResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Explanation"
      description: "An envelope whose metadata field holds the result."
    ExplanationStep:
      type: object
      required:
        - check
        - outcome
        - detail
      properties:
        check:
          type: string
        outcome:
          type: string
          x-extensible-enum:
            - pass
            - fail
            - skipped
        detail:
          type: string
        hint:
          type: string
          description: "The likely cause, or what to do."
        token_id:
          type: string
          description: "The API key that has or had the secret."
        secret_replaced:
          type: boolean
          description: "With token_id: true if a rotation replaced the secret."
        revocation_id:
          type: string
          description: "The revocation that covers the token."
      description: "One check of a token or a certificate."
    FetchCRLResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          anyOf:
            -
              "$ref": "#/components/schemas/CRL"
            -
              type: "null"
      description: "An envelope whose metadata field holds the result."
    Finding:
      type: object
      required:
        - check
        - outcome
        - detail
        - advice
        - alarm
      properties:
        check:
          type: string
        outcome:
          type: string
          x-extensible-enum:
            - ok
            - warning
            - failure
            - skipped
        detail:
          type: string
        advice:
          type: string
          description: "What to do. Empty if no action is needed."
        alarm:
          type:
            - string
            - "null"
          description: "The anchor of the runbook section that explains the problem."
      description: "The result of one health check."
    FindingListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Finding"
      description: "An envelope whose metadata field holds the result."
    Health:
      type: object
      required:
        - status
      properties:
        status:
          type: string
          x-extensible-enum:
            - ok
            - ready
        warning:
          type: string
          description: "Present if the member is serving from stale state."
      description: "The result of a successful health check."
    ImportCRLResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          anyOf:
            -
              "$ref": "#/components/schemas/CRL"
            -
              type: "null"
      description: "An envelope whose metadata field holds the result."
    ImportedAPIKey:
      type: object
      required:
        - subject
        - audience
      properties:
        sha512:
          type: string
          description: "The SHA-512 hash of the whole key, instead of sha256."
        sha256:
          type: string
          description: "The SHA-256 hash of the whole key, in hexadecimal or base64."
        sha512_prefix:
          type: string
          description: "The first 32 bytes of the SHA-512 hash, instead of sha256. An export uses it."
        subject:
          type: string
        name:
          type: string
          description: "Default: the subject."
        scopes:
          type: array
          items:
            type: string
        audience:
          type: array
          items:
            type: string
        expires_at:
          type: string
          format: date-time
          description: "Default: as for a new key."
        last_four:
          type: string
          description: "The last four characters of the key, for lists."
        metadata:
          type: object
          additionalProperties: true
        replaced:
          type: boolean
          description: "True for a secret in the overlap of a rotation. Send it in the same request as the key's current secret, unless that has overlaps."
        overlaps:
          type: array
          items:
            type: object
            additionalProperties: true
          description: "In an export, the hash, expires_at and last_four of each replaced secret that is still valid. The import skips any other replaced secret of the key."
        rotated_from:
          type: string
          description: "In an export, the ID of the key whose rotation created this secret. The imported key keeps that ID. An import skips the secret if this cluster has revoked the key or rotated it again."
      description: "An API key that another system issued."
    ImportedCRLs:
      type: object
      required:
        - crls
      properties:
        crls:
          type: array
          items:
            "$ref": "#/components/schemas/CRL"
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        warnings:
          type: array
          items:
            type: string
          description: "After a change to a trusted CA or a CRL: whom it affects."
        warning_kinds:
          type: array
          items:
            type: string
          description: "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
      description: "The CRLs that are active after an import."
    ImportedCRLsResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/ImportedCRLs"
      description: "An envelope whose metadata field holds the result."
    Introspection:
      type: object
      required:
        - active
      properties:
        active:
          type: boolean
        token_type:
          type: string
        scope:
          type: string
        sub:
          type: string
        username:
          type: string
          description: "The same value as sub."
        jti:
          type: string
        exp:
          type: integer
          format: int64
        expires_in:
          type: integer
          format: int64
          description: "Seconds until exp, rounded down."
        client_id:
          type: string
        iss:
          type: string
        iat:
          type: integer
          format: int64
        nbf:
          type: integer
          format: int64
        aud:
          anyOf:
            -
              type: string
            -
              type: array
              items:
                type: string
        projects:
          type: array
          items:
            type: string
        cnf:
          type: object
          additionalProperties: true
        claims:
          type: object
          additionalProperties: true
          description: "The claims that the request named."
      description: "The result of an introspection (RFC 7662). An inactive token has only the field active."
    IssuedCertificate:
      type: object
      required:
        - fingerprint
        - certificate
        - name
        - serial
        - expires_at
        - authority
      properties:
        fingerprint:
          type: string
        certificate:
          type: string
          description: "The certificate in PEM."
        name:
          type: string
        serial:
          type:
            - string
            - "null"
        expires_at:
          type:
            - string
            - "null"
          format: date-time
        authority:
          type: string
          description: "The certificate of the cluster CA in PEM."
        recovery_certificate:
          type: string
          description: "Only from a renewal during a CA rotation: a certificate in PEM for the same key. If a backup from before the rotation is restored, present it for the next renewal."
      description: "A client certificate that the cluster CA issued."
    IssuedCertificateResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/IssuedCertificate"
      description: "An envelope whose metadata field holds the result."
    IssuedToken:
      type: object
      required:
        - token
        - id
        - key_id
        - expires_at
      properties:
        token:
          type: string
          description: "The JWT or the API key. It is returned only once."
        id:
          type: string
          description: "The token ID (jti)."
        key_id:
          type: string
        expires_at:
          type: string
          format: date-time
        previous_secrets:
          type: array
          items:
            "$ref": "#/components/schemas/PreviousSecret"
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "A newly issued token."
    IssuedTokenResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/IssuedToken"
      description: "An envelope whose metadata field holds the result."
    Issuer:
      type: object
      required:
        - name
        - issuer
        - audiences
        - client_id
        - ca
        - source
        - keys_url
        - discovery_url
        - login_scopes
        - refresh_seconds
        - keys
        - static_keys
        - skipped_keys
        - audience_claim
        - subject_claim
        - rules
        - fetched_at
        - fault
        - fault_since
        - created_at
        - created_by
      properties:
        name:
          type: string
        issuer:
          type: string
        audiences:
          type: array
          items:
            type: string
        client_id:
          type:
            - string
            - "null"
        ca:
          type:
            - string
            - "null"
        source:
          type: string
          x-extensible-enum:
            - discovery
            - url
            - file
          description: "Where the keys come from."
        keys_url:
          type:
            - string
            - "null"
        discovery_url:
          type:
            - string
            - "null"
        login_scopes:
          type:
            - array
            - "null"
          items:
            type: string
        refresh_seconds:
          type:
            - integer
            - "null"
          format: int64
        keys:
          type: array
          items:
            "$ref": "#/components/schemas/IssuerKey"
        static_keys:
          type:
            - object
            - "null"
          additionalProperties: true
          description: "The keys as a JWKS, if an administrator supplied them."
        skipped_keys:
          type: array
          items:
            "$ref": "#/components/schemas/SkippedIssuerKey"
        audience_claim:
          type:
            - string
            - "null"
        subject_claim:
          type:
            - string
            - "null"
        rules:
          type: array
          items:
            "$ref": "#/components/schemas/IssuerRule"
        fetched_at:
          type:
            - string
            - "null"
          format: date-time
        fault:
          type:
            - string
            - "null"
          description: "Why the last fetch of the keys failed."
        fault_since:
          type:
            - string
            - "null"
          format: date-time
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "A trusted external issuer."
    IssuerConditionResult:
      type: object
      required:
        - claim
        - patterns
        - values
        - matches
      properties:
        claim:
          type: string
        patterns:
          type: array
          items:
            type: string
        values:
          type: array
          items:
            type: string
        matches:
          type: boolean
      description: "Whether a sample token meets one condition of a rule."
    IssuerKey:
      type: object
      required:
        - id
        - algorithm
      properties:
        id:
          type:
            - string
            - "null"
        algorithm:
          type:
            - string
            - "null"
      description: "A public key of an external issuer."
    IssuerListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Issuer"
      description: "An envelope whose metadata field holds the result."
    IssuerResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Issuer"
      description: "An envelope whose metadata field holds the result."
    IssuerRule:
      type: object
      required:
        - name
        - match
        - scopes
        - projects
        - version
      properties:
        name:
          type: string
        match:
          type: object
          additionalProperties:
            type: array
            items:
              type: string
          description: "The patterns for each claim."
        scopes:
          type: array
          items:
            type: string
        projects:
          type: array
          items:
            type: string
        version:
          type: integer
          format: int64
        audiences:
          type: array
          items:
            type: string
          description: "Patterns for the audiences of an exchange."
      description: "A rule that grants scopes to an issuer's tokens."
    IssuerRuleResult:
      type: object
      required:
        - name
        - version
        - matches
        - conditions
      properties:
        name:
          type: string
        version:
          type: integer
          format: int64
        matches:
          type: boolean
        conditions:
          type: array
          items:
            "$ref": "#/components/schemas/IssuerConditionResult"
      description: "Whether a sample token matches a rule."
    IssuerTestResult:
      type: object
      required:
        - issuer_matches
        - audience_matches
        - subject
        - rules
        - scopes
        - projects
      properties:
        issuer_matches:
          type: boolean
        audience_matches:
          type: boolean
        subject:
          type:
            - string
            - "null"
        rules:
          type: array
          items:
            "$ref": "#/components/schemas/IssuerRuleResult"
        scopes:
          type: array
          items:
            type: string
        projects:
          type: array
          items:
            type: string
      description: "How an issuer's rules treat a sample token."
    IssuerTestResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/IssuerTestResult"
      description: "An envelope whose metadata field holds the result."
    JWK:
      type: object
      required:
        - kty
        - kid
        - alg
        - use
      properties:
        kty:
          type: string
        kid:
          type: string
        alg:
          type: string
        use:
          type: string
        crv:
          type: string
        x:
          type: string
        y:
          type: string
        n:
          type: string
        e:
          type: string
      description: "A public key as a JSON Web Key (RFC 7517)."
    JWKS:
      type: object
      required:
        - keys
      properties:
        keys:
          type: array
          items:
            "$ref": "#/components/schemas/JWK"
      description: "The public signing keys of the cluster."
    JoinResult:
      type: object
      required:
        - cluster_id
        - certificate
        - ca_certificate
        - data_key
        - members
      properties:
        cluster_id:
          type: string
        certificate:
          type: string
        ca_certificate:
          type: string
        data_key:
          type:
            - string
            - "null"
        members:
          type: array
          items:
            type: object
            additionalProperties: true
      description: "What a new member needs to start. Internal to Credence."
    JoinResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/JoinResult"
      description: "An envelope whose metadata field holds the result."
    Key:
      type: object
      required:
        - id
        - algorithm
        - state
        - created_at
      properties:
        id:
          type: string
        algorithm:
          type: string
        state:
          type: string
          description: "The stage of a signing key, or imported for an imported secret."
        created_at:
          type: string
          format: date-time
        public_key:
          type:
            - string
            - "null"
          description: "The public key in PEM, or null for a symmetric key."
        activate_after:
          type:
            - string
            - "null"
          format: date-time
        activated_at:
          type:
            - string
            - "null"
          format: date-time
        retiring_at:
          type:
            - string
            - "null"
          format: date-time
        retire_after:
          type:
            - string
            - "null"
          format: date-time
        retired_at:
          type:
            - string
            - "null"
          format: date-time
        default:
          type: boolean
          description: "In a list: whether the key signs tokens that request no algorithm."
        jwk:
          "$ref": "#/components/schemas/JWK"
        pem:
          type: string
        origin:
          type: string
          description: "Present only for an imported secret, as are name and created_by."
        name:
          type:
            - string
            - "null"
        created_by:
          type: string
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        admin:
          type: boolean
          description: "For an imported secret: whether its tokens can call the cluster's API."
      description: "A signing key, or an imported secret that only verifies tokens."
    KeyListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Key"
      description: "An envelope whose metadata field holds the result."
    KeyResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Key"
      description: "An envelope whose metadata field holds the result."
    Leader:
      type: object
      required:
        - leader
      properties:
        leader:
          type: string
      description: "The leader after a transfer."
    LeaderResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Leader"
      description: "An envelope whose metadata field holds the result."
    ListAPIVersionsResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            type: string
      description: "An envelope whose metadata field holds the result."
    ListAuthoritiesResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            anyOf:
              -
                "$ref": "#/components/schemas/Authority"
              -
                type: string
      description: "An envelope whose metadata field holds the result."
    ListCertificatesResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            anyOf:
              -
                "$ref": "#/components/schemas/Certificate"
              -
                type: string
      description: "An envelope whose metadata field holds the result."
    ListMembersResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            anyOf:
              -
                "$ref": "#/components/schemas/Member"
              -
                type: string
      description: "An envelope whose metadata field holds the result."
    ListProjectsResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            anyOf:
              -
                "$ref": "#/components/schemas/Project"
              -
                type: string
      description: "An envelope whose metadata field holds the result."
    Member:
      type: object
      required:
        - server_name
        - url
        - database
        - status
        - message
        - architecture
        - verifier
        - roles
        - failure_domain
        - description
        - config
        - groups
        - role
      properties:
        server_name:
          type: string
        url:
          type: string
        database:
          type: boolean
          description: "Whether the member is a voter."
        status:
          type: string
          x-extensible-enum:
            - Online
            - Offline
        message:
          type: string
        architecture:
          type: string
        verifier:
          type: boolean
        roles:
          type: array
          items:
            type: string
        failure_domain:
          type: string
        description:
          type: string
        config:
          type: object
          additionalProperties:
            type: string
        groups:
          type: array
          items:
            type: string
        role:
          type: string
          x-extensible-enum:
            - automatic
            - voter
            - replica
          description: "The requested role."
        removal_warning:
          type: string
          description: "Present if removing the member could lose audit log entries. Lists omit it."
      description: "A member of the cluster."
    MemberEffect:
      type: object
      required:
        - name
        - reason
      properties:
        name:
          type: string
        reason:
          type: string
          x-extensible-enum:
            - applied
            - stale
            - unknown
            - waiting
        after_ms:
          type:
            - integer
            - "null"
          format: int64
          description: "Milliseconds that the member took to apply the revocation."
      description: "Whether one member enforces a revocation."
    MemberRemoval:
      type: object
      properties:
        warning:
          type: string
          description: "Present if the member may have had the last copy of audit log entries."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "The result of removing a member."
    MemberRemovalResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/MemberRemoval"
      description: "An envelope whose metadata field holds the result."
    MemberResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Member"
      description: "An envelope whose metadata field holds the result."
    MemberStatus:
      type: object
      required:
        - name
        - id
        - role
        - leader
        - state
        - snapshot
        - match_index
        - lag
        - age_ms
        - version
        - clock_skew_ms
        - clock_error_ms
        - addresses
        - certificate_expires_at
        - last_contact_ms
        - hears
        - accepted_total
        - refused_total
        - use_reported_at
        - trouble
      properties:
        name:
          type: string
        id:
          type: string
        role:
          type: string
        leader:
          type: boolean
        state:
          type: string
        snapshot:
          anyOf:
            -
              "$ref": "#/components/schemas/SnapshotProgress"
            -
              type: "null"
        match_index:
          type:
            - integer
            - "null"
          format: int64
        lag:
          type:
            - integer
            - "null"
          format: int64
        age_ms:
          type:
            - integer
            - "null"
          format: int64
        version:
          type:
            - string
            - "null"
        clock_skew_ms:
          type:
            - integer
            - "null"
          format: int64
        clock_error_ms:
          type:
            - integer
            - "null"
          format: int64
        addresses:
          type: array
          items:
            type: string
        certificate_expires_at:
          type:
            - string
            - "null"
          format: date-time
        last_contact_ms:
          type:
            - integer
            - "null"
          format: int64
        hears:
          type:
            - array
            - "null"
          items:
            type: string
          description: "The members from which this member receives heartbeats."
        accepted_total:
          type:
            - integer
            - "null"
          format: int64
        refused_total:
          type:
            - integer
            - "null"
          format: int64
        use_reported_at:
          type:
            - string
            - "null"
          format: date-time
          description: "When the member last reported the use of credentials to a leader."
        trouble:
          type:
            - string
            - "null"
          description: "A problem that an online member reports: storage (it cannot write its log), slow_disk, recovering or out_of_service."
        disk_stalled:
          type: boolean
          description: "True if the trouble is slow_disk, and the member has been unable to take new changes for 4 seconds. Absent otherwise."
        reached_through:
          type: string
          description: "The voter through which the responding member reaches this member. Present only while their direct link is broken."
        unsupported:
          type: boolean
          description: "True if the responding member ignores this member because of its version or a held feature level. Absent otherwise."
      description: "The status of a member. Unknown values are null."
    MemberUseReport:
      type: object
      required:
        - name
        - use_reported_at
      properties:
        name:
          type: string
        use_reported_at:
          type:
            - string
            - "null"
          format: date-time
      description: "When a member last reported the use of credentials to a leader."
    Membership:
      type: object
      required:
        - endorsements
      properties:
        endorsements:
          type: array
          items:
            type: string
          description: "Certificates that link previous cluster CAs to the current one."
        is_member:
          type: boolean
        rebuilds:
          type: array
          items:
            type: string
          description: "The time and log index of each recent restore or recovery, as SECONDS.INDEX."
        test_copy:
          type: string
          description: "The ID of this test copy. Absent in other clusters."
      description: "What a verifier needs to decide whether to join. Internal to Credence."
    MembershipResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Membership"
      description: "An envelope whose metadata field holds the result."
    MetricsHistory:
      type: object
      required:
        - member
        - step
        - from
        - accepted
        - refused
        - answers
        - p50_us
        - p99_us
        - changes
        - log_bytes
        - state_bytes
        - audit_bytes
        - free_bytes
      properties:
        member:
          type: string
        step:
          type: integer
          format: int64
        from:
          type: string
          format: date-time
        accepted:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
        refused:
          type: object
          additionalProperties:
            type: array
            items:
              type:
                - integer
                - "null"
              format: int64
          description: "Rejected tokens by reason."
        answers:
          type: object
          additionalProperties:
            type: array
            items:
              type:
                - integer
                - "null"
              format: int64
          description: "Responses by status class, such as 2xx."
        p50_us:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
        p99_us:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
        changes:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
        log_bytes:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
        state_bytes:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
        audit_bytes:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
        free_bytes:
          type: array
          items:
            type:
              - integer
              - "null"
            format: int64
      description: "Recent metrics of a member. Each series has one value per step."
    MetricsHistoryResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/MetricsHistory"
      description: "An envelope whose metadata field holds the result."
    OAuthClient:
      type: object
      required:
        - client_id
        - name
        - scopes
        - secret_since
        - created_at
        - created_by
      properties:
        client_id:
          type: string
        name:
          type: string
        scopes:
          type: array
          items:
            type: string
        secret_since:
          type: string
          format: date-time
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        former_secret_until:
          type: string
          format: date-time
          description: "The time until which a previous secret is valid."
        previous_secrets:
          type: array
          items:
            "$ref": "#/components/schemas/PreviousSecret"
        last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field."
        use_tracked_since:
          type:
            - string
            - "null"
          description: "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use."
        previous_secret_last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day on which an OAuth client's previous secret was last used."
        audiences:
          type: array
          items:
            type: string
          description: "Patterns for the audiences of its tokens."
        exchange_from:
          type: array
          items:
            type: string
        claims:
          type: object
          additionalProperties: true
          description: "Fixed claims of the tokens from the client credentials grant, up to 2 KiB. An update replaces all of them."
        token_type:
          type: string
          x-extensible-enum:
            - "at+jwt"
            - JWT
          description: "The typ header of the client's tokens, unless a request has requested_token_type. Default: at+jwt."
        role:
          type: string
          description: "The role through which the client was created."
        created_by_name:
          type: string
        blocked_by:
          type: string
          description: "Present if the credential is rejected now, but can work again. It is the reason, such as role_changed."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "An OAuth client that authenticates with a secret."
    OAuthClientListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/OAuthClient"
      description: "An envelope whose metadata field holds the result."
    OAuthClientResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/OAuthClient"
      description: "An envelope whose metadata field holds the result."
    OAuthClientSecret:
      type: object
      required:
        - client_id
        - client_secret
      properties:
        client_id:
          type: string
        client_secret:
          type: string
        previous_secrets:
          type: array
          items:
            "$ref": "#/components/schemas/PreviousSecret"
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "The credentials of an OAuth client. The secret is returned only once."
    OAuthClientSecretResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/OAuthClientSecret"
      description: "An envelope whose metadata field holds the result."
    OAuthError:
      type: object
      required:
        - error
      properties:
        error:
          type: string
          description: "A machine-readable code."
        error_description:
          type: string
      description: "An error in the format of RFC 6749, section 5.2."
    OAuthToken:
      type: object
      required:
        - access_token
        - token_type
        - expires_in
        - scope
      properties:
        access_token:
          type: string
        token_type:
          type: string
        expires_in:
          type: integer
          format: int64
        scope:
          type: string
        issued_token_type:
          type: string
          description: "Present after a token exchange."
      description: "An access token (RFC 6749, section 5.1)."
    Operation:
      type: object
      required:
        - id
        - class
        - description
        - created_at
        - updated_at
        - status
        - status_code
        - resources
        - metadata
        - may_cancel
        - err
        - location
      properties:
        id:
          type: string
        class:
          type: string
        description:
          type: string
        created_at:
          type: string
          format: date-time
        updated_at:
          type: string
          format: date-time
        status:
          type: string
        status_code:
          type: integer
          format: int64
        resources:
          type: object
          additionalProperties:
            type: array
            items:
              type: string
        metadata:
          "$ref": "#/components/schemas/OperationMetadata"
        may_cancel:
          type: boolean
        err:
          type: string
        location:
          type: string
      description: "A join token or an enrollment token, in the form of an Incus operation."
    OperationMetadata:
      type: object
      required:
        - secret
        - fingerprint
        - addresses
      properties:
        secret:
          type: string
        fingerprint:
          type: string
        addresses:
          type: array
          items:
            type: string
        expiresAt:
          type: string
          format: date-time
        serverName:
          type: string
          description: "The name of the new member. Present only for a join token."
        verifier:
          type: boolean
        replicas:
          type: integer
          format: int64
        ephemeral:
          type: boolean
        request:
          "$ref": "#/components/schemas/EnrollmentRequest"
          description: "Present only for an enrollment token."
        authority:
          type: string
          description: "The fingerprint of the CA that issued a custom server certificate."
        token:
          type: string
          description: "The complete token, for `credence init --join` or `credence remote add`. Absent if the secret is empty."
      description: "The content of a join token or an enrollment token."
    OperationResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Operation"
      description: "An envelope whose metadata field holds the result."
    OperationsByStatus:
      type: object
      properties:
        running:
          type: array
          items:
            anyOf:
              -
                "$ref": "#/components/schemas/Operation"
              -
                type: string
          description: "Absent if there are none."
      description: "Operations, as URLs or objects."
    OperationsByStatusResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/OperationsByStatus"
      description: "An envelope whose metadata field holds the result."
    OwnerAccess:
      type: object
      required:
        - of
        - items
        - count
        - warnings
      properties:
        of:
          type: string
        items:
          type: array
          items:
            "$ref": "#/components/schemas/AccessItem"
        count:
          type: integer
          format: int64
        warnings:
          type: array
          items:
            type: string
      description: "An owner's credentials and their descendants."
    OwnerAccessResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/OwnerAccess"
      description: "An envelope whose metadata field holds the result."
    Person:
      type: object
      required:
        - subject
        - email
        - name
        - scopes
        - signed_in_at
        - suspended
      properties:
        subject:
          type: string
        email:
          type:
            - string
            - "null"
          description: "Null unless the provider has verified the address."
        name:
          type:
            - string
            - "null"
          description: "The person may have chosen it."
        scopes:
          type: array
          items:
            type: string
          description: "The scopes and roles of the last sign-in."
        signed_in_at:
          type: string
          format: date-time
          description: "The last sign-in or renewal, accurate to a day."
        suspended:
          type: boolean
      description: "A person who has signed in at an identity provider."
    PersonListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Person"
      description: "An envelope whose metadata field holds the result."
    PlanEntry:
      type: object
      required:
        - kind
        - id
        - summary
        - command
      properties:
        kind:
          type: string
        id:
          type:
            - string
            - "null"
        summary:
          type: string
        command:
          type:
            - string
            - "null"
          description: "The command that ends the access, or that shows what to review."
        permanent:
          type: boolean
          description: "True for an entry of stops that no undo brings back."
      description: "A credential, a class of unnamed tokens, or another source of access."
    PreviousClusterAuthority:
      type: object
      required:
        - fingerprint
        - certificate
        - expires_at
        - overlap_ends_at
      properties:
        fingerprint:
          type: string
        certificate:
          type: string
        expires_at:
          type:
            - string
            - "null"
          format: date-time
        overlap_ends_at:
          type: string
          format: date-time
      description: "The previous cluster CA during a rotation."
    PreviousMembers:
      type: object
      required:
        - names
      properties:
        names:
          type: array
          items:
            type: string
        remaining:
          type: array
          items:
            type: string
          description: "Permanent verifiers that did not report within 10 seconds, and must be declared by name."
      description: "The previous members that were declared gone."
    PreviousMembersResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/PreviousMembers"
      description: "An envelope whose metadata field holds the result."
    PreviousSecret:
      type: object
      required:
        - expires_at
        - last_used_on
      properties:
        last_four:
          type: string
        expires_at:
          type: string
          format: date-time
        last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day of its last reported use. For an API key, only uses after the rotation count."
      description: "A secret that a rotation replaced, and that is still valid."
    Project:
      type: object
      required:
        - name
        - description
        - config
        - used_by
      properties:
        name:
          type: string
        description:
          type: string
          description: "Always empty."
        config:
          type: object
          additionalProperties:
            type: string
          description: "Always empty."
        used_by:
          type: array
          items:
            type: string
          description: "Always empty."
      description: "A project, as in Incus. Credence stores nothing about it except its name."
    ProjectResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Project"
      description: "An envelope whose metadata field holds the result."
    ProviderRedirect:
      type: object
      required:
        - location
      properties:
        location:
          type: string
      description: "The URL at which the user signs in."
    RPCError:
      type: object
      required:
        - code
        - message
      properties:
        code:
          type: integer
          format: int64
        message:
          type: string
      description: "The error of a JSON-RPC call."
    RPCResponse:
      type: object
      required:
        - jsonrpc
        - id
      properties:
        jsonrpc:
          type: string
        result: {}
        error:
          "$ref": "#/components/schemas/RPCError"
        id: {}
      description: "The response to a JSON-RPC call. It has either result or error."
    Rehearsal:
      type: object
      required:
        - failures
      properties:
        failures:
          type: array
          items:
            "$ref": "#/components/schemas/RehearsalFailure"
          description: "The steps that would fail. They affect no later step."
        lockout_step:
          type: integer
          format: int64
          description: "The step after which the caller would no longer be an administrator. Later steps are not checked."
        auth_sources:
          "$ref": "#/components/schemas/CallerSources"
        ends:
          "$ref": "#/components/schemas/CredentialLoss"
        restores:
          "$ref": "#/components/schemas/CredentialGain"
        warnings:
          type: array
          items:
            type: string
          description: "After a change to a trusted CA or a CRL: whom it affects."
        warning_kinds:
          type: array
          items:
            type: string
          description: "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
      description: "What a sequence of requests would do."
    RehearsalFailure:
      type: object
      required:
        - step
        - error
        - certificate_revoked
      properties:
        step:
          type: integer
          format: int64
          description: "The position in steps, counted from 0."
        error:
          type: string
        certificate_revoked:
          type: boolean
          description: "Whether the step fails because it would trust a revoked certificate."
      description: ""
    RehearsalResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Rehearsal"
      description: "An envelope whose metadata field holds the result."
    RemovedRole:
      type: object
      required:
        - certificates
      properties:
        certificates:
          type: array
          items:
            "$ref": "#/components/schemas/RoleCertificate"
          description: "The role's certificates, which stay trusted."
        invalidated_tokens:
          type: integer
          format: int64
          description: "The number of valid stored tokens that the change invalidates. Tokens that are not stored cannot be counted."
        invalidated_enrollment_tokens:
          type: integer
          format: int64
          description: "The number of usable enrollment tokens that the change invalidates."
        stopped_renewals:
          type: integer
          format: int64
          description: "The number of certificates that can no longer be renewed. Absent if there are none."
        stopped_clients:
          type: integer
          format: int64
          description: "The number of OAuth clients that stop working. Absent if there are none."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "What remains of a deleted role."
    RemovedRoleResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/RemovedRole"
      description: "An envelope whose metadata field holds the result."
    RenameMemberResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          anyOf:
            -
              "$ref": "#/components/schemas/Empty"
            -
              type: "null"
      description: "An envelope whose metadata field holds the result."
    RenewalSchedule:
      type: object
      required:
        - time
        - renew_at
        - cause
        - authorities
      properties:
        time:
          type: string
          format: date-time
          description: "The cluster's current time."
        renew_at:
          type: string
          format: date-time
          description: "The certificate is due if this is not later than time."
        cause:
          type: string
          x-extensible-enum:
            - age
            - new_authority
            - restore
            - superseded
          description: "Why the certificate is or will be due."
        authorities:
          type: array
          items:
            type: string
          description: "The cluster CA in PEM, followed by the previous CA during a rotation."
      description: "When the holder of a renewable certificate should renew it."
    RenewalScheduleResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/RenewalSchedule"
      description: "An envelope whose metadata field holds the result."
    Revocation:
      type: object
      required:
        - id
        - kind
        - reason
        - created_at
        - created_by
        - index
      properties:
        id:
          type: string
        kind:
          type: string
          x-extensible-enum:
            - token
            - descendants
            - subject
            - certificate
            - key
            - everything
            - issuer
            - session
            - former_certificate
            - former_authority
        token_id:
          type: string
        subject:
          type: string
        certificate:
          type: string
        key_id:
          type: string
        issuer:
          type: string
        keeps_api_keys:
          type: boolean
          description: "True if before applies only to JWTs."
        session:
          type: string
        since:
          type: integer
          format: int64
          description: "Unix time in seconds. Descendants issued earlier stay valid."
        before:
          type: integer
          format: int64
          description: "Unix time in seconds. Tokens issued in or before this second are revoked."
        expires_at:
          type:
            - string
            - "null"
          format: date-time
        reason:
          type:
            - string
            - "null"
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        index:
          type: integer
          format: int64
        token_name:
          type: string
          description: "The name of the token, if it is stored."
        token_subject:
          type: string
          description: "The subject of the token, if it is stored."
        can_be_undone:
          type: boolean
          description: "Omitted if the revocation is permanent."
        certificate_name:
          type: string
          description: "The name of the trusted certificate or CA in certificate or subject, if there is one."
      description: "A revocation. Its kind determines which optional fields are present."
    RevocationListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Revocation"
      description: "An envelope whose metadata field holds the result."
    RevocationResult:
      type: object
      required:
        - id
        - index
        - effective_everywhere
      properties:
        id:
          type: string
        index:
          type: integer
          format: int64
          description: "The log index of the revocation."
        effective_everywhere:
          type: boolean
          description: "Whether it is certain that no member accepts the credential."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present with wait=everywhere."
        count:
          type: integer
          format: int64
          description: "With token_ids: the number of IDs that were newly revoked."
        confirmed:
          type: integer
          format: int64
          description: "The number of requested tokens that are now revoked."
        stored:
          type: integer
          format: int64
          description: "The number of requested IDs that belong to stored tokens."
        still_works:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "Related access that this request does not end. At most 1000 entries are listed."
        still_works_count:
          type: integer
          format: int64
        warnings:
          type: array
          items:
            type: string
        can_be_undone:
          type: boolean
          description: "For a revocation of all tokens, whether an administrator can undo it."
      description: "A committed revocation."
    RevocationResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/RevocationResult"
      description: "An envelope whose metadata field holds the result."
    RevocationStatus:
      type: object
      required:
        - id
        - kind
        - reason
        - created_at
        - created_by
        - index
        - effective_everywhere
        - members
      properties:
        id:
          type: string
        kind:
          type: string
          x-extensible-enum:
            - token
            - descendants
            - subject
            - certificate
            - key
            - everything
            - issuer
            - session
            - former_certificate
            - former_authority
        token_id:
          type: string
        subject:
          type: string
        certificate:
          type: string
        key_id:
          type: string
        issuer:
          type: string
        keeps_api_keys:
          type: boolean
          description: "True if before applies only to JWTs."
        session:
          type: string
        since:
          type: integer
          format: int64
          description: "Unix time in seconds. Descendants issued earlier stay valid."
        before:
          type: integer
          format: int64
          description: "Unix time in seconds. Tokens issued in or before this second are revoked."
        expires_at:
          type:
            - string
            - "null"
          format: date-time
        reason:
          type:
            - string
            - "null"
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        index:
          type: integer
          format: int64
        token_name:
          type: string
          description: "The name of the token, if it is stored."
        token_subject:
          type: string
          description: "The subject of the token, if it is stored."
        can_be_undone:
          type: boolean
          description: "Omitted if the revocation is permanent."
        certificate_name:
          type: string
          description: "The name of the trusted certificate or CA in certificate or subject, if there is one."
        effective_everywhere:
          type: boolean
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
      description: "A revocation, and whether each member enforces it."
    RevocationStatusResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/RevocationStatus"
      description: "An envelope whose metadata field holds the result."
    RevokeResult:
      type: object
      required:
        - outcome
        - matches
      properties:
        outcome:
          type: string
          x-extensible-enum:
            - planned
            - no_match
            - ambiguous
            - revoked
            - incomplete
          description: "revoked means that a check after the revocation found everything in the plan rejected. After incomplete, repeat the request."
        matches:
          type: array
          items:
            "$ref": "#/components/schemas/CredentialMatch"
        near_matches:
          type: array
          items:
            type: string
          description: "Similar identifiers, if nothing matches."
        message:
          type: string
          description: "What to do, if the text is unknown or ambiguous."
        warnings:
          type: array
          items:
            type: string
        stops:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "What the revocation ends. At most 1000 entries are listed."
        stops_count:
          type: integer
          format: int64
        still_works:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "Related access that this request does not end. At most 1000 entries are listed."
        still_works_count:
          type: integer
          format: int64
        index:
          type: integer
          format: int64
          description: "The log index of the revocation."
        undo_ids:
          type: array
          items:
            type: string
          description: "The IDs of the new revocations that can be undone."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        ends:
          "$ref": "#/components/schemas/CredentialLoss"
        descendant_undo_ids:
          type: array
          items:
            type: string
          description: "The IDs in undo_ids that bring back only descendants. The others bring back the owner's own credentials, including a leaked one."
        serial_matches:
          type: array
          items:
            "$ref": "#/components/schemas/SerialMatch"
          description: "If nothing matches: what the text would mean as a serial number."
        unrevoked_count:
          type: integer
          format: int64
          description: "The number of secrets that may still work: unknown ones and private keys in the input, and admin credentials that a leaked one issued. The warnings name them."
      description: "The plan or the result of revoking what a text identifies."
    RevokeResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/RevokeResult"
      description: "An envelope whose metadata field holds the result."
    Role:
      type: object
      required:
        - name
        - id
        - allow
        - subjects
        - scopes
        - audiences
        - projects
        - expires_in_max
        - created_at
        - created_by
      properties:
        name:
          type: string
        id:
          type: string
          description: "Random. A new role with the same name has another ID."
        allow:
          type: array
          items:
            type: string
            x-extensible-enum:
              - tokens
              - certificates
              - revoke
              - audit
              - backup
              - introspect
              - clients
        subjects:
          type: array
          items:
            type: string
        scopes:
          type: array
          items:
            type: string
        audiences:
          type: array
          items:
            type: string
        projects:
          type: array
          items:
            type: string
        expires_in_max:
          type: integer
          format: int64
          description: "Seconds. 0 means that only the cluster's limits apply."
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
      description: "A set of administrative permissions that callers hold through the scope role:NAME."
    RoleCertificate:
      type: object
      required:
        - fingerprint
        - name
      properties:
        fingerprint:
          type: string
        name:
          type: string
      description: "A certificate that was issued through a role."
    RoleListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Role"
      description: "An envelope whose metadata field holds the result."
    RolePreview:
      type: object
      required:
        - warnings
        - certificates
      properties:
        invalidated_tokens:
          type: integer
          format: int64
          description: "The number of valid stored tokens that the change invalidates. Tokens that are not stored cannot be counted."
        invalidated_enrollment_tokens:
          type: integer
          format: int64
          description: "The number of usable enrollment tokens that the change invalidates."
        stopped_renewals:
          type: integer
          format: int64
          description: "The number of certificates that can no longer be renewed. Absent if there are none."
        stopped_clients:
          type: integer
          format: int64
          description: "The number of OAuth clients that stop working. Absent if there are none."
        warnings:
          type: array
          items:
            type: string
          description: "Currently always empty."
        certificates:
          type: array
          items:
            "$ref": "#/components/schemas/RoleCertificate"
          description: "For a removal, the role's certificates, which stay trusted."
      description: "What updating or deleting a role would do."
    RolePreviewResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/RolePreview"
      description: "An envelope whose metadata field holds the result."
    RoleResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Role"
      description: "An envelope whose metadata field holds the result."
    SecondClusterClaim:
      type: object
      required:
        - rebuilds
        - addresses
        - proofs
      properties:
        rebuilds:
          type: array
          items:
            type: string
          description: "The cluster's recent rebuilds, as SECONDS.INDEX."
        addresses:
          type: array
          items:
            type: string
          description: "The member's addresses."
        proofs:
          type: array
          items:
            type: string
          description: "Proofs of the cluster's keys. Empty unless it accepts tokens."
      description: "What a member says about its cluster to a second one. Internal to Credence."
    SecretRotationResult:
      type: object
      required:
        - outcome
        - warnings
      properties:
        outcome:
          type: string
          x-extensible-enum:
            - planned
            - rotated
            - incomplete
          description: "incomplete means that an old secret remains, or that the new ones were copied during the rotation. Repeat the request."
        token:
          type: string
          description: "A new admin token. It is returned only once."
        ca_certificate:
          type: string
          description: "The new cluster CA in PEM."
        effective_everywhere:
          type: boolean
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
        warnings:
          type: array
          items:
            type: string
        stops:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "The secrets that are replaced. At most 1000 entries are listed."
        stops_count:
          type: integer
          format: int64
        still_works:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "Related access that this request does not end. At most 1000 entries are listed."
        still_works_count:
          type: integer
          format: int64
      description: "The plan or the result of replacing the cluster's secrets."
    SecretRotationResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/SecretRotationResult"
      description: "An envelope whose metadata field holds the result."
    SerialMatch:
      type: object
      required:
        - summary
      properties:
        summary:
          type: string
        owner:
          type: string
          description: "A description of the trusted certificate that has the number."
        fingerprint:
          type: string
          description: "The fingerprint of that certificate."
      description: "Something that the cluster knows about a serial number."
    Server:
      type: object
      required:
        - api_extensions
        - api_status
        - api_version
        - auth
        - public
        - auth_methods
        - config
      properties:
        api_extensions:
          type:
            - array
            - "null"
          items:
            type: string
        api_status:
          type: string
        api_version:
          type: string
        auth:
          type: string
          x-extensible-enum:
            - trusted
            - untrusted
        public:
          type: boolean
        auth_methods:
          type: array
          items:
            type: string
        config:
          type: object
          additionalProperties:
            type: string
        auth_user_name:
          type: string
        auth_user_method:
          type: string
        auth_sources:
          "$ref": "#/components/schemas/CallerSources"
        environment:
          "$ref": "#/components/schemas/ServerEnvironment"
        auth_entry_name:
          type: string
          description: "The name of the caller's certificate or stored token, if it has one."
        cluster:
          "$ref": "#/components/schemas/ClusterSummary"
        auth_email:
          type: string
          description: "The verified address of a person who signed in."
        auth_roles:
          type: array
          items:
            type: string
          description: "The roles that the caller holds, if any."
      description: "Server information. The optional fields are present only for an authenticated caller."
    ServerEnvironment:
      type: object
      required:
        - addresses
        - architectures
        - certificate
        - certificate_fingerprint
        - certificate_authority
        - certificate_authority_next
        - driver
        - driver_version
        - firewall
        - kernel
        - kernel_architecture
        - kernel_version
        - kernel_features
        - lxc_features
        - os_name
        - os_version
        - project
        - server
        - server_clustered
        - server_event_mode
        - server_name
        - server_pid
        - server_version
        - storage
        - storage_version
        - storage_supported_drivers
      properties:
        addresses:
          type: array
          items:
            type: string
        architectures:
          type: array
          items:
            type: string
        certificate:
          type: string
        certificate_fingerprint:
          type: string
        certificate_authority:
          type: string
        certificate_authority_next:
          type: string
        driver:
          type: string
        driver_version:
          type: string
        firewall:
          type: string
        kernel:
          type: string
        kernel_architecture:
          type: string
        kernel_version:
          type: string
        kernel_features:
          type: object
          additionalProperties: true
        lxc_features:
          type: object
          additionalProperties: true
        os_name:
          type: string
        os_version:
          type: string
        project:
          type: string
        server:
          type: string
        server_clustered:
          type: boolean
        server_event_mode:
          type: string
        server_name:
          type: string
        server_pid:
          type: integer
          format: int64
        server_version:
          type: string
        storage:
          type: string
        storage_version:
          type: string
        storage_supported_drivers:
          type: array
          items:
            type: object
            additionalProperties: true
      description: "Details of a member. Fields that only apply to Incus are empty."
    ServerResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Server"
      description: "An envelope whose metadata field holds the result."
    Settings:
      type: object
      required:
        - nbf_leeway_seconds
        - max_staleness_milliseconds
        - staleness_policy
        - join_token_seconds
        - add_token_seconds
        - token_seconds_default
        - token_seconds_max
        - api_key_seconds_max
        - key_rotation_seconds
        - voters_max
        - replace_after_seconds
        - forget_after_seconds
        - token_algorithm
        - api_audience
        - audit_tokens
        - track_use
        - use_report_seconds
        - renew_after_expiry_seconds
        - issuer
      properties:
        nbf_leeway_seconds:
          type: integer
          format: int64
          description: "Clock skew allowed when checking a token's nbf (not before) claim."
        max_staleness_milliseconds:
          type: integer
          format: int64
          description: "Maximum age of a member's state when it accepts a token, and therefore the maximum delay before a revocation takes effect."
        staleness_policy:
          type: string
          description: "What a member does when its state is older than the staleness limit: refuse (reject tokens) or serve (respond with a warning)."
        join_token_seconds:
          type: integer
          format: int64
          description: "Lifetime of a join token."
        add_token_seconds:
          type: integer
          format: int64
          description: "Lifetime of an enrollment token; 0 means valid until used or revoked."
        token_seconds_default:
          type: integer
          format: int64
          description: "Default lifetime of a token."
        token_seconds_max:
          type: integer
          format: int64
          description: "Maximum lifetime of a token; a rotated key keeps verifying tokens for this long."
        api_key_seconds_max:
          type: integer
          format: int64
          description: "Maximum and default lifetime of a new API key; 0 allows keys that do not expire."
        key_rotation_seconds:
          type: integer
          format: int64
          description: "Interval between automatic rotations of a signing key pair; 0 disables automatic rotation."
        voters_max:
          type: integer
          format: int64
          description: "Maximum number of voters (1, 3, 5 or 7); other members are replicas."
        replace_after_seconds:
          type: integer
          format: int64
          description: "How long a voter may be offline before a replica is promoted in its place; 0 disables automatic replacement."
        forget_after_seconds:
          type: integer
          format: int64
          description: "How long a verifier, or a member with the role replica, may be offline before it is removed; 0 disables automatic removal."
        token_algorithm:
          type: string
          description: "Default signing algorithm for tokens; automatic uses a key pair, preferring ES256."
        api_audience:
          type: string
          description: "Whether a token needs the cluster's issuer URL as its audience to call the API. With optional, tokens without an audience can call it too."
        audit_tokens:
          type: string
          description: "Which issued tokens the audit log records: only stored (named and admin) tokens, or all. With all, issuing any token writes a log entry."
        track_use:
          type: boolean
          description: "Whether to record the day on which each stored token, certificate and client secret was last used."
        use_report_seconds:
          type: integer
          format: int64
          description: "Interval at which members report used credentials to the leader, and at which the leader records them."
        renew_after_expiry_seconds:
          type: integer
          format: int64
          description: "How long after its expiry a renewable client certificate can still be renewed; it can do nothing else in that time."
        issuer:
          type: string
          description: "Issuer URL (iss) of tokens, at which clients discover the public keys. Tokens with a previous issuer URL stay valid."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "The cluster settings."
    SettingsResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Settings"
      description: "An envelope whose metadata field holds the result."
    SignInProvider:
      type: object
      required:
        - name
        - issuer
        - client_id
        - scopes
      properties:
        name:
          type: string
        issuer:
          type: string
        client_id:
          type: string
        scopes:
          type: array
          items:
            type: string
        ca:
          type: string
        discovery_url:
          type: string
        exact_scopes:
          type: boolean
      description: "An identity provider at which users can sign in."
    SignInProviderListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/SignInProvider"
      description: "An envelope whose metadata field holds the result."
    SkippedIssuerKey:
      type: object
      required:
        - reason
        - other_use
      properties:
        reason:
          type: string
        other_use:
          type: boolean
      description: "A published key that Credence does not use."
    SnapshotProgress:
      type: object
      required:
        - index
        - bytes
        - bytes_total
      properties:
        index:
          type: integer
          format: int64
        bytes:
          type: integer
          format: int64
        bytes_total:
          type: integer
          format: int64
      description: "The progress of a snapshot transfer."
    StoredRole:
      type: object
      required:
        - name
        - id
        - allow
        - subjects
        - scopes
        - audiences
        - projects
        - expires_in_max
        - created_at
        - created_by
        - warnings
      properties:
        name:
          type: string
        id:
          type: string
          description: "Random. A new role with the same name has another ID."
        allow:
          type: array
          items:
            type: string
            x-extensible-enum:
              - tokens
              - certificates
              - revoke
              - audit
              - backup
              - introspect
              - clients
        subjects:
          type: array
          items:
            type: string
        scopes:
          type: array
          items:
            type: string
        audiences:
          type: array
          items:
            type: string
        projects:
          type: array
          items:
            type: string
        expires_in_max:
          type: integer
          format: int64
          description: "Seconds. 0 means that only the cluster's limits apply."
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        warnings:
          type: array
          items:
            type: string
          description: "Currently always empty."
        invalidated_tokens:
          type: integer
          format: int64
          description: "The number of valid stored tokens that the change invalidates. Tokens that are not stored cannot be counted."
        invalidated_enrollment_tokens:
          type: integer
          format: int64
          description: "The number of usable enrollment tokens that the change invalidates."
        stopped_renewals:
          type: integer
          format: int64
          description: "The number of certificates that can no longer be renewed. Absent if there are none."
        stopped_clients:
          type: integer
          format: int64
          description: "The number of OAuth clients that stop working. Absent if there are none."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "A role that was just created or updated."
    StoredRoleResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/StoredRole"
      description: "An envelope whose metadata field holds the result."
    SuccessorResult:
      type: object
      required:
        - member_id
        - server_name
        - proofs
      properties:
        member_id:
          type: string
        server_name:
          type: string
        proofs:
          type: array
          items:
            type: string
          description: "Proofs of the cluster's keys. Empty if it has not."
        common_index:
          type: integer
          format: int64
          description: "The last entry that both logs can have."
        common_chain:
          type: string
          description: "The hash at that entry, in base64url."
        discard_through:
          type: integer
          format: int64
          description: "The last entry that the verifier may discard."
        join_token:
          type: string
          description: "The token with which the verifier joins again."
        test_copy:
          type: string
          description: "The ID of this test copy."
        needs_new_token:
          type: boolean
          description: "True if the verifier cannot join this cluster without an operator."
        second_cluster:
          "$ref": "#/components/schemas/SecondClusterClaim"
          description: "Set if the caller looks for a second cluster, unless this is a test copy."
      description: "Whether this cluster has replaced the caller's. Internal to Credence."
    SuccessorResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/SuccessorResult"
      description: "An envelope whose metadata field holds the result."
    Suspension:
      type: object
      required:
        - subject
        - created_at
        - created_by
        - role
        - reason
      properties:
        subject:
          type: string
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        role:
          type:
            - string
            - "null"
          description: "The role that suspended it, while that role exists."
        reason:
          type:
            - string
            - "null"
        email:
          type: string
          description: "The verified address, if the subject is a person."
        created_by_name:
          type: string
      description: "A subject whose tokens and API keys are rejected until it is resumed."
    SuspensionListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Suspension"
      description: "An envelope whose metadata field holds the result."
    SuspensionResult:
      type: object
      required:
        - subject
        - suspended
        - warnings
      properties:
        subject:
          type: string
        suspended:
          type: boolean
        warnings:
          type: array
          items:
            type: string
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
        still_works:
          type: array
          items:
            "$ref": "#/components/schemas/PlanEntry"
          description: "Related access that this request does not end. At most 1000 entries are listed."
        still_works_count:
          type: integer
          format: int64
        email:
          type: string
          description: "The verified address, if the subject is a person."
      description: "The state of a subject after a request to suspend or resume it."
    SuspensionResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/SuspensionResult"
      description: "An envelope whose metadata field holds the result."
    Token:
      type: object
      required:
        - id
        - name
        - subject
        - scopes
        - key_id
        - created_at
        - created_by
        - created_by_name
        - expires_at
        - revoked
        - role
      properties:
        id:
          type: string
        name:
          type: string
        subject:
          type: string
        scopes:
          type: array
          items:
            type: string
        key_id:
          type: string
          description: "The signing key. It is empty for an API key."
        created_at:
          type: string
          format: date-time
        created_by:
          type: string
        created_by_name:
          type:
            - string
            - "null"
          description: "The name of the certificate in created_by, or the address of that person."
        expires_at:
          type: string
          format: date-time
          description: "For an API key that does not expire, this is the end of the year 9999."
        revoked:
          type: boolean
        status:
          type: string
          x-extensible-enum:
            - active
            - expired
            - revoked
            - disabled
            - suspended
          description: "Members accept the token only while it is active."
        blocked_by:
          type: string
          description: "Present if the credential is rejected now, but can work again. It is the reason, such as role_changed."
        role:
          type:
            - string
            - "null"
          description: "The role through which the token was issued, while that role exists."
        audience:
          type:
            - array
            - "null"
          items:
            type: string
          description: "Null if a version before 0.4.0 issued the token and did not store its audience."
        last_used_on:
          type:
            - string
            - "null"
          description: "The UTC day (YYYY-MM-DD) of the last use, or null if there was none since use_tracked_since. Only stored tokens, trusted certificates and OAuth clients have this field."
        use_tracked_since:
          type:
            - string
            - "null"
          description: "The UTC day on which the credential was created or tracking began, whichever is later. Null if the cluster does not track use."
        api_key:
          type: boolean
          description: "True if the token is an API key."
        prefix:
          type: string
          description: "The prefix of the key. An imported secret has none."
        last_four:
          type: string
          description: "The last four characters of the key, if they are known."
        metadata:
          type: object
          additionalProperties: true
        previous_expires_at:
          type: string
          format: date-time
          description: "The end of the last overlap, while a previous secret is still valid."
        previous_secrets:
          type: array
          items:
            "$ref": "#/components/schemas/PreviousSecret"
        disabled:
          type: boolean
      description: "The record of a stored token. It does not contain the JWT or the API key."
    TokenExplanation:
      type: object
      required:
        - valid
        - steps
        - now
      properties:
        valid:
          type: boolean
        reason:
          type: string
          description: "The rejection reason."
        steps:
          type: array
          items:
            "$ref": "#/components/schemas/ExplanationStep"
        now:
          type: string
          format: date-time
          description: "The time that the token's times were compared with."
      description: "The checks that led to accepting or rejecting a token."
    TokenExplanationResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/TokenExplanation"
      description: "An envelope whose metadata field holds the result."
    TokenListResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          type: array
          items:
            "$ref": "#/components/schemas/Token"
      description: "An envelope whose metadata field holds the result."
    TokenResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/Token"
      description: "An envelope whose metadata field holds the result."
    TokenReview:
      type: object
      required:
        - apiVersion
        - kind
        - status
      properties:
        apiVersion:
          type: string
        kind:
          type: string
        status:
          "$ref": "#/components/schemas/TokenReviewStatus"
      description: "A TokenReview of authentication.k8s.io."
    TokenReviewStatus:
      type: object
      required:
        - authenticated
      properties:
        authenticated:
          type: boolean
        user:
          "$ref": "#/components/schemas/TokenReviewUser"
        audiences:
          type: array
          items:
            type: string
      description: "The result of a TokenReview."
    TokenReviewUser:
      type: object
      required:
        - username
        - uid
        - groups
        - extra
      properties:
        username:
          type: string
        uid:
          type: string
        groups:
          type: array
          items:
            type: string
        extra:
          type: object
          additionalProperties:
            type: array
            items:
              type: string
      description: "The Kubernetes user of a valid token."
    TokenVerification:
      type: object
      required:
        - valid
        - index
        - age_ms
      properties:
        valid:
          type: boolean
        reason:
          type: string
          description: "The rejection reason, if valid is false. Treat an unknown reason as a rejection."
        method:
          type: string
        subject:
          type: string
        scopes:
          type: array
          items:
            type: string
        claims:
          type: object
          additionalProperties: true
        token_id:
          type: string
        key_id:
          type: string
        projects:
          type: array
          items:
            type: string
        expires_at:
          type:
            - string
            - "null"
          format: date-time
        index:
          type: integer
          format: int64
          description: "The log index of the state that was used."
        age_ms:
          type:
            - integer
            - "null"
          format: int64
          description: "Milliseconds since that state was confirmed to be up to date."
        warning:
          type: string
          description: "member_stale, if the member accepted the token based on stale state."
      description: "Whether a token is valid. The fields that describe the token are present if it is valid, and may be present if it is not."
    TokenVerificationResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/TokenVerification"
      description: "An envelope whose metadata field holds the result."
    WithdrawalResult:
      type: object
      properties:
        undone:
          "$ref": "#/components/schemas/Revocation"
        warnings:
          type: array
          items:
            type: string
          description: "What stays revoked or suspended, and why."
        effective_everywhere:
          type: boolean
          description: "In the response to a change, whether it is certain that every member enforces it."
        members:
          type: array
          items:
            "$ref": "#/components/schemas/MemberEffect"
          description: "Present if the response to a change waited for the members."
      description: "The result of undoing a revocation."
    WithdrawalResultResponse:
      type: object
      required:
        - type
        - status
        - status_code
        - operation
        - error_code
        - error
        - metadata
      properties:
        type:
          type: string
        status:
          type: string
        status_code:
          type: integer
          format: int64
        operation:
          type: string
        error_code:
          type: integer
          format: int64
        error:
          type: string
        metadata:
          "$ref": "#/components/schemas/WithdrawalResult"
      description: "An envelope whose metadata field holds the result."
