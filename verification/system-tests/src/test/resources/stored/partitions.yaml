# The tenant of StoredPartitions, which fills in TENANT.
tenant: TENANT
plan: unlimited
groups:
  - name: parts
    queues:
      - {name: orders, partitions: 4, orderByKey: true, stickyKeys: true}
      - {name: history, partitions: 3, form: stream, subscriptions: {audit: "#"}}
      - {name: full, partitions: 2, maxMessages: 1}
  - name: held
    queues: [{name: expired, ttlMs: 3600000}]
  - name: amqp
    queues:
      - {name: levels, priority: true, maxPriority: 200, priorityRule: strict}
      - {name: failing, maxDeliveries: 1, poison: dead-letter, suspectRule: timed}
      - {name: short}
      - {name: wide}
      - {name: hashed}
    exchanges:
      - {name: later, type: x-delayed-message, arguments: {x-delayed-type: direct}}
      - {name: spread, type: x-consistent-hash}
    bindings:
      - {source: later, destination: hashed, key: due}
      - {source: spread, destination: hashed, key: "2"}
    policies: [{name: two, pattern: ^short$, applyTo: queues, definition: {max-length: 2}}]
keys:
  - {name: app, permissions: ["publish:*/*", "consume:*/*", "manage:*/*"]}
