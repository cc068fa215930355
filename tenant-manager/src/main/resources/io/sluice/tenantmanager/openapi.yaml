openapi: 3.1.0
info:
  title: Sluice admin interface
  version: "1"
  description: >-
    This API manages tenants, plans, API keys, queue groups and queues. The admin token allows every operation. A
    tenant's API key allows the operations that `x-permission` names, within that tenant.

    Errors are problem details (RFC 9457). The field `code` is a stable name for the reason, and `field` names the
    invalid field if there is one.

    The response to a change is sent once the change is in effect. If a data shard has not confirmed the change after
    five seconds, the status is 202, and `GET /v1/pending` shows when the change is done. With the header `Prefer:
    respond-async`, the 202 is sent without that wait. Fields that a request omits keep their value, or take their
    default in a new object.

    A request that generates a secret can have the header `Sluice-Retry-Token`, with 32 to 128 random characters from
    `A-Z a-z 0-9 _ -`. A repetition with the same token, credential, path and body changes nothing, and shows the same
    secrets. Use a new token for each new request. If the outcome of such a request is unknown, the 503 has that header
    with the token to repeat it with, even if the request had none.

    A node that is cut off from the other nodes responds with its last known state. The header `Age` then gives the
    seconds since the node's last contact with them.

    You can edit the response of a GET and send it to the PUT of the same path, which ignores the `readOnly` fields.
    Null in place of an optional list or map is the same as omitting the field.

    Responses of later releases may have more fields, and more values where a field has `x-extensible-enum`. Their
    schemas are open only for that reason. A request with a field or a value that is not listed here is rejected.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
security:
  - adminToken: []
  - tenantKey: []
paths:
  /v1/session:
    get:
      operationId: getSession
      x-permission: tenant
      x-role: metrics
      summary: Get the caller's identity and permissions
      responses:
        "200":
          $ref: "#/components/responses/Session"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants:
    get:
      operationId: listTenants
      x-permission: operator
      summary: List tenants by name, a page at a time
      parameters:
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
        - name: figures
          in: query
          description: Adds `published` and `waiting` to each tenant.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/TenantPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}:
    put:
      operationId: putTenant
      x-permission: operator
      summary: >-
        Create or update a tenant with its groups, queues and API keys; new secrets are shown only in this response
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Replace"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Force"
        - name: exact
          in: query
          description: >-
            Resets the settings, limits, options and labels that the body omits to their defaults. `paused`,
            `defaultSubscription` and everything that a client declared stay. No group, queue or API key is deleted.
          schema:
            type: boolean
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TenantPut"
      responses:
        "200":
          $ref: "#/components/responses/TenantAnswer"
        "201":
          $ref: "#/components/responses/TenantChanged"
        "202":
          $ref: "#/components/responses/TenantChanged"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: getTenant
      x-permission: tenant
      summary: Get a tenant
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/Tenant"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: patchTenant
      x-permission: operator
      summary: Change a tenant's settings; new limits apply at once, also to connected clients
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TenantPatch"
      responses:
        "200":
          $ref: "#/components/responses/TenantAnswer"
        "202":
          $ref: "#/components/responses/TenantChanged"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteTenant
      x-permission: operator
      summary: Delete a tenant; its name is free at once, and its data stays soft-deleted for a grace period
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - name: keepMs
          in: query
          description: >-
            A grace period that is never cut short. If the nodes lack capacity for it, the request is rejected with 409.
            Without this parameter the grace period is 7 days, and ends early if disk space or memory runs short. If
            chosen grace periods use up the capacity, a tenant without messages is then purged at once, and the deletion
            of any other is rejected with 409.
          schema:
            type: integer
            format: int64
            minimum: 1
            maximum: 31536000000
        - name: purge
          in: query
          description: Erase at once, without a grace period.
          schema:
            type: boolean
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/TenantDeleted"
        "202":
          $ref: "#/components/responses/TenantDeleted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/definition:
    get:
      operationId: getDefinition
      x-permission: tenant
      summary: Get a tenant's definition without secrets and defaults, as a body for `putTenant` with `exact=true`
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - name: full
          in: query
          description: For operators, adds `protected`, `logins` and `placement`, which have their own routes.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/Definition"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putDefinition
      x-permission: tenant
      summary: Change the groups, queues and API keys that the body names to match the body; nothing is deleted
      description: >-
        Works like `putTenant` with `exact=true`, but accepts a tenant's API key. The API key needs `manage:GROUP/*` for
        each group, and `manage:keys` to create or change an API key. The body may repeat the tenant's settings, limits
        and `limitRules`, but may not change them. A change of `owner` or `contact` needs `manage:*/*`.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Force"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TenantPut"
      responses:
        "200":
          $ref: "#/components/responses/TenantAnswer"
        "202":
          $ref: "#/components/responses/TenantChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/metrics:
    get:
      operationId: getTenantMetrics
      x-permission: tenant
      x-role: metrics
      summary: Get the cluster-wide metrics of a tenant and its queues, for Prometheus
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          description: Series in the text format of Prometheus
          content:
            text/plain:
              schema:
                type: string
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/protection:
    put:
      operationId: putProtection
      x-permission: operator
      summary: Protect a tenant from deletion, or remove the protection
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Protection"
      responses:
        "200":
          $ref: "#/components/responses/IdentityAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/deleted-tenants:
    get:
      operationId: listDeletedTenants
      x-permission: operator
      summary: List the tenants that can be undeleted, newest first
      parameters:
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          $ref: "#/components/responses/FormerTenantPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/deleted-tenants/{tenant}/undelete:
    post:
      operationId: undeleteTenant
      x-permission: operator
      summary: Undelete a tenant, with its API keys and messages
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Account"
        - name: as
          in: query
          description: A new name to use instead of the original name.
          schema:
            $ref: "#/components/schemas/Name"
        - $ref: "#/components/parameters/HoldExpiry"
      responses:
        "200":
          $ref: "#/components/responses/TenantChanged"
        "202":
          $ref: "#/components/responses/TenantChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/deleted-tenants/{tenant}/purge:
    post:
      operationId: purgeTenant
      x-permission: operator
      summary: Erase a deleted tenant before its grace period is over
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Account"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/TenantDeleted"
        "202":
          $ref: "#/components/responses/TenantDeleted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/purge-receipts:
    get:
      operationId: listPurgeReceipts
      x-permission: operator
      summary: List up to 10,000 receipts of tenant purges, newest first
      parameters:
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          $ref: "#/components/responses/FormerTenantPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/limit-rules:
    patch:
      operationId: patchLimitRules
      x-permission: tenant
      summary: Set or remove limits of groups, queues and API keys, and observed or temporary limits
      description: >-
        Rules that the request does not name stay. An API key needs `manage:` for each scope, and cannot exceed the
        tenant's limits. Only operators may change the scope `tenant` and rules without `byTenant`.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LimitRulesPatch"
      responses:
        "200":
          $ref: "#/components/responses/TenantAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/archive:
    get:
      operationId: exportTenant
      x-permission: operator
      x-role: admin
      summary: Export a tenant's definitions, API keys and messages as of one moment
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          description: >-
            The archive. The header `Sluice-Summary` has the archive's counts, in the format of an import's response. If
            the export fails midway, the connection closes before the last chunk.
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        default:
          $ref: "#/components/responses/Problem"
  /v1/imports:
    post:
      operationId: importTenant
      x-permission: operator
      x-role: admin
      summary: Create a new tenant from an archive, atomically
      parameters:
        - name: as
          in: query
          description: The name of the new tenant. By default, the name in the archive is used.
          schema:
            $ref: "#/components/schemas/Name"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/HoldExpiry"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        "200":
          $ref: "#/components/responses/Imported"
        "201":
          $ref: "#/components/responses/Imported"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/suspend:
    post:
      operationId: suspendTenant
      x-permission: operator
      summary: Suspend a tenant, which closes its connections and refuses new connections; its messages stay
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/TenantChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/resume:
    post:
      operationId: resumeTenant
      x-permission: operator
      summary: Let a suspended tenant connect again
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/HoldExpiry"
      responses:
        "200":
          $ref: "#/components/responses/TenantChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/expiry:
    get:
      operationId: getExpiry
      x-permission: operator
      summary: List the queues that have overdue messages or an expiry hold
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/OneQueue"
      responses:
        "200":
          $ref: "#/components/responses/ExpiryReport"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/expiry/hold:
    post:
      operationId: holdExpiry
      x-permission: operator
      summary: Hold the expiry in all queues that have messages which can expire
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/OneQueue"
      responses:
        "200":
          $ref: "#/components/responses/ExpiryReport"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/expiry/release:
    post:
      operationId: releaseExpiry
      x-permission: operator
      summary: Release the expiry hold, and return the state from before the release
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/OneQueue"
      responses:
        "200":
          $ref: "#/components/responses/ExpiryReport"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/placement:
    get:
      operationId: getPlacement
      x-permission: operator
      summary: Get whether a tenant has a dedicated shard, and which moves remain
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/Placement"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putPlacement
      x-permission: operator
      summary: Move the tenant's groups to a dedicated shard, or back
      description: The groups move one by one while they are in use. Repeating the request resumes a stalled placement.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PlacementPut"
      responses:
        "200":
          $ref: "#/components/responses/PlacementAnswer"
        "202":
          $ref: "#/components/responses/PlacementAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/usage:
    get:
      operationId: getUsage
      x-permission: tenant
      summary: >-
        Get how much of its limits a tenant uses; connections, reserved prefetch and tokens cover only the responding
        node
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/Usage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/usage-records:
    get:
      operationId: listUsageRecords
      x-permission: tenant
      summary: Get a tenant's usage records of the last 13 months
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/UsageFrom"
        - $ref: "#/components/parameters/UsageTo"
        - $ref: "#/components/parameters/UsageStep"
        - $ref: "#/components/parameters/UsageBy"
        - $ref: "#/components/parameters/UsageFormat"
        - $ref: "#/components/parameters/UsagePaged"
      responses:
        "200":
          $ref: "#/components/responses/UsageRecords"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/now:
    get:
      operationId: getTenantNow
      x-permission: tenant
      summary: Get a tenant's current activity and throttling
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/OwnNow"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/history:
    get:
      operationId: getHistory
      x-permission: tenant
      summary: Get a tenant's statistics of the last ten minutes or the last day, as recorded by the responding node
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - name: range
          in: query
          description: 10m in steps of 5 s, or 24h in steps of ten minutes. 10m if not given.
          schema:
            type: string
            enum: [10m, 24h]
      responses:
        "200":
          $ref: "#/components/responses/History"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/keys:
    get:
      operationId: listKeys
      x-permission: tenant
      summary: List the names and permissions of the API keys, except device keys; secrets are never returned
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/Keys"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: makeKey
      x-permission: keys
      summary: >-
        Create an API key, whose secret is shown only in this response; `signing` creates a key for signed requests
      description: >-
        If the response was lost, a repeated request may be rejected with `CONFLICT`, because the API key exists. In
        that case, `rotateKey` with `oldValidMs` 0 returns a new secret. A request with `secret` or with the header
        `Sluice-Retry-Token` is safe to repeat, and then returns 200.
      parameters:
        - $ref: "#/components/parameters/Tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/KeyPost"
      responses:
        "200":
          $ref: "#/components/responses/KeyMade"
        "201":
          $ref: "#/components/responses/KeyMade"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/device-keys:
    get:
      operationId: listDeviceKeys
      x-permission: tenant
      summary: List the names and permissions of the device keys, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
        - name: prefix
          in: query
          description: Only device keys whose names begin with this text.
          schema:
            type: string
            maxLength: 64
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/KeyPage"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: makeDeviceKeys
      x-permission: keys
      summary: Create a device key of 28 characters for each name; the secrets are shown only in this response
      description: >-
        If a name is taken, no key is created, unless the existing key has the supplied secret and the same permissions.
        Device keys are rotated and revoked like other API keys. They are not part of the tenant's definition.
      parameters:
        - $ref: "#/components/parameters/Tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeviceKeysPost"
      responses:
        "200":
          description: All device keys exist already.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeviceKeysMade"
        "201":
          description: The names, with the secrets that the request has not supplied.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeviceKeysMade"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/keys/{key}:
    delete:
      operationId: revokeKey
      x-permission: keys
      summary: Revoke an API key and close its connections
      description: >-
        If the response was lost, send the request again. `NOT_FOUND` then means that the API key is revoked. API keys
        that were created or rotated with this key stay valid, and the response names them. Without `keep` or `keepMs`,
        the revocation is final, and also erases each soft-deleted API key of that name.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - name: made
          in: query
          description: >-
            Also revoke the API keys that were created or rotated with this key, and the API keys that were created with
            those.
          schema:
            type: boolean
        - name: keep
          in: query
          description: >-
            Soft-delete the API key for 7 days. Before format version 5, the revocation is final, and the response has a
            warning.
          schema:
            type: boolean
        - name: keepMs
          in: query
          description: Soft-delete the API key for this long. Before format version 5, the request is rejected.
          schema:
            type: integer
            format: int64
            minimum: 1
            maximum: 31536000000
      responses:
        "200":
          $ref: "#/components/responses/KeyRevoked"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/keys/{key}/undelete:
    post:
      operationId: undeleteKey
      x-permission: keys
      summary: Undelete an API key with its secrets; a calling API key must be allowed to create that key
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/DeletionId"
        - $ref: "#/components/parameters/DryRun"
        - name: replace
          in: query
          description: Revoke the API key that now has the same name. That key stays soft-deleted for 7 days.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/DeletionEnded"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/keys/{key}/rotate:
    post:
      operationId: rotateKey
      x-permission: keys
      summary: >-
        Give an API key a new secret, which is shown only in this response; the old secret stays valid for a while
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Key"
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/KeyRotation"
      responses:
        "200":
          $ref: "#/components/responses/KeyMade"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/keys/{key}/secrets/{secret}:
    delete:
      operationId: endSecret
      x-permission: keys
      summary: >-
        Revoke one of the two secrets of a rotated API key, and close its connections; the other secret stays valid
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Key"
        - name: secret
          in: path
          required: true
          schema:
            type: string
            enum: [old, new]
      responses:
        "200":
          $ref: "#/components/responses/KeyChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/queues:
    get:
      operationId: listAllQueues
      x-permission: tenant
      summary: List all queues of a tenant with their statistics, a page at a time
      description: >-
        The statistics are the same as in `getQueue`. `status` is `ready`, `pending` while the queue is being created,
        or `unavailable` while its shard does not respond. In the last two cases, the statistics are missing. With a
        tenant's API key, each queue of the page counts as one operation towards `operations.perSecond`.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Limit"
        - name: after
          in: query
          description: Only queues after this `group/queue`. Pass `next` of the previous page.
          schema:
            type: string
            maxLength: 145
            pattern: "^[a-z0-9][a-z0-9._-]*/[A-Za-z0-9_-][A-Za-z0-9._-]*$"
        - name: find
          in: query
          description: A part of `group/queue` or `group/alias`, ignoring case.
          schema:
            type: string
            maxLength: 400
        - name: local
          in: query
          description: Whether temporary queues are listed too. By default, they are listed only with `find`.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/AllQueuesPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/connections:
    get:
      operationId: listConnections
      x-permission: tenant
      summary: List a tenant's connections on all nodes, newest first
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/FindConnection"
        - $ref: "#/components/parameters/OldSecret"
        - $ref: "#/components/parameters/BeforeConnection"
        - $ref: "#/components/parameters/ConnectionLimit"
      responses:
        "200":
          $ref: "#/components/responses/ConnectionPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/connections/{connection}:
    delete:
      operationId: closeConnection
      x-permission: keys
      summary: Close a connection; the unacked messages of its consumers are requeued at once
      description: The client receives the reason, and most clients reconnect. To keep a client out, revoke its API key.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - name: connection
          in: path
          required: true
          schema:
            $ref: "#/components/schemas/ConnectionId"
      responses:
        "200":
          $ref: "#/components/responses/ConnectionClosed"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/offers:
    get:
      operationId: listOffers
      x-permission: tenant
      summary: List the streams that the tenant offers to other tenants, with the state and the lag of their links
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/Offers"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/offers/{group}/{queue}/{reader}:
    put:
      operationId: putOffer
      x-permission: keys
      summary: Offer a stream to another tenant, or change the offer; an API key must also be allowed to consume it
      description: >-
        The response does not tell whether the other tenant exists. A link that waits for the offer starts. Needs format
        version 6.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Reader"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OfferRequest"
      responses:
        "200":
          $ref: "#/components/responses/ShareChanged"
        "201":
          $ref: "#/components/responses/ShareChanged"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: revokeOffer
      x-permission: keys
      summary: Revoke an offer; the reader keeps the messages that its link has copied
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Reader"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/ShareChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/links:
    get:
      operationId: listLinks
      x-permission: tenant
      summary: List the tenant's links with their state and lag, and the offers that it has received
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/Links"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/links/{owner}/{group}/{queue}:
    put:
      operationId: putLink
      x-permission: tenant
      summary: Accept an offer into a queue; an API key must be allowed to manage that queue and to publish to it
      description: >-
        The path names the offered stream. The request replaces a link of that name whose target is deleted, or whose
        source was replaced by a new stream. Needs format version 6.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Owner"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - name: wait
          in: query
          description: Create the link even if there is no such offer. The link then waits for the offer.
          schema:
            type: boolean
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LinkRequest"
      responses:
        "200":
          $ref: "#/components/responses/ShareChanged"
        "201":
          $ref: "#/components/responses/ShareChanged"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeLink
      x-permission: tenant
      summary: Remove a link, and forget its position; an API key must be allowed to manage its target
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Owner"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/ShareChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/links/{owner}/{group}/{queue}/skip:
    post:
      operationId: skipLinkMessage
      x-permission: tenant
      summary: Skip a message that blocks a link; an API key must be allowed to manage the link's target
      description: The message counts as missed. The response is 409 unless the link is stalled at that message.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Owner"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LinkMessageRequest"
      responses:
        "200":
          $ref: "#/components/responses/LinkMessageSkipped"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/events:
    get:
      operationId: listEvents
      x-permission: tenant
      summary: List a tenant's recent events, newest first
      description: Works like `GET /v1/events`, but omits the events of the cluster.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/EventKind"
        - $ref: "#/components/parameters/FindEvent"
        - $ref: "#/components/parameters/BeforeTime"
        - $ref: "#/components/parameters/Limit"
      responses:
        "200":
          $ref: "#/components/responses/EventPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/ignored-settings:
    get:
      operationId: listIgnoredSettings
      x-permission: tenant
      summary: List the settings that a tenant's clients have sent, but that have no effect
      description: A report stays for 7 days after the last use of its setting, or until its node restarts.
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/IgnoredSettings"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups:
    get:
      operationId: listGroups
      x-permission: tenant
      summary: List queue groups by name, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          $ref: "#/components/responses/GroupPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}:
    put:
      operationId: putGroup
      x-permission: manage
      summary: Create or update a queue group; queues that the body does not name stay
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Force"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupPut"
      responses:
        "200":
          $ref: "#/components/responses/GroupAnswer"
        "201":
          $ref: "#/components/responses/GroupChanged"
        "202":
          $ref: "#/components/responses/GroupChanged"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: getGroup
      x-permission: tenant
      summary: Get a queue group with the definitions of its queues
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
      responses:
        "200":
          $ref: "#/components/responses/Group"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: patchGroup
      x-permission: manage
      summary: Update an existing queue group, in the same way as PUT
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Force"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupPut"
      responses:
        "200":
          $ref: "#/components/responses/GroupAnswer"
        "202":
          $ref: "#/components/responses/GroupChanged"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteGroup
      x-permission: manage
      summary: Delete a queue group with its queues and messages; the group stays soft-deleted for a grace period
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - $ref: "#/components/parameters/KeepMs"
        - $ref: "#/components/parameters/Purge"
      responses:
        "200":
          $ref: "#/components/responses/GroupDeleted"
        "202":
          $ref: "#/components/responses/GroupDeleted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/deleted:
    get:
      operationId: listDeleted
      x-permission: tenant
      summary: List the queues, groups and API keys that can be undeleted, newest first
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          $ref: "#/components/responses/DeletedPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/deleted/{id}:
    delete:
      operationId: eraseDeleted
      x-permission: tenant
      summary: Erase a soft-deleted queue, group or API key now; a calling API key must be allowed to manage that item
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - name: id
          in: path
          required: true
          schema:
            type: string
      responses:
        "200":
          $ref: "#/components/responses/DeletionEnded"
        "202":
          $ref: "#/components/responses/DeletionEnded"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/undelete:
    post:
      operationId: undeleteGroup
      x-permission: manage
      summary: Undelete a queue group, with its queues, messages, exchanges and sessions
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DeletionId"
        - $ref: "#/components/parameters/UndeleteAs"
        - $ref: "#/components/parameters/HoldExpiry"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/DeletionEnded"
        "202":
          $ref: "#/components/responses/DeletionEnded"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/undelete:
    post:
      operationId: undeleteQueue
      x-permission: manage
      summary: Undelete a queue, with its messages, subscriptions and bindings
      parameters:
        - name: merge
          in: query
          description: >-
            If another work queue now has the same name, merge the messages and bindings into that queue. The merge
            continues after the response. Repeat the request with the `id` in `undeleted` until `merge.finished` is
            true. Without `id`, the request is rejected if several queues of that name are soft-deleted, or if a later
            deletion was merged.
          schema:
            type: boolean
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DeletionId"
        - $ref: "#/components/parameters/UndeleteAs"
        - $ref: "#/components/parameters/HoldExpiry"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - $ref: "#/components/parameters/Force"
      responses:
        "200":
          $ref: "#/components/responses/DeletionEnded"
        "202":
          $ref: "#/components/responses/DeletionEnded"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/move:
    post:
      operationId: moveGroup
      x-permission: operator
      summary: Move the group to another shard while it is in use
      description: >-
        Publishers and consumers keep working, but confirms and deliveries pause for a moment. The status is 202 while
        the move is unfinished, and 503 if the move was cancelled.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupMove"
      responses:
        "200":
          $ref: "#/components/responses/GroupAnswer"
        "202":
          $ref: "#/components/responses/GroupChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues:
    get:
      operationId: listQueues
      x-permission: tenant
      summary: List the definitions of a group's queues by name, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterQueue"
      responses:
        "200":
          $ref: "#/components/responses/QueuePage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}:
    put:
      operationId: putQueue
      x-permission: manage
      summary: Create or update a queue
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Force"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/QueuePut"
      responses:
        "200":
          $ref: "#/components/responses/QueueAnswer"
        "201":
          $ref: "#/components/responses/QueueChanged"
        "202":
          $ref: "#/components/responses/QueueChanged"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: getQueue
      x-permission: tenant
      summary: Get the definition and the statistics of a queue
      description: >-
        `failing` is the number of messages that failed `maxDeliveries` times and stay in the queue. `blockedKeys` is
        the number of message keys whose later messages wait for a failing message. `deadLettered` and `dropped` (by
        reason: expired, overflow, purged, discarded, unrouted) count from the creation of the queue.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
      responses:
        "200":
          $ref: "#/components/responses/Queue"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: patchQueue
      x-permission: manage
      summary: Update an existing queue, in the same way as PUT
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Force"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/QueuePut"
      responses:
        "200":
          $ref: "#/components/responses/QueueAnswer"
        "202":
          $ref: "#/components/responses/QueueChanged"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteQueue
      x-permission: manage
      summary: Delete a queue with its messages; the queue stays soft-deleted for a grace period
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - $ref: "#/components/parameters/KeepMs"
        - $ref: "#/components/parameters/Purge"
      responses:
        "200":
          $ref: "#/components/responses/QueueDeleted"
        "202":
          $ref: "#/components/responses/QueueDeleted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/messages:
    get:
      operationId: peek
      x-permission: consume
      summary: Browse or search the messages of a queue without consuming them, oldest first
      description: >-
        The request changes no message. Message keys, headers and bodies are shown to the tenant's API keys that may
        consume, but not to the operator. The messages that are read count towards the tenant's delivery rate limits.
        While the tenant is over such a limit, the next request is rejected with 429. A response has at most about 1 MB,
        and at most 64 KiB of each body. With `key`, `header` or `text`, the request is one step of a search, and needs
        a tenant's API key. A step examines up to 250 messages, and returns the messages that meet all conditions.
        Continue until `next` is null, even after an empty page.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - name: state
          in: query
          description: >-
            `ready` selects the messages that consumers could receive, now or once a paused queue is resumed. `delayed`
            selects the messages that wait for their first delivery, and `unacked` the messages in flight. `lanes`
            selects the oldest ready message of each lane, which shows how long that lane has waited. `retained` selects
            the messages that an MQTT topic retains for new subscriptions.
          schema:
            type: string
            enum: [ready, delayed, unacked, lanes, retained]
        - name: limit
          in: query
          description: The maximum number of messages in a page, 20 by default.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 100
        - name: after
          in: query
          description: The `next` of the previous page.
          schema:
            type: integer
            format: int64
            minimum: 0
        - $ref: "#/components/parameters/SearchKey"
        - $ref: "#/components/parameters/SearchHeader"
        - $ref: "#/components/parameters/SearchText"
      responses:
        "200":
          $ref: "#/components/responses/MessagePage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/messages/newest:
    get:
      operationId: peekNewest
      x-permission: consume
      summary: Browse the messages of a stream without consuming them, newest first; needs format version 7
      description: >-
        The rules of `…/messages` apply to content, rate limits and sizes. The `position` of a message is its offset.
        Partitions are merged by publish time, and each 10 of them count as one more operation. Later pages do not
        show messages that were published after the first page.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DeferredLimit"
        - name: after
          in: query
          description: The `next` of the previous page.
          schema:
            type: string
            maxLength: 3400
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NewestPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/history:
    get:
      operationId: getQueueHistory
      x-permission: tenant
      summary: Get the last hour of a defined or temporary queue, with one point per minute; needs format version 5
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
      responses:
        "200":
          description: The history. Partitions are summed.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/QueueHistory"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/bindings:
    get:
      operationId: listQueueBindings
      x-permission: tenant
      summary: List the bindings to a defined or temporary queue, oldest first, a page at a time; needs format version 5
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterRouting"
      responses:
        "200":
          $ref: "#/components/responses/BindingPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/trace:
    get:
      operationId: traceMessage
      x-permission: consume
      summary: List the recent events of the messages with an id or a message key, oldest first
      description: >-
        Each node returns its newest 500 events. Events of the same messages in other queues of the group are included,
        if the caller may consume from those queues. The operator sees no `id` and no `key`.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - name: id
          in: query
          description: The header `message-id`, the SQS MessageId, or a trace id.
          schema:
            type: string
        - name: key
          in: query
          description: The message key. If `id` is given too, both must match.
          schema:
            type: string
      responses:
        "200":
          description: The events that the nodes still have.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MessageTrace"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/redrive:
    post:
      operationId: redrive
      x-permission: manage
      summary: Send dead letters back, the oldest first
      description: >-
        Without `to`, each message goes to the queue that it came from. There its failures count from 0, and it gets
        that queue's time to live. While a target queue is full, the remaining messages wait. The queue's field
        `redrive` shows the progress. The redrive continues on the server until all messages that were present at its
        start have left, or until `DELETE` stops it. Until then, another redrive is rejected. With `positions`, only
        those messages are sent, at once. The response's field `messages` gives the number of messages to send.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Redrive"
      responses:
        "200":
          $ref: "#/components/responses/Redriven"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: stopRedrive
      x-permission: manage
      summary: Stop a redrive
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
      responses:
        "200":
          $ref: "#/components/responses/RedriveStopped"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/failures:
    get:
      operationId: listFailures
      x-permission: consume
      summary: Group the ready messages of a work queue by the reason of their failure
      description: >-
        A group has the messages with the same source queue, the same cause, and the same reason apart from its ids.
        One request examines the oldest 10,000 messages, or fewer if that takes more than five seconds. The operator
        sees no reasons, so the operator's groups differ only by source and cause. The reasons that are read count
        towards the tenant's rate of delivered bytes. While another scan of the tenant runs, the response is 429.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/AfterFailures"
      responses:
        "200":
          description: The groups.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Failures"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/failures/{id}/redrive:
    post:
      operationId: redriveFailures
      x-permission: manage
      summary: Send the dead letters of one group back
      description: >-
        Examines messages as `…/failures` does, and sends those of the group back at once. Messages whose target is full
        or gone stay. An API key also needs the permission to consume the queue. Repeat the request with `after` until
        `next` is null. After 503, some messages may have been sent, and repeating the request sends the rest.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - name: id
          in: path
          required: true
          description: The `id` of a group of `…/failures`.
          schema:
            type: string
            pattern: "^[0-9a-f]{16}$"
        - $ref: "#/components/parameters/AfterFailures"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/FailureRedrive"
      responses:
        "200":
          description: The number of messages that were sent.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FailuresRedriven"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/discard:
    post:
      operationId: discardMessages
      x-permission: manage
      summary: Drop individual messages that are not in flight
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Discard"
      responses:
        "200":
          $ref: "#/components/responses/Discarded"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/scheduled:
    get:
      operationId: listScheduled
      x-permission: consume
      summary: List the scheduled messages of a queue by due time, a page at a time; needs format version 6
      description: >-
        The rules of `…/messages` apply to content, rate limits and sizes. The operator sees ids and owners, but no
        message keys, headers or bodies. Continue until `next` is null, even after an empty page. With `key`,
        `header` or `text`, the request is one step of a search, which examines up to `limit` messages.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DeferredLimit"
        - $ref: "#/components/parameters/AfterDeferred"
        - $ref: "#/components/parameters/SearchKey"
        - $ref: "#/components/parameters/SearchHeader"
        - $ref: "#/components/parameters/SearchText"
      responses:
        "200":
          $ref: "#/components/responses/DeferredPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/scheduled/cancel:
    post:
      operationId: cancelScheduled
      x-permission: tenant
      summary: Drop a scheduled message before it is due, or a repeating schedule; needs format version 6
      description: >-
        An API key must be allowed to publish to the queue, or to manage it. The first decision wins, and repeating it
        responds with 200 too. The status is 409 if the message was already due, and 404 if no message waits
        under the id and no outcome is remembered. After 503 the outcome is unknown, so repeat the request.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeferredChoice"
      responses:
        "200":
          $ref: "#/components/responses/DeferredDecided"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/scheduled/make-due:
    post:
      operationId: makeDue
      x-permission: tenant
      summary: Let a scheduled message enter its queue now; needs format version 7
      description: >-
        An API key must be allowed to publish to the queue, or to manage it. A repeating schedule sends one more
        occurrence. The status is 409 if the message was already due or cancelled, and 404 if the id is unknown.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeferredChoice"
      responses:
        "200":
          $ref: "#/components/responses/DeferredDecided"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/schedules:
    get:
      operationId: listSchedules
      x-permission: consume
      summary: List the repeating schedules of a queue, oldest first, a page at a time; needs format version 7
      description: The rules of `…/scheduled` apply.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DeferredLimit"
        - $ref: "#/components/parameters/AfterDeferred"
      responses:
        "200":
          $ref: "#/components/responses/DeferredPage"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: putSchedule
      x-permission: tenant
      summary: Store or replace a repeating schedule; needs format version 7
      description: >-
        An API key must be allowed to publish to the queue, or to manage it. A replaced schedule stays paused, and
        keeps its next due time if the repetition is the same. `…/scheduled/cancel` deletes a schedule.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ScheduleRequest"
      responses:
        "200":
          $ref: "#/components/responses/ScheduleStored"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/schedules/pause:
    post:
      operationId: pauseSchedule
      x-permission: tenant
      summary: Stop the occurrences of a repeating schedule; needs format version 7
      description: >-
        An API key must be allowed to publish to the queue, or to manage it. The status is 404 for an unknown id.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeferredChoice"
      responses:
        "200":
          $ref: "#/components/responses/DeferredDecided"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/schedules/resume:
    post:
      operationId: resumeSchedule
      x-permission: tenant
      summary: Continue a repeating schedule with its next due time from now on; needs format version 7
      description: >-
        An API key must be allowed to publish to the queue, or to manage it. The status is 404 for an unknown id.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeferredChoice"
      responses:
        "200":
          $ref: "#/components/responses/DeferredDecided"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/prepared:
    get:
      operationId: listPrepared
      x-permission: consume
      summary: List the prepared messages of a queue, oldest first, a page at a time; needs format version 6
      description: >-
        The rules of `…/messages` apply to content, rate limits and sizes. The operator sees ids and owners, but no
        message keys, headers or bodies. Continue until `next` is null, even after an empty page. With `key`,
        `header` or `text`, the request is one step of a search, which examines up to `limit` messages.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DeferredLimit"
        - $ref: "#/components/parameters/AfterDeferred"
        - $ref: "#/components/parameters/SearchKey"
        - $ref: "#/components/parameters/SearchHeader"
        - $ref: "#/components/parameters/SearchText"
      responses:
        "200":
          $ref: "#/components/responses/DeferredPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/prepared/commit:
    post:
      operationId: commitPrepared
      x-permission: tenant
      summary: Let a prepared message enter its queue; needs format version 6
      description: >-
        An API key must be allowed to publish to the queue, or to manage it. The first decision wins, and repeating it
        responds with 200 too. The status is 409 if the message was rolled back, and 404 if no message waits
        under the id and no outcome is remembered. After 503 the outcome is unknown, so repeat the request.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeferredChoice"
      responses:
        "200":
          $ref: "#/components/responses/DeferredDecided"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/prepared/roll-back:
    post:
      operationId: rollBackPrepared
      x-permission: tenant
      summary: Drop a prepared message; needs format version 6
      description: >-
        An API key must be allowed to publish to the queue, or to manage it. The first decision wins, and repeating it
        responds with 200 too. The status is 409 if the message was committed, and 404 if no message waits
        under the id and no outcome is remembered. After 503 the outcome is unknown, so repeat the request.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeferredChoice"
      responses:
        "200":
          $ref: "#/components/responses/DeferredDecided"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/purge:
    post:
      operationId: purgeQueue
      x-permission: manage
      summary: Drop every message of a queue that is neither in flight nor prepared
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/QueuePurged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/consumer-groups:
    get:
      operationId: listConsumerGroups
      x-permission: tenant
      summary: List Kafka and RocketMQ consumer groups with their lag, by id, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterConsumerGroup"
        - $ref: "#/components/parameters/ConsumerGroupId"
      responses:
        "200":
          $ref: "#/components/responses/ConsumerGroupPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/consumer-groups/reset:
    post:
      operationId: resetOffsets
      x-permission: tenant
      summary: Reset the offsets of a Kafka or RocketMQ consumer group; needs format version 7
      description: An API key must be allowed to manage each topic. The response is 409 while consumers may run.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OffsetReset"
      responses:
        "200":
          $ref: "#/components/responses/OffsetsMoved"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/transactions:
    get:
      operationId: listTransactions
      x-permission: tenant
      summary: List unfinished Kafka transactions, oldest first, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterTransaction"
      responses:
        "200":
          $ref: "#/components/responses/TransactionPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/transactions/abort:
    post:
      operationId: abortTransaction
      x-permission: manage
      summary: Abort an open transaction and fence its producer, as the transaction's timeout would
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TransactionChoice"
      responses:
        "200":
          $ref: "#/components/responses/TransactionAborted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/presences:
    get:
      operationId: listPresences
      x-permission: tenant
      summary: List the session state (sessions and client ids) in a group, oldest first, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterPresence"
        - $ref: "#/components/parameters/ClientId"
      responses:
        "200":
          $ref: "#/components/responses/PresencePage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/presences/{presence}:
    delete:
      operationId: deletePresence
      x-permission: manage
      summary: Delete a client's session state with its subscriptions and exclusive queues, and publish its will
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Presence"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - $ref: "#/components/parameters/Force"
      responses:
        "200":
          $ref: "#/components/responses/LocalDeleted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/local-queues:
    get:
      operationId: listLocalQueues
      x-permission: tenant
      summary: List temporary queues with their statistics, by name, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterQueue"
      responses:
        "200":
          $ref: "#/components/responses/LocalQueuePage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/local-queues/{queue}:
    delete:
      operationId: deleteLocalQueue
      x-permission: manage
      summary: Delete a temporary queue with its messages, and close its consumers
      description: >-
        A queue that has messages and is not exclusive is soft-deleted. The response is then the same as for a defined
        queue.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
        - $ref: "#/components/parameters/KeepMs"
        - $ref: "#/components/parameters/Purge"
      responses:
        "200":
          $ref: "#/components/responses/LocalDeleted"
        "202":
          $ref: "#/components/responses/LocalDeleted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/local-queues/{queue}/purge:
    post:
      operationId: purgeLocalQueue
      x-permission: manage
      summary: Drop every message of a temporary queue that is not in flight
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          description: The queue is purged.
          content:
            application/json:
              schema:
                title: LocalPurgeAnswer
                oneOf:
                  - title: LocalPurged
                    type: object
                    additionalProperties: true
                    required: [purged]
                    properties:
                      consequences:
                        $ref: "#/components/schemas/Consequences"
                      inUse:
                        $ref: "#/components/schemas/InUse"
                      purged:
                        const: true
                  - $ref: "#/components/schemas/Preview"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/subscriptions:
    get:
      operationId: listSubscriptions
      x-permission: tenant
      summary: List the named subscriptions of a topic with their statistics, by name, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          $ref: "#/components/responses/SubscriptionPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/subscriptions/{subscription}:
    patch:
      operationId: patchSubscription
      x-permission: manage
      summary: Pause or resume a subscription
      description: A paused subscription delivers no messages, and keeps its messages within the limits of its topic.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Subscription"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SubscriptionPatch"
      responses:
        "200":
          $ref: "#/components/responses/SubscriptionPatched"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteSubscription
      x-permission: manage
      summary: Delete a subscription with its messages, and close its consumers
      description: >-
        If the queue's definition declares the subscription, remove it from the definition first. A durable subscription
        of a topic or stream stays soft-deleted for a grace period. Success means that no partition has the subscription
        any more. If a shard has not yet applied the deletion, the status is 503, even with `Prefer: respond-async`.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Subscription"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/KeepMs"
        - $ref: "#/components/parameters/Purge"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/SubscriptionDeleted"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/subscriptions/{subscription}/undelete:
    post:
      operationId: undeleteSubscription
      x-permission: manage
      summary: Undelete a subscription, with its filter, selector, position and messages
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Subscription"
        - $ref: "#/components/parameters/DeletionId"
        - $ref: "#/components/parameters/UndeleteAs"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/DeletionEnded"
        "202":
          $ref: "#/components/responses/DeletionEnded"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/subscriptions/{subscription}/purge:
    post:
      operationId: purgeSubscription
      x-permission: manage
      summary: Drop every message of a subscription that is not in flight
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Subscription"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      responses:
        "200":
          $ref: "#/components/responses/SubscriptionPurged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/subscriptions/{subscription}/mode:
    put:
      operationId: putSubscriptionMode
      x-permission: manage
      summary: Change how a subscription divides its messages among its consumers
      description: >-
        While the subscription has consumers or pull receives, it can only get the mode that keeps the guarantees of its
        queue's options, and only if it has none. The change is also refused if the queue's option `modes` declares the
        mode. Each partition decides by itself, and a 409 names the partitions that have the new mode. While partitions
        differ, the queue's list of subscriptions shows `default`. Needs format version 6.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Subscription"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SubscriptionModeChange"
      responses:
        "200":
          $ref: "#/components/responses/SubscriptionModeChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/queues/{queue}/subscriptions/{subscription}/seek:
    post:
      operationId: seekSubscription
      x-permission: manage
      summary: Move a subscription of a stream to another position, and stop tracking its unacked messages
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/GroupOrPartition"
        - $ref: "#/components/parameters/Queue"
        - $ref: "#/components/parameters/Subscription"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Seek"
      responses:
        "200":
          $ref: "#/components/responses/SubscriptionMoved"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/policies:
    get:
      operationId: listPolicies
      x-permission: tenant
      summary: List the policies of a group, oldest first, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterRouting"
      responses:
        "200":
          $ref: "#/components/responses/PolicyPage"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: putPolicy
      x-permission: manage
      summary: Create or replace a policy
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Policy"
      responses:
        "200":
          $ref: "#/components/responses/RoutingChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/policies/delete:
    post:
      operationId: deletePolicy
      x-permission: manage
      summary: Delete a policy, if it exists
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PolicyDeletion"
      responses:
        "200":
          $ref: "#/components/responses/RoutingChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/exchanges:
    get:
      operationId: listExchanges
      x-permission: tenant
      summary: List the declared exchanges of a group, oldest first, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterRouting"
        - name: rates
          in: query
          description: Adds the field `rates`, from format version 5 on.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/ExchangePage"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: declareExchange
      x-permission: manage
      summary: Declare an exchange; repeating it changes nothing
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Exchange"
      responses:
        "200":
          $ref: "#/components/responses/RoutingChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/exchanges/delete:
    post:
      operationId: deleteExchange
      x-permission: manage
      summary: Delete an exchange with its bindings, if it exists
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ExchangeDeletion"
      responses:
        "200":
          $ref: "#/components/responses/RoutingChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/route:
    post:
      operationId: findRoute
      x-permission: tenant
      x-role: viewer
      summary: Get the queues that a message to an exchange would reach, without publishing it
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RouteProbe"
      responses:
        "200":
          description: The current route. The length limits of queues and the permissions of publishers are not checked.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Route"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/bindings:
    get:
      operationId: listBindings
      x-permission: tenant
      summary: List the bindings of a group, oldest first, a page at a time
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/AfterRouting"
      responses:
        "200":
          $ref: "#/components/responses/BindingPage"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: bind
      x-permission: manage
      summary: Bind a queue or an exchange; repeating it changes nothing
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Binding"
      responses:
        "200":
          $ref: "#/components/responses/RoutingChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/groups/{group}/bindings/delete:
    post:
      operationId: unbind
      x-permission: manage
      summary: Remove a binding, if it exists
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/KeepMessages"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Binding"
      responses:
        "200":
          $ref: "#/components/responses/RoutingChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/plans:
    get:
      operationId: listPlans
      x-permission: operator
      summary: List plans by name, a page at a time
      parameters:
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          $ref: "#/components/responses/PlanPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/plans/{plan}:
    get:
      operationId: getPlan
      x-permission: operator
      summary: Get a plan
      parameters:
        - $ref: "#/components/parameters/Plan"
      responses:
        "200":
          $ref: "#/components/responses/Plan"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putPlan
      x-permission: operator
      summary: Create or update a plan; the change applies to the plan's tenants at once
      parameters:
        - $ref: "#/components/parameters/Plan"
        - $ref: "#/components/parameters/Replace"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/SafeSettings"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PlanPut"
      responses:
        "200":
          $ref: "#/components/responses/PlanAnswer"
        "201":
          $ref: "#/components/responses/PlanChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/pending:
    get:
      operationId: listPending
      x-permission: operator
      summary: List the changes that data shards have yet to confirm
      parameters:
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/TenantQuery"
      responses:
        "200":
          $ref: "#/components/responses/PendingTasks"
        default:
          $ref: "#/components/responses/Problem"
  /v1/now:
    get:
      operationId: getNow
      x-permission: operator
      summary: Get the most important finding and the tenants' activity, sampled once per second over all nodes
      parameters:
        - name: limit
          in: query
          description: The maximum number of tenants, 50 by default.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 1000
        - name: recent
          in: query
          description: >-
            Adds `recent` to each tenant, which has its publish rates of the last ten minutes in steps of 5 s.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/Now"
        default:
          $ref: "#/components/responses/Problem"
  /v1/queues:
    get:
      operationId: searchQueues
      x-permission: operator
      summary: Search and sort the queues of all tenants
      parameters:
        - $ref: "#/components/parameters/Limit"
        - name: find
          in: query
          description: A part of `tenant/group/queue` or `tenant/group/alias`, ignoring case.
          schema:
            type: string
            maxLength: 400
        - name: sort
          in: query
          description: >-
            Sorts by name, or by a statistic with the largest value first. `activity` lists stuck queues first, then
            those without statistics, busy ones and idle ones. Queues with the same activity are sorted by their
            waiting and unacked messages plus a minute of their traffic.
          schema:
            type: string
            enum: [queue, depth, waiting, oldestAgeMs, oldestWaitingMs, inPerSecond, outPerSecond, unacked, consumers,
                   bytes, deadLettered, activity, scheduled]
        - name: activity
          in: query
          description: Only queues with this activity.
          schema:
            type: string
            enum: [stuck, unknown, busy, idle]
        - name: local
          in: query
          description: Whether temporary queues are listed too; true by default.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/FoundQueues"
        default:
          $ref: "#/components/responses/Problem"
  /v1/connections:
    get:
      operationId: listAllConnections
      x-permission: operator
      summary: List the connections of all tenants on all nodes, newest first
      parameters:
        - $ref: "#/components/parameters/FindConnection"
        - $ref: "#/components/parameters/OldSecret"
        - $ref: "#/components/parameters/BeforeConnection"
        - $ref: "#/components/parameters/ConnectionLimit"
      responses:
        "200":
          $ref: "#/components/responses/ConnectionPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/usage-records:
    get:
      operationId: listAllUsageRecords
      x-permission: operator
      summary: Get the usage records of the last 13 months for all tenants, including deleted tenants
      parameters:
        - $ref: "#/components/parameters/TenantQuery"
        - $ref: "#/components/parameters/UsageFrom"
        - $ref: "#/components/parameters/UsageTo"
        - $ref: "#/components/parameters/UsageStep"
        - $ref: "#/components/parameters/UsageBy"
        - $ref: "#/components/parameters/UsageFormat"
        - $ref: "#/components/parameters/UsagePaged"
      responses:
        "200":
          $ref: "#/components/responses/UsageRecords"
        default:
          $ref: "#/components/responses/Problem"
  /v1/events:
    get:
      operationId: listAllEvents
      x-permission: operator
      summary: List the recent events of tenants and nodes, newest first
      description: >-
        A continuing condition is one event with its start, its latest occurrence and a count. The event is over once it
        has not occurred for a minute. The nodes keep events in memory, 100 per tenant and 2,000 in total, and lose them
        when they restart.
      parameters:
        - $ref: "#/components/parameters/EventKind"
        - $ref: "#/components/parameters/FindEvent"
        - $ref: "#/components/parameters/BeforeTime"
        - $ref: "#/components/parameters/Limit"
      responses:
        "200":
          $ref: "#/components/responses/EventPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster:
    get:
      operationId: getCluster
      x-permission: operator
      summary: Get the cluster's nodes, shards, leaders, replicas and replication lag
      responses:
        "200":
          $ref: "#/components/responses/Cluster"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/nodes:
    post:
      operationId: addNode
      x-permission: operator
      x-role: admin
      summary: >-
        Add a node to a cluster of three or more; the node gets votes and its share of the shards once it has caught up
      parameters:
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewNode"
      responses:
        "200":
          $ref: "#/components/responses/NodesAnswer"
        "201":
          $ref: "#/components/responses/NodesChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/nodes/{node}:
    delete:
      operationId: removeNode
      x-permission: operator
      x-role: admin
      summary: Remove a node permanently; its data is first replicated to the other nodes
      parameters:
        - $ref: "#/components/parameters/Node"
        - $ref: "#/components/parameters/DryRun"
      responses:
        "200":
          $ref: "#/components/responses/NodesAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/revoked-certificates:
    post:
      operationId: revokeCertificate
      x-permission: operator
      x-role: admin
      summary: Permanently revoke the key of a node's certificate; the nodes close and refuse connections with that key
      parameters:
        - $ref: "#/components/parameters/DryRun"
        - name: force
          in: query
          description: Revoke the key even if a node uses it.
          schema:
            type: boolean
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [fingerprint]
              properties:
                fingerprint:
                  description: The SHA-256 of the certificate's public key in hex, with or without colons.
                  type: string
                  maxLength: 200
      responses:
        "200":
          description: The certificate's key is revoked, now or earlier.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
                properties:
                  warnings:
                    $ref: "#/components/schemas/Warnings"
                  fingerprint:
                    type: string
                  changes:
                    type: array
                    items:
                      $ref: "#/components/schemas/Change"
                  nodesNotReached:
                    $ref: "#/components/schemas/NodesNotReached"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/shards:
    post:
      operationId: addShard
      x-permission: operator
      x-role: admin
      summary: Add a data shard, on the nodes that have the fewest replicas
      description: >-
        The shard accepts groups once the cluster's field `changing` no longer names it. A shard cannot be removed.
      parameters:
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewShard"
      responses:
        "200":
          $ref: "#/components/responses/NodesAnswer"
        "201":
          $ref: "#/components/responses/NodesChanged"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/rebalance:
    get:
      operationId: getRebalance
      x-permission: operator
      summary: Get the remaining work of a rebalance
      responses:
        "200":
          $ref: "#/components/responses/RebalanceProgress"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: rebalance
      x-permission: operator
      x-role: admin
      summary: Spread replicas and leaders over the nodes, and groups over the shards
      parameters:
        - $ref: "#/components/parameters/DryRun"
        - name: splitTenants
          in: query
          description: Allow groups of a tenant that share a shard to be separated.
          schema:
            type: boolean
      responses:
        "200":
          $ref: "#/components/responses/RebalancePlan"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: stopRebalance
      x-permission: operator
      x-role: admin
      summary: Stop a rebalance from moving any more groups
      parameters:
        - $ref: "#/components/parameters/DryRun"
      responses:
        "200":
          $ref: "#/components/responses/RoleAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/cluster/roles:
    post:
      operationId: setShardRole
      x-permission: operator
      x-role: admin
      summary: Set which new groups a data shard accepts
      parameters:
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ShardRolePost"
      responses:
        "200":
          $ref: "#/components/responses/RoleAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/backups:
    get:
      operationId: getBackups
      x-permission: operator
      summary: Get the last complete backup
      responses:
        "200":
          $ref: "#/components/responses/Backups"
        default:
          $ref: "#/components/responses/Problem"
  /v1/backups/{id}:
    post:
      operationId: beginBackup
      x-permission: operator
      x-role: admin
      summary: Open a backup, which pins the current state of all logs, and list its files
      parameters:
        - $ref: "#/components/parameters/BackupId"
      description: >-
        The request closes any backup that is still open. A backup expires after ten minutes in which no file is read.
      responses:
        "200":
          description: The files, and the nodes that store them
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
                required: [takenMs, format, changes, logs]
                properties:
                  takenMs:
                    type: integer
                    format: int64
                  format:
                    type: integer
                    format: int64
                  changes:
                    type: array
                    items:
                      $ref: "#/components/schemas/Change"
                  nodesNotReached:
                    $ref: "#/components/schemas/NodesNotReached"
                  logs:
                    type: array
                    items:
                      type: object
                      additionalProperties: true
                      required: [name, node, cluster, term, snapshotIndex, lastIndex, files]
                      properties:
                        name:
                          type: string
                        node:
                          type: string
                        cluster:
                          type: string
                        term:
                          type: integer
                          format: int64
                        snapshotIndex:
                          type: integer
                          format: int64
                        lastIndex:
                          type: integer
                          format: int64
                        files:
                          type: array
                          items:
                            type: object
                            additionalProperties: true
                            required: [name, bytes]
                            properties:
                              name:
                                type: string
                              bytes:
                                type: integer
                                format: int64
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: cancelBackup
      x-permission: operator
      x-role: admin
      summary: Release the files of an open backup
      parameters:
        - $ref: "#/components/parameters/BackupId"
      responses:
        "200":
          $ref: "#/components/responses/Backups"
        default:
          $ref: "#/components/responses/Problem"
  /v1/backups/{id}/checksum:
    get:
      operationId: getBackupChecksum
      x-permission: operator
      x-role: admin
      summary: Check the records of a file, and get its SHA-256
      parameters:
        - $ref: "#/components/parameters/BackupId"
        - $ref: "#/components/parameters/BackupNode"
        - $ref: "#/components/parameters/BackupLog"
        - $ref: "#/components/parameters/BackupFile"
      responses:
        "200":
          description: The checksum in hexadecimal
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
                required: [sha256]
                properties:
                  sha256:
                    type: string
        default:
          $ref: "#/components/responses/Problem"
  /v1/backups/{id}/content:
    get:
      operationId: readBackup
      x-permission: operator
      x-role: admin
      summary: Read up to 256 KiB of a file
      parameters:
        - $ref: "#/components/parameters/BackupId"
        - $ref: "#/components/parameters/BackupNode"
        - $ref: "#/components/parameters/BackupLog"
        - $ref: "#/components/parameters/BackupFile"
        - name: offset
          in: query
          schema:
            type: integer
            format: int64
            minimum: 0
            maximum: 9007199254740991
      responses:
        "200":
          description: The bytes from the offset on; none at the end of the file
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        default:
          $ref: "#/components/responses/Problem"
  /v1/backups/{id}/finish:
    post:
      operationId: finishBackup
      x-permission: operator
      x-role: admin
      summary: Record that the backup is complete, and release its files
      parameters:
        - $ref: "#/components/parameters/BackupId"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              additionalProperties: false
              type: object
              required: [takenMs, bytes]
              properties:
                takenMs:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 9007199254740991
                bytes:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 9007199254740991
      responses:
        "200":
          $ref: "#/components/responses/Backups"
        default:
          $ref: "#/components/responses/Problem"
  /v1/heap:
    get:
      operationId: getHeap
      x-permission: operator
      summary: Get the heap that tenants use on each node
      responses:
        "200":
          $ref: "#/components/responses/Heap"
        default:
          $ref: "#/components/responses/Problem"
  /v1/version:
    get:
      operationId: getVersion
      x-permission: operator
      summary: Get the format version in effect, and the versions that each node supports and allows
      responses:
        "200":
          $ref: "#/components/responses/Versions"
        default:
          $ref: "#/components/responses/Problem"
  /v1/version/raise:
    post:
      operationId: raiseVersion
      x-permission: operator
      x-role: admin
      summary: Raise the cluster to the newest format version, despite a version hold
      description: >-
        Every node must run this release and respond. Afterwards, no earlier release can open the data directories.
      responses:
        "200":
          $ref: "#/components/responses/Versions"
        default:
          $ref: "#/components/responses/Problem"
  /v1/audit:
    get:
      operationId: listAudit
      x-permission: operator
      summary: List the audit log (who did what, when, and from which address), newest first
      parameters:
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/Before"
      responses:
        "200":
          $ref: "#/components/responses/AuditPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/audit:
    get:
      operationId: listTenantAudit
      x-permission: tenant
      summary: List the newest audit records about a tenant
      description: >-
        Records have no `sequence` here, and there is no next page. For a tenant's API key, the response lists the
        completed actions, without moves between shards and without the operator's address.
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/Limit"
      responses:
        "200":
          $ref: "#/components/responses/AuditPage"
        default:
          $ref: "#/components/responses/Problem"
  /v1/operators:
    get:
      operationId: listOperators
      x-permission: operator
      x-role: admin
      summary: List the named operators; tokens are never returned
      responses:
        "200":
          $ref: "#/components/responses/Operators"
        default:
          $ref: "#/components/responses/Problem"
    post:
      operationId: makeOperator
      x-permission: operator
      x-role: admin
      summary: Create an operator, whose token is shown only in this response
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OperatorPost"
      responses:
        "200":
          $ref: "#/components/responses/OperatorMade"
        "201":
          $ref: "#/components/responses/OperatorMade"
        default:
          $ref: "#/components/responses/Problem"
  /v1/operators/{operator}:
    delete:
      operationId: revokeOperator
      x-permission: operator
      x-role: admin
      summary: Revoke an operator
      parameters:
        - $ref: "#/components/parameters/Operator"
      responses:
        "200":
          $ref: "#/components/responses/IdentityAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/operators/{operator}/rotate:
    post:
      operationId: rotateOperator
      x-permission: operator
      x-role: admin
      summary: Give an operator a new token; the old token stays valid for a while
      parameters:
        - $ref: "#/components/parameters/Operator"
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/OperatorRotation"
      responses:
        "200":
          $ref: "#/components/responses/OperatorMade"
        default:
          $ref: "#/components/responses/Problem"
  /v1/encryption:
    get:
      operationId: getEncryption
      x-permission: operator
      summary: Get whether new message bodies are encrypted on disk, and which keys of the cluster secret are needed
      responses:
        "200":
          description: The state of encryption at rest.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
                required: [enabled, clusterKeys]
                properties:
                  warnings:
                    $ref: "#/components/schemas/Warnings"
                  enabled:
                    type: boolean
                  clusterKeys:
                    type: array
                    description: The keys of the cluster secret, in the order of this node's file.
                    items:
                      type: object
                      additionalProperties: true
                      required: [id, tenants]
                      properties:
                        id:
                          type: string
                        tenants:
                          type: integer
                          format: int64
                          description: >-
                            The number of tenants' storage keys that this key wraps. Keep the key until the number is 0.
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putEncryption
      x-permission: operator
      x-role: admin
      summary: Switch the encryption of new message bodies on or off; stored messages stay readable
      parameters:
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [enabled]
              properties:
                enabled:
                  type: boolean
                clusterKeys:
                  readOnly: true
                  type: [array, "null"]
                  items:
                    type: object
                warnings:
                  readOnly: true
                  type: [array, "null"]
                  items:
                    type: string
      responses:
        "200":
          description: The new state, and what has changed.
          content:
            application/json:
              schema:
                additionalProperties: true
                allOf:
                  - $ref: "#/components/schemas/ChangesOrPreview"
                  - type: object
                    properties:
                      enabled:
                        type: boolean
        default:
          $ref: "#/components/responses/Problem"
  /v1/identity:
    get:
      operationId: getIdentity
      x-permission: operator
      x-role: admin
      summary: Get the origins that nodes may call, and the provider with which users sign in
      responses:
        "200":
          $ref: "#/components/responses/Identity"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putIdentity
      x-permission: operator
      x-role: admin
      summary: Replace the origins and the provider as a whole
      parameters:
        - $ref: "#/components/parameters/DryRun"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Identity"
      responses:
        "200":
          $ref: "#/components/responses/IdentityAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/logins:
    get:
      operationId: getLogins
      x-permission: tenant
      summary: Get the rules by which JWTs and certificates log in to a tenant
      parameters:
        - $ref: "#/components/parameters/Tenant"
      responses:
        "200":
          $ref: "#/components/responses/Logins"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putLogins
      x-permission: keys
      summary: Replace the logins as a whole; without `revoked`, the revocations stay
      parameters:
        - $ref: "#/components/parameters/Tenant"
        - $ref: "#/components/parameters/DryRun"
        - $ref: "#/components/parameters/Safe"
        - $ref: "#/components/parameters/Allow"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Logins"
      responses:
        "200":
          $ref: "#/components/responses/IdentityAnswer"
        default:
          $ref: "#/components/responses/Problem"
  /v1/tenants/{tenant}/logins/revoke:
    post:
      operationId: revokeLogin
      x-permission: keys
      summary: Reject the JWTs and certificates that have a given claim, and close their connections
      parameters:
        - $ref: "#/components/parameters/Tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LoginRevocation"
      responses:
        "200":
          $ref: "#/components/responses/IdentityAnswer"
        default:
          $ref: "#/components/responses/Problem"
components:
  securitySchemes:
    adminToken:
      description: >-
        The admin token, the token of a named operator, or a JWT of the sign-in provider. `x-role` is the lowest role
        that may call an operation. Without `x-role`, a GET needs `viewer` and any other method needs `operator`.
      type: http
      scheme: bearer
    tenantKey:
      description: >-
        The tenant's name is the user, and one of its API keys is the password. `x-permission` names the permission that
        the API key needs.
      type: http
      scheme: basic
  parameters:
    BackupId:
      name: id
      in: path
      required: true
      schema:
        type: string
        pattern: "^[A-Za-z0-9_-]{1,64}$"
    HoldExpiry:
      name: holdExpiry
      in: query
      description: Keep expired messages until an operator releases the expiry hold.
      schema:
        type: boolean
    OneQueue:
      name: queue
      in: query
      description: Only this queue, as `group/queue`.
      schema:
        type: string
        maxLength: 400
    BackupNode:
      name: node
      in: query
      required: true
      schema:
        type: string
        pattern: "^[a-z0-9._-]{1,64}$"
    BackupLog:
      name: log
      in: query
      required: true
      schema:
        type: string
        pattern: "^[a-z0-9-]{1,64}$"
    BackupFile:
      name: file
      in: query
      required: true
      schema:
        type: string
        pattern: "^[A-Za-z0-9/._-]{1,200}$"
    Operator:
      name: operator
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Name"
    Tenant:
      name: tenant
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Name"
    Group:
      name: group
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Name"
    GroupOrPartition:
      name: group
      in: path
      required: true
      description: A group. `GROUP~N` addresses only partition N of its queues.
      schema:
        $ref: "#/components/schemas/GroupAddress"
    Queue:
      name: queue
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/QueueName"
    Subscription:
      name: subscription
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Name"
    Key:
      name: key
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Name"
    Reader:
      name: reader
      in: path
      required: true
      description: The tenant that may accept the offer.
      schema:
        $ref: "#/components/schemas/Name"
    Owner:
      name: owner
      in: path
      required: true
      description: The tenant that offers the stream.
      schema:
        $ref: "#/components/schemas/Name"
    Plan:
      name: plan
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Name"
    Node:
      name: node
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/Name"
    DryRun:
      name: dryRun
      in: query
      description: Return what would change, and change nothing.
      schema:
        type: boolean
    DeferredLimit:
      name: limit
      in: query
      description: The maximum number of messages in a page, 20 by default.
      schema:
        type: integer
        format: int32
        minimum: 1
        maximum: 100
    AfterFailures:
      name: after
      in: query
      description: The `next` of the previous response.
      schema:
        type: integer
        format: int64
        minimum: 0
    SearchKey:
      name: key
      in: query
      description: Searches for messages with exactly this message key.
      schema:
        type: string
        maxLength: 1024
    SearchHeader:
      name: header
      in: query
      description: Searches for messages with this header, as `NAME` or `NAME=VALUE`.
      schema:
        type: string
        maxLength: 1024
    SearchText:
      name: text
      in: query
      description: Searches message keys, headers, whole bodies and the ids of deferred messages, ignoring case.
      schema:
        type: string
        maxLength: 1024
    AfterDeferred:
      name: after
      in: query
      description: The `next` of the previous page.
      schema:
        type: string
        maxLength: 64
    KeepMessages:
      name: keepMessages
      in: query
      description: Reject the change with 409 if it drops messages, even if the change can be undone.
      schema:
        type: boolean
    Safe:
      name: safe
      in: query
      description: Reject the change with 409 if it drops messages, or removes an item that is or may be in use.
      schema:
        type: boolean
    SafeSettings:
      name: safeSettings
      in: query
      description: >-
        List the limits and options that harm recent use in `inUse`, so that `safe=true` rejects them. Otherwise they
        are in `warnings`.
      schema:
        type: boolean
    Allow:
      name: allow
      in: query
      description: The items that are exempt from `safe=true`, as a dry run names them, separated by commas.
      schema:
        type: string
    KeepMs:
      name: keepMs
      in: query
      description: >-
        The grace period, 7 days by default. With this parameter, a deletion is rejected with 409 if the item cannot be
        soft-deleted.
      schema:
        type: integer
        format: int64
        minimum: 1
        maximum: 31536000000
    Purge:
      name: purge
      in: query
      description: Erase at once, without a grace period.
      schema:
        type: boolean
    DeletionId:
      name: id
      in: query
      description: >-
        The id of one deletion of that name. The default is the latest deletion that had messages, or else the latest
        deletion.
      schema:
        type: integer
        format: int64
        minimum: 1
    UndeleteAs:
      name: as
      in: query
      description: A new name to use instead of the original name.
      schema:
        $ref: "#/components/schemas/Name"
    Force:
      name: force
      in: query
      description: >-
        Change a queue type or replace a temporary queue, even if that drops messages. Add partitions, even if that
        breaks order or deduplication. Delete session state that stores a Kafka consumer group.
      schema:
        type: boolean
    Replace:
      name: replace
      in: query
      description: Remove the limits that the request does not name. By default, they stay.
      schema:
        type: boolean
    Limit:
      name: limit
      in: query
      description: The maximum number of items in the response, 100 by default.
      schema:
        type: integer
        format: int32
        minimum: 1
        maximum: 1000
    After:
      name: after
      in: query
      description: Only names after this name. Pass `next` of the previous page.
      schema:
        $ref: "#/components/schemas/Name"
    Presence:
      name: presence
      in: path
      required: true
      description: The `id` of a client's session state.
      schema:
        type: string
    AfterConsumerGroup:
      name: after
      in: query
      description: The `next` of the previous page.
      schema:
        type: string
    ConsumerGroupId:
      name: id
      in: query
      description: Only the consumer group with this id, and with its partitions and members.
      schema:
        type: string
        minLength: 1
    AfterTransaction:
      name: after
      in: query
      description: The `next` of the previous page.
      schema:
        type: string
    AfterPresence:
      name: after
      in: query
      description: Only session state with a greater id. Pass `next` of the previous page.
      schema:
        type: integer
        format: int64
        minimum: 0
    ClientId:
      name: clientId
      in: query
      description: Only the session state with this client id.
      schema:
        type: string
        maxLength: 1024
    AfterRouting:
      name: after
      in: query
      description: The `next` of the previous page.
      schema:
        type: integer
        format: int64
        minimum: 0
    AfterQueue:
      name: after
      in: query
      description: Only names after this name. Pass `next` of the previous page.
      schema:
        $ref: "#/components/schemas/QueueName"
    Before:
      name: before
      in: query
      description: Only records with a lower sequence. Pass `next` of the previous page.
      schema:
        type: integer
        format: int64
        minimum: 1
    FindConnection:
      name: find
      in: query
      description: >-
        Only connections with this text in the tenant, API key name, client name, address, id, or a consumed queue.
      schema:
        type: string
        maxLength: 130
    OldSecret:
      name: oldSecret
      in: query
      description: Only the clients that use the old secret of an API key that is being rotated. Needs format version 6.
      schema:
        type: boolean
    BeforeConnection:
      name: before
      in: query
      description: Only older connections. Pass `next` of the previous page.
      schema:
        $ref: "#/components/schemas/ConnectionId"
    ConnectionLimit:
      name: limit
      in: query
      description: The maximum number of connections in the response, 50 by default.
      schema:
        type: integer
        format: int32
        minimum: 1
        maximum: 200
    EventKind:
      name: kind
      in: query
      description: Only events of this kind.
      schema:
        $ref: "#/components/schemas/EventKind"
    FindEvent:
      name: find
      in: query
      description: Only events with this text in their tenant, subject or text.
      schema:
        type: string
        maxLength: 130
    UsageFrom:
      name: from
      in: query
      description: A month, day or hour, such as 2030-01, 2030-01-31 or 2030-01-31T12:00Z. This month if not given.
      schema:
        type: string
        maxLength: 100
    UsageTo:
      name: to
      in: query
      description: The end, which is not included; written like `from`. Up to now if not given.
      schema:
        type: string
        maxLength: 100
    UsageStep:
      name: step
      in: query
      description: The time that one record covers, in UTC. The default is `total`.
      schema:
        type: string
        enum: [hour, day, month, total]
    UsageBy:
      name: by
      in: query
      description: One record for each tenant, or for each queue. The default is `tenant`.
      schema:
        type: string
        enum: [tenant, queue]
    UsageFormat:
      name: format
      in: query
      description: The format of the response. The default is `json`.
      schema:
        type: string
        enum: [json, csv]
    UsagePaged:
      name: paged
      in: query
      description: From 20,000 records on, return a page and the header `Sluice-Next-From` instead of an error.
      schema:
        type: boolean
    BeforeTime:
      name: before
      in: query
      description: Only events that last occurred before this time. Pass `next` of the previous page.
      schema:
        type: string
        maxLength: 100
    Account:
      name: account
      in: query
      description: The account of the deleted tenant. It is needed if several deleted tenants had the same name.
      schema:
        type: integer
        format: int64
        minimum: 1
    TenantQuery:
      name: tenant
      in: query
      schema:
        $ref: "#/components/schemas/Name"
  responses:
    Backups:
      description: The last complete backup, if there is one
      content:
        application/json:
          schema:
            title: Backups
            type: object
            additionalProperties: true
            properties:
              last:
                type: object
                additionalProperties: true
                required: [id, taken, ageMs, bytes]
                properties:
                  id:
                    type: string
                    description: After a restore, this is the restored backup until the next backup is taken
                  branch:
                    type: string
                    description: >-
                      The suffix of the ids of this cluster's own backups; empty if the cluster was never restored
                  taken:
                    type: string
                    format: date-time
                  ageMs:
                    type: integer
                    format: int64
                  bytes:
                    type: integer
                    format: int64
              changes:
                type: array
                items:
                  $ref: "#/components/schemas/Change"
              nodesNotReached:
                $ref: "#/components/schemas/NodesNotReached"
    PolicyPage:
      description: A page of policies.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/PolicyPage"
    ExchangePage:
      description: A page of exchanges.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ExchangePage"
    BindingPage:
      description: A page of bindings.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/BindingPage"
    RoutingChanged:
      description: The change is in effect.
      content:
        application/json:
          schema:
            title: RoutingAnswer
            oneOf:
              - $ref: "#/components/schemas/RoutingChanged"
              - $ref: "#/components/schemas/Preview"
    Operators:
      description: The operators.
      content:
        application/json:
          schema:
            title: Operators
            type: object
            additionalProperties: true
            required: [operators]
            properties:
              operators:
                type: array
                items:
                  $ref: "#/components/schemas/OperatorView"
    OperatorMade:
      description: The operator with the new token.
      content:
        application/json:
          schema:
            title: OperatorMade
            additionalProperties: true
            allOf:
              - $ref: "#/components/schemas/OperatorView"
              - $ref: "#/components/schemas/Changes"
    Identity:
      description: The identity settings, in the format that `putIdentity` accepts.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Identity"
    Logins:
      description: The login settings, in the format that `putLogins` accepts.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Logins"
    IdentityAnswer:
      description: What changed, or with `dryRun` what would change.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ChangesOrPreview"
    TenantPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/TenantPage"
    TenantAnswer:
      description: "The tenant after the change, or with `dryRun` what would change."
      content:
        application/json:
          schema:
            title: TenantAnswer
            oneOf:
              - $ref: "#/components/schemas/TenantChanged"
              - $ref: "#/components/schemas/Preview"
    TenantChanged:
      description: >-
        The tenant after the change. With 202, the change is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/TenantChanged"
    Tenant:
      description: The tenant.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/TenantView"
    ExpiryReport:
      description: The report on overdue messages.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ExpiryReport"
    FormerTenantPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/FormerTenantPage"
    Imported:
      description: The contents of the archive. A dry run returns 200.
      content:
        application/json:
          schema:
            title: Imported
            type: object
            additionalProperties: true
            required: [tenant, groups, queues, messages, bytes, notes]
            properties:
              tenant:
                type: string
              groups:
                type: integer
                format: int64
              queues:
                type: integer
                format: int64
              messages:
                type: integer
                format: int64
              bytes:
                type: integer
                format: int64
              expiry:
                $ref: "#/components/schemas/ExpiryReport"
              notes:
                description: Notes on the items that were omitted or changed.
                type: array
                items:
                  type: string
    TenantDeleted:
      description: The item is deleted. With 202, the deletion is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            title: TenantDeletionAnswer
            oneOf:
              - $ref: "#/components/schemas/TenantDeleted"
              - $ref: "#/components/schemas/Preview"
    Heap:
      description: The heap account of each node.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Heap"
    Usage:
      description: Each limit, with its current use.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Usage"
    Keys:
      description: The API keys without their secrets.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Keys"
    KeyMade:
      description: The API key with its secret, which is not shown again.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/KeyMade"
    Offers:
      description: The offers, the oldest first.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Offers"
    Links:
      description: The links, the oldest first, and the received offers.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Links"
    ShareChanged:
      description: The change is made. With `dryRun`, the response shows what would change.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ShareChanged"
    LinkMessageSkipped:
      description: The link continues after this message.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/LinkMessage"
    KeyRevoked:
      description: The API key is revoked. With `dryRun`, the response shows what would change.
      content:
        application/json:
          schema:
            title: KeyRevocationAnswer
            oneOf:
              - $ref: "#/components/schemas/KeyRevoked"
              - $ref: "#/components/schemas/Preview"
    KeyChanged:
      description: The API key.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/KeyChanged"
    GroupPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/GroupPage"
    GroupAnswer:
      description: "The queue group after the change, or with `dryRun` what would change."
      content:
        application/json:
          schema:
            title: GroupAnswer
            oneOf:
              - $ref: "#/components/schemas/GroupChanged"
              - $ref: "#/components/schemas/Preview"
    GroupChanged:
      description: >-
        The queue group after the change. With 202, the change is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/GroupChanged"
    Group:
      description: The queue group.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/GroupView"
    GroupDeleted:
      description: The item is deleted. With 202, the deletion is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            title: GroupDeletionAnswer
            oneOf:
              - $ref: "#/components/schemas/GroupDeleted"
              - $ref: "#/components/schemas/Preview"
    Definition:
      description: The definition.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Definition"
    FoundQueues:
      description: The first matches.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/FoundQueues"
    AllQueuesPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/AllQueuesPage"
    QueuePage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/QueuePage"
    ConnectionPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ConnectionPage"
    ConnectionClosed:
      description: The connection is being closed.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ConnectionClosed"
    UsageRecords:
      description: Records by time, tenant and queue. With `format=csv` they come as `text/csv`, with the same fields.
      headers:
        Sluice-Next-From:
          description: "`from` for the next page; missing on the last one."
          schema:
            type: string
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/UsageRecords"
    EventPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/EventPage"
    IgnoredSettings:
      description: All reports, sorted by protocol and setting.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/IgnoredSettings"
    Redriven:
      description: The number of messages that the redrive sends.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Redriven"
    RedriveStopped:
      description: The redrive is stopped.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/RedriveStopped"
    Discarded:
      description: The number of discarded messages.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Discarded"
    DeferredPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/DeferredPage"
    ScheduleStored:
      description: The schedule is stored. A dry run says what would change.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ScheduleStored"
    DeferredDecided:
      description: The message has the requested outcome.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/DeferredDecided"
    MessagePage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/MessagePage"
    QueueAnswer:
      description: "The queue after the change, or with `dryRun` what would change."
      content:
        application/json:
          schema:
            title: QueueAnswer
            oneOf:
              - $ref: "#/components/schemas/QueueChanged"
              - $ref: "#/components/schemas/Preview"
    QueueChanged:
      description: >-
        The queue after the change. With 202, the change is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/QueueChanged"
    Queue:
      description: The queue with its statistics.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/QueueView"
    QueueDeleted:
      description: The item is deleted. With 202, the deletion is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            title: QueueDeletionAnswer
            oneOf:
              - $ref: "#/components/schemas/QueueDeleted"
              - $ref: "#/components/schemas/Preview"
    DeletedPage:
      description: One page.
      content:
        application/json:
          schema:
            title: DeletedPage
            type: object
            additionalProperties: true
            required: [deleted, next]
            properties:
              deleted:
                type: array
                items:
                  $ref: "#/components/schemas/DeletedItem"
              next:
                $ref: "#/components/schemas/NextName"
    DeletionEnded:
      description: >-
        The item is undeleted or erased. With 202, the change is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/DeletionEnded"
    QueuePurged:
      description: The queue is purged.
      content:
        application/json:
          schema:
            title: QueuePurgeAnswer
            oneOf:
              - $ref: "#/components/schemas/QueuePurged"
              - $ref: "#/components/schemas/Preview"
    ConsumerGroupPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ConsumerGroupPage"
    OffsetsMoved:
      description: The new offsets. With `dryRun`, they are not stored.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/OffsetsMoved"
    TransactionPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/TransactionPage"
    TransactionAborted:
      description: The transaction is aborted. Its partitions apply the abort within moments.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/TransactionAborted"
    PresencePage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/PresencePage"
    LocalQueuePage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/LocalQueuePage"
    LocalDeleted:
      description: The item is deleted.
      content:
        application/json:
          schema:
            title: LocalDeletionAnswer
            oneOf:
              - $ref: "#/components/schemas/LocalDeleted"
              - $ref: "#/components/schemas/Preview"
    SubscriptionPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/SubscriptionPage"
    SubscriptionDeleted:
      description: The item is deleted. With 202, the deletion is accepted, and the path in `see` shows when it is done.
      content:
        application/json:
          schema:
            title: SubscriptionDeletionAnswer
            oneOf:
              - $ref: "#/components/schemas/SubscriptionDeleted"
              - $ref: "#/components/schemas/Preview"
    SubscriptionPatched:
      description: The subscription is paused or resumed.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/SubscriptionPatched"
    SubscriptionModeChanged:
      description: The subscription has the mode.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/SubscriptionModeChanged"
    SubscriptionMoved:
      description: The subscription continues from the new position.
      content:
        application/json:
          schema:
            title: SeekAnswer
            oneOf:
              - $ref: "#/components/schemas/SubscriptionMoved"
              - $ref: "#/components/schemas/Preview"
    SubscriptionPurged:
      description: The subscription is purged.
      content:
        application/json:
          schema:
            title: SubscriptionPurgeAnswer
            oneOf:
              - $ref: "#/components/schemas/SubscriptionPurged"
              - $ref: "#/components/schemas/Preview"
    PlanPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/PlanPage"
    Plan:
      description: The plan.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/PlanView"
    PlanAnswer:
      description: "The plan after the change, or with `dryRun` what would change."
      content:
        application/json:
          schema:
            title: PlanAnswer
            oneOf:
              - $ref: "#/components/schemas/PlanChanged"
              - $ref: "#/components/schemas/Preview"
    PlanChanged:
      description: The plan after the change.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/PlanChanged"
    PendingTasks:
      description: The pending changes.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/PendingTasks"
    Session:
      description: The caller.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Session"
    OwnNow:
      description: The newest sample.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/OwnNow"
    Now:
      description: The newest sample.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Now"
    History:
      description: The history.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/History"
    Cluster:
      description: The cluster.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Cluster"
    Versions:
      description: Format versions
      content:
        application/json:
          schema:
            title: Versions
            type: object
            additionalProperties: true
            required: [inForce, newest, nodes]
            properties:
              changes:
                type: array
                items:
                  $ref: "#/components/schemas/Change"
              nodesNotReached:
                $ref: "#/components/schemas/NodesNotReached"
              inForce: {type: integer, format: int64, description: The version in which the cluster writes}
              newest: {type: integer, format: int64, description: The newest version that this node supports}
              nodes:
                type: array
                items:
                  type: object
                  additionalProperties: true
                  required: [id, knows, allows]
                  properties:
                    id: {type: string}
                    knows:
                      type: [integer, "null"]
                      format: int64
                      description: >-
                        The newest version that the node supports. Null if the node does not respond, or runs the
                        release of format 1
                    allows: {type: integer, format: int64, description: 0 until the node has started}
    Placement:
      description: "The placement of the tenant."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Placement"
    PlacementAnswer:
      description: "The placement after the change, or with `dryRun` what would change."
      content:
        application/json:
          schema:
            title: PlacementAnswer
            oneOf:
              - $ref: "#/components/schemas/PlacementChanged"
              - $ref: "#/components/schemas/Preview"
    RebalancePlan:
      description: The planned moves. With `dryRun`, they are not carried out.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/RebalancePlan"
    RebalanceProgress:
      description: The remaining work.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/RebalanceProgress"
    RoleAnswer:
      description: "What changed, or with `dryRun` what would change."
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ChangesOrPreview"
    NodesAnswer:
      description: "The cluster after the change, or with `dryRun` what would change."
      content:
        application/json:
          schema:
            title: NodesAnswer
            oneOf:
              - $ref: "#/components/schemas/NodesChanged"
              - $ref: "#/components/schemas/Preview"
    NodesChanged:
      description: The cluster after the change.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/NodesChanged"
    AuditPage:
      description: One page.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/AuditPage"
    Problem:
      description: The request was rejected or has failed.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
  schemas:
    Problem:
      type: object
      additionalProperties: true
      required: [type, title, status, detail, code]
      properties:
        type:
          type: string
        title:
          type: string
        status:
          type: integer
          format: int64
        detail:
          type: string
        field:
          type: string
        code:
          type: string
    Name:
      type: string
      pattern: "^[a-z0-9][a-z0-9._-]{0,63}$"
    GroupAddress:
      type: string
      pattern: "^[a-z0-9][a-z0-9._-]{0,63}(~(0|[1-9][0-9]{0,2}))?$"
    QueueName:
      type: string
      pattern: "^[A-Za-z0-9_-][A-Za-z0-9._-]{0,79}$"
    OperatorRole:
      type: string
      x-extensible-enum: [admin, operator, viewer, metrics]
    OperatorPost:
      type: object
      additionalProperties: false
      required: [name, role]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        role:
          $ref: "#/components/schemas/OperatorRole"
        validMs:
          description: Lifetime of the token, 90 days if not given.
          type: integer
          format: int64
          minimum: 1
          maximum: 315360000000
    OperatorRotation:
      type: object
      additionalProperties: false
      properties:
        validMs:
          description: Lifetime of the token, 90 days if not given.
          type: integer
          format: int64
          minimum: 1
          maximum: 315360000000
        oldValidMs:
          description: How long the old token stays valid, an hour if not given.
          type: integer
          format: int64
          minimum: 0
          maximum: 2592000000
    OperatorView:
      type: object
      additionalProperties: true
      required: [name]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        role:
          $ref: "#/components/schemas/OperatorRole"
        created:
          $ref: "#/components/schemas/Time"
        expires:
          $ref: "#/components/schemas/Time"
        oldTokenEnds:
          $ref: "#/components/schemas/Time"
        token:
          description: Only in the response to the request that created the token.
          type: string
    Warnings:
      description: Human-readable warnings about a request that succeeded.
      type: array
      items:
        type: string
    RevokedClaim:
      description: CLAIM=VALUE
      type: string
      pattern: "^[^=]+=.+$"
      maxLength: 256
    LoginRevocation:
      type: object
      additionalProperties: false
      required: [claim]
      properties:
        claim:
          $ref: "#/components/schemas/RevokedClaim"
    Identity:
      type: object
      additionalProperties: true
      required: [origins]
      properties:
        origins:
          description: Each `https://HOST[:PORT]`.
          type: array
          maxItems: 64
          items:
            type: string
            minLength: 1
            maxLength: 256
        signIn:
          type: object
          additionalProperties: true
          required: [issuer, clientId, grants]
          properties:
            issuer:
              type: string
              minLength: 1
              maxLength: 256
            clientId:
              type: string
              minLength: 1
              maxLength: 256
            audience:
              description: >-
                An audience of bearer tokens that is accepted beside the client id. `client_id=A,B` is for tokens
                without `aud`.
              type: string
              minLength: 1
              maxLength: 256
            scope:
              description: By default `openid email`.
              type: string
              minLength: 1
              maxLength: 256
            nameClaim:
              description: By default `email`.
              type: string
              minLength: 1
              maxLength: 256
            groupsClaim:
              description: By default `groups`.
              type: string
              minLength: 1
              maxLength: 256
            grants:
              description: Each grant has either a role, or a tenant and permissions.
              type: array
              maxItems: 4096
              items:
                type: object
                additionalProperties: true
                required: [group]
                properties:
                  group:
                    type: string
                    minLength: 1
                    maxLength: 256
                  role:
                    $ref: "#/components/schemas/OperatorRole"
                  tenant:
                    $ref: "#/components/schemas/Name"
                  permissions:
                    type: [array, "null"]
                    maxItems: 64
                    items:
                      type: string
                      minLength: 1
                      maxLength: 256
            revoked:
              type: [array, "null"]
              maxItems: 1000
              items:
                $ref: "#/components/schemas/RevokedClaim"
    Logins:
      type: object
      additionalProperties: true
      properties:
        jwt:
          type: object
          additionalProperties: true
          required: [issuer, audience]
          properties:
            issuer:
              type: string
              minLength: 1
              maxLength: 256
            audience:
              description: What `aud` must contain. `client_id=A,B` accepts tokens of these clients that have no `aud`.
              type: string
              minLength: 1
              maxLength: 256
            jwksUrl:
              description: Without this field and `jwks`, OpenID Connect discovery finds the issuer's public keys.
              type: string
              minLength: 1
              maxLength: 512
            jwks:
              description: The public keys themselves, as JSON text.
              type: string
              minLength: 1
              maxLength: 16384
        ca:
          description: PEM with the authorities of client certificates.
          type: string
          minLength: 1
          maxLength: 16384
        rules:
          description: The first matching rule gives the permissions.
          type: [array, "null"]
          maxItems: 32
          items:
            type: object
            additionalProperties: true
            required: [name, by, claim, value, permissions]
            properties:
              name:
                type: string
                pattern: "^[a-z0-9][a-z0-9._-]{0,47}$"
              by:
                type: string
                x-extensible-enum: [jwt, certificate]
              claim:
                type: string
                minLength: 1
                maxLength: 256
              value:
                description: The value of the claim. `*` matches any characters.
                type: string
                minLength: 1
                maxLength: 128
              permissions:
                type: array
                maxItems: 64
                items:
                  type: string
                  minLength: 1
                  maxLength: 256
        revoked:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/RevokedClaim"
    ShardRolePost:
      type: object
      additionalProperties: false
      required: [shard, role]
      properties:
        shard:
          type: integer
          format: int32
          minimum: 0
          maximum: 63
        role:
          description: >-
            `general` accepts any new group, `keep` accepts groups with streams, and `spare` accepts no group.
          type: string
          enum: [general, keep, spare]
    PlacementRole:
      type: string
      x-extensible-enum: [general, dedicated]
    PlacementPut:
      type: object
      additionalProperties: false
      required: [role]
      properties:
        role:
          $ref: "#/components/schemas/PlacementRole"
        nodes:
          description: >-
            One node for each replica of the dedicated shard, starting with its leader. Omit the field to allow any
            nodes.
          type: [array, "null"]
          maxItems: 64
          items:
            type: string
            maxLength: 255
        pinned:
          description: >-
            False means that `nodes` only repeats where the shard is, and that its replicas may move. A request with
            this field that repeats the current placement moves no group.
          type: boolean
        tenant:
          readOnly: true
          type: string
        status:
          readOnly: true
          type: string
        shard:
          readOnly: true
          type: integer
          format: int64
        next:
          readOnly: true
          type: string
        stalled:
          readOnly: true
          type: boolean
    Placement:
      type: object
      additionalProperties: true
      required: [tenant, role, status]
      properties:
        tenant:
          type: string
        role:
          $ref: "#/components/schemas/PlacementRole"
        status:
          $ref: "#/components/schemas/ReadyStatus"
        shard:
          description: The dedicated shard.
          type: integer
          format: int64
        nodes:
          type: array
          items:
            type: string
        pinned:
          description: Whether the operator named the nodes.
          type: boolean
        next:
          description: The step of the placement that remains to be done.
          type: string
        stalled:
          description: Whether moves failed repeatedly. `next` gives the reason.
          type: boolean
    PlacementChanged:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/Placement"
        - $ref: "#/components/schemas/Changes"
    NewShard:
      type: object
      additionalProperties: false
      required: [shard]
      properties:
        shard:
          type: integer
          format: int32
          minimum: 0
          maximum: 63
          description: The next free shard number. With the number of an existing shard, the request changes nothing.
    NewNode:
      type: object
      additionalProperties: false
      required: [id, host, raftPort]
      properties:
        id:
          $ref: "#/components/schemas/Name"
        host:
          type: string
          minLength: 1
          maxLength: 253
          pattern: "^([^=:\\s]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*)$"
          description: The host at which the other nodes reach the new node (its cluster.host).
        raftPort:
          type: integer
          format: int32
          minimum: 1
          maximum: 65535
          description: The new node's cluster.raftPort.
    GroupMove:
      type: object
      additionalProperties: false
      required: [shard]
      properties:
        shard:
          type: integer
          format: int32
          minimum: 0
          maximum: 65535
          description: Number of the shard that the group goes to.
    Owner:
      type: string
      maxLength: 200
      description: >-
        The team that is responsible for the tenant, in one line. A request without this field keeps the value, even
        with `exact=true`. An empty text removes the value. Responses have the field only if it is set. Needs format
        version 5.
    Contact:
      type: string
      maxLength: 200
      description: How to reach the owner, such as an address or a channel. The rules of `owner` apply.
    Compression:
      description: >-
        `zstd` stores new messages compressed, and `none` does not. A tenant's value overrides the value of its plan,
        and null removes the value. A request without this field keeps the value, even with `exact=true` or
        `replace=true`. Needs format version 6.
      type: string
      x-extensible-enum: [zstd, none]
      x-accepts-null: true
    CompressionView:
      description: Missing unless the tenant or the plan sets it.
      type: string
      x-extensible-enum: [zstd, none]
    TenantPut:
      type: object
      additionalProperties: false
      properties:
        displayName:
          type: string
          maxLength: 200
        owner:
          $ref: "#/components/schemas/Owner"
        contact:
          $ref: "#/components/schemas/Contact"
        plan:
          $ref: "#/components/schemas/Name"
        limits:
          $ref: "#/components/schemas/Limits"
        compression:
          $ref: "#/components/schemas/Compression"
        limitRules:
          type: [array, "null"]
          maxItems: 1100
          description: >-
            Replaces the permanent rules, so an empty list removes them. Temporary rules stay, and expired rules in the
            request are ignored.
          items:
            $ref: "#/components/schemas/LimitRule"
        weight:
          type: integer
          format: int32
          minimum: 1
          maximum: 100
          description: The tenant's weight in the fair queuing of writes to the log.
        groups:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/Group"
        keys:
          type: [array, "null"]
          maxItems: 20000
          items:
            $ref: "#/components/schemas/KeySpec"
        tenant:
          readOnly: true
          type: string
        account:
          readOnly: true
          type: string
        suspended:
          readOnly: true
          type: boolean
        protected:
          readOnly: true
          type: boolean
        created:
          readOnly: true
          type: string
          format: date-time
        changed:
          readOnly: true
          type: string
          format: date-time
        groupCount:
          readOnly: true
          type: integer
          format: int64
        queueCount:
          readOnly: true
          type: integer
          format: int64
        published:
          readOnly: true
          type: number
          format: double
        waiting:
          readOnly: true
          type: number
          format: double
        effectiveLimits:
          readOnly: true
          type: object
        effectiveCompression:
          readOnly: true
          type: string
        endpoints:
          readOnly: true
          type: object
        logins:
          readOnly: true
          type: object
        placement:
          readOnly: true
          type: object
        assume:
          $ref: "#/components/schemas/Assumption"
    Definition:
      type: object
      additionalProperties: true
      properties:
        displayName:
          type: string
        owner:
          $ref: "#/components/schemas/Owner"
        contact:
          $ref: "#/components/schemas/Contact"
        plan:
          $ref: "#/components/schemas/Name"
        limits:
          $ref: "#/components/schemas/DefinedLimits"
        compression:
          $ref: "#/components/schemas/CompressionView"
        limitRules:
          type: array
          items:
            $ref: "#/components/schemas/LimitRule"
        weight:
          type: integer
          format: int32
          maximum: 100
        groups:
          type: array
          items:
            $ref: "#/components/schemas/Group"
        keys:
          type: array
          items:
            $ref: "#/components/schemas/KeySpec"
        protected:
          description: Only with `full`, like `logins` and `placement`.
          type: boolean
        logins:
          $ref: "#/components/schemas/Logins"
        placement:
          type: object
          additionalProperties: true
          required: [role]
          properties:
            role:
              $ref: "#/components/schemas/PlacementRole"
            nodes:
              type: array
              items:
                type: string
    DefinedLimits:
      type: object
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/Limits"
    TenantPatch:
      type: object
      additionalProperties: false
      properties:
        displayName:
          type: string
          maxLength: 200
        owner:
          $ref: "#/components/schemas/Owner"
        contact:
          $ref: "#/components/schemas/Contact"
        plan:
          $ref: "#/components/schemas/Name"
        limits:
          $ref: "#/components/schemas/Limits"
        compression:
          $ref: "#/components/schemas/Compression"
        weight:
          type: integer
          format: int32
          minimum: 1
          maximum: 100
    LimitRulesPatch:
      type: object
      additionalProperties: false
      required: [limitRules]
      properties:
        limitRules:
          type: array
          minItems: 1
          maxItems: 1100
          items:
            $ref: "#/components/schemas/LimitRule"
    LimitRule:
      type: object
      additionalProperties: true
      description: A rule is identified by its scope, its limit, `observe`, and whether it has `until`.
      required: [scope, limit, value]
      properties:
        scope:
          type: string
          description: "`tenant`, `group:GROUP`, `queue:GROUP/QUEUE` or `key:KEY`."
          maxLength: 160
          pattern: "^(tenant|(group|key):[a-z0-9._-]+|queue:[a-z0-9._-]+/[A-Za-z0-9._-]+)$"
        limit:
          description: Groups, queues and API keys can have only the first four limits.
          type: string
          x-extensible-enum: [publish.messagesPerSecond, publish.bytesPerSecond, deliver.messagesPerSecond,
            deliver.bytesPerSecond, operations.perSecond, connections, queues, groups, storageBytes, messageBytes,
            unackedMessages]
        value:
          $ref: "#/components/schemas/LimitValue"
        observe:
          type: boolean
          description: Only report what the rule would do. An enforced limit stays in effect.
        until:
          type: string
          maxLength: 100
          description: A time such as `2030-01-31T18:00:00Z`. Until then, this rule overrides the permanent rule.
        byTenant:
          type: boolean
          description: The tenant may change the rule. Always true for a rule that the tenant sets.
        dormant:
          type: boolean
          description: >-
            True if the group, queue or API key of this operator's rule does not exist. The rule applies again when an
            item of that name is created. In a request, the field permits such a rule.
    PlanPut:
      type: object
      additionalProperties: false
      required: [limits]
      properties:
        limits:
          $ref: "#/components/schemas/Limits"
        compression:
          $ref: "#/components/schemas/Compression"
        plan:
          readOnly: true
          type: string
    Limits:
      type: object
      additionalProperties: false
      description: >-
        A tenant's limits override the limits of its plan, and null restores the plan's value. Limits that the request
        does not name stay, unless a PUT has `replace=true`.
      properties:
        publish.messagesPerSecond:
          $ref: "#/components/schemas/Rate"
        publish.bytesPerSecond:
          $ref: "#/components/schemas/Rate"
        deliver.messagesPerSecond:
          $ref: "#/components/schemas/Rate"
        deliver.bytesPerSecond:
          $ref: "#/components/schemas/Rate"
        operations.perSecond:
          description: >-
            Limits the requests that cause work and have no rate limit of their own. Opening a producer and subscribing
            each count as two operations, which includes the closing. A change of prefetch and a rejected publish each
            count as one.
          $ref: "#/components/schemas/Rate"
        connections:
          $ref: "#/components/schemas/Quota"
        queues:
          $ref: "#/components/schemas/Quota"
        groups:
          $ref: "#/components/schemas/Quota"
        storageBytes:
          $ref: "#/components/schemas/Quota"
        messageBytes:
          $ref: "#/components/schemas/Quota"
        unackedMessages:
          $ref: "#/components/schemas/Quota"
        overRate:
          description: >-
            What happens to a publish that exceeds a rate limit; `pace` throttles it. From format version 5 on, null
            selects the plan's value.
          type: string
          x-extensible-enum: [pace, reject]
          x-accepts-null: true
    Rate:
      description: >-
        A number (with a burst of one second's worth), a rate with a burst, `unlimited`, or null for the plan's value.
      oneOf:
        - type: integer
          format: int64
          minimum: 1
          maximum: 1000000000
        - $ref: "#/components/schemas/RateWithBurst"
        - $ref: "#/components/schemas/Unlimited"
      x-accepts-null: true
    RateWithBurst:
      type: object
      additionalProperties: true
      required: [rate]
      properties:
        rate:
          type: integer
          format: int64
          minimum: 1
          maximum: 1000000000
        burst:
          type: integer
          format: int64
          minimum: 1
          maximum: 10000000000
    Unlimited:
      type: string
      enum: [unlimited]
    Quota:
      description: A number, `unlimited`, or null for the plan's value.
      oneOf:
        - type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000000
        - $ref: "#/components/schemas/Unlimited"
      x-accepts-null: true
    LimitValue:
      description: A number, or rate and burst, or `unlimited`, or null to remove the rule.
      oneOf:
        - type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000000
        - $ref: "#/components/schemas/RateWithBurst"
        - $ref: "#/components/schemas/Unlimited"
      x-accepts-null: true
    Group:
      type: object
      additionalProperties: true
      required: [name]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        form:
          $ref: "#/components/schemas/FormOfGroup"
        storage:
          $ref: "#/components/schemas/Storage"
        queues:
          type: [array, "null"]
          maxItems: 10000
          items:
            $ref: "#/components/schemas/Queue"
        shard:
          readOnly: true
          type: integer
          format: int64
        status:
          readOnly: true
          type: string
    FormOfGroup:
      description: The queue type of new queues. `transient` is short for the type `topic` with the storage `memory`.
      type: string
      x-extensible-enum: [work, topic, stream, state, transient]
    Storage:
      description: >-
        Where a group stores its messages. The default for a new group is `disk`. An in-memory group loses its messages
        when the leader of its shard changes. The storage can change while the group is in use.
      type: string
      x-extensible-enum: [disk, memory]
    GroupPut:
      type: object
      additionalProperties: false
      properties:
        form:
          $ref: "#/components/schemas/FormOfGroup"
        storage:
          $ref: "#/components/schemas/Storage"
        queues:
          type: [array, "null"]
          maxItems: 10000
          items:
            $ref: "#/components/schemas/Queue"
        name:
          readOnly: true
          type: string
        shard:
          readOnly: true
          type: integer
          format: int64
        status:
          readOnly: true
          type: string
    Form:
      description: >-
        The queue type. `work`: consumers compete for the messages. `topic`: each subscription gets every message that
        matches its filter. `stream`: like a topic, but messages have offsets and stay until their retention is over.
        `state`: keeps the newest message of each message key. A group's `form` is the type of its new queues, except
        for dead-letter queues. The type can change for both queues and groups.
      type: string
      x-extensible-enum: [work, topic, stream, state]
    ConsumerMode:
      description: >-
        Which consumers receive the messages of a queue, or of each subscription of a topic. `shared`: all consumers,
        round robin. `exclusive`: one consumer, and others are rejected. `single`: one consumer, and another takes over
        when that consumer leaves.
      type: string
      x-extensible-enum: [shared, exclusive, single]
    Queue:
      type: object
      additionalProperties: true
      required: [name]
      allOf:
        - $ref: "#/components/schemas/QueueOptions"
        - $ref: "#/components/schemas/QueueOptionLimits"
        - type: object
          properties:
            name:
              $ref: "#/components/schemas/QueueName"
            labels:
              $ref: "#/components/schemas/Labels"
            inForce:
              readOnly: true
              $ref: "#/components/schemas/InForce"
            status:
              readOnly: true
              type: string
            mergesInto:
              readOnly: true
              type: string
    QueueOptions:
      description: The options of a queue, in requests and in responses.
      type: object
      properties:
        form:
          $ref: "#/components/schemas/Form"
        maxMessages:
          type: integer
          format: int64
          description: The maximum number of messages; 0 for no limit. In a topic, the limit applies to each filter.
        maxBytes:
          type: integer
          format: int64
          description: >-
            The maximum total size of the messages in bytes; 0 for no limit. In a topic, the limit applies to each
            filter.
        overflow:
          type: string
          x-extensible-enum: [reject, drop-oldest, dead-letter]
          description: >-
            What happens when a publish exceeds a length limit. Either the publish is rejected, or the oldest waiting
            messages are dropped or moved to the dead-letter queue. A dead letter that exceeds a limit of its
            dead-letter queue displaces other messages only under drop-oldest. Otherwise it stays where it was. A topic
            supports reject and drop-oldest, which is its default.
        maxDeliveries:
          type: integer
          format: int64
          description: >-
            The number of failures after which a message is dead-lettered, 20 by default. Without a dead-letter queue,
            the message stays, and waits longer after each failure.
        deadLetterQueue:
          type: string
          description: A queue of the same group, or empty for none.
        ttlMs:
          type: integer
          format: int64
          description: >-
            The time to live (TTL) of messages that have none of their own; 0 for no limit. The default for a new topic
            is 7 days. A stream needs `keepUnacked` for it, and then its durable subscriptions skip older messages.
        orderByKey:
          type: boolean
        consumerMode:
          $ref: "#/components/schemas/ConsumerMode"
        redeliveryDelayMs:
          type: integer
          format: int64
          description: >-
            The wait after a message's first failure, unless the nack names a delay. The wait doubles with each failure,
            up to maxRedeliveryDelayMs.
        maxRedeliveryDelayMs:
          type: integer
          format: int64
        delayMs:
          type: integer
          format: int64
          description: Wait before the first delivery of messages that name no delay; 0 for none.
        subscriptions:
          type: [object, "null"]
          additionalProperties:
            type: string
          description: >-
            The declared subscriptions of a topic, which exist even without a consumer. Each value is a filter for
            message keys, such as `orders.*.created` or `orders.#`. The filter `#` matches every message. A subscription
            that is removed from this map stays until it is deleted.
        selectors:
          $ref: "#/components/schemas/Selectors"
        modes:
          $ref: "#/components/schemas/Modes"
        dedupeHeader:
          type: string
          description: >-
            The name of the header for deduplication, or empty for none. If an earlier message within dedupeWindowMs had
            the same value, the new message is confirmed but not stored.
        dedupeWindowMs:
          type: integer
          format: int64
          description: How long after a message its duplicates are detected; five minutes by default.
        dedupeScope:
          $ref: "#/components/schemas/DedupeScope"
        fairBy:
          type: string
          description: >-
            Turns on fair queuing by message key (`key`) or by a header (`header:NAME`), so that no customer waits
            behind another customer's backlog. If it is empty, messages are delivered in the order of publishing. It
            cannot be combined with orderByKey or priority.
        priority:
          $ref: "#/components/schemas/Priority"
        priorityFor:
          type: string
          description: >-
            Whether the priority counts for `all` messages, or only for `keyless` messages. With `keyless`, messages
            with a message key have priority 4.
        partitions:
          type: integer
          format: int64
          description: >-
            The number of partitions of the queue, which never decreases. Length limits apply to each partition.
        maxPriority:
          type: integer
          format: int64
          description: >-
            Higher priorities count as this priority, which is 9 by default. Only AMQP clients send priorities above 9.
        priorityRule:
          type: string
          description: >-
            With `age`, waiting messages gain priority. With `strict`, they do not. With `share`, priorities above 4
            form one level, which gets two of every three deliveries.
        priorityAgeMs:
          type: integer
          format: int64
          description: >-
            A message is delivered before a message of the next higher priority that was published at least this much
            later, so no message starves. The default is ten seconds.
        ackTimeoutMs:
          type: integer
          format: int64
          description: >-
            The time in which a consumer must settle its oldest unacked message; 0 for no limit. After that time, the
            message is requeued, which counts as a failure.
        paused:
          $ref: "#/components/schemas/Paused"
        maxAgeMs:
          type: integer
          format: int64
          description: The retention time of a stream's messages; 0 for no limit.
        keepUnacked:
          type: boolean
          description: >-
            Whether the retention of a stream spares the messages that a durable subscription has not acked, or that a
            consumer group has not committed. It excludes `compact`, and needs format version 6.
        evictAcked:
          type: boolean
          description: >-
            Whether a stream with `keepUnacked` removes acked messages early when its tenant nears the storage quota.
            A request that sets `maxAgeMs`, `maxBytes` or `maxMessages` without this option turns it off. It needs
            format version 7.
        compact:
          $ref: "#/components/schemas/Compact"
        tombstoneMs:
          type: integer
          format: int64
          description: How long a tombstone stays after compaction has removed the older messages of its message key.
        compactionLagMs:
          type: integer
          format: int64
          description: The minimum age of a message before it is compacted.
        defaultSubscription:
          $ref: "#/components/schemas/DefaultSubscription"
        alias:
          type: string
          description: The name that clients of another protocol use. The name of the queue must be derived from it.
        stickyKeys:
          $ref: "#/components/schemas/StickyKeys"
        balanceKeys:
          type: boolean
          description: With `stickyKeys`, a new consumer gets an equal share of the other consumers' message keys.
        outcomeRule:
          type: string
          description: >-
            With `jms`, a message that an AMQP 1.0 receiver gives up stays in the queue, and repeated releases count as
            failures.
        orderBy:
          type: string
          description: >-
            With `header:NAME`, that header replaces the message key in `orderByKey`. The option cannot change.
        poison:
          type: string
          description: >-
            With `dead-letter`, messages that fail too often go to `amq.dead-letters` if the queue has no dead-letter
            queue or exchange.
        suspectRule:
          type: string
          description: >-
            How long a suspect message, which may have crashed a consumer, is delivered alone to its next consumer.
        fifoRule:
          type: string
          description: >-
            With `sqs` and `orderByKey`, SQS clients get batches by message group, as from an Amazon FIFO queue.
        ttlRule:
          type: string
          description: Whether a message's `own` time to live applies, or the `least` of that time and `ttlMs`.
        bounds:
          type: string
          description: Whether `all` messages of a work queue count towards its length limits, or only `ready` messages.
        maxBytesOf:
          type: string
          description: >-
            With bounds `ready`, whether maxBytes counts `bodies` or whole `messages`. `auto` means `bodies`, but
            `messages` for a queue that was created before format version 4.
        refusal:
          type: string
          description: >-
            What a full queue rejects when an exchange routes a message to it: only its own `copy`, or the `message` for
            all queues. With `dead-letter`, the rejected copy goes to the deadLetterExchange. `auto` means `copy`, but
            `message` for a queue that was created before format version 4.
        deadLetterExchange:
          type: string
          description: >-
            The exchange that receives the failed, discarded, expired and overflowing messages of a work queue. Empty
            for none.
        deadLetterKey:
          type: string
          description: >-
            The routing key of the messages that go to the deadLetterExchange. If it is empty, they keep their routing
            key.
        absentSessions:
          type: string
          description: >-
            Which messages are kept for disconnected MQTT clients. `bound` keeps no QoS 0 messages, and a limited
            backlog of other messages. `keep` or an empty value keeps every message. A new topic with `keySyntax` `mqtt`
            gets `bound`.
        keySyntax:
          type: string
          description: >-
            The syntax of a topic's message keys and filters: `a.*.#` or `a/+/#`. With `mqtt`, the topic has retained
            messages. The option cannot change.
    QueueOptionLimits:
      description: >-
        The values that a request may set. Responses have no such limits, because other protocols create queues too.
      type: object
      properties:
        maxMessages: {type: integer, format: int64, minimum: 0, maximum: 1000000000000}
        maxBytes: {type: integer, format: int64, minimum: 0, maximum: 1000000000000000}
        maxDeliveries: {type: integer, format: int64, minimum: 1, maximum: 1000000}
        deadLetterQueue: {type: string, pattern: "^([A-Za-z0-9_-][A-Za-z0-9._-]{0,79})?$"}
        ttlMs: {type: integer, format: int64, minimum: 0, maximum: 31536000000000}
        redeliveryDelayMs: {type: integer, format: int64, minimum: 0, maximum: 86400000}
        maxRedeliveryDelayMs: {type: integer, format: int64, minimum: 0, maximum: 86400000}
        delayMs: {$ref: "#/components/schemas/DelayMs"}
        subscriptions:
          type: [object, "null"]
          maxProperties: 100
          additionalProperties: {type: string, minLength: 1, maxLength: 255}
        dedupeHeader: {$ref: "#/components/schemas/DedupeHeader"}
        dedupeWindowMs: {$ref: "#/components/schemas/DedupeWindowMs"}
        fairBy: {$ref: "#/components/schemas/FairBy"}
        priorityFor: {$ref: "#/components/schemas/PriorityFor"}
        partitions: {$ref: "#/components/schemas/PartitionCount"}
        maxPriority: {$ref: "#/components/schemas/MaxPriority"}
        priorityRule: {$ref: "#/components/schemas/PriorityRule"}
        priorityAgeMs: {$ref: "#/components/schemas/PriorityAgeMs"}
        ackTimeoutMs: {$ref: "#/components/schemas/AckTimeoutMs"}
        maxAgeMs: {$ref: "#/components/schemas/MaxAgeMs"}
        tombstoneMs: {$ref: "#/components/schemas/TombstoneMs"}
        compactionLagMs: {$ref: "#/components/schemas/CompactionLagMs"}
        alias: {$ref: "#/components/schemas/Alias"}
        outcomeRule: {$ref: "#/components/schemas/OutcomeRule"}
        orderBy: {$ref: "#/components/schemas/OrderBy"}
        poison: {$ref: "#/components/schemas/Poison"}
        suspectRule: {$ref: "#/components/schemas/SuspectRule"}
        fifoRule: {$ref: "#/components/schemas/FifoRule"}
        ttlRule: {$ref: "#/components/schemas/TtlRule"}
        bounds: {$ref: "#/components/schemas/Bounds"}
        maxBytesOf: {$ref: "#/components/schemas/MaxBytesOf"}
        refusal: {$ref: "#/components/schemas/CopyRefusal"}
        deadLetterExchange: {$ref: "#/components/schemas/DeadLetterExchange"}
        deadLetterKey: {$ref: "#/components/schemas/DeadLetterKey"}
        absentSessions: {$ref: "#/components/schemas/AbsentSessions"}
        keySyntax: {$ref: "#/components/schemas/KeySyntax"}
    InForce:
      description: >-
        The effective values of the options whose defaults depend on when the queue was created, including the effect of
        its policy. They are shown for a single defined queue, from format version 5 on. A request may contain this
        field, which is ignored.
      type: object
      additionalProperties: true
      properties:
        refusal:
          type: string
        maxBytesOf:
          type: string
        suspectRule:
          type: string
    Alias:
      type: string
      maxLength: 255
    AbsentSessions:
      type: string
      x-extensible-enum: ["", keep, bound]
    KeySyntax:
      type: string
      x-extensible-enum: [dots, mqtt]
    Exchange:
      type: object
      additionalProperties: true
      required: [name, type]
      properties:
        name:
          type: string
          maxLength: 255
        type:
          type: string
          x-extensible-enum: [direct, fanout, topic, headers, x-consistent-hash, x-delayed-message]
        durable:
          description: Only compared with later declarations; true if not given.
          type: boolean
        autoDelete:
          type: boolean
        internal:
          type: boolean
        alternate:
          type: string
          maxLength: 255
        arguments:
          description: "`x-delayed-type`, `hash-header` or `hash-property`, for the types that begin with `x-`."
          type: [object, "null"]
          additionalProperties:
            type: string
        delayed:
          description: The number of messages that wait in a delayed exchange. Ignored in a request.
          type: integer
          format: int64
    ExchangeDeletion:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name:
          type: string
          maxLength: 255
        ifUnused:
          type: boolean
    RouteProbe:
      type: object
      additionalProperties: false
      required: [exchange]
      properties:
        exchange:
          type: string
          description: Empty for the default exchange.
          maxLength: 255
        key:
          type: string
          description: The routing key.
          maxLength: 255
        headers:
          type: [object, "null"]
          additionalProperties:
            type: string
    Route:
      type: object
      additionalProperties: true
      required: [queues, delayedBy]
      properties:
        queues:
          type: array
          description: By the names that clients gave them.
          items:
            type: string
        delayedBy:
          type: array
          description: The delayed exchanges in which the message would wait until it is due.
          items:
            type: string
        refusal:
          type: string
          description: Why the message would be rejected; missing if it would not.
    Binding:
      type: object
      additionalProperties: true
      required: [source, destination]
      properties:
        source:
          type: string
          maxLength: 255
        destination:
          type: string
          maxLength: 255
        toExchange:
          description: Whether the destination is an exchange instead of a queue.
          type: boolean
        key:
          type: string
          maxLength: 255
        arguments:
          type: [object, "null"]
          additionalProperties:
            type: string
        assume:
          $ref: "#/components/schemas/Assumption"
    ExchangePage:
      type: object
      additionalProperties: true
      properties:
        exchanges:
          type: array
          items:
            $ref: "#/components/schemas/Exchange"
        next:
          type: [integer, "null"]
          format: int64
        rates:
          description: >-
            Messages a second over the last 5 to 10 s, for the exchanges of this page and those named `amq.*`. An
            exchange without messages is left out.
          type: array
          items:
            type: object
            additionalProperties: true
            required: [exchange, inPerSecond, routedPerSecond, unroutablePerSecond]
            properties:
              exchange: {type: string}
              inPerSecond:
                type: number
                format: double
                description: From clients, from other exchanges, and dead letters
              routedPerSecond: {type: number, format: double, description: Messages that matched one of its bindings}
              unroutablePerSecond:
                type: number
                format: double
                description: Messages that matched no binding, even if an alternate exchange took them
    QueueHistory:
      type: object
      additionalProperties: true
      required: [queue, stepMs, fields, points]
      properties:
        queue: {type: string}
        stepMs: {type: integer, format: int64}
        fields:
          description: >-
            The names of the values in a point. `timeMs` is the end of the point's step, in milliseconds since 1970.
            `waiting`, `unacked` and `oldestAgeMs` are the values at that moment. `inPerSecond` and `outPerSecond` are
            means over the step. `oldestAgeMs` is the queue's `oldestWaitingMs`.
          type: array
          items:
            type: string
        points:
          description: >-
            The points, oldest first. The last step is unfinished. There are fewer than 61 points if the earlier history
            is unknown.
          type: array
          items:
            type: array
            items:
              type: number
              format: double
    BindingPage:
      type: object
      additionalProperties: true
      properties:
        bindings:
          type: array
          items:
            $ref: "#/components/schemas/Binding"
        next:
          type: [integer, "null"]
          format: int64
    Policy:
      type: object
      additionalProperties: true
      required: [name, pattern, definition]
      properties:
        name:
          type: string
          maxLength: 255
        pattern:
          description: A regular expression that is searched for in the names of queues and exchanges.
          type: string
          maxLength: 1024
        applyTo:
          description: "`all` if not given."
          type: string
          x-extensible-enum: [all, queues, exchanges, classic_queues, quorum_queues, streams]
        priority:
          description: Only the matching policy with the highest priority applies. The default is 0.
          type: integer
          format: int32
          minimum: -2147483648
          maximum: 2147483647
        definition:
          description: >-
            The options under RabbitMQ's names, such as `message-ttl`, `max-length` and `dead-letter-exchange`.
          type: object
          additionalProperties:
            $ref: "#/components/schemas/PolicyValue"
        assume:
          $ref: "#/components/schemas/Assumption"
    PolicyValue:
      anyOf:
        - type: integer
          format: int64
        - type: string
    PolicyDeletion:
      type: object
      additionalProperties: false
      required: [name]
      properties:
        name:
          type: string
          maxLength: 255
        assume:
          $ref: "#/components/schemas/Assumption"
    Assumption:
      description: >-
        Only in the request of a dry run: earlier changes of the same run. The dry run treats them as made when it
        judges what is in use.
      type: object
      additionalProperties: true
      properties:
        plan:
          $ref: "#/components/schemas/AssumedPlan"
        group:
          $ref: "#/components/schemas/AssumedGroup"
        unshared:
          description: >-
            For the dry run of a tenant: its removed offers as `group/queue/reader`, and its removed links as
            `owner:group/queue`. The type and the storage of their queues can then change.
          type: [array, "null"]
          maxItems: 200
          items:
            type: string
            maxLength: 500
    AssumedPlan:
      description: All limits of the tenant's plan.
      type: object
      additionalProperties: true
      required: [limits]
      properties:
        limits:
          $ref: "#/components/schemas/DefinedLimits"
    AssumedGroup:
      description: Earlier changes of one queue group. Its `queues` are complete definitions, as with `exact=true`.
      type: object
      additionalProperties: true
      required: [name]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        form:
          $ref: "#/components/schemas/FormOfGroup"
        queues:
          type: [array, "null"]
          maxItems: 10000
          items:
            $ref: "#/components/schemas/Queue"
        exchanges:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/Exchange"
        bindings:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/AssumedBinding"
        deletedBindings:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/AssumedBinding"
        policies:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/AssumedPolicy"
        deletedPolicies:
          type: [array, "null"]
          maxItems: 1000
          items:
            $ref: "#/components/schemas/AssumedPolicyDeletion"
    AssumedBinding:
      description: Like `Binding`, without `assume`.
      type: object
      additionalProperties: true
      required: [source, destination]
      properties:
        source:
          type: string
          maxLength: 255
        destination:
          type: string
          maxLength: 255
        toExchange:
          type: boolean
        key:
          type: string
          maxLength: 255
        arguments:
          type: [object, "null"]
          additionalProperties:
            type: string
    AssumedPolicy:
      description: Like `Policy`, without `assume`.
      type: object
      additionalProperties: true
      required: [name, pattern, definition]
      properties:
        name:
          type: string
          maxLength: 255
        pattern:
          type: string
          maxLength: 1024
        applyTo:
          type: string
          x-extensible-enum: [all, queues, exchanges, classic_queues, quorum_queues, streams]
        priority:
          type: integer
          format: int32
          minimum: -2147483648
          maximum: 2147483647
        definition:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/PolicyValue"
    AssumedPolicyDeletion:
      description: Like `PolicyDeletion`, without `assume`.
      type: object
      additionalProperties: true
      required: [name]
      properties:
        name:
          type: string
          maxLength: 255
    PolicyPage:
      type: object
      additionalProperties: true
      properties:
        policies:
          type: array
          items:
            $ref: "#/components/schemas/Policy"
        next:
          type: [integer, "null"]
          format: int64
    RoutingChanged:
      type: object
      additionalProperties: true
      required: [group, done]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        group:
          type: string
        done:
          type: string
        warnings:
          $ref: "#/components/schemas/Warnings"
    Poison:
      type: string
      x-extensible-enum: [stay, dead-letter]
    SuspectRule:
      type: string
      x-extensible-enum: ["", timed, settled]
    FifoRule:
      type: string
      x-extensible-enum: [strict, sqs]
    TtlRule:
      type: string
      x-extensible-enum: [own, least]
    Bounds:
      type: string
      x-extensible-enum: [all, ready]
    MaxBytesOf:
      type: string
      x-extensible-enum: [auto, bodies, messages]
    CopyRefusal:
      type: string
      x-extensible-enum: [auto, copy, message, dead-letter]
    DeadLetterExchange:
      type: string
      maxLength: 255
    DeadLetterKey:
      type: string
      maxLength: 255
    AckTimeoutMs:
      type: integer
      format: int64
      minimum: 0
      maximum: 86400000
    StickyKeys:
      type: boolean
      description: >-
        With `orderByKey`, a message key stays with its consumer while that consumer is connected, like a JMS message
        group.
    OutcomeRule:
      type: string
      x-extensible-enum: [plain, jms]
    OrderBy:
      type: string
      maxLength: 255
    MaxAgeMs:
      type: integer
      format: int64
      minimum: 0
    Compact:
      description: Whether a stream removes each message that a later message with the same message key has replaced.
      type: boolean
    TombstoneMs:
      type: integer
      format: int64
      minimum: 0
    CompactionLagMs:
      type: integer
      format: int64
      minimum: 0
    DefaultSubscription:
      description: >-
        The durable subscription that consumers join if they name none. If it is empty, each such consumer gets its own
        subscription. When a queue becomes a work queue, this subscription stays.
      type: string
    Paused:
      description: Whether deliveries are paused. A paused queue still accepts messages.
      type: boolean
    DelayMs:
      type: integer
      format: int64
      minimum: 0
      maximum: 315360000000
    Labels:
      description: >-
        Named texts that are stored for you and for other protocols. Labels that a request does not name stay, and null
        removes a label. A queue has at most 100 labels with 32,768 characters, and a tenant at most 1,000,000
        characters.
      type: [object, "null"]
      maxProperties: 100
      additionalProperties:
        type: ["string", "null"]
    DedupeHeader:
      type: string
      maxLength: 256
    DedupeWindowMs:
      type: integer
      format: int64
      minimum: 1
      maximum: 604800000
    Selectors:
      description: >-
        In a topic or stream, the selectors of the declared subscriptions, by subscription name. An example is `region =
        'eu' AND total > 100`. A changed selector keeps the subscription's position.
      type: [object, "null"]
      maxProperties: 100
      additionalProperties:
        type: string
        minLength: 1
        maxLength: 4096
    Modes:
      description: >-
        In a topic or stream, the modes of the declared subscriptions, by subscription name: `shared`, `single` or
        `keyed`. A change closes the subscription's consumers, which can subscribe again. Needs format version 6.
      type: [object, "null"]
      maxProperties: 100
      additionalProperties:
        type: string
        minLength: 1
        maxLength: 16
    DedupeScope:
      description: Whether duplicates are detected in the whole queue, or only among messages with the same message key.
      type: string
      x-extensible-enum: [queue, key]
    FairBy:
      type: string
      maxLength: 256
    Priority:
      description: >-
        Whether messages with a higher priority (0 to 9, and 4 by default) are delivered first. Together with
        orderByKey, this option needs priorityFor `keyless`.
      type: boolean
    PriorityFor:
      type: string
      x-extensible-enum: [all, keyless]
    PartitionCount:
      type: integer
      format: int64
      minimum: 1
      maximum: 256
      description: The number of partitions of the queue, which never decreases. Length limits apply to each partition.
    MaxPriority:
      type: integer
      format: int64
      minimum: 1
      maximum: 255
    PriorityRule:
      type: string
      x-extensible-enum: [age, strict, share]
    PriorityAgeMs:
      type: integer
      format: int64
      minimum: 1
      maximum: 315360000000
    QueuePut:
      type: object
      allOf:
        - $ref: "#/components/schemas/QueueOptions"
        - $ref: "#/components/schemas/QueueOptionLimits"
        - $ref: "#/components/schemas/QueueFigures"
      unevaluatedProperties: false
      properties:
        labels:
          $ref: "#/components/schemas/Labels"
        name:
          readOnly: true
          type: string
        status:
          readOnly: true
          type: string
        mergesInto:
          readOnly: true
          type: string
    Secret:
      description: >-
        A secret of the caller's choice, from format version 6 on: 32 to 128 random characters of `A-Z a-z 0-9 _ -`, or
        28 to 128 for a device key. No response repeats the secret. No other API key of the tenant may have the same
        secret.
      type: string
      format: password
      writeOnly: true
    KeyRotation:
      type: object
      additionalProperties: false
      properties:
        oldValidMs:
          type: integer
          format: int64
          minimum: 0
          maximum: 2592000000
          description: >-
            How long the old secret stays valid, at most 30 days. The default is an hour, and 0 revokes the old secret
            at once.
        secret:
          $ref: "#/components/schemas/Secret"
    KeySpec:
      type: object
      additionalProperties: true
      required: [name, permissions]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        secret:
          $ref: "#/components/schemas/Secret"
        signing:
          description: Only for an existing signing key. Use `makeKey` to create a signing key.
          type: object
          additionalProperties: true
          required: [group]
          properties:
            group:
              $ref: "#/components/schemas/Name"
            accessKeyId:
              readOnly: true
              type: string
        permissions:
          type: array
          minItems: 1
          maxItems: 64
          items:
            type: string
            maxLength: 160
            description: >-
              publish:GROUP/QUEUE or consume:GROUP/QUEUE, where * matches any characters. With mqtt/topics:FILTER in
              place of GROUP/QUEUE, the permission applies only to those topics and to MQTT clients.
        created:
          readOnly: true
          type: string
          format: date-time
        rotated:
          readOnly: true
          type: string
          format: date-time
        oldSecretEnds:
          readOnly: true
          type: string
          format: date-time
        madeBy:
          readOnly: true
          type: string
        reason:
          readOnly: true
          type: string
        expires:
          description: An entry with this field creates no API key. Use `makeKey` to create an API key that expires.
          readOnly: true
          type: string
          format: date-time
    KeyPost:
      type: object
      additionalProperties: false
      required: [name, permissions]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        secret:
          $ref: "#/components/schemas/Secret"
        permissions:
          type: array
          minItems: 1
          maxItems: 64
          items:
            type: string
            maxLength: 160
            description: >-
              publish:GROUP/QUEUE or consume:GROUP/QUEUE, where * matches any characters. With mqtt/topics:FILTER in
              place of GROUP/QUEUE, the permission applies only to those topics and to MQTT clients.
        signing:
          description: Creates a signing key. AWS clients send its access key id, and sign each request with its secret.
          type: object
          additionalProperties: false
          required: [group]
          properties:
            group:
              description: The home group, to which a queue name without a group refers.
              $ref: "#/components/schemas/Name"
        expiry:
          description: Creates an API key that is revoked automatically. Such a key cannot have `manage:keys`.
          type: object
          additionalProperties: false
          required: [afterMs]
          properties:
            afterMs:
              type: integer
              format: int64
              minimum: 1
              maximum: 31536000000
              description: How long the API key is valid, at most 365 days.
            reason:
              type: string
              maxLength: 200
              pattern: "^[^\\x00-\\x1f\\x7f-\\x9f]*$"
              description: The reason for creating the API key, in one line. The tenant can read the reason.
    # What the interface answers. Answers may get more fields in later releases.
    Signing:
      type: object
      additionalProperties: true
      required: [accessKeyId, group]
      properties:
        accessKeyId:
          type: string
        group:
          $ref: "#/components/schemas/Name"
    Time:
      type: string
      format: date-time
    NextName:
      description: The last name of this page, for `after`; null on the last page.
      type: ["string", "null"]
    Change:
      type: object
      additionalProperties: true
      required: [op, what]
      properties:
        op:
          type: string
          x-extensible-enum: [create, update, delete]
        what:
          type: string
        from:
          type: string
          description: The value before an update.
        to:
          type: string
          description: The value after an update, or the options of a new queue that differ from the defaults.
    NodesNotReached:
      description: >-
        The nodes that did not confirm the change within a second; absent if all nodes did. Such a node applies the
        change or stops serving clients within 15 s, as long as it is in contact with any node that has the change.
      type: array
      items:
        type: string
    Changes:
      type: object
      required: [changes]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        warnings:
          $ref: "#/components/schemas/Warnings"
        changes:
          type: array
          items:
            $ref: "#/components/schemas/Change"
        nodesNotReached:
          $ref: "#/components/schemas/NodesNotReached"
        status:
          $ref: "#/components/schemas/ReadyStatus"
        see:
          type: string
          description: The path that shows when the change is done.
    Consequences:
      description: The effects of the change on messages and clients, as counted just before the change.
      type: array
      items:
        type: object
        additionalProperties: true
        required: [what, drops]
        properties:
          what:
            type: string
          drops:
            type: boolean
          messages:
            type: integer
            format: int64
            description: >-
              The maximum number of messages that the change drops. Missing if it drops none, or if a shard did not
              respond.
          needsForce:
            type: boolean
            description: True if this consequence makes the request need `force`. Otherwise missing.
          wayBack:
            type: string
            description: The command that undoes the change, if there is one.
          item:
            type: string
            description: The item's name for `allow`. Only in a dry run, and with `safe=true`.
    InUse:
      description: >-
        The items that the change removes or harms although they have clients, or had clients within the last hour. Only
        in a dry run, and with `safe=true`. Missing if there are no such items.
      type: array
      items:
        type: object
        additionalProperties: true
        required: [item, what, known]
        properties:
          item:
            type: string
            description: The item's name for `allow`, such as `queue:acme/orders/created`.
          what:
            type: string
          known:
            type: boolean
            description: False if the item's use could not be determined.
          tenant:
            type: string
            description: For the change of a plan, the tenant that it harms.
    DeletedItem:
      description: A soft-deleted queue, group or API key.
      type: object
      additionalProperties: true
      required: [id, kind, group, deleted, deletedBy, keptUntil]
      properties:
        id:
          type: string
        kind:
          type: string
          x-extensible-enum: [queue, group, key, subscription]
        key:
          type: string
        permissions:
          description: Only for an API key.
          type: array
          items:
            type: string
        group:
          description: Empty for an API key.
          type: string
        queue:
          type: string
        alias:
          type: string
        subscription:
          type: string
        deleted:
          type: string
          format: date-time
        deletedBy:
          type: string
        keptUntil:
          type: string
          format: date-time
        messages:
          type: integer
          format: int64
        bytes:
          type: integer
          format: int64
    DeletionEnded:
      additionalProperties: true
      allOf:
        - type: object
          properties:
            group:
              type: string
            queue:
              type: string
              description: As `group/queue`.
            subscription:
              type: string
            undeleted:
              $ref: "#/components/schemas/DeletedItem"
            merge:
              description: The progress of the merge. Missing if the name was free.
              type: object
              additionalProperties: true
              required: [from, left, delayed, finished]
              properties:
                from:
                  type: string
                  description: The queue that has the remaining messages until the merge is finished, as `group/queue`.
                left:
                  type: integer
                  format: int64
                delayed:
                  type: integer
                  format: int64
                  description: The number of messages in `left` that are not due yet.
                finished:
                  type: boolean
                waiting:
                  type: array
                  description: >-
                    For a request without `id` that continues a merge, the ids of other deletions of that name which
                    have messages. They are not merged.
                  items:
                    type: string
            erased:
              $ref: "#/components/schemas/DeletedItem"
            expiry:
              $ref: "#/components/schemas/ExpiryReport"
        - $ref: "#/components/schemas/ChangesOrPreview"
    Preview:
      description: The response to a request with `dryRun=true`.
      type: object
      additionalProperties: true
      required: [dryRun, created, changes]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        warnings:
          $ref: "#/components/schemas/Warnings"
        dryRun:
          const: true
        created:
          type: boolean
          description: Whether the request would create a new object.
        needsForce:
          type: boolean
          description: Whether the request would be rejected without `force=true`.
        drops:
          type: boolean
          description: Whether the request would be rejected with `keepMessages=true`.
        changes:
          type: array
          items:
            $ref: "#/components/schemas/Change"
    ChangesOrPreview:
      description: What has changed, or with `dryRun=true` what would change.
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/Changes"
        - type: object
          properties:
            dryRun:
              const: true
            created:
              description: As in `Preview`, like `needsForce` and `drops`.
              type: boolean
            needsForce:
              type: boolean
            drops:
              type: boolean
    RateView:
      oneOf:
        - $ref: "#/components/schemas/RateInForce"
        - $ref: "#/components/schemas/Unlimited"
    RateInForce:
      type: object
      additionalProperties: true
      required: [rate, burst]
      properties:
        rate:
          type: integer
          format: int64
          description: Tokens per second.
        burst:
          type: integer
          format: int64
    QuotaView:
      oneOf:
        - type: integer
          format: int64
        - $ref: "#/components/schemas/Unlimited"
    LimitsView:
      description: A limit that is not listed is unlimited, or has the plan's value.
      type: object
      additionalProperties: true
      properties:
        publish.messagesPerSecond:
          $ref: "#/components/schemas/RateView"
        publish.bytesPerSecond:
          $ref: "#/components/schemas/RateView"
        deliver.messagesPerSecond:
          $ref: "#/components/schemas/RateView"
        deliver.bytesPerSecond:
          $ref: "#/components/schemas/RateView"
        operations.perSecond:
          $ref: "#/components/schemas/RateView"
        connections:
          $ref: "#/components/schemas/QuotaView"
        queues:
          $ref: "#/components/schemas/QuotaView"
        groups:
          $ref: "#/components/schemas/QuotaView"
        storageBytes:
          $ref: "#/components/schemas/QuotaView"
        messageBytes:
          $ref: "#/components/schemas/QuotaView"
        unackedMessages:
          $ref: "#/components/schemas/QuotaView"
        overRate:
          type: string
          x-extensible-enum: [pace, reject]
    TenantSummary:
      type: object
      additionalProperties: true
      required: [tenant, account, displayName, plan, weight, suspended, created, changed, groupCount, queueCount]
      properties:
        published: {type: number, format: double, description: "Messages a second; only in a list with `figures`."}
        waiting: {type: number, format: double, description: "As in `TenantNow`; only in a list with `figures`."}
        tenant:
          $ref: "#/components/schemas/Name"
        account:
          type: string
          description: 12 digits that identify the tenant to AWS clients.
        displayName:
          type: string
        owner:
          $ref: "#/components/schemas/Owner"
        contact:
          $ref: "#/components/schemas/Contact"
        plan:
          $ref: "#/components/schemas/Name"
        weight:
          type: integer
          format: int32
          maximum: 100
        suspended:
          type: boolean
        created:
          $ref: "#/components/schemas/Time"
        changed:
          $ref: "#/components/schemas/Time"
        groupCount:
          type: integer
          format: int64
        queueCount:
          type: integer
          format: int64
    TenantPage:
      type: object
      additionalProperties: true
      required: [tenants, next]
      properties:
        tenants:
          type: array
          items:
            $ref: "#/components/schemas/TenantSummary"
        next:
          $ref: "#/components/schemas/NextName"
    TenantView:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/TenantSummary"
        - type: object
          required: [limits, effectiveLimits, groups, keys]
          properties:
            protected:
              description: Missing unless the tenant is protected from deletion.
              type: boolean
            limits:
              $ref: "#/components/schemas/LimitsView"
            effectiveLimits:
              $ref: "#/components/schemas/LimitsView"
            compression:
              $ref: "#/components/schemas/CompressionView"
            effectiveCompression:
              description: The compression of the tenant, or else of its plan. Missing if that is `none`.
              type: string
              x-extensible-enum: [zstd]
            limitRules:
              type: array
              description: Missing where there are none.
              items:
                $ref: "#/components/schemas/LimitRule"
            groups:
              type: array
              items:
                $ref: "#/components/schemas/GroupView"
            keys:
              type: array
              items:
                $ref: "#/components/schemas/KeyView"
            endpoints:
              description: The addresses at which the tenant's clients connect. Missing while no node accepts clients.
              type: object
              additionalProperties: true
              required: [tcp, ws]
              properties:
                tcp:
                  type: string
                ws:
                  type: string
                amqp:
                  type: string
                amqps:
                  type: string
                mqtt:
                  type: string
                mqtts:
                  type: string
                kafka:
                  description: The advertised `host:port` for Kafka clients, if that port is open.
                  type: string
                kafkas:
                  description: The advertised `host:port` for Kafka clients with TLS, if that port is open.
                  type: string
                rocketmq:
                  description: The advertised `host:port` for RocketMQ clients, if that port is open.
                  type: string
                rocketmqs:
                  description: The advertised `host:port` for RocketMQ clients with TLS, if that port is open.
                  type: string
                pulsar:
                  description: The `host:port` for Pulsar clients, if that port is open.
                  type: string
                pulsars:
                  description: The `host:port` for Pulsar clients with TLS, if that port is open.
                  type: string
    TenantChanged:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/TenantView"
        - $ref: "#/components/schemas/Changes"
        - type: object
          properties:
            expiry:
              $ref: "#/components/schemas/ExpiryReport"
    ExpiryReport:
      type: object
      additionalProperties: true
      required: [overdue, expiring, heldQueues, complete, queues]
      properties:
        overdue:
          type: integer
          format: int64
          description: The number of messages that are past their original expiry time.
        expiring:
          type: integer
          format: int64
          description: The number of overdue messages that expire as soon as their queue is in service.
        heldQueues:
          type: integer
          format: int64
        complete:
          type: boolean
          description: False if a shard did not respond in time.
        queues:
          type: array
          description: The 1,000 queues with the most overdue messages.
          items:
            type: object
            additionalProperties: true
            required: [queue, overdue, expiring, held, exact]
            properties:
              queue:
                type: string
              overdue:
                type: integer
                format: int64
              expiring:
                type: integer
                format: int64
              held:
                type: boolean
              exact:
                type: boolean
                description: False if the counts of a deep backlog are estimated.
    Protection:
      type: object
      additionalProperties: false
      required: [protected]
      properties:
        protected:
          type: boolean
    FormerTenant:
      description: >-
        A soft-deleted tenant, or the receipt of its purge. `messages` and `bytes` are missing if a shard did not
        respond.
      type: object
      additionalProperties: true
      required: [tenant, account, deleted, deletedBy, groupCount, queueCount, keyCount]
      properties:
        tenant:
          $ref: "#/components/schemas/Name"
        account:
          type: string
        deletedBy:
          type: string
        purgedBy:
          type: string
        reason:
          type: string
        deleted:
          $ref: "#/components/schemas/Time"
        keptUntil:
          $ref: "#/components/schemas/Time"
        guaranteed:
          type: boolean
          description: Whether its grace period was chosen with `keepMs`, so that it is never purged early.
        purged:
          $ref: "#/components/schemas/Time"
        groupCount:
          type: integer
          format: int64
        queueCount:
          type: integer
          format: int64
        keyCount:
          type: integer
          format: int64
        messages:
          type: integer
          format: int64
        bytes:
          type: integer
          format: int64
    FormerTenantPage:
      type: object
      additionalProperties: true
      required: [next]
      properties:
        tenants:
          type: array
          items:
            $ref: "#/components/schemas/FormerTenant"
        receipts:
          type: array
          items:
            $ref: "#/components/schemas/FormerTenant"
        next:
          $ref: "#/components/schemas/NextName"
    TenantDeleted:
      additionalProperties: true
      allOf:
        - type: object
          required: [tenant, deleted]
          properties:
            tenant:
              $ref: "#/components/schemas/Name"
            deleted:
              const: true
            kept:
              $ref: "#/components/schemas/FormerTenant"
            receipt:
              $ref: "#/components/schemas/FormerTenant"
            warning:
              description: >-
                Names the deleted tenants that are erased now for lack of space, which may include this tenant.
              type: string
        - $ref: "#/components/schemas/Changes"
    Usage:
      type: object
      additionalProperties: true
      required: [tenant, suspended, usage]
      properties:
        tenant:
          $ref: "#/components/schemas/Name"
        suspended:
          type: boolean
        usage:
          description: By the name of the limit.
          type: object
          additionalProperties:
            $ref: "#/components/schemas/LimitUsage"
        heap:
          $ref: "#/components/schemas/TenantHeap"
    TenantHeap:
      description: >-
        The tenant's heap on the node where it uses the most. `room` gives the bytes by which each use may still grow.
      type: object
      additionalProperties: true
      required: [node, heldBytes, limitBytes, uses, room]
      properties:
        node:
          type: string
        heldBytes:
          type: integer
          format: int64
        limitBytes:
          $ref: "#/components/schemas/HeapLimit"
        uses:
          $ref: "#/components/schemas/HeapUses"
        room:
          $ref: "#/components/schemas/HeapUses"
    HeapLimit:
      description: >-
        The heap that one tenant may use now. The limit falls as the node fills. Beyond the limit, each use keeps an
        allowance.
      type: integer
      format: int64
    HeapUses:
      description: Bytes by use, such as `subscriptions` or `backlog`.
      type: object
      additionalProperties:
        type: integer
        format: int64
    Heap:
      type: object
      additionalProperties: true
      required: [nodes, silent]
      properties:
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/NodeHeap"
        silent:
          description: Nodes that did not respond.
          type: array
          items:
            type: string
    NodeHeap:
      type: object
      additionalProperties: true
      required: [node, heldBytes, capacityBytes, limitBytes, uses, tenants]
      properties:
        node:
          type: string
        heldBytes:
          type: integer
          format: int64
        capacityBytes:
          type: integer
          format: int64
        limitBytes:
          $ref: "#/components/schemas/HeapLimit"
        uses:
          $ref: "#/components/schemas/HeapUses"
        tenants:
          description: The 10 tenants that use the most heap, largest first.
          type: array
          items:
            type: object
            additionalProperties: true
            required: [tenant, heldBytes, uses]
            properties:
              tenant:
                $ref: "#/components/schemas/Name"
              heldBytes:
                type: integer
                format: int64
              uses:
                $ref: "#/components/schemas/HeapUses"
    LimitUsage:
      type: object
      additionalProperties: true
      required: [limit]
      properties:
        limit:
          oneOf:
            - type: integer
              format: int64
            - $ref: "#/components/schemas/RateInForce"
            - $ref: "#/components/schemas/Unlimited"
        used:
          type: integer
          format: int64
          description: For a quota, the amount in use.
        evictable:
          type: integer
          format: int64
          description: >-
            For `storageBytes`, the acked bytes of streams with `evictAcked`, if there are any. They are not part of
            `used`.
        reserved:
          type: integer
          format: int64
          description: For `unackedMessages`, the messages that were delivered and are not yet settled.
        tokensLeft:
          type: integer
          format: int64
          description: >-
            For a rate limit, the tokens that are left. Below 0, the tenant is throttled until the tokens are refilled.
    DeviceKeysPost:
      type: object
      additionalProperties: false
      required: [names, permissions]
      properties:
        names:
          type: array
          minItems: 1
          maxItems: 500
          items:
            $ref: "#/components/schemas/Name"
        permissions:
          type: array
          minItems: 1
          maxItems: 64
          items:
            type: string
            maxLength: 160
            description: >-
              The same syntax as for other API keys. In a filter of mqtt/topics, the level {key} stands for the device
              key's name.
        secrets:
          description: By name, for some or all of `names`.
          type: [object, "null"]
          maxProperties: 500
          additionalProperties:
            $ref: "#/components/schemas/Secret"
    DeviceKeysMade:
      additionalProperties: true
      allOf:
        - type: object
          required: [keys]
          properties:
            keys:
              type: array
              items:
                type: object
                additionalProperties: true
                required: [name]
                properties:
                  name:
                    $ref: "#/components/schemas/Name"
                  key:
                    type: string
                    description: The secret.
        - $ref: "#/components/schemas/Changes"
    KeyPage:
      type: object
      additionalProperties: true
      required: [keys, next]
      properties:
        keys:
          type: array
          items:
            $ref: "#/components/schemas/KeyView"
        next:
          $ref: "#/components/schemas/NextName"
    KeyView:
      type: object
      additionalProperties: true
      required: [name, permissions, created]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        permissions:
          type: array
          items:
            type: string
        created:
          $ref: "#/components/schemas/Time"
        rotated:
          $ref: "#/components/schemas/Time"
        expires:
          $ref: "#/components/schemas/Time"
        reason:
          type: string
        oldSecretEnds:
          $ref: "#/components/schemas/Time"
        signing:
          $ref: "#/components/schemas/Signing"
        madeBy:
          description: >-
            The tenant's API key with which this key was created or last rotated. Missing if an operator did that.
          $ref: "#/components/schemas/Name"
        key:
          type: string
          description: The secret. It is only in the response to the request that created it, and to its repetitions.
    Keys:
      type: object
      additionalProperties: true
      required: [keys]
      properties:
        keys:
          type: array
          items:
            $ref: "#/components/schemas/KeyView"
    KeyMade:
      additionalProperties: true
      allOf:
        - type: object
          required: [name, permissions]
          properties:
            name:
              $ref: "#/components/schemas/Name"
            permissions:
              type: array
              items:
                type: string
            key:
              type: string
              description: The secret, unless the request has supplied it.
            created:
              $ref: "#/components/schemas/Time"
            rotated:
              $ref: "#/components/schemas/Time"
            expires:
              $ref: "#/components/schemas/Time"
            reason:
              type: string
            oldSecretEnds:
              $ref: "#/components/schemas/Time"
            signing:
              $ref: "#/components/schemas/Signing"
            madeBy:
              $ref: "#/components/schemas/Name"
        - $ref: "#/components/schemas/Changes"
    KeyChanged:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/KeyView"
        - $ref: "#/components/schemas/Changes"
    KeyRevoked:
      additionalProperties: true
      allOf:
        - type: object
          required: [name, revoked, made]
          properties:
            name:
              $ref: "#/components/schemas/Name"
            revoked:
              const: true
            kept:
              $ref: "#/components/schemas/DeletedItem"
            made:
              description: The API keys that were created or rotated with the revoked key, and are still valid.
              type: array
              items:
                $ref: "#/components/schemas/Name"
        - $ref: "#/components/schemas/Changes"
    ReadyStatus:
      description: >-
        The status is pending until the data shards have confirmed the change, as with 202. It is incomplete if a
        partition does not respond.
      type: string
      x-extensible-enum: [ready, pending, incomplete]
    GroupView:
      type: object
      additionalProperties: true
      required: [name, form, status, queues]
      properties:
        name:
          $ref: "#/components/schemas/GroupAddress"
        form:
          $ref: "#/components/schemas/Form"
        storage:
          $ref: "#/components/schemas/Storage"
        shard:
          description: For the operator only.
          type: integer
          format: int64
        status:
          $ref: "#/components/schemas/ReadyStatus"
        queues:
          type: array
          items:
            $ref: "#/components/schemas/QueueDefinition"
    GroupPage:
      type: object
      additionalProperties: true
      required: [groups, next]
      properties:
        groups:
          type: array
          items:
            $ref: "#/components/schemas/GroupView"
        next:
          $ref: "#/components/schemas/NextName"
    GroupChanged:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/GroupView"
        - $ref: "#/components/schemas/Changes"
    GroupDeleted:
      additionalProperties: true
      allOf:
        - type: object
          required: [group, deleted]
          properties:
            kept:
              $ref: "#/components/schemas/DeletedItem"
            group:
              $ref: "#/components/schemas/Name"
            deleted:
              const: true
        - $ref: "#/components/schemas/Changes"
    QueueDefinition:
      required:
        [name, status, form, maxMessages, maxBytes, overflow, maxDeliveries, deadLetterQueue, ttlMs, orderByKey,
         consumerMode, redeliveryDelayMs, maxRedeliveryDelayMs, delayMs, subscriptions, dedupeHeader,
         dedupeWindowMs, dedupeScope, fairBy, priority, priorityAgeMs, ackTimeoutMs, paused]
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/QueueOptions"
        - type: object
          properties:
            name:
              $ref: "#/components/schemas/QueueName"
            status:
              $ref: "#/components/schemas/ReadyStatus"
            mergesInto:
              description: >-
                The queue into which this one is being merged; empty for an ordinary queue. Only queues whose names
                begin with `amq.merging.` have it, from format version 6 on.
              type: string
            labels:
              description: Missing where there are none.
              type: object
              additionalProperties:
                type: string
    QueueFigures:
      type: object
      properties:
        in:
          readOnly: true
          type: integer
          format: int64
          description: Messages that were published or moved to the queue since its creation.
        out:
          readOnly: true
          type: integer
          format: int64
          description: Messages that left the queue for any reason since its creation.
        inPerSecond:
          readOnly: true
          type: number
          format: double
          description: >-
            Messages per second that arrived over the last seconds. `outPerSecond` is measured in the same way.
        outPerSecond:
          readOnly: true
          type: number
          format: double
        stopped:
          readOnly: true
          type: boolean
          description: >-
            Whether an error in Sluice stopped the queue's group. The group's commands are rejected until the group is
            deleted.
        depth:
          readOnly: true
          type: integer
          format: int64
          description: >-
            The `ready` and `delayed` messages. In a stream or state queue, all retained messages. A stream also counts
            the `unretained` messages that wait for a delivery.
        waiting:
          readOnly: true
          type: integer
          format: int64
          description: As `depth`, but a stream or state queue counts the lag of its slowest named subscription.
        oldestWaitingMs:
          readOnly: true
          type: integer
          format: int64
          description: >-
            Like `oldestAgeMs`, but without the messages that a stream or state queue only retains; 0 for none.
        ready:
          readOnly: true
          type: integer
          format: int64
        delayed:
          readOnly: true
          type: integer
          format: int64
        unacked:
          readOnly: true
          type: integer
          format: int64
          description: Messages that were delivered and are not yet settled.
        consumers:
          readOnly: true
          type: integer
          format: int64
        bytes:
          readOnly: true
          type: integer
          format: int64
        oldestAgeMs:
          readOnly: true
          type: integer
          format: int64
          description: The age of the oldest message that is waiting, unacked, or retained by a stream.
        failing:
          readOnly: true
          type: integer
          format: int64
          description: Messages that failed `maxDeliveries` times and stay, since no dead-letter queue took them.
        blockedKeys:
          readOnly: true
          type: integer
          format: int64
          description: Message keys whose later messages wait for a failing message.
        firstOffset:
          readOnly: true
          type: integer
          format: int64
          description: In a stream, the offset of the oldest message. Compaction does not raise this offset.
        nextOffset:
          readOnly: true
          type: integer
          format: int64
          description: In a stream, the offset that the next message gets.
        stableOffset:
          readOnly: true
          type: integer
          format: int64
          description: >-
            In a stream, the offset at which an unfinished transaction stops readers. Absent if no transaction does.
        gaps:
          readOnly: true
          type: integer
          format: int64
          description: >-
            In a stream, the number of offsets between `firstOffset` and `nextOffset` that have no message. Absent if
            none.
        aborted:
          readOnly: true
          type: integer
          format: int64
          description: >-
            In a stream, the aborted records that are kept in its gaps for Kafka's read_uncommitted. Absent if none.
        abortedBytes:
          readOnly: true
          type: integer
          format: int64
          description: >-
            The size of the aborted records. It counts towards the tenant's storage, but not towards `bytes`. Absent if
            none.
        unretained:
          readOnly: true
          type: integer
          format: int64
          description: >-
            In a stream, an upper limit for the messages that are no longer retained, but are still waiting or unacked.
            Absent if none.
        heldMessages:
          readOnly: true
          type: integer
          format: int64
          description: >-
            In a stream with `keepUnacked`, the messages beyond its retention that stay for durable subscriptions or
            consumer groups. Absent if none.
        heldBytes:
          readOnly: true
          type: integer
          format: int64
          description: The estimated size of `heldMessages`. Absent if none.
        heldBy:
          readOnly: true
          type: string
          description: >-
            The subscription that retains the most of `heldBytes`, or `consumer group` and the id of such a group.
            Absent if none.
        uncompacted:
          readOnly: true
          type: integer
          format: int64
          description: In a compacted stream, the messages that compaction has yet to examine.
        compactionDeferred:
          readOnly: true
          type: integer
          format: int64
          description: Partitions whose compaction is incomplete, since the tenant is short of heap. Absent if none.
        forwarding:
          readOnly: true
          type: integer
          format: int64
          description: Published or redriven messages on their way to their partition. Absent if none.
        deadLettering:
          readOnly: true
          type: integer
          format: int64
          description: Dead letters that have left the queue, and wait for its dead-letter exchange. Absent if none.
        awaitingRoom:
          readOnly: true
          type: integer
          format: int64
          description: Dead letters, due messages and wills that wait until the queue has capacity. Absent if none.
        scheduled:
          readOnly: true
          type: integer
          format: int64
          description: Scheduled messages that are not due. They are not part of `depth` or `bytes`. Absent if none.
        schedules:
          readOnly: true
          type: integer
          format: int64
          description: Repeating schedules. Absent if none.
        prepared:
          readOnly: true
          type: integer
          format: int64
          description: Prepared messages that await a decision. They are not part of `depth` or `bytes`. Absent if none.
        parked:
          readOnly: true
          type: integer
          format: int64
          description: The prepared messages whose owner is no longer asked for a decision. Absent if none.
        oldestPreparedAgeMs:
          readOnly: true
          type: integer
          format: int64
          description: The age of the oldest prepared message. Absent if none.
        refilling:
          readOnly: true
          type: integer
          format: int64
          description: After a change to or from `state`, messages that have yet to enter the queue. Absent if none.
        outdated:
          readOnly: true
          type: integer
          format: int64
          description: In a state queue, the values that subscriptions skipped because a newer value had arrived.
        retained:
          readOnly: true
          type: integer
          format: int64
          description: In a topic with `keySyntax` `mqtt`, the retained messages.
        deadLettered:
          readOnly: true
          type: integer
          format: int64
          description: Messages that moved to the dead-letter queue since the creation of this queue.
        dropped:
          readOnly: true
          description: >-
            Messages that were dropped since the creation of the queue, by reason (expired, overflow, purged, discarded,
            unrouted).
          type: [object, "null"]
          additionalProperties:
            type: integer
            format: int64
        policy:
          readOnly: true
          description: The name of the policy that applies to the queue, if there is one.
          type: string
        inForce:
          readOnly: true
          $ref: "#/components/schemas/InForce"
        policyOptions:
          readOnly: true
          description: The options that this policy changes, with their effective values.
          type: [object, "null"]
          additionalProperties:
            $ref: "#/components/schemas/PolicyValue"
        unsorted:
          readOnly: true
          description: Ready messages that are not in their lanes yet, after a change of `fairBy` or `priority`.
          type: integer
          format: int64
        lanes:
          readOnly: true
          description: >-
            In a queue with lanes, the lanes whose oldest message has waited longest. `position` identifies that message
            in the list of messages.
          type: [array, "null"]
          items:
            $ref: "#/components/schemas/Lane"
        redrive:
          readOnly: true
          $ref: "#/components/schemas/RedriveProgress"
        growing:
          readOnly: true
          type: string
          description: A human-readable reason why the backlog grows; missing if it does not grow.
        hotPartition:
          readOnly: true
          type: integer
          format: int64
          description: >-
            A partition that has more than three times the mean of the other partitions' new or waiting messages, if
            there is one.
        hot:
          readOnly: true
          type: string
          description: A human-readable description of the hot partition's share.
        partitionFigures:
          readOnly: true
          type: [array, "null"]
          description: >-
            The statistics of each partition. Only when a partitioned queue is requested by its plain name, and not in
            lists.
          items:
            $ref: "#/components/schemas/PartitionFigures"
    PartitionFigures:
      description: As in `QueueFigures`. Only the operator sees `shard`.
      type: object
      additionalProperties: true
      required: [partition, status]
      properties:
        status:
          type: string
          x-extensible-enum: [ready, pending, unavailable, stopped]
        partition:
          type: integer
          format: int64
        shard:
          type: integer
          format: int64
        depth:
          type: integer
          format: int64
        waiting:
          type: integer
          format: int64
        oldestWaitingMs:
          type: integer
          format: int64
        unacked:
          type: integer
          format: int64
        consumers:
          type: integer
          format: int64
        bytes:
          type: integer
          format: int64
        oldestAgeMs:
          type: integer
          format: int64
        inPerSecond:
          type: number
          format: double
        outPerSecond:
          type: number
          format: double
        firstOffset:
          type: integer
          format: int64
        stableOffset:
          type: integer
          format: int64
        nextOffset:
          type: integer
          format: int64
        inForce:
          description: Only if the values differ from the values of partition 0.
          $ref: "#/components/schemas/InForce"
    Lane:
      type: object
      additionalProperties: true
      required: [position, oldestAgeMs, ready, unacked]
      properties:
        position:
          type: integer
          format: int64
        oldestAgeMs:
          type: integer
          format: int64
        ready:
          type: integer
          format: int64
        unacked:
          type: integer
          format: int64
    RedriveProgress:
      description: The progress of the latest redrive.
      type: object
      additionalProperties: true
      required: [to, messagesPerSecond, started, moved, messages, running, stopped]
      properties:
        to:
          type: [string, "null"]
          description: Null where each message goes to the queue that it came from.
        messagesPerSecond:
          type: [integer, "null"]
          format: int64
          description: The rate that was asked for; null for none.
        started:
          $ref: "#/components/schemas/Time"
        moved:
          type: integer
          format: int64
        messages:
          type: integer
          format: int64
          description: The number of messages that the redrive had to send.
        running:
          type: boolean
        stopped:
          type: boolean
          description: Whether the redrive was stopped before it had sent all messages.
    QueueView:
      description: >-
        The statistics are missing while `status` is pending, or is incomplete because a partition does not respond.
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/QueueDefinition"
        - $ref: "#/components/schemas/QueueFigures"
    QueuePage:
      type: object
      additionalProperties: true
      required: [queues, next]
      properties:
        queues:
          type: array
          items:
            $ref: "#/components/schemas/QueueDefinition"
        next:
          $ref: "#/components/schemas/NextName"
    FoundQueues:
      type: object
      additionalProperties: true
      required: [queues, count, complete]
      properties:
        compared:
          type: integer
          format: int64
          description: The number of queues whose statistics the request has read. Poll less often if it is large.
        queues:
          type: array
          items:
            additionalProperties: true
            allOf:
              - type: object
                required: [tenant, queue, form, status]
                properties:
                  tenant:
                    type: string
                  queue:
                    type: string
                  form:
                    $ref: "#/components/schemas/Form"
                  alias:
                    type: string
                    description: The name that a client gave the queue, if that is not valid in Sluice.
                  local:
                    type: boolean
                    description: True for a temporary queue, and otherwise missing.
                  status:
                    type: string
                  activity:
                    $ref: "#/components/schemas/QueueActivity"
                  partitions:
                    $ref: "#/components/schemas/PartitionCount"
              - $ref: "#/components/schemas/QueueFigures"
        count:
          type: integer
          format: int64
          description: All matches.
        complete:
          type: boolean
          description: >-
            False if only the first 200,000 matches were compared, if statistics for the comparison were unavailable, or
            if temporary queues may be missing.
    QueueActivity:
      description: >-
        `stuck`: the queue or one of its subscriptions is stuck, as in the metric `sluice_queue_stuck`, or its group has
        stopped after an error. `unknown`: its statistics are unavailable. `busy`: messages wait, are unacked, arrive or
        leave. Other queues are `idle`.
      type: string
      x-extensible-enum: [stuck, unknown, busy, idle]
    AllQueuesPage:
      type: object
      additionalProperties: true
      required: [queues, next]
      properties:
        queues:
          type: array
          items:
            additionalProperties: true
            allOf:
              - type: object
                required: [queue, status]
                properties:
                  form:
                    $ref: "#/components/schemas/Form"
                  queue:
                    type: string
                    description: As `group/queue`.
                  alias:
                    type: string
                    description: The name that a client gave the queue, if that is not valid in Sluice.
                  local:
                    type: boolean
                    description: True for a temporary queue, and otherwise missing.
                  status:
                    type: string
                    x-extensible-enum: [ready, paused, pending, unavailable, incomplete]
                  activity:
                    $ref: "#/components/schemas/QueueActivity"
                  partitions:
                    $ref: "#/components/schemas/PartitionCount"
              - $ref: "#/components/schemas/QueueFigures"
        complete:
          type: boolean
          description: False if temporary queues may be missing, for example because a shard does not respond.
        next:
          $ref: "#/components/schemas/NextName"
    ConnectionId:
      description: The id that the client received in CONNECTED, where it is called `session`.
      type: string
      pattern: "^[0-9a-f]{20}$"
    Connection:
      description: A client that is logged in.
      type: object
      additionalProperties: true
      required:
        - id
        - node
        - tenant
        - key
        - client
        - address
        - protocol
        - since
        - published
        - delivered
        - producerCount
        - consumerCount
        - consumers
        - heldBy
      properties:
        id:
          $ref: "#/components/schemas/ConnectionId"
        node:
          type: string
        tenant:
          $ref: "#/components/schemas/Name"
        key:
          description: The name of the API key with which the client logged in.
          type: string
        oldSecret:
          description: >-
            Whether the connection closes when the old secret expires. Present only while the API key has two valid
            secrets.
          type: boolean
        client:
          description: The name that the client gave itself; may be empty.
          type: string
        address:
          type: string
        protocol:
          description: As in `sluice_gateway_bytes_total`, for example `tcp`, `ws`, `ws-json` or `eventbus`.
          type: string
        since:
          $ref: "#/components/schemas/Time"
        published:
          description: Messages per second. `delivered` has the same unit.
          type: number
          format: double
        delivered:
          type: number
          format: double
        producerCount:
          type: integer
          format: int64
        consumerCount:
          type: integer
          format: int64
        consumers:
          description: The first 20 consumers.
          type: array
          items:
            type: object
            additionalProperties: true
            required: [queue, prefetch, unacked]
            properties:
              queue:
                description: As `group/queue`.
                type: string
              prefetch:
                description: The consumer's maximum number of unacked messages.
                type: integer
                format: int64
              priority:
                description: The consumer gets messages only while none with a higher priority can take them.
                type: integer
                format: int64
              unacked:
                description: Messages that were delivered to the consumer over this connection and are not yet acked.
                type: integer
                format: int64
              timedOut:
                description: Present if the consumer has missed an ack timeout, and gets nothing until it settles.
                type: boolean
        heldBy:
          description: >-
            Why the client is waiting now. `acks`: a consumer has reached its prefetch and does not ack. `reading`: the
            client does not read from its connection. `memory`: the node is short of memory for clients. Any other value
            is a limit of the tenant, such as `publish.messagesPerSecond` or `unackedMessages`, that has throttled
            within the last second.
          type: array
          items:
            type: string
    ConnectionPage:
      type: object
      additionalProperties: true
      required: [connections, next, silent]
      properties:
        connections:
          type: array
          items:
            $ref: "#/components/schemas/Connection"
        next:
          description: "`before` for the next page; null on the last one."
          type: ["string", "null"]
        silent:
          description: Nodes that did not respond. Their connections are missing.
          type: array
          items:
            type: string
    ConnectionClosed:
      type: object
      additionalProperties: true
      required: [id, closed]
      properties:
        id:
          $ref: "#/components/schemas/ConnectionId"
        closed:
          const: true
    EventKind:
      type: string
      x-extensible-enum:
        - rate-reached
        - limit-observed
        - quota-used-up
        - messages-dropped
        - consumer-hung
        - prepared-parked
        - retention-held
        - acked-evicted
        - occurrences-skipped
        - work-paused
        - setting-ignored
        - dead-letters-refused
        - forwarding-stalled
        - link-stalled
        - link-gap
        - group-quarantined
        - revoked-key-used
        - client-closed
        - client-refused
        - client-timed-out
        - transaction-timed-out
        - node-started
        - node-lost
        - node-cut-off
        - node-unhealthy
        - disk-short
        - leader-changed
        - shard-without-leader
    Event:
      description: Something that happened, once or over a while.
      type: object
      additionalProperties: true
      required: [time, until, kind, subject, text, count]
      properties:
        time:
          description: When the event began.
          $ref: "#/components/schemas/Time"
        until:
          description: When the event last occurred.
          $ref: "#/components/schemas/Time"
        kind:
          $ref: "#/components/schemas/EventKind"
        tenant:
          description: Missing if the event concerns the whole cluster.
          type: string
        subject:
          description: The queue, limit, API key, client or node that the event is about.
          type: string
        text:
          description: What happened, and what can be done.
          type: string
        count:
          description: >-
            A number of messages, if messages were dropped or were rejected by a dead-letter queue. A number of seconds,
            if a rate limit was reached or a node, disk or shard had a problem. Otherwise the number of occurrences.
          type: integer
          format: int64
    UsageRecords:
      type: object
      additionalProperties: true
      required: [records]
      properties:
        records:
          type: array
          items:
            $ref: "#/components/schemas/UsageRecord"
    UsageRecord:
      type: object
      additionalProperties: true
      required: [time, tenant, tenantId, published, publishedBytes, delivered, deliveredBytes, acked, storedBytes,
        storedByteHours, connections, heldBackMs]
      properties:
        time:
          description: The beginning of the time that the record covers.
          type: string
        tenant:
          description: The tenant's name.
          type: string
        tenantId:
          description: Distinguishes tenants that had the same name.
          type: integer
          format: int64
        queue:
          description: >-
            GROUP/QUEUE, with `by=queue`. Empty in the record that has the connections and the time throttled.
          type: string
        published:
          description: Messages that were confirmed.
          type: integer
          format: int64
        publishedBytes:
          description: The size of these messages, including message keys and headers.
          type: integer
          format: int64
        delivered:
          description: Deliveries, including redeliveries.
          type: integer
          format: int64
        deliveredBytes:
          description: The size of these messages, including message keys and headers.
          type: integer
          format: int64
        acked:
          description: Messages that were acked.
          type: integer
          format: int64
        storedBytes:
          description: The highest number of bytes that were stored at the end of an hour, or are stored now.
          type: integer
          format: int64
        storedByteHours:
          description: The sum of the bytes that were stored at the end of each hour.
          type: integer
          format: int64
        connections:
          description: The highest number of simultaneous connections.
          type: integer
          format: int64
        heldBackMs:
          description: The time for which a rate limit throttled the tenant.
          type: integer
          format: int64
    EventPage:
      type: object
      additionalProperties: true
      required: [events, next]
      properties:
        events:
          type: array
          items:
            $ref: "#/components/schemas/Event"
        next:
          description: "`before` for the next page; null on the last one."
          type: ["string", "null"]
    IgnoredSettings:
      type: object
      additionalProperties: true
      required: [settings, complete]
      properties:
        settings:
          type: array
          items:
            $ref: "#/components/schemas/IgnoredSetting"
        complete:
          description: False if a node did not respond, so that its reports are missing.
          type: boolean
    IgnoredSetting:
      description: The uses of one setting with one API key and queue.
      type: object
      additionalProperties: true
      required: [protocol, scope, setting, remedy, queue, key, client, address, time, until, count]
      properties:
        protocol:
          type: string
        scope:
          description: The kind of the setting, such as `queue argument`.
          type: string
        setting:
          type: string
        remedy:
          description: What happens instead, and what you can do.
          type: string
        queue:
          description: The queue, topic or exchange that the setting concerns, or empty.
          type: string
        key:
          description: The name of the API key or login rule. Empty if this report counts further keys and queues.
          type: string
        client:
          description: The name that the latest client gave itself, or empty.
          type: string
        address:
          description: The IP address of the latest client, or empty.
          type: string
        time:
          description: The first use.
          type: string
          format: date-time
        until:
          description: The last use.
          type: string
          format: date-time
        count:
          type: integer
          format: int64
    Positions:
      description: The positions of messages, as `GET …/messages` shows them.
      type: array
      minItems: 1
      maxItems: 100
      items:
        type: integer
        format: int64
        minimum: 1
    Redrive:
      type: object
      additionalProperties: false
      properties:
        to:
          type: string
          description: >-
            The name of another queue of the group. By default, each message goes to the queue that it came from.
        messages:
          type: integer
          format: int64
          minimum: 1
          description: The maximum number of messages. By default, all messages that are waiting now are sent.
        messagesPerSecond:
          type: integer
          format: int32
          minimum: 1
          maximum: 1000000
          description: The maximum rate. By default, messages are sent as fast as possible.
        where:
          type: string
          minLength: 1
          description: >-
            A selector. Only matching messages are sent, and the response's `messages` is then an upper limit.
        positions:
          type: [array, "null"]
          minItems: 1
          maxItems: 100
          items:
            type: integer
            format: int64
            minimum: 1
    Redriven:
      type: object
      additionalProperties: true
      required: [queue, to, messages]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        to:
          type: [string, "null"]
        messages:
          type: integer
          format: int64
    Failures:
      type: object
      additionalProperties: true
      required: [queue, examined, next, groups, ungrouped]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        examined:
          type: integer
          format: int64
          description: The number of messages that this request has examined.
        next:
          type: [integer, "null"]
          format: int64
          description: The value of `after` that examines the following messages; null if there are none.
        groups:
          type: array
          description: The 100 largest of the first 1,000 groups that were found, the largest first.
          items:
            $ref: "#/components/schemas/FailureGroup"
        ungrouped:
          type: integer
          format: int64
          description: The number of examined messages that belong to none of these groups.
    FailureGroup:
      type: object
      additionalProperties: true
      required: [id, pattern, example, source, cause, messages, first, last]
      properties:
        id:
          type: string
          description: Names the group in a redrive. It depends only on source, cause and pattern.
        pattern:
          type: string
          description: "The start of the reason, with `#` for each word that has a digit or an `@`; empty without one."
        example:
          type: string
          description: The reason of the newest message.
        source:
          type: string
          description: The queue that the dead letters came from; empty if it was deleted, or for other messages.
        cause:
          type: string
          description: The `reason` of their `deadLetter`; empty for messages that are no dead letters.
        messages:
          type: integer
          format: int64
        first:
          type: string
          description: When the oldest message was dead-lettered, or else failed or was published.
        last:
          type: string
          description: The same for the newest message.
    FailureRedrive:
      type: object
      additionalProperties: false
      properties:
        to:
          type: string
          description: The name of another queue of the group. By default, each message goes to its source.
    FailuresRedriven:
      type: object
      additionalProperties: true
      required: [queue, examined, next, to, matched, messages]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        examined:
          type: integer
          format: int64
          description: The number of messages that this request has examined.
        next:
          type: [integer, "null"]
          format: int64
          description: The value of `after` that examines the following messages; null if there are none.
        to:
          type: [string, "null"]
        matched:
          type: integer
          format: int64
          description: The number of examined messages that belong to the group.
        messages:
          type: integer
          format: int64
          description: How many of these were sent.
    LastFailure:
      description: The last failure for which a consumer gave a reason. It is content, as headers and bodies are.
      type: object
      additionalProperties: true
      required: [reason, time, consumer]
      properties:
        reason:
          type: string
          description: The consumer's text, as one line of at most 1,024 bytes.
        time:
          type: string
        consumer:
          type: string
          description: The name of the consumer's client, or else of its API key.
    RedriveStopped:
      type: object
      additionalProperties: true
      required: [queue, stopped]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        stopped:
          const: true
    Discard:
      type: object
      additionalProperties: false
      required: [positions]
      properties:
        positions:
          $ref: "#/components/schemas/Positions"
    Discarded:
      type: object
      additionalProperties: true
      required: [queue, discarded]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        discarded:
          type: integer
          format: int64
    MessageTrace:
      type: object
      additionalProperties: true
      required: [events, complete, silent]
      properties:
        events:
          type: array
          items:
            $ref: "#/components/schemas/MessageEvent"
        complete:
          type: boolean
          description: False if a node did not respond, or has sampled or evicted events of the tenant since it started.
        silent:
          type: array
          description: Nodes that did not respond.
          items:
            type: string
    MessageEvent:
      type: object
      additionalProperties: true
      required: [time, message, event, queue]
      properties:
        time:
          type: string
        message:
          type: integer
          format: int64
          description: >-
            Numbers the messages of this response. Messages with equal id, traceparent and body share a number.
        event:
          type: string
          x-extensible-enum: [published, rejected, unconfirmed, delivered, acked, nacked, discarded, released, extended,
            unsettled, dead-lettered, dropped]
        queue:
          type: string
          description: "`group/queue`. It is `group/*` for an exchange, and for a receipt of a temporary queue."
        delivery:
          type: integer
          format: int64
          description: 1 for the first delivery in this queue.
        node:
          type: string
        protocol:
          type: string
        by:
          type: string
          description: The name of the client's API key.
        detail:
          type: string
        id:
          type: string
          description: The first 64 characters of the value.
        key:
          type: string
          description: The first 64 characters of the value.
        traceId:
          type: string
    MessagePage:
      type: object
      additionalProperties: true
      required: [messages, next]
      properties:
        messages:
          type: array
          items:
            $ref: "#/components/schemas/StoredMessage"
        examined:
          type: integer
          format: int64
          description: In a search, the number of messages that this step examined.
        unread:
          type: integer
          format: int64
          description: >-
            The number of examined messages whose compressed body was not searched, because it is damaged or exceeds 4
            MiB.
        waitMs:
          type: integer
          format: int64
          description: In a search, the time until the tenant's rate limits allow the next step.
        next:
          type: [integer, "null"]
          format: int64
          description: "`after` for the next page; null at the end."
    NewestPage:
      type: object
      additionalProperties: true
      required: [messages, next]
      properties:
        messages:
          type: array
          items:
            $ref: "#/components/schemas/StoredMessage"
        next:
          type: [string, "null"]
          description: "`after` for the next page; null at the end."
    DeadLetter:
      description: The origin of a message in a dead-letter queue.
      type: object
      additionalProperties: true
      required: [queue, reason, time, deliveries, failures]
      properties:
        queue:
          type: string
          description: Name of the queue, in the same group; empty if it was deleted.
        subscription:
          type: string
          description: For a topic, the name of the subscription in which the message failed.
        reason:
          type: string
          x-extensible-enum: [failed, discarded, overflow]
        time:
          $ref: "#/components/schemas/Time"
        deliveries:
          type: integer
          format: int64
        failures:
          type: integer
          format: int64
    DeferredChoice:
      type: object
      additionalProperties: false
      required: [id]
      properties:
        id:
          type: string
          minLength: 1
          maxLength: 255
          description: The id that the publisher gave to the message. It has at most 255 bytes in UTF-8.
    ScheduleRequest:
      type: object
      additionalProperties: false
      required: [id]
      properties:
        id:
          type: string
          minLength: 1
          maxLength: 255
        everyMs:
          type: integer
          format: int64
          description: The interval of a repeating schedule, at least 1,000.
        cron:
          type: string
          description: Instead of `everyMs`; minute, hour, day, month and weekday, such as `30 9 * * MON-FRI`.
        zone:
          type: string
          description: The time zone of `cron`, such as `Europe/Berlin`. The default is UTC.
        start:
          type: string
          description: No occurrence is due before this time, and an interval counts from it.
        body:
          type: string
          description: The body of each occurrence, at most 64 KiB in UTF-8. The default is empty.
        key:
          type: string
        headers:
          type: [object, "null"]
          additionalProperties:
            type: string
        ttlMs:
          type: integer
          format: int64
          minimum: 0
        priority:
          type: integer
          format: int64
          minimum: 0
          maximum: 9
    ScheduleStored:
      type: object
      additionalProperties: true
      required: [queue, id, created, changes]
      properties:
        queue:
          type: string
        id:
          type: string
        created:
          type: boolean
        due:
          type: string
          description: When the next occurrence is due, by this node's clock. Absent for a paused schedule.
        dryRun:
          type: boolean
        consequences:
          $ref: "#/components/schemas/Consequences"
        drops:
          type: boolean
        needsForce:
          type: boolean
        changes:
          type: array
          items:
            $ref: "#/components/schemas/Change"
    DeferredDecided:
      type: object
      additionalProperties: true
      required: [queue, id, outcome]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        id:
          type: string
        outcome:
          type: string
          x-extensible-enum: [cancelled, committed, rolled-back, made-due, paused, resumed]
    DeferredPage:
      type: object
      additionalProperties: true
      required: [messages, next]
      properties:
        messages:
          type: array
          items:
            $ref: "#/components/schemas/DeferredMessage"
        examined:
          type: integer
          format: int64
          description: In a search, the number of messages that this step examined.
        unread:
          type: integer
          format: int64
          description: >-
            The number of examined messages whose compressed body was not searched, because it is damaged or exceeds 4
            MiB.
        waitMs:
          type: integer
          format: int64
          description: In a search, the time until the tenant's rate limits allow the next step.
        next:
          type: [string, "null"]
    DeferredMessage:
      type: object
      additionalProperties: true
      required: [id, stored, bytes]
      properties:
        id:
          type: string
        stored:
          type: string
          description: When the message was scheduled or prepared.
        bytes:
          type: integer
          format: int64
        partition:
          type: integer
          format: int64
          description: Present if the publisher has chosen the partition.
        due:
          type: string
          description: When a scheduled message enters its queue, or the next occurrence of a schedule is due.
        everyMs:
          type: integer
          format: int64
          description: The interval of a repeating schedule, at least 1,000.
        cron:
          type: string
          description: Instead of `everyMs`; minute, hour, day, month and weekday, such as `30 9 * * MON-FRI`.
        zone:
          type: string
          description: The time zone of `cron`, such as `Europe/Berlin`. The default is UTC.
        start:
          type: string
          description: No occurrence is due before this time, and an interval counts from it.
        paused:
          type: boolean
        last:
          type: string
          description: The due time of a schedule's last occurrence.
        occurrences:
          type: integer
          format: int64
        skipped:
          type: integer
          format: int64
          description: How many due times passed while an earlier occurrence was late.
        owner:
          type: string
          description: Names the producers that are asked for the outcome of a prepared message.
        checks:
          type: integer
          format: int64
          description: How often the owner was asked.
        parked:
          type: boolean
          description: Whether the owner is no longer asked.
        nextCheck:
          type: string
          description: From when on the owner is asked next. Absent for a parked message.
        key:
          type: string
        headers:
          type: object
          additionalProperties:
            type: string
        body:
          type: string
          description: The body, if it is text. Otherwise the field `bodyBase64` has the body.
        bodyBase64:
          type: string
        bodyBytes:
          type: integer
          format: int64
          description: Size of the whole body, where only its beginning is shown.
        cut:
          type: boolean
          description: Whether only the beginning of the body is shown.
        compression:
          type: string
          x-extensible-enum: [lz4]
        uncompressedBytes:
          type: integer
          format: int64
    StoredMessage:
      type: object
      additionalProperties: true
      required: [published, deliveries, failures, bytes]
      properties:
        position:
          type: integer
          format: int64
          description: Identifies a ready message, for a redrive or a discard. In a stream, it is the offset.
        partition:
          type: integer
          format: int64
          description: Present if the queue has partitions. The position is valid only within this partition.
        published:
          type: string
        expires:
          type: string
        deliveries:
          type: integer
          format: int64
          description: How often the message was delivered.
        failures:
          type: integer
          format: int64
          description: How often the message failed.
        bytes:
          type: integer
          format: int64
          description: The size of the message, which may be approximate.
        deadLetter:
          $ref: "#/components/schemas/DeadLetter"
        lastFailure:
          $ref: "#/components/schemas/LastFailure"
        key:
          type: string
        headers:
          type: object
          additionalProperties:
            type: string
        body:
          type: string
          description: The body, if it is text. Otherwise the field `bodyBase64` has the body.
        bodyBase64:
          type: string
        bodyBytes:
          type: integer
          format: int64
          description: Size of the whole body, where only its beginning is shown.
        cut:
          type: boolean
          description: Whether only the beginning of the body is shown.
        compression:
          type: string
          x-extensible-enum: [lz4]
        uncompressedBytes:
          type: integer
          format: int64
    QueueChanged:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/QueueDefinition"
        - $ref: "#/components/schemas/Changes"
    QueueDeleted:
      additionalProperties: true
      allOf:
        - type: object
          required: [queue, deleted]
          properties:
            kept:
              $ref: "#/components/schemas/DeletedItem"
            queue:
              type: string
              description: As `group/queue`.
            deleted:
              const: true
        - $ref: "#/components/schemas/Changes"
    QueuePurged:
      type: object
      additionalProperties: true
      required: [queue, purged]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        queue:
          type: string
          description: As `group/queue`.
        purged:
          const: true
    ConsumerGroupPage:
      type: object
      additionalProperties: true
      required: [consumerGroups, next]
      properties:
        consumerGroups:
          type: array
          items:
            $ref: "#/components/schemas/ConsumerGroupView"
        next:
          description: For `after`; null on the last page. Other pages may also have fewer items than `limit`.
          type: ["string", "null"]
    TransactionPage:
      type: object
      additionalProperties: true
      required: [transactions, total, next]
      properties:
        transactions:
          type: array
          items:
            $ref: "#/components/schemas/TransactionView"
        total:
          description: Unfinished transactions in the group.
          type: integer
          format: int64
        next:
          description: For `after`; null on the last page. Other pages may also have fewer items than `limit`.
          type: ["string", "null"]
    TransactionView:
      type: object
      additionalProperties: true
      required: [id, instance, state, ageMs, timeoutMs, topics]
      properties:
        id:
          description: The producer's `transactional.id`, which may be any text.
          type: string
        instance:
          description: Distinguishes this transaction from earlier and later transactions with the same id.
          type: string
        state:
          description: >-
            In any state but `open`, the outcome is decided and has yet to reach some partitions. With `ending`, a new
            producer has taken the id meanwhile.
          type: string
          x-extensible-enum: [open, committing, aborting, ending]
        ageMs:
          type: integer
          format: int64
        timeoutMs:
          type: integer
          format: int64
        topics:
          type: array
          items:
            $ref: "#/components/schemas/TransactionTopic"
    TransactionTopic:
      type: object
      additionalProperties: true
      required: [topic, queue, partitions]
      properties:
        topic:
          type: string
        queue:
          description: The name of the topic's stream.
          type: string
        partitions:
          type: array
          items:
            type: integer
            format: int64
    TransactionChoice:
      type: object
      required: [id]
      additionalProperties: false
      properties:
        id:
          type: string
          minLength: 1
          maxLength: 1000
        instance:
          description: >-
            The `instance` from the list of transactions. Without it, the transaction that is open now is aborted.
          type: string
          maxLength: 64
    TransactionAborted:
      type: object
      additionalProperties: true
      required: [aborted]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        aborted:
          type: boolean
    OffsetReset:
      type: object
      required: [id, to]
      additionalProperties: false
      properties:
        id:
          description: The id of the consumer group. For RocketMQ, it is `%ROCKETMQ%` and the group's name.
          type: string
          minLength: 1
          maxLength: 8000
        to:
          description: >-
            One of `earliest`, `latest`, a time such as `2026-01-31T08:00:00Z`, or an offset in one partition.
          type: string
          minLength: 1
          maxLength: 100
        topic:
          description: >-
            The only topic to reset. Without it, all topics are reset in which the consumer group has an offset, except
            for its retry topic of RocketMQ.
          type: string
          minLength: 1
          maxLength: 255
        partition:
          description: The only partition of `topic` to reset.
          type: integer
          format: int32
          minimum: 0
          maximum: 255
        create:
          description: Create the consumer group if it does not exist.
          type: boolean
    OffsetsMoved:
      type: object
      additionalProperties: true
      required: [id, to, created, lag, partitions]
      properties:
        id:
          type: string
        to:
          type: string
        created:
          description: Whether the consumer group is new.
          type: boolean
        lag:
          description: The sum over `partitions`.
          type: integer
          format: int64
        partitions:
          type: array
          items:
            $ref: "#/components/schemas/OffsetMove"
        consequences:
          $ref: "#/components/schemas/Consequences"
        warnings:
          $ref: "#/components/schemas/Warnings"
        dryRun:
          const: true
        drops:
          description: As in `Preview`, like `needsForce` and `changes`.
          type: boolean
        needsForce:
          type: boolean
        changes:
          type: array
          items:
            $ref: "#/components/schemas/Change"
    OffsetMove:
      description: The reset of one partition. Offsets count from 0, as in Kafka and RocketMQ.
      type: object
      additionalProperties: true
      required: [topic, queue, partition, offset, endOffset, lag]
      properties:
        topic:
          type: string
        queue:
          description: The name of the topic's stream.
          type: string
        partition:
          type: integer
          format: int64
        oldOffset:
          description: Missing if the consumer group had no offset in the partition.
          type: integer
          format: int64
        offset:
          description: The offset of the next record that the consumer group reads.
          type: integer
          format: int64
        endOffset:
          description: The offset of the next record to be written.
          type: integer
          format: int64
        lag:
          description: The lag after the reset.
          type: integer
          format: int64
    LagFigures:
      description: >-
        The statistics cover the partitions with a committed offset, and are missing if there is no such partition.
      type: object
      properties:
        lag:
          description: Stored offsets that the consumer group has not committed. Missing while a shard does not respond.
          type: integer
          format: int64
        missed:
          description: >-
            Offsets that were deleted before the consumer group committed them. Missing whenever `lag` is missing.
          type: integer
          format: int64
        committed:
          description: When the group committed last.
          type: string
          format: date-time
    ConsumerGroupView:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/LagFigures"
        - type: object
          required: [id, protocolType, members, topics]
          properties:
            id:
              type: string
            protocolType:
              description: Such as `consumer` or `connect`. Empty if the group never had members.
              type: string
            groupProtocol:
              description: The `group.protocol` of its present or last members, `classic` or `consumer`; or `rocketmq`.
              type: string
            members:
              description: >-
                The number of members. With the classic protocol, this is the number after the last complete rebalance.
              type: integer
              format: int64
            topics:
              type: array
              items:
                $ref: "#/components/schemas/TopicLag"
            state:
              description: Kafka's name for the state of the group. It is present whenever `memberDetails` is.
              type: string
              x-extensible-enum: [Empty, PreparingRebalance, CompletingRebalance, Assigning, Reconciling, Stable]
            assignor:
              description: Such as `range`. Only with `memberDetails`, and not while a classic group rebalances.
              type: string
            memberDetails:
              description: >-
                The present members. Only with the parameter `id`, and missing while the group's coordinator does not
                respond.
              type: array
              items:
                $ref: "#/components/schemas/ConsumerGroupMember"
    ConsumerGroupMember:
      description: >-
        A member of a consumer group. The three lists of partitions are missing if its assignment is not a consumer's,
        is malformed, or is too large.
      type: object
      additionalProperties: true
      required: [memberId, clientId, host, groupProtocol]
      properties:
        memberId:
          type: string
        instanceId:
          description: The `group.instance.id` of a static member.
          type: string
        clientId:
          description: The first 255 characters of its `client.id`.
          type: string
        host:
          type: string
        groupProtocol:
          description: Its `group.protocol`, `classic` or `consumer`. A group can have members of both kinds.
          type: string
        assigned:
          description: Its partitions. While a classic group rebalances, they are those of the last assignment.
          type: array
          items:
            $ref: "#/components/schemas/TopicPartitions"
        revoking:
          description: The partitions that it must release, and may still use. Empty in a classic group.
          type: array
          items:
            $ref: "#/components/schemas/TopicPartitions"
        pending:
          description: The partitions that it gets once their owners have released them. Empty in a classic group.
          type: array
          items:
            $ref: "#/components/schemas/TopicPartitions"
    TopicPartitions:
      type: object
      additionalProperties: true
      required: [topic, partitions]
      properties:
        topic:
          type: string
        partitions:
          type: array
          items:
            type: integer
            format: int64
    TopicLag:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/LagFigures"
        - type: object
          required: [topic, queue]
          properties:
            topic:
              type: string
            queue:
              description: The name of the topic's stream.
              type: string
            partitions:
              description: Only with the parameter `id`.
              type: array
              items:
                $ref: "#/components/schemas/PartitionLag"
    PartitionLag:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/LagFigures"
        - type: object
          required: [partition, offset]
          properties:
            partition:
              type: integer
              format: int64
            offset:
              description: The committed offset. It counts from 0, as in Kafka.
              type: integer
              format: int64
            endOffset:
              description: The offset of the next record to be written. Missing while the shard does not respond.
              type: integer
              format: int64
    PresencePage:
      type: object
      additionalProperties: true
      required: [presences, total, next]
      properties:
        presences:
          type: array
          items:
            $ref: "#/components/schemas/PresenceView"
        total:
          description: The total number in the queue group.
          type: integer
          format: int64
        next:
          $ref: "#/components/schemas/NextName"
    PresenceView:
      type: object
      additionalProperties: true
      required: [id, clientId, key, connected, since, subscriptions, exclusiveQueues, will]
      properties:
        id:
          type: integer
          format: int64
        clientId:
          description: Empty for none.
          type: string
        key:
          description: The name of the API key that claimed the session state.
          type: string
        connected:
          type: boolean
        since:
          description: When the client last connected or disconnected.
          type: string
        expires:
          description: When the session state expires, unless its client reconnects.
          type: string
        subscriptions:
          type: integer
          format: int64
        exclusiveQueues:
          type: integer
          format: int64
        will:
          type: boolean
    LocalQueuePage:
      type: object
      additionalProperties: true
      required: [queues, total, next]
      properties:
        queues:
          type: array
          items:
            $ref: "#/components/schemas/LocalQueueView"
        total:
          description: The total number in the queue group.
          type: integer
          format: int64
        next:
          $ref: "#/components/schemas/NextName"
    LocalQueueView:
      type: object
      additionalProperties: true
      required: [name, alias, form, autoDelete, idleMs, depth, unacked, consumers, bytes]
      properties:
        name:
          type: string
        alias:
          type: string
        form:
          type: string
        policy:
          description: The name of the policy that applies to the queue, if there is one.
          type: string
        exclusiveTo:
          description: The id of the session state that owns the exclusive queue.
          type: integer
          format: int64
        autoDelete:
          type: boolean
        idleMs:
          type: integer
          format: int64
        depth:
          type: integer
          format: int64
        unacked:
          type: integer
          format: int64
        consumers:
          type: integer
          format: int64
        bytes:
          type: integer
          format: int64
    LocalDeleted:
      type: object
      additionalProperties: true
      required: [deleted]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        deleted:
          type: boolean
          x-extensible-enum: [true]
        kept:
          $ref: "#/components/schemas/DeletedItem"
        warnings:
          $ref: "#/components/schemas/Warnings"
        nodesNotReached:
          $ref: "#/components/schemas/NodesNotReached"
        status:
          $ref: "#/components/schemas/ReadyStatus"
        queue:
          type: string
        changes:
          type: array
          items:
            $ref: "#/components/schemas/Change"
        see:
          type: string
    SubscriptionPage:
      type: object
      additionalProperties: true
      required: [subscriptions, next]
      properties:
        subscriptions:
          type: array
          items:
            $ref: "#/components/schemas/SubscriptionView"
        next:
          $ref: "#/components/schemas/NextName"
    SubscriptionView:
      type: object
      additionalProperties: true
      required: [name, filter, durable, paused, consumers, lag, lagBytes, oldestAgeMs, unacked, missed]
      properties:
        name:
          $ref: "#/components/schemas/Name"
        filter:
          type: string
        where:
          description: The subscription's selector, or empty for none.
          type: string
        mode:
          $ref: "#/components/schemas/SubscriptionMode"
        durable:
          type: boolean
          description: Whether the subscription stays when its last consumer leaves.
        paused:
          type: boolean
          description: Whether the subscription itself is paused, regardless of its topic.
        consumers:
          type: integer
          format: int64
        lag:
          type: integer
          format: int64
          description: Messages that the subscription has yet to deliver.
        lagBytes:
          type: integer
          format: int64
          description: The approximate size of the messages in `lag`.
        oldestAgeMs:
          type: integer
          format: int64
          description: The age of the oldest message that the subscription has not finished.
        unacked:
          type: integer
          format: int64
        missed:
          type: integer
          format: int64
          description: >-
            Messages that were dropped before the subscription got them, or that expired before a redelivery, since its
            creation.
        in:
          type: integer
          format: int64
          description: Messages that entered the subscription, which is `out` + `lag` + `unacked`.
        out:
          type: integer
          format: int64
          description: Messages that the subscription has finished for any reason. Counted from format version 3 on.
        offset:
          type: integer
          format: int64
          description: In a stream, the lowest offset that the subscription has not acked.
    SubscriptionDeleted:
      type: object
      additionalProperties: true
      required: [queue, subscription, deleted]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        queue:
          type: string
          description: As `group/queue`.
        subscription:
          $ref: "#/components/schemas/Name"
        deleted:
          const: true
        kept:
          $ref: "#/components/schemas/DeletedItem"
        changes:
          type: array
          items:
            $ref: "#/components/schemas/Change"
        warnings:
          $ref: "#/components/schemas/Warnings"
        nodesNotReached:
          $ref: "#/components/schemas/NodesNotReached"
        status:
          $ref: "#/components/schemas/ReadyStatus"
        see:
          type: string
          description: The path that shows when the change is done.
    Seek:
      type: object
      additionalProperties: false
      required: [to]
      properties:
        to:
          type: string
          minLength: 1
          description: One of `earliest`, `latest`, an offset, or a time such as `2026-01-31T08:00:00Z`.
    SubscriptionMoved:
      type: object
      additionalProperties: true
      required: [queue, subscription, to]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        queue:
          type: string
          description: As `group/queue`.
        subscription:
          $ref: "#/components/schemas/Name"
        to:
          type: string
    SubscriptionMode:
      description: >-
        How a subscription divides its messages. `shared`: each message goes to any consumer. `single`: one consumer in
        each partition gets the messages in strict order. `keyed`: each message key stays with one consumer, until a
        new consumer gets its share of the keys. `default`: the queue's options `consumerMode`, `orderByKey`
        and `stickyKeys` apply.
      type: string
      x-extensible-enum: [default, shared, single, keyed]
    SubscriptionModeChange:
      type: object
      additionalProperties: false
      required: [mode]
      properties:
        mode:
          $ref: "#/components/schemas/SubscriptionMode"
    SubscriptionModeChanged:
      type: object
      additionalProperties: true
      required: [queue, subscription, mode]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        subscription:
          $ref: "#/components/schemas/Name"
        mode:
          $ref: "#/components/schemas/SubscriptionMode"
    SubscriptionPatch:
      type: object
      additionalProperties: false
      required: [paused]
      properties:
        paused:
          type: boolean
    SubscriptionPatched:
      type: object
      additionalProperties: true
      required: [queue, subscription, paused]
      properties:
        queue:
          type: string
          description: As `group/queue`.
        subscription:
          $ref: "#/components/schemas/Name"
        paused:
          type: boolean
    SubscriptionPurged:
      type: object
      additionalProperties: true
      required: [queue, subscription, purged]
      properties:
        consequences:
          $ref: "#/components/schemas/Consequences"
        inUse:
          $ref: "#/components/schemas/InUse"
        queue:
          type: string
          description: As `group/queue`.
        subscription:
          $ref: "#/components/schemas/Name"
        purged:
          const: true
    PlanView:
      type: object
      additionalProperties: true
      required: [plan, limits]
      properties:
        plan:
          $ref: "#/components/schemas/Name"
        limits:
          $ref: "#/components/schemas/LimitsView"
        compression:
          $ref: "#/components/schemas/CompressionView"
    PlanPage:
      type: object
      additionalProperties: true
      required: [plans, next]
      properties:
        plans:
          type: array
          items:
            $ref: "#/components/schemas/PlanView"
        next:
          $ref: "#/components/schemas/NextName"
    PlanChanged:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/PlanView"
        - $ref: "#/components/schemas/Changes"
    PendingTasks:
      type: object
      additionalProperties: true
      required: [pending, count]
      properties:
        pending:
          type: array
          items:
            type: object
            additionalProperties: true
            required: [tenant, what, shard, since]
            properties:
              tenant:
                type: string
              what:
                type: string
              shard:
                type: integer
                format: int64
              since:
                $ref: "#/components/schemas/Time"
        count:
          type: integer
          format: int64
          description: The total number of pending changes, including any beyond `limit`.
    Activity:
      description: Messages, bytes and acks are rates per second.
      type: object
      additionalProperties: true
      required: [published, confirmed, delivered, acked, bytesIn, bytesOut, waiting, unacked, storageBytes, connections]
      properties:
        published:
          type: number
          format: double
        confirmed:
          type: number
          format: double
        delivered:
          type: number
          format: double
        acked:
          type: number
          format: double
        bytesIn:
          type: number
          format: double
        bytesOut:
          type: number
          format: double
        waiting:
          type: number
          format: double
          description: The sum of `waiting` of all queues.
        unacked:
          type: number
          format: double
        storageBytes:
          type: number
          format: double
        connections:
          type: number
          format: double
    TenantNow:
      additionalProperties: true
      allOf:
        - $ref: "#/components/schemas/Activity"
        - type: object
          required: [tenant, heldBack, logWaitMs]
          properties:
            tenant:
              $ref: "#/components/schemas/Name"
            heldBack:
              type: number
              format: double
              description: The share of the time, from 0 to 1, in which a rate limit throttled the tenant.
            logWaitMs:
              type: number
              format: double
              description: The mean time that a command waits in the fair queuing for the log.
            logShare:
              type: number
              format: double
              description: >-
                The tenant's share, from 0 to 1, of the bytes that all tenants write to the logs. Only in `/v1/now`.
            limits:
              description: >-
                Like `heldBack`, by the name of the rate limit. Missing if no rate limit throttled the tenant.
              type: object
              additionalProperties:
                type: number
                format: double
            refused:
              description: >-
                Rejected requests per second, by the name of the exhausted quota. Missing if no request was rejected.
              type: object
              additionalProperties:
                type: number
                format: double
            recent:
              type: array
              items:
                type: integer
                format: int64
    Finding:
      description: The condition that most needs an operator's attention.
      type: object
      additionalProperties: true
      required: [kind, severity, title, detail]
      properties:
        kind:
          type: string
          x-extensible-enum:
            - shard-without-leader
            - node-silent
            - node-unhealthy
            - disk-short
            - group-quarantined
            - heap-short
            - tenant-refused
            - log-slow
            - tenant-waits
            - tenant-held-back
            - backlog-grows
            - expiry-held
            - zone-risk
            - quota-full
            - consumer-hung
            - queue-stuck
            - link-stalled
            - fine
        severity:
          type: string
          x-extensible-enum: [bad, warning, fine]
        title:
          type: string
        detail:
          type: string
        tenant:
          type: string
          description: The affected tenant.
        cause:
          type: string
          description: Another tenant that causes the condition.
        limit:
          type: string
    Session:
      type: object
      additionalProperties: true
      required: [role, permissions]
      properties:
        role:
          type: string
          x-extensible-enum: [operator, tenant]
        safeChanges:
          description: Whether this node supports the parameter `safe`.
          const: true
        safeSettings:
          description: Whether all nodes support `safeSettings` and `assume`, which is true from format version 6 on.
          type: boolean
        name:
          description: The operator's name, as in the audit log.
          type: string
        operatorRole:
          $ref: "#/components/schemas/OperatorRole"
        tenant:
          type: string
        key:
          type: string
        permissions:
          description: The permissions of the API key; empty for an operator.
          type: array
          items:
            type: string
    OwnNow:
      type: object
      additionalProperties: true
      required: [time, finding, tenant]
      properties:
        time:
          $ref: "#/components/schemas/Time"
        finding:
          $ref: "#/components/schemas/Finding"
        tenant:
          $ref: "#/components/schemas/TenantNow"
    Now:
      type: object
      additionalProperties: true
      required: [time, node, finding, nodes, shards, total, tenants, tenantCount]
      properties:
        time:
          $ref: "#/components/schemas/Time"
        node:
          type: string
          description: The responding node.
        finding:
          $ref: "#/components/schemas/Finding"
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/Node"
        shards:
          type: array
          items:
            $ref: "#/components/schemas/Shard"
        total:
          $ref: "#/components/schemas/Activity"
        tenants:
          description: >-
            The active tenants. Tenants with rejected requests come first, then throttled tenants, then the busiest
            tenants.
          type: array
          items:
            $ref: "#/components/schemas/TenantNow"
        tenantCount:
          type: integer
          format: int64
          description: All tenants, quiet ones included.
        stuckQueues:
          $ref: "#/components/schemas/Stalls"
        stalledLinks:
          $ref: "#/components/schemas/Stalls"
    Stalls:
      description: The stuck queues, or the stalled links, of all tenants.
      type: object
      additionalProperties: true
      required: [count, named]
      properties:
        count:
          type: integer
          format: int64
          description: Includes those that are not named. Among these, a queue with partitions can count once per shard.
        named:
          description: At most 50. The oldest of each tenant come first, then the second oldest of each, and so on.
          type: array
          items:
            $ref: "#/components/schemas/Stall"
    Stall:
      type: object
      additionalProperties: true
      required: [tenant, name, ageMs]
      properties:
        tenant:
          type: string
        name:
          type: string
          description: "`GROUP/QUEUE` of a queue, or `OWNER:GROUP/QUEUE` of a link's source."
        ageMs:
          type: integer
          format: int64
          description: The time without progress of a link or a hung consumer, or else the age of the oldest message.
        cause:
          type: string
          description: Why a queue is stuck.
          x-extensible-enum: [unattended, hung, old]
        subscription:
          type: string
          description: The queue's first stuck subscription, if it has one.
    History:
      type: object
      additionalProperties: true
      required: [tenant, from, stepMs, since, fields, points]
      properties:
        tenant:
          $ref: "#/components/schemas/Name"
        from:
          description: When the first point begins.
          $ref: "#/components/schemas/Time"
        stepMs:
          type: integer
          format: int64
        since:
          description: The node has no statistics from before this time.
          $ref: "#/components/schemas/Time"
        fields:
          description: The names of the values in a point, as in `TenantNow`.
          type: array
          items:
            type: string
        points:
          type: array
          items:
            type: array
            items:
              type: number
              format: double
    Cluster:
      type: object
      additionalProperties: true
      required: [nodes, shards, changing, leaving]
      properties:
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/Node"
        shards:
          type: array
          items:
            $ref: "#/components/schemas/Shard"
        changing:
          description: Names of the logs that are being formed, or moved to other nodes.
          type: array
          items:
            type: string
        zoneRisk:
          description: Why the loss of a zone might stop a log, with the remedy; or empty.
          type: string
        timeProvisional:
          description: >-
            Whether the cluster's time is provisional, because no majority of the nodes' clocks has agreed since all
            nodes were restarted. Scheduled messages may be late meanwhile.
          type: boolean
        leaving:
          description: The node that is being removed, or empty.
          type: string
        certificates:
          description: With TLS between nodes, what each node reported last.
          type: array
          items:
            $ref: "#/components/schemas/NodeCertificate"
        revokedCertificates:
          description: The revoked fingerprints, the oldest first. Absent while there are none.
          type: array
          items:
            type: string
        adminTokens:
          description: >-
            The admin tokens that each node last reported, in the order of its `admin.tokenFile`. Nodes before version
            0.6.0 are missing.
          type: array
          items:
            $ref: "#/components/schemas/AdminTokenUse"
    NodeCertificate:
      type: object
      additionalProperties: true
      required: [node, fingerprint, notAfter, gridTls, caCount, revokedCount]
      properties:
        node:
          type: string
        fingerprint:
          description: The SHA-256 of the certificate's public key, in hex.
          type: string
        notAfter:
          description: When the certificate expires.
          type: string
          format: date-time
        gridTls:
          description: Whether the Hazelcast port requires a node's certificate. It does from format version 6 on.
          type: boolean
        caCount:
          description: How many CAs the node trusts.
          type: integer
          format: int64
        revokedCount:
          description: How many of the revoked certificates this node already rejects.
          type: integer
          format: int64
    AdminTokenUse:
      type: object
      additionalProperties: true
      required: [node, fingerprint, acceptedSince, fileProblem]
      properties:
        node:
          type: string
        fingerprint:
          description: >-
            A fingerprint that is the same for the same token on all nodes. It is keyed with the cluster secret.
          type: string
        acceptedSince:
          description: When the node started, or later found the token in its file.
          type: string
          format: date-time
        lastUsed:
          description: >-
            The last time since `acceptedSince` at which a request with this token ran at this node; null if no request
            did.
          type: [string, "null"]
          format: date-time
        fileProblem:
          description: Why the node keeps this token although `admin.tokenFile` may no longer contain it; or empty.
          type: string
    Node:
      type: object
      additionalProperties: true
      required: [id, tcp, http, ws, alive]
      properties:
        id:
          $ref: "#/components/schemas/Name"
        tcp:
          type: string
        http:
          type: string
        ws:
          type: string
        alive:
          type: boolean
        zone:
          description: The node's `node.zone`, or empty. Only in `/v1/cluster`.
          type: string
        version:
          description: >-
            The release that the node last reported, such as `0.5.0`; null if it never reported one. All releases up to
            format 4 are `0.1.0`. Only in `/v1/cluster`.
          type: [string, "null"]
        clockOffsetMs:
          description: >-
            How far the node's clock is ahead of the cluster's time; negative if it is behind, and null while the node
            does not respond. Only in `/v1/cluster`.
          type: ["integer", "null"]
          format: int64
        ailments:
          description: >-
            The reasons why the node reports itself unhealthy, worst first. A node that is starting or stopping has one.
            Empty if the node is healthy or does not respond.
          type: array
          items:
            type: string
        freeDiskBytes:
          description: The free space on the disk of the node's data directory; null while it is not known.
          type: ["integer", "null"]
          format: int64
        heapBytes:
          description: >-
            The heap in use, including garbage. This field and the next two are only in `/v1/cluster`, while the node
            responds.
          type: integer
          format: int64
        maxHeapBytes:
          type: integer
          format: int64
        appendP99Ms:
          description: >-
            The 99th percentile of a write with fsync in the node's slowest log, over the last 30 to 60 s; null without
            a write.
          type: ["number", "null"]
          format: double
    Shard:
      description: One replicated log. The shard `control` stores tenants and definitions.
      type: object
      additionalProperties: true
      required: [name, leader, diskBytes, replicas]
      properties:
        role:
          description: Which new groups a data shard accepts. Only in `/v1/cluster`.
          type: string
          x-extensible-enum: [general, keep, dedicated, spare]
        tenant:
          description: The tenant of a dedicated shard, else empty.
          type: string
        name:
          type: string
        leader:
          type: string
          description: Id of a node, or empty while there is none.
        busy:
          description: >-
            The share of the last seconds, from 0 to 1, in which the shard's leader could pass no further entry to the
            log. Only in `/v1/cluster`; null for `control`, and without a leader.
          type: ["number", "null"]
          format: double
        diskBytes:
          type: integer
          format: int64
        replicas:
          type: array
          items:
            $ref: "#/components/schemas/Replica"
    Replica:
      type: object
      additionalProperties: true
      required: [node, role, appliedIndex, lagEntries]
      properties:
        node:
          $ref: "#/components/schemas/Name"
        role:
          description: voter or learner; empty for a moment while it changes.
          type: string
          x-extensible-enum: [voter, learner, ""]
        appliedIndex:
          type: integer
          format: int64
        lagEntries:
          type: integer
          format: int64
          description: Entries that the replica is behind.
    RebalanceProgress:
      type: object
      additionalProperties: true
      required: [running, changing, groupsLeft, leadersLeft, stalled]
      properties:
        running:
          description: Whether replicas or groups have yet to move.
          type: boolean
        changing:
          description: Names of the logs that are being moved to other nodes.
          type: array
          items:
            type: string
        groupsLeft:
          type: integer
          format: int64
        leadersLeft:
          description: Shards that their preferred node does not lead yet.
          type: integer
          format: int64
        stalled:
          description: The moves that were abandoned, with their causes.
          type: array
          items:
            type: string
    RebalancePlan:
      additionalProperties: true
      allOf:
        - type: object
          required: [dryRun, replicas, groups, notes]
          properties:
            dryRun:
              type: boolean
            replicas:
              type: array
              items:
                type: object
                additionalProperties: true
                required: [log, from, to]
                properties:
                  log:
                    type: string
                  from:
                    description: The nodes that vote now.
                    type: array
                    items:
                      type: string
                  to:
                    description: The nodes that will vote. The first node will lead a data shard.
                    type: array
                    items:
                      type: string
            groups:
              type: array
              items:
                type: object
                additionalProperties: true
                required: [tenant, group, from, to, storedBytes, reason]
                properties:
                  tenant:
                    type: string
                  group:
                    type: string
                  from:
                    type: integer
                    format: int64
                  to:
                    type: integer
                    format: int64
                  storedBytes:
                    type: integer
                    format: int64
                  reason:
                    type: string
                    x-extensible-enum: [partitions, busy, full]
            notes:
              description: What the plan leaves out, and why.
              type: array
              items:
                type: string
        - $ref: "#/components/schemas/Changes"
    NodesChanged:
      additionalProperties: true
      allOf:
        - type: object
          required: [changing]
          properties:
            changing:
              description: Names of the logs that are being formed, or moved to other nodes.
              type: array
              items:
                type: string
        - $ref: "#/components/schemas/Changes"
    AuditRecord:
      type: object
      additionalProperties: true
      required: [time, who, from, action, target, what, result]
      properties:
        tenant: {type: string, description: "In the operator's log, if the record is about a tenant that exists."}
        sequence:
          type: integer
          format: int64
        time:
          $ref: "#/components/schemas/Time"
        who:
          type: string
        from:
          type: string
          description: Address of the client.
        action:
          type: string
        target:
          type: string
        what:
          type: string
        result:
          type: string
    AuditPage:
      type: object
      additionalProperties: true
      required: [audit, next]
      properties:
        audit:
          type: array
          items:
            $ref: "#/components/schemas/AuditRecord"
        next:
          description: The last sequence of this page, for `before`; null on the last page.
          type: ["integer", "null"]
          format: int64
    OfferRequest:
      type: object
      additionalProperties: false
      properties:
        filter:
          description: >-
            The message keys that the offer covers, as in the filter of a subscription. A new offer covers all message
            keys, as `#` does. A change applies from the link's stored position on.
          type: string
          minLength: 1
          maxLength: 255
        history:
          description: >-
            Whether a link starts at the first message that the stream retains. By default, it starts at the end of the
            stream. A change does not affect a link that has started.
          type: boolean
    LinkRequest:
      type: object
      additionalProperties: false
      required: [into]
      properties:
        into:
          description: >-
            A work queue, topic or stream on disk, as `group/queue`. It has one partition, or as many as the source.
          type: string
          maxLength: 400
    LinkMessageRequest:
      type: object
      additionalProperties: false
      required: [offset]
      properties:
        partition:
          description: The partition of the source, 0 by default.
          type: integer
          format: int32
          minimum: 0
          maximum: 255
        offset:
          type: integer
          format: int64
          minimum: 1
    LinkMessage:
      description: A message in the source of a link.
      type: object
      additionalProperties: true
      required: [partition, offset]
      properties:
        partition:
          type: integer
          format: int32
          minimum: 0
          maximum: 255
        offset:
          type: integer
          format: int64
    LinkProgress:
      type: object
      required: [state]
      properties:
        state:
          description: >-
            `offered` is an offer without a link. A link is `waiting` for its first offer, `starting` until a node has
            reported on it, and then `running` or `stalled`. It is `paused` while one of its tenants or queues is
            suspended or deleted, and `revoked` after its offer has ended.
          type: string
          x-extensible-enum: [offered, waiting, starting, running, stalled, paused, revoked]
        lag:
          description: >-
            The offsets of the source that the link has not passed, up to the first open transaction. They include
            messages that the filter excludes.
          type: integer
          format: int64
        missed:
          description: The offsets that the link could not copy, or that were skipped.
          type: integer
          format: int64
        lastLook:
          $ref: "#/components/schemas/Time"
        stalledMs:
          description: For how long the link has been unable to copy.
          type: integer
          format: int64
        queueDeleted:
          description: >-
            Present and true if the tenant's own queue is deleted: the stream of an offer, or the target of a link.
            A new queue of the same name is not shared.
          type: boolean
    OfferView:
      additionalProperties: true
      allOf:
        - type: object
          required: [stream, to, filter, history, created]
          properties:
            stream:
              description: As `group/queue`.
              type: string
            to:
              $ref: "#/components/schemas/Name"
            filter:
              type: string
            history:
              type: boolean
            created:
              $ref: "#/components/schemas/Time"
        - $ref: "#/components/schemas/LinkProgress"
    LinkView:
      additionalProperties: true
      allOf:
        - type: object
          required: [source, into, created]
          properties:
            source:
              description: As `owner:group/queue`.
              type: string
            into:
              description: As `group/queue`.
              type: string
            created:
              $ref: "#/components/schemas/Time"
            reason:
              description: Why the link does not copy, with the remedy.
              type: string
            blocked:
              description: The messages that the target refuses, at most one for each partition.
              type: array
              items:
                $ref: "#/components/schemas/LinkMessage"
        - $ref: "#/components/schemas/LinkProgress"
    ReceivedOffer:
      type: object
      additionalProperties: true
      required: [source, filter, history, partitions, accepted]
      properties:
        source:
          description: As `owner:group/queue`.
          type: string
        filter:
          type: string
        history:
          type: boolean
        partitions:
          type: integer
          format: int32
          minimum: 1
          maximum: 256
        accepted:
          type: boolean
    Offers:
      type: object
      additionalProperties: true
      required: [offers]
      properties:
        offers:
          type: array
          items:
            $ref: "#/components/schemas/OfferView"
    Links:
      type: object
      additionalProperties: true
      required: [links, received]
      properties:
        links:
          type: array
          items:
            $ref: "#/components/schemas/LinkView"
        received:
          description: The offers of other tenants to this tenant, by name.
          type: array
          items:
            $ref: "#/components/schemas/ReceivedOffer"
    ShareChanged:
      additionalProperties: true
      allOf:
        - type: object
          properties:
            offer:
              $ref: "#/components/schemas/OfferView"
            link:
              $ref: "#/components/schemas/LinkView"
        - $ref: "#/components/schemas/ChangesOrPreview"
