openapi: "3.1.0"
info:
  title: Credence
  version: "0.2.0"
  description: "Answers under /1.0 are wrapped in the Envelope; their result is its metadata. Every answer carries Credence-Member, Credence-Index, Credence-Age and X-Request-Id. A request may carry Credence-Min-Index, Credence-Timeout (5, 5s or 250ms), Idempotency-Key (writes), and on a GET ?consistency=linearizable. x-credence-scope names the scope a caller needs, x-credence-needs what else opens an operation (docs/reference/permissions.md). Under /1.0 a missing credential is answered with 403, as Incus does. Any operation may answer 405, 408, 414 or 431 to what is no request for it."
  license:
    name: Apache-2.0
    identifier: Apache-2.0
paths:
  "/":
    get:
      summary: "The API versions"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/1.0":
    get:
      summary: "The server, and how it sees the caller"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: target
          in: query
          description: "A member's name: what it would answer. Default: the member asked."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    put:
      summary: "The settings that clients of Incus know; PUT sets what is absent back to its default"
      x-credence-scope: admin
      security:
        -
          bearer: []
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
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    patch:
      summary: "The settings that clients of Incus know; PUT sets what is absent back to its default"
      x-credence-scope: admin
      security:
        -
          bearer: []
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
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/tokens":
    post:
      summary: "Mint a token. It is put on record when it gets a name, or permits admin"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                subject:
                  type: string
                  description: "Whom it speaks for."
                scopes:
                  type: array
                  items:
                    type: string
                  description: "read, write, sign, admin (each includes those before it), and any others."
                audience:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "One name, or several: whom it is meant for."
                expires_in:
                  type:
                    - integer
                    - "null"
                  description: Seconds.
                not_before:
                  type:
                    - integer
                    - "null"
                  description: "Unix time in seconds."
                algorithm:
                  type:
                    - string
                    - "null"
                  description: "ES256, ES384, ES512, EdDSA, RS256, RS384, RS512, PS256, PS384, PS512, HS256, HS384, HS512; default: that of the newest key."
                type:
                  type:
                    - string
                    - "null"
                  description: "The token's typ: JWT (the default), or at+jwt (RFC 9068) for applications that want that."
                claims:
                  type:
                    - object
                    - "null"
                  description: "Further claims."
                name:
                  type:
                    - string
                    - "null"
                  description: "Lists the token under /1.0/tokens."
                certificate_fingerprint:
                  type:
                    - string
                    - "null"
                  description: "Binds it to a client certificate: SHA-256 of the DER, hexadecimal."
              additionalProperties: false
              required:
                - subject
                - scopes
        required: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    get:
      summary: "The tokens on record, oldest first: those that got a name, and all that permit admin"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: limit
          in: query
          description: "How many at most; 1 to 5000, default 1000."
          schema:
            type: string
        -
          name: after
          in: query
          description: "The id of the last one already seen."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/tokens/{id}":
    get:
      summary: "One token that is on record"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Revoke a named token and forget its name"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/tokens/verify":
    post:
      summary: "Verify a token. Without a credential of one's own, rate-limited, and reasons that the token's text does not tell read invalid_token"
      x-credence-scope: none
      security: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                token:
                  type: string
                  description: "The token."
                scope:
                  type:
                    - string
                    - "null"
                  description: "Scopes it must permit, separated by spaces."
                audience:
                  type:
                    - string
                    - "null"
                  description: "Whom it must be meant for."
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
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/tokens/explain":
    post:
      summary: "Each check of a token in order, and the likely mistake"
      x-credence-scope: "read or unix-socket"
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                token:
                  type: string
                  description: "The token."
                scope:
                  type:
                    - string
                    - "null"
                  description: "Scopes that it must permit, as for verify."
                audience:
                  type:
                    - string
                    - "null"
                  description: "Whom it must be meant for."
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
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/revocations":
    get:
      summary: "What is revoked, oldest first, or newest first with before"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: limit
          in: query
          description: "How many at most; 1 to 5000, default 1000."
          schema:
            type: string
        -
          name: after
          in: query
          description: "The id of the last one already seen."
          schema:
            type: string
        -
          name: before
          in: query
          description: "Newest first, from the one before this id on; without a value from the newest. At most 1000 at a time."
          schema:
            type: string
        -
          name: about
          in: query
          description: "Only what names this: any part of an id, a subject, a certificate or its name, of who revoked it, or of the reason."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Revoke one of token, token_id, subject, key_id, certificate, or all tokens up to a time; answers when a majority of the voters has it on disk"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: wait
          in: query
          description: "everywhere: as in the body, whatever that says."
          schema:
            type: string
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
                  description: "The token itself; its signature must be good."
                token_id:
                  type:
                    - string
                    - "null"
                  description: "The token's id, which for a token of the cluster is its jti."
                token_ids:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Many token ids at once, up to 100000; the body may have 8 MiB then. Each part of the list takes effect as it is committed; an error says how many from the beginning of the list are revoked by then."
                subject:
                  type:
                    - string
                    - "null"
                  description: "All tokens of this subject that were issued until now, or until before."
                issuer:
                  type:
                    - string
                    - "null"
                  description: "All tokens of another issuer, by its name here, that were issued until now, or until before."
                key_id:
                  type:
                    - string
                    - "null"
                  description: "All tokens of this signing key, at once and for good. The fingerprint of a client certificate counts as certificate."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "A client certificate, as its fingerprint or in PEM: its connections, its tokens, and tokens bound to it."
                before:
                  type:
                    - integer
                    - "null"
                  description: "Unix seconds; what was issued in that second or earlier. Without a subject: every token. At most 600 s in the future."
                expires_at:
                  type:
                    - integer
                    - "null"
                  description: "Unix seconds, with token_id or token_ids: when they are over, which must not have passed. Revocations by id that do not say so stay for good, unless the cluster knows the token."
                reason:
                  type:
                    - string
                    - "null"
                  description: "For people, kept in the log."
                wait:
                  type:
                    - string
                    - "null"
                  description: "committed (default), or everywhere: answers when no member accepts what is revoked any more, or when it can no longer wait, and says why for each."
              additionalProperties: false
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/revocations/{id}":
    get:
      summary: "One revocation, and whether each member refuses by now what it names"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Withdraw the revocation of a subject or a certificate; a revoked token stays revoked"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/access":
    get:
      summary: "All on record by which somebody gets in, and what he made: certificates, tokens that are named or administer, add and join tokens, authorities, issuers and imported keys; what works first, 1000 at most of count. Tokens that are on no record end with their subject"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: of
          in: query
          description: "A subject, or the name or the fingerprint of a certificate."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/audit":
    get:
      summary: "Every change that was applied, oldest first: entries, and next_after for the page behind them, null at the end; newest first with before. through is the last one that was looked at, and base is what the first entry that was looked at follows"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: after
          in: query
          description: "The index of the last entry already seen; default 0."
          schema:
            type: string
        -
          name: before
          in: query
          description: "The other way round: newest first, from the entry before this index on; without a value from the newest. next_before is for the next page."
          schema:
            type: string
        -
          name: about
          in: query
          description: "Only entries that name this: any part of who did it, or of whom or what it is about."
          schema:
            type: string
        -
          name: limit
          in: query
          description: "How many at most; 1 to 1000, default 100."
          schema:
            type: string
        -
          name: actor
          in: query
          description: "Only what this actor did: a subject, or the fingerprint or the name of a trusted certificate."
          schema:
            type: string
        -
          name: kind
          in: query
          description: "Only entries of this kind, such as revoke_token, or of all kinds that begin with this word: revoke."
          schema:
            type: string
        -
          name: since
          in: query
          description: "Only what was done at this time or later: RFC 3339, a day of UTC, Unix seconds, or how long ago (12h)."
          schema:
            type: string
        -
          name: until
          in: query
          description: "Only what was done at this time or earlier; of a day until its end."
          schema:
            type: string
        -
          name: raw
          in: query
          description: "1 adds the bytes of each entry, base64: what the chain is made from. They hold keys that are sealed and hashes of secrets, never a secret itself."
          schema:
            type: string
        -
          name: wait
          in: query
          description: "Seconds to wait for an entry behind after when there is none; 0 to 25, default 0."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/audit/head":
    get:
      summary: "Where this member's audit record begins and ends"
      x-credence-scope: admin
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/snapshot":
    get:
      summary: "A backup of what this member has applied, as a file: a line that names the format, a line of JSON, a SQLite database, a SHA-256. Private keys in it are sealed under the encryption key, and that under the passphrase of this member's keystore"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: data_key
          in: query
          description: "clear: the encryption key is not sealed, and whoever reads the file has every key of the cluster."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
            "application/vnd.credence.snapshot":
              schema:
                type: string
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "The same, with the encryption key sealed under a passphrase of its own"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                passphrase:
                  type: string
                  description: "Restoring needs it. Kept nowhere."
              additionalProperties: false
              required:
                - passphrase
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
            "application/vnd.credence.snapshot":
              schema:
                type: string
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/events":
    get:
      summary: "What happens, as it happens: server-sent events (id, event and data), or the same objects on a WebSocket for who asks for an upgrade. A reader that is too slow is told by an event lagged how many it missed"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: type
          in: query
          description: "Any of lifecycle, logging and cluster, separated by commas. Default: all that the caller may see. lifecycle and logging need the scope admin."
          schema:
            type: string
        -
          name: after
          in: query
          description: "The index of the last entry already seen: what came later is told first, from the audit record. So does the header Last-Event-ID. Default: only what comes from now on."
          schema:
            type: string
      responses:
        "101":
          description: "The connection goes on as a WebSocket"
        "200":
          description: Done
          content:
            "text/event-stream":
              schema:
                type: string
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "426":
          description: "Another version of the protocol is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/keys":
    get:
      summary: "The signing keys, oldest first, then the imported ones"
      x-credence-scope: read
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Make a signing key. It is published first and signs once every member knows it"
      x-credence-scope: admin
      security:
        -
          bearer: []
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
                  description: "Seconds before which it must not sign. Default: 120 when it replaces a key pair, so that copies of the key set have it by then; else 0."
              additionalProperties: false
              required:
                - algorithm
        required: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/keys/{id}":
    get:
      summary: "One key; of a key pair, the public half too, as jwk and as pem"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Destroy a key that is retired; or any key, an imported one too, with force=true, and refuse at once all that it signed"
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
          description: "true destroys a key that still signs or verifies."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/keys/{id}/retire":
    post:
      summary: "Stop signing with a key; what it signed is accepted until retire_in has passed"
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
                  description: "Seconds for which its tokens are still accepted; 0 refuses them at once. Default: the longest lifetime of a token."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/keys/import":
    post:
      summary: "Take over a key, so that tokens signed with it are accepted on every member. A secret that is here already changes nothing"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                kind:
                  type: string
                  description: "forest, lotus, jwk, pem: what the key is."
                private_key:
                  type:
                    - string
                    - "null"
                  description: "forest and lotus: the secret of the node's auth-jwt-private entry in base64, as its keystore has it; nothing else of the keystore belongs here."
                jwk:
                  type:
                    - object
                    - "null"
                  description: "jwk: a private key, or a symmetric one, which without a kid is a node's secret. Its kid is kept: it is how tokens find their key."
                pem:
                  type:
                    - string
                    - "null"
                  description: "pem: one private key, not encrypted."
                algorithm:
                  type:
                    - string
                    - "null"
                  description: "jwk and pem: what it signs with, where the key does not say; an RSA key must."
                kid:
                  type:
                    - string
                    - "null"
                  description: "pem: the kid that its tokens carry. Default: the RFC 7638 thumbprint."
                activate_in:
                  type:
                    - integer
                    - "null"
                  description: "jwk and pem: seconds before which it must not sign, as for a new key."
                name:
                  type:
                    - string
                    - "null"
                  description: "For a node's secret: which node it is, for people."
              additionalProperties: false
              required:
                - kind
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster":
    get:
      summary: "Whether this server is clustered (it always is)"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/members":
    post:
      summary: "Make a join token for a new member, as an operation of class token"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                server_name:
                  type: string
                  description: "The name the new member will have."
                verifier:
                  type:
                    - boolean
                    - "null"
                  description: "It only checks tokens: it gets no secret of the cluster, and can change nothing."
                replicas:
                  type:
                    - integer
                    - "null"
                  description: "So many machines may use the token, 1 to 1024. They never vote, and are named server_name-ID."
              additionalProperties: true
              required:
                - server_name
        required: true
      responses:
        "202":
          description: "Operation created"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    get:
      summary: "The members, as URLs or as objects"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      parameters:
        -
          name: recursion
          in: query
          description: "1 for objects instead of URLs."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/status":
    get:
      summary: "The log and every member, as seen here"
      x-credence-scope: read
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/leader":
    post:
      summary: "Hand leadership over; answers when the new leader is known"
      x-credence-scope: admin
      security:
        -
          bearer: []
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
                  description: "A voter's name. Default: the one that is furthest along."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/heal":
    post:
      summary: "Replace the log and the state of the member that answers by its leader's snapshot"
      x-credence-scope: admin
      security:
        -
          bearer: []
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
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/join":
    post:
      summary: "Redeem a join token; for members that join, not for people. The token's secret in the body is the credential"
      x-credence-scope: none
      security: []
      x-credence-needs: join-token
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
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/members/{name}":
    get:
      summary: "One member"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    put:
      summary: "Replace what can be changed of a member; role and addresses stay when they are absent"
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
                  description: "voter, replica, or automatic: a voter when one is needed."
                roles:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "As Incus has it: with database the member is to vote, without it to be a replica."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
                failure_domain:
                  type:
                    - string
                    - "null"
                  description: "For people. Default: default."
                addresses:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "HOST:PORT, where it is reached, the preferred one first."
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
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    patch:
      summary: "Change what is named of a member"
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
                  description: "voter, replica, or automatic: a voter when one is needed."
                roles:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "As Incus has it: with database the member is to vote, without it to be a replica."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
                failure_domain:
                  type:
                    - string
                    - "null"
                  description: "For people. Default: default."
                addresses:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "HOST:PORT, where it is reached, the preferred one first."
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
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Give a member another name"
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
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Remove a member, also a dead one and the leader; answers when its key opens nothing any more. Refused when too few voters would be within reach"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/certificate":
    put:
      summary: "Show clients a certificate of your own, on every member from now on; nobody but you renews it"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                cluster_certificate:
                  type: string
                  description: "PEM: that of the key, and what is between it and its root."
                cluster_certificate_key:
                  type: string
                  description: "Its private key in PEM, not encrypted. Kept sealed, and never shown again."
              additionalProperties: true
              required:
                - cluster_certificate
                - cluster_certificate_key
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Show clients a new certificate of the cluster's CA again, with a new key and the names of all members' addresses"
      x-credence-scope: admin
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/data-key":
    post:
      summary: "Give the cluster a new encryption key and seal every secret under it; each member that there is now can open it, and nobody else"
      x-credence-scope: admin
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/time":
    post:
      summary: "Set the log's time back to the cluster's, when `log_ahead_ms` of the status is more than a minute: all tokens issued until now and all join and add tokens end, and new keys sign"
      x-credence-scope: admin
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/authority":
    get:
      summary: "The cluster's CA, and in an overlap the former one"
      x-credence-scope: read
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Give the cluster a new CA. Until the overlap ends clients see a certificate of the former one"
      x-credence-scope: admin
      security:
        -
          bearer: []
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
                  description: "How long, at most 7776000. Default: 2592000."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/authority/former":
    delete:
      summary: "End the overlap now: clients see a certificate of the new CA, and the former CA is forgotten"
      x-credence-scope: admin
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/cluster/settings":
    get:
      summary: "The cluster's settings"
      x-credence-scope: read
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    patch:
      summary: "Change settings: those that are named, all of them or none. If-Match with the ETag of a GET refuses it when they have changed since"
      x-credence-scope: admin
      security:
        -
          bearer: []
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
                  description: "How far in the future a token's nbf may lie and still be accepted."
                max_staleness_milliseconds:
                  type:
                    - integer
                    - "null"
                  description: "How old a member's state may be when it accepts a token; how late a revocation may take effect."
                staleness_policy:
                  type:
                    - string
                    - "null"
                  description: "What a member does when its state is older: refuse tokens, or serve with a warning."
                join_token_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long a join token can be used."
                add_token_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long a certificate add token can be used; 0: until it is used or revoked."
                token_seconds_default:
                  type:
                    - integer
                    - "null"
                  description: "Lifetime of a token that does not ask for one."
                token_seconds_max:
                  type:
                    - integer
                    - "null"
                  description: "The longest lifetime that may be asked for; a replaced key verifies as long."
                key_rotation_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long a key pair signs before it is replaced automatically; 0: only by an operator."
                voters_max:
                  type:
                    - integer
                    - "null"
                  description: "How many members vote (1, 3, 5 or 7); the others are replicas."
                replace_after_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long a voter may be away before a replica takes its place; 0: only an operator changes roles."
                forget_after_seconds:
                  type:
                    - integer
                    - "null"
                  description: "How long a verifier, or a member whose role is replica, may be away before it is removed; 0: only an operator removes."
                token_algorithm:
                  type:
                    - string
                    - "null"
                  description: "What signs tokens that ask for no algorithm; automatic: a key pair, ES256 where there is one."
                issuer:
                  type:
                    - string
                    - "null"
                  description: "What tokens name as their issuer, and where programs look for the public keys. Tokens of a former issuer stay valid."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/operations":
    get:
      summary: "Join tokens and certificate add tokens, keyed by status"
      x-credence-scope: admin
      security:
        -
          bearer: []
      parameters:
        -
          name: recursion
          in: query
          description: "1 for objects instead of URLs."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/operations/{id}":
    get:
      summary: "One token"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Revoke a token that was not redeemed yet"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/certificates":
    get:
      summary: "The certificates that the cluster trusts, those of its members among them"
      x-credence-scope: "read or restricted"
      security:
        -
          bearer: []
      parameters:
        -
          name: recursion
          in: query
          description: "1 for objects instead of URLs."
          schema:
            type: string
        -
          name: filter
          in: query
          description: "Such as \"type eq client and name eq ci\"."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Trust a certificate, ask for a token that adds one, or redeem such a token with the certificate of the TLS connection"
      x-credence-scope: none
      security:
        - {}
        -
          bearer: []
      x-credence-needs: "admin or add-token"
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
                  description: "For people. Default: the common name of the certificate."
                type:
                  type:
                    - string
                    - "null"
                  description: "client, or metrics for one that reads metrics only. Never changes."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "True for a holder who administers nothing."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "What a restricted one may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "PEM, or base64 of the DER. A new one takes the entry over."
                token:
                  type:
                    - boolean
                    - "null"
                  description: "True asks for an add token."
                trust_token:
                  type:
                    - string
                    - "null"
                  description: "An add token to redeem."
                password:
                  type:
                    - string
                    - "null"
                  description: "The same, as older clients name it."
              additionalProperties: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "202":
          description: "Operation created"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/certificates/{fingerprint}":
    get:
      summary: "One certificate, by the beginning of its fingerprint"
      x-credence-scope: "read or restricted"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    put:
      summary: "Replace an entry; what is absent becomes empty, but for the certificate and the name"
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
                  description: "For people. Default: the common name of the certificate."
                type:
                  type:
                    - string
                    - "null"
                  description: "client, or metrics for one that reads metrics only. Never changes."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "True for a holder who administers nothing."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "What a restricted one may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "PEM, or base64 of the DER. A new one takes the entry over."
                certificate_request:
                  type:
                    - string
                    - "null"
                  description: "From who renews his own certificate and is no administrator: a PKCS #10 request in PEM, signed with the new certificate's key, whose common name is the fingerprint of the old one."
              additionalProperties: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    patch:
      summary: "Change what is named of an entry"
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
                  description: "For people. Default: the common name of the certificate."
                type:
                  type:
                    - string
                    - "null"
                  description: "client, or metrics for one that reads metrics only. Never changes."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "True for a holder who administers nothing."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "What a restricted one may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
                certificate:
                  type:
                    - string
                    - "null"
                  description: "PEM, or base64 of the DER. A new one takes the entry over."
                certificate_request:
                  type:
                    - string
                    - "null"
                  description: "From who renews his own certificate and is no administrator: a PKCS #10 request in PEM, signed with the new certificate's key, whose common name is the fingerprint of the old one."
              additionalProperties: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Trust a certificate no more, from now on and on every member"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "412":
          description: "It was changed meanwhile"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/certificates/explain":
    post:
      summary: "Each check of a client's certificate in order, and the likely mistake"
      x-credence-scope: "admin or unix-socket"
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                certificate:
                  type: string
                  description: "In PEM, with what the client sends behind it, or base64 of the DER; or the fingerprint of one that is trusted."
              additionalProperties: false
              required:
                - certificate
        required: true
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/authorities":
    get:
      summary: "The CAs whose clients are trusted"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: recursion
          in: query
          description: "1 for objects instead of URLs."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Trust a CA: who shows a client certificate issued under it is trusted"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                certificate:
                  type: string
                  description: "PEM, or base64 of the DER."
                name:
                  type:
                    - string
                    - "null"
                  description: "For people. Default: the common name of the certificate."
                type:
                  type:
                    - string
                    - "null"
                  description: "Of its clients: client (default), or metrics."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "True when its clients administer nothing."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "What restricted ones may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
                crl_overdue:
                  type:
                    - string
                    - "null"
                  description: "refuse (default) or warn: what to make of its certificates when its CRL is past nextUpdate, or is missing where another one on the path has one."
                crl_url:
                  type:
                    - string
                    - "null"
                  description: "http://HOST[:PORT]/PATH from where the leader fetches the CRL, in DER or PEM. Empty (default): it is imported by hand."
                crl_refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "From one fetch to the next, 10 to 604800; default 3600. Sooner when the nextUpdate of the CRL held is near."
              additionalProperties: false
              required:
                - certificate
        required: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/authorities/{fingerprint}":
    get:
      summary: "One authority, by the beginning of its fingerprint"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    patch:
      summary: "Change what is named of an authority; its certificate and its type never change"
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
                  description: "For people."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "True when its clients administer nothing."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "What restricted ones may use."
                crl_overdue:
                  type:
                    - string
                    - "null"
                  description: "refuse, or warn."
                crl_url:
                  type:
                    - string
                    - "null"
                  description: "http://HOST[:PORT]/PATH from where the leader fetches the CRL, in DER or PEM. Empty (default): it is imported by hand."
                crl_refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "From one fetch to the next, 10 to 604800; default 3600. Sooner when the nextUpdate of the CRL held is near."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "Trust an authority no more, on every member within max_staleness; its CRL goes too, and whom that had revoked stays revoked. Refused when somebody would gain by it: because its clients would then be trusted by another CA, with more rights or without a CRL, or because it binds another authority or its CRL is overdue"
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
          description: "true removes it all the same."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/authorities/{fingerprint}/crl":
    put:
      summary: "Import the authority's CRL, in DER or PEM; committed when this answers, and obeyed by every member within max_staleness"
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
      requestBody:
        content:
          "application/pkix-crl":
            schema:
              type: string
              format: binary
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/authorities/{fingerprint}/crl/fetch":
    post:
      summary: "Fetch the authority's CRL from its crl_url now, by the member that answers, and put it in force; 502 says what failed"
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
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "502":
          description: Error
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/crls":
    get:
      summary: "The certificate revocation lists in force"
      x-credence-scope: read
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/issuers":
    get:
      summary: "The other issuers whose tokens are good here"
      x-credence-scope: read
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Accept the tokens of another issuer. What they permit, rules say: without one they permit nothing. Its keys are fetched first, by the member that answers"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type: string
                  description: "Subjects of its tokens begin with it: NAME:SUB."
                issuer:
                  type: string
                  description: "Its address, as its tokens have it in iss, to the letter."
                audiences:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "What its tokens name as their audience (aud); one of them is enough. Required without client_id."
                client_id:
                  type:
                    - string
                    - "null"
                  description: "The client as which people sign in there. It counts as an audience, since their tokens are for it."
                ca:
                  type:
                    - string
                    - "null"
                  description: "In PEM, the CA of the issuer's server, where the system's CAs do not know it. Empty: the system's."
                keys_url:
                  type:
                    - string
                    - "null"
                  description: "Where its keys are, if it has no discovery document. Empty: by discovery."
                keys:
                  type:
                    - object
                    - "null"
                  description: "Its keys, for an issuer that no member can reach: a JSON Web Key Set, or a text with keys in PEM."
                refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "From one fetch of its keys to the next, 10 to 604800. Default: 300."
              additionalProperties: false
              required:
                - name
                - issuer
        required: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/issuers/{name}":
    get:
      summary: "One issuer"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    patch:
      summary: "Change an issuer. Its name and its iss never change"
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
                  description: "What its tokens name as their audience (aud); one of them is enough."
                client_id:
                  type:
                    - string
                    - "null"
                  description: "The client as which people sign in there. It counts as an audience, since their tokens are for it."
                ca:
                  type:
                    - string
                    - "null"
                  description: "In PEM, the CA of the issuer's server, where the system's CAs do not know it. Empty: the system's."
                keys_url:
                  type:
                    - string
                    - "null"
                  description: "Where its keys are, if it has no discovery document. Empty: by discovery."
                keys:
                  type:
                    - object
                    - "null"
                  description: "Its keys, for an issuer that no member can reach: a JSON Web Key Set, or a text with keys in PEM."
                refresh_seconds:
                  type:
                    - integer
                    - "null"
                  description: "From one fetch of its keys to the next, 10 to 604800. Default: 300."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "End the trust in an issuer: its tokens are refused from then on, and what was made from them"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/issuers/{name}/rules":
    post:
      summary: "Say what tokens of an issuer permit. A token gets the scopes of all rules that it meets"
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
                  description: "By which to remove it. Default: a number."
                match:
                  type: object
                  description: "Of each claim, what it must be: a string, or several of which one is enough. * stands for any characters but /, ** for any. A claim inside another: outer/inner."
                scopes:
                  type: array
                  items:
                    type: string
                  description: "What such a token permits."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "Those that it is restricted to."
              additionalProperties: false
              required:
                - match
                - scopes
        required: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/issuers/{name}/rules/{rule}":
    delete:
      summary: "Remove a rule of an issuer"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/providers":
    get:
      summary: "Where people can sign in: the issuers that have a client id"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "429":
          description: "Too many requests; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/oidc/backchannel-logout":
    post:
      summary: "An identity provider's word that a person has signed out there: all that person's tokens end (OpenID Connect Back-Channel Logout 1.0)"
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
                  description: "Signed by the provider."
              additionalProperties: true
              required:
                - logout_token
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "413":
          description: "Too long"
        "415":
          description: "Another Content-Type is needed"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
  "/1.0/certificates/issue":
    post:
      summary: "Sign a client certificate with the cluster's CA for the key of a request, and trust it"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type: string
                  description: "The common name, and that of the entry; at most 64 bytes."
                certificate_request:
                  type: string
                  description: "PKCS #10 in PEM. Only its key is taken over."
                days:
                  type:
                    - integer
                    - "null"
                  description: "How long it is valid, 1 to 825. Default: 90."
                restricted:
                  type:
                    - boolean
                    - "null"
                  description: "True for a holder who administers nothing."
                projects:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "What a restricted one may use."
                description:
                  type:
                    - string
                    - "null"
                  description: "For people."
              additionalProperties: false
              required:
                - name
                - certificate_request
        required: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/crl/cluster.crl":
    get:
      summary: "The CRL of the cluster's CA in DER, the same on every member"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "404":
          description: "There is none of that name"
        "503":
          description: "Not now; see Retry-After"
  "/crl/cluster-former.crl":
    get:
      summary: "The same CRL by the cluster's former CA, in an overlap"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "404":
          description: "There is none of that name"
        "503":
          description: "Not now; see Retry-After"
  "/1.0/clients":
    get:
      summary: "The clients with a secret"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: limit
          in: query
          description: "How many at most; 1 to 5000, default 1000."
          schema:
            type: string
        -
          name: after
          in: query
          description: "The id of the last one already seen."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    post:
      summary: "Make a client, for programs that know nothing but an id and a secret. The answer is the only place where the secret ever is"
      x-credence-scope: admin
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              properties:
                name:
                  type: string
                  description: "For people."
                scopes:
                  type: array
                  items:
                    type: string
                  description: "All that its tokens may permit. With read it may introspect, with admin it administers."
              additionalProperties: false
              required:
                - name
                - scopes
        required: true
      responses:
        "201":
          description: Created
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/clients/{id}":
    get:
      summary: "One client"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    patch:
      summary: "Change a client. Tokens that it got for more than it has left are refused"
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
                  description: "For people."
                scopes:
                  type:
                    - array
                    - "null"
                  items:
                    type: string
                  description: "All that its tokens may permit."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
    delete:
      summary: "End a client; the tokens that it got are refused from then on"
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
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/clients/{id}/secret":
    post:
      summary: "Give a client a new secret"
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
                  description: "For how long the former secret is good yet. Default: 0."
              additionalProperties: false
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "404":
          description: "There is none of that name"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/.well-known/jwks.json":
    get:
      summary: "The public keys (RFC 7517)"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/healthz":
    get:
      summary: "The process is up"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/readyz":
    get:
      summary: "Whether this member verifies tokens now"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/openapi.json":
    get:
      summary: "This interface, for machines"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/auth/verify":
    get:
      summary: "For proxies: is the bearer token of this request good"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Scopes it must permit, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Whom it must be meant for."
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    post:
      summary: "For proxies: is the bearer token of this request good"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Scopes it must permit, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Whom it must be meant for."
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    put:
      summary: "For proxies: is the bearer token of this request good"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Scopes it must permit, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Whom it must be meant for."
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    patch:
      summary: "For proxies: is the bearer token of this request good"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Scopes it must permit, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Whom it must be meant for."
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    delete:
      summary: "For proxies: is the bearer token of this request good"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Scopes it must permit, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Whom it must be meant for."
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    options:
      summary: "For proxies: is the bearer token of this request good"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: scope
          in: query
          description: "Scopes it must permit, separated by spaces."
          schema:
            type: string
        -
          name: audience
          in: query
          description: "Whom it must be meant for."
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
  "/auth/envoy/{path}":
    get:
      summary: "For Envoy's ext_authz: the same, whatever path and query follow. Credence-Scope and Credence-Audience say what the token must permit, and whom it must be meant for"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    post:
      summary: "For Envoy's ext_authz: the same, whatever path and query follow. Credence-Scope and Credence-Audience say what the token must permit, and whom it must be meant for"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    put:
      summary: "For Envoy's ext_authz: the same, whatever path and query follow. Credence-Scope and Credence-Audience say what the token must permit, and whom it must be meant for"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    patch:
      summary: "For Envoy's ext_authz: the same, whatever path and query follow. Credence-Scope and Credence-Audience say what the token must permit, and whom it must be meant for"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    delete:
      summary: "For Envoy's ext_authz: the same, whatever path and query follow. Credence-Scope and Credence-Audience say what the token must permit, and whom it must be meant for"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
    options:
      summary: "For Envoy's ext_authz: the same, whatever path and query follow. Credence-Scope and Credence-Audience say what the token must permit, and whom it must be meant for"
      x-credence-scope: none
      security: []
      parameters:
        -
          name: path
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
  "/.well-known/openid-configuration":
    get:
      summary: "Where everything is (OpenID Connect Discovery)"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/.well-known/oauth-authorization-server":
    get:
      summary: "Where everything is (RFC 8414)"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/oauth2/authorize":
    get:
      summary: "Where people would sign in by a browser; here nobody does"
      x-credence-scope: none
      security: []
      responses:
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/oauth2/introspect":
    post:
      summary: "Whether a token is good, and what it says (RFC 7662)"
      x-credence-scope: read
      security:
        -
          bearer: []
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
                  description: "Ignored: there is one type."
              additionalProperties: true
              required:
                - token
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "401":
          description: "No token, or a bad one"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/oauth2/revoke":
    post:
      summary: "Revoke a token (RFC 7009): as an administrator, as its bearer, or as the client that got it. One that is no good already is no error"
      x-credence-scope: none
      security:
        - {}
        -
          bearer: []
      x-credence-needs: "admin or that-token"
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
                  description: "Ignored: there is one type."
              additionalProperties: true
              required:
                - token
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "401":
          description: "No token, or a bad one"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "415":
          description: "Another Content-Type is needed"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/oauth2/token":
    post:
      summary: "Tokens for clients with a trusted certificate or a secret: client_credentials, and exchange for a narrower token (RFC 6749, RFC 8693)"
      x-credence-scope: none
      security: []
      x-credence-needs: "client-certificate or client-secret"
      requestBody:
        content:
          "application/x-www-form-urlencoded":
            schema:
              type: object
              properties:
                grant_type:
                  type: string
                  description: "client_credentials, or urn:ietf:params:oauth:grant-type:token-exchange."
                client_id:
                  type: string
                  description: "The fingerprint of the client's certificate, which may be left out; or the id of a client with a secret."
                client_secret:
                  type: string
                  description: "Of a client with a secret, unless it comes by Authorization: Basic."
                client_assertion_type:
                  type: string
                  description: "urn:ietf:params:oauth:client-assertion-type:jwt-bearer, unless the certificate is that of the connection."
                client_assertion:
                  type: string
                  description: "A token with iss and sub the fingerprint, aud the issuer or the address that is asked, iat and exp, signed with the certificate's key. Each is good for one request, within 600 s."
                scope:
                  type: string
                  description: "Scopes, separated by spaces. Default: for client_credentials read, or all of a client with a secret; for an exchange all of the token's that the client may have."
                audience:
                  type: string
                  description: "Whom the token is meant for; may be given several times."
                resource:
                  type: string
                  description: "The same, as RFC 8707 names it."
                certificate_bound:
                  type: string
                  description: "true binds the token to the client's certificate (RFC 8705 §3)."
                subject_token:
                  type: string
                  description: "The token to exchange. One of a trusted issuer is proof enough of who asks."
                subject_token_type:
                  type: string
                  description: "urn:ietf:params:oauth:token-type:access_token, urn:ietf:params:oauth:token-type:jwt, or urn:ietf:params:oauth:token-type:id_token."
                requested_token_type:
                  type: string
                  description: "The same two. urn:ietf:params:oauth:token-type:jwt is for applications that take no typ but JWT."
              additionalProperties: true
              required:
                - grant_type
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "401":
          description: "No token, or a bad one"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "413":
          description: "Too long"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
        "415":
          description: "Another Content-Type is needed"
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
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/OAuthError"
  "/statuslists/{number}":
    get:
      summary: "A signed list with one bit for each named token: 0 while it is good (IETF Token Status List)"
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
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "404":
          description: "There is none of that name"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
  "/kubernetes/tokenreview":
    post:
      summary: "A TokenReview of authentication.k8s.io/v1 or v1beta1, answered with its status in the same version"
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
                  description: "With token, and audiences if the token must be meant for one of them."
              additionalProperties: true
              required:
                - spec
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "413":
          description: "Too long"
        "415":
          description: "Another Content-Type is needed"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
  "/rpc/v0":
    post:
      summary: "JSON-RPC 2.0: Filecoin.AuthNew, Filecoin.AuthVerify, Filecoin.Version, rpc.discover; one call, or an array of at most 64. The token comes as Authorization: Bearer T, Authorization: T or ?token=T; without one the permission is read"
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
        "204":
          description: "Nothing to say"
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "413":
          description: "Too long"
        "415":
          description: "Another Content-Type is needed"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
    get:
      summary: "The same on a WebSocket: each message is a call, or an array of calls. Asks for a token"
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
          description: "The connection goes on as a WebSocket"
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "426":
          description: "Another version of the protocol is needed"
        "503":
          description: "Not now; see Retry-After"
  "/rpc/v1":
    post:
      summary: "JSON-RPC 2.0: Filecoin.AuthNew, Filecoin.AuthVerify, Filecoin.Version, rpc.discover; one call, or an array of at most 64. The token comes as Authorization: Bearer T, Authorization: T or ?token=T; without one the permission is read"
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
        "204":
          description: "Nothing to say"
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "413":
          description: "Too long"
        "415":
          description: "Another Content-Type is needed"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
    get:
      summary: "The same on a WebSocket: each message is a call, or an array of calls. Asks for a token"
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
          description: "The connection goes on as a WebSocket"
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "426":
          description: "Another version of the protocol is needed"
        "503":
          description: "Not now; see Retry-After"
  "/metrics":
    get:
      summary: "Metrics in the text format of Prometheus"
      x-credence-scope: "read or metrics"
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "503":
          description: "Not now; see Retry-After"
  "/1.0/metrics":
    get:
      summary: "Metrics in the text format of Prometheus"
      x-credence-scope: "read or metrics"
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
            "text/plain":
              schema:
                type: string
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/doctor":
    get:
      summary: "What is wrong with this member and the cluster, as it sees them, and what to do"
      x-credence-scope: read
      security:
        -
          bearer: []
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/expiries":
    get:
      summary: "Everything that is trusted, by when it ends: how many there are, how many end in each week from now ([renewed by itself, by nobody]), and one page of them"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: kind
          in: query
          description: "Only of this kind: certificate, token, client, authority, key, member, add_token, join_token, cluster."
          schema:
            type: string
        -
          name: about
          in: query
          description: "Only with this text in the name or id."
          schema:
            type: string
        -
          name: limit
          in: query
          description: "How many at most; 1 to 5000, default 1000."
          schema:
            type: string
        -
          name: after
          in: query
          description: "The id of the last one already seen."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "409":
          description: "Not as things are; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/1.0/history":
    get:
      summary: "What this member did: the last hour in steps of 10 s, or the last day in steps of 60 s, from its memory; null where it did not run"
      x-credence-scope: read
      security:
        -
          bearer: []
      parameters:
        -
          name: step
          in: query
          description: "10 (default) or 60."
          schema:
            type: string
      responses:
        "200":
          description: Done
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "400":
          description: "Not what was asked for here; the error says why"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "403":
          description: "Not permitted"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
        "503":
          description: "Not now; see Retry-After"
          content:
            "application/json":
              schema:
                "$ref": "#/components/schemas/Envelope"
  "/ui":
    get:
      summary: "The web console is at /ui/"
      x-credence-scope: none
      security: []
      responses:
        "308":
          description: "It is at Location"
        "400":
          description: "Not what was asked for here; the error says why"
        "404":
          description: "There is none of that name"
        "503":
          description: "Not now; see Retry-After"
  "/ui/":
    get:
      summary: "The web console"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "304":
          description: "Not modified"
        "400":
          description: "Not what was asked for here; the error says why"
        "404":
          description: "There is none of that name"
        "503":
          description: "Not now; see Retry-After"
  "/ui/{version}/{file}":
    get:
      summary: "What the page of the console is made of"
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
        "400":
          description: "Not what was asked for here; the error says why"
        "404":
          description: "There is none of that name"
        "503":
          description: "Not now; see Retry-After"
  "/ui/sign-in":
    get:
      summary: "For the console: a token for its page, to whoever is signed in"
      x-credence-scope: none
      security: []
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "403":
          description: "Not permitted"
        "404":
          description: "There is none of that name"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
    post:
      summary: "Sign in to the console, by a token or a client certificate"
      x-credence-scope: read
      security:
        -
          bearer: []
      requestBody:
        content:
          "application/json":
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "413":
          description: "Too long"
        "415":
          description: "Another Content-Type is needed"
        "503":
          description: "Not now; see Retry-After"
    delete:
      summary: "Sign out of the console; what the page has is revoked"
      x-credence-scope: none
      security: []
      x-credence-needs: console-cookie
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "401":
          description: "No token, or a bad one"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "503":
          description: "Not now; see Retry-After"
  "/ui/sign-in-provider":
    post:
      summary: "For the console: where the browser signs in at an identity provider"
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
                  description: "Its name."
                redirect:
                  type: string
                  description: "The address of the console's page, to which the browser returns."
                page:
                  type:
                    - string
                    - "null"
                  description: "What the page shows afterwards."
              additionalProperties: false
              required:
                - provider
                - redirect
        required: true
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "413":
          description: "Too long"
        "415":
          description: "Another Content-Type is needed"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
  "/ui/sign-in-answer":
    post:
      summary: "For the console: sign in by the answer of an identity provider, or get more time from it"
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
                  description: "The query with which the browser came back. Default: whoever is signed in stays so for longer."
              additionalProperties: false
      responses:
        "200":
          description: Done
        "400":
          description: "Not what was asked for here; the error says why"
        "403":
          description: "Not permitted"
        "409":
          description: "Not as things are; the error says why"
        "413":
          description: "Too long"
        "415":
          description: "Another Content-Type is needed"
        "429":
          description: "Too many requests; see Retry-After"
        "503":
          description: "Not now; see Retry-After"
components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      bearerFormat: JWT
  schemas:
    Envelope:
      type: object
      properties:
        type:
          type: string
          enum:
            - sync
            - async
            - error
        status:
          type: string
        status_code:
          type: integer
        operation:
          type: string
        error_code:
          type: integer
        error:
          type: string
        metadata: {}
    OAuthError:
      type: object
      required:
        - error
      properties:
        error:
          type: string
        error_description:
          type: string
