package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;

/** A definition file, and the harmful and harmless edits of it that {@link SafeChangeTableIT} applies. */
final class SafeChangeTable {
    static final String FILE = """
            plan: gold
            limits: {connections: 100, storageBytes: 1GB}
            ---
            tenant: shop
            plan: gold
            limits: {queues: 50}
            limitRules: []
            keys:
              - {name: test, permissions: ['publish:*/*', 'consume:*/*']}
              - {name: managing, permissions: ['publish:*/*', 'consume:*/*', 'manage:*/*']}
            groups:
              - name: cache
                queues: [{name: hits}]
              - name: spare
                queues: [{name: none}]
              - name: amqp
                queues:
                  - {name: orders, maxDeliveries: 10, deadLetterQueue: dead}
                  - {name: backlog, maxMessages: 100000}
                  - {name: full, maxMessages: 100}
                  - {name: ledger, orderByKey: true, dedupeHeader: id}
                  - {name: jobs, deadLetterExchange: dlx}
                  - {name: mail, labels: {team: a}}
                  - {name: marked, labels: {amqp.queue: x}}
                  - {name: log, form: stream, maxAgeMs: 7d}
                  - {name: idle, orderByKey: true}
                  - {name: dead}
                  - {name: parked, labels: {}}
                  - {name: unrouted, labels: {}}
                  - {name: wait, ttlMs: 1h, deadLetterExchange: back}
                  - {name: pause, deadLetterExchange: back}
                  - {name: spill, maxMessages: 60, overflow: drop-oldest, deadLetterExchange: back}
                  - {name: sink}
                  - {name: fifo, labels: {sqs.ContentBasedDeduplication: 'true', sqs.VisibilityTimeout: '300'}}
                  - {name: latest, form: stream, compact: true, maxAgeMs: 0}
                  - {name: records, form: stream, labels: {kafka.max.message.bytes: '1100000'}}
                  - name: news
                    form: topic
                    subscriptions: {billing: '#', quiet: 'none.#', picky: 'picky.#'}
                    selectors: {picky: "kind IN ('a', 'b')"}
                exchanges: [{name: events, type: topic, alternate: rest}, {name: dlx, type: fanout},
                  {name: back, type: fanout}, {name: rest, type: fanout}]
                bindings:
                  - {source: events, destination: jobs, key: order.created}
                  - {source: events, destination: mail, key: 'order.*'}
                  - {source: amq.headers, destination: orders, arguments: {zone: eu, kind: new}}
                  - {source: amq.direct, destination: orders, key: order.paid}
                  - {source: dlx, destination: dead}
                  - {source: dlx, destination: parked}
                  - {source: rest, destination: unrouted}
                  - {source: back, destination: sink}
                policies:
                  - {name: retry, pattern: ^mail$, definition: {dead-letter-exchange: dlx}}
                  - {name: delay, pattern: ^pause$, definition: {message-ttl: 600000}}
            """;

    private static final String POLICIES = "policies:\n";
    static final String OWN = "{queues: 50}";
    private static final String RULES = "limitRules: []";
    private static final String[] LATE = {"exchanges: [", "exchanges: [{name: late, type: fanout}, "};
    private static final String[] BOUND_LATE =
            both(LATE, "bindings:\n", "bindings:\n      - {source: late, destination: dead}\n");

    private SafeChangeTable() {}

    /**
     * One edit of {@link #FILE}.
     *
     * @param item what the refusal names; empty for a harmless change
     * @param says a part of the output
     * @param edits pairs of an old and a new text
     */
    record Change(String item, String says, List<String> edits) {
        String applyTo(String file) {
            String text = file;
            for (int i = 0; i < edits.size(); i += 2) {
                assertThat(text).containsOnlyOnce(edits.get(i));
                text = text.replace(edits.get(i), edits.get(i + 1));
            }
            return text;
        }
    }

    private static Change harmful(String item, String says, String... edits) {
        return new Change(item, says, List.of(edits));
    }

    static Change harmless(String says, String... edits) {
        return new Change("", says, List.of(edits));
    }

    private static String[] both(String[] edits, String... more) {
        return Stream.concat(Stream.of(edits), Stream.of(more)).toArray(String[]::new);
    }

    private static String[] option(String queue, String option) {
        return new String[] {"{name: " + queue + ",", "{name: " + queue + ", " + option + ","};
    }

    private static String[] limit(String limit) {
        return new String[] {OWN, "{queues: 50, " + limit + "}"};
    }

    private static String[] rule(String scope, String rest) {
        return new String[] {
            RULES, "limitRules: [{scope: '" + scope + "', limit: publish.messagesPerSecond, " + rest + "}]"
        };
    }

    private static String[] policy(String pattern, String definition) {
        return new String[] {
            POLICIES, POLICIES + "      - {name: more, pattern: " + pattern + ", definition: {" + definition + "}}\n"
        };
    }

    private static List<Change> harmfulLimits() {
        String rate = "limit:shop/publish.messagesPerSecond";
        return List.of(
                harmful("limit:shop/storageBytes", "use reached", limit("storageBytes: 10")),
                harmful("limit:shop/connections", "use reached 2", limit("connections: 1")),
                harmful("limit:shop/messageBytes", "an average of", limit("messageBytes: 64")),
                harmful("limit:shop/unackedMessages", "use reached", limit("unackedMessages: 1")),
                harmful(rate, "rate reached", limit("publish.messagesPerSecond: 5")),
                harmful("limit:shop/publish.bytesPerSecond", "rate reached", limit("publish.bytesPerSecond: 20")),
                harmful("limit:shop/deliver.messagesPerSecond", "rate reached", limit("deliver.messagesPerSecond: 2")),
                harmful("limit:shop/operations.perSecond", "to reconnect", limit("operations.perSecond: 1")),
                harmful("limit:shop/queues", "the tenant has 22", OWN, "{queues: 3}"),
                harmful("limit:shop/groups", "the tenant has 3", limit("groups: 2")),
                harmful("plan:gold/storageBytes", "tenant shop: limit storageBytes", "1GB", "1"),
                harmful(
                        "limit:shop/connections",
                        "from 100 to 1",
                        "plan: gold\nlimits: {c",
                        "plan: tiny\nlimits: {connections: 1}\n---\nplan: gold\nlimits: {c",
                        "shop\nplan: gold",
                        "shop\nplan: tiny"),
                harmful(rate + "/queue:amqp/backlog", "rate reached", rule("queue:amqp/backlog", "value: 1")),
                harmful(
                        "limit:shop/publish.bytesPerSecond/key:test",
                        "lacks its unit",
                        RULES,
                        "limitRules: [{scope: 'key:test', limit: publish.bytesPerSecond, value: 5}]"),
                harmful(rate + "/group:amqp", "rate reached", rule("group:amqp", "value: 2")),
                harmful(
                        "limit:shop/deliver.messagesPerSecond/queue:amqp/log",
                        "rate reached",
                        RULES,
                        "limitRules: [{scope: 'queue:amqp/log', limit: deliver.messagesPerSecond, value: 1}]"));
    }

    private static List<Change> harmfulOptions() {
        String orders = "queue:shop/amqp/orders";
        String backlog = "queue:shop/amqp/backlog";
        String ledger = "queue:shop/amqp/ledger";
        return List.of(
                harmful(
                        "group:shop/cache",
                        "it has 100 messages",
                        "name: cache\n",
                        "name: cache\n    storage: memory\n"),
                harmful("group:shop/cache", "disk to memory", "name: cache\n", "name: cache\n    form: transient\n"),
                harmful(orders, "after only 60 ms", option("orders", "ttlMs: 60")),
                harmful(orders, "ttlMs from 0 to 3600", policy("^orders$", "message-ttl: 3600")),
                harmful(orders, "maxMessages from 0 to 5", policy("^orders$", "max-length: 5")),
                harmful(orders, "maxMessages from 0 to 10", option("orders", "maxMessages: 10")),
                harmful(orders, "maxBytes from 0 to 100", option("orders", "maxBytes: 100")),
                harmful(orders, "only 30 ms to ack", option("orders", "ackTimeoutMs: 30")),
                harmful(orders, "first failure", "maxDeliveries: 10", "maxDeliveries: 1"),
                harmful(orders, "dead-letter route", ", deadLetterQueue: dead", ""),
                harmful(orders, "stop or delay", option("orders", "paused: true")),
                harmful(orders, "stop or delay", option("orders", "delayMs: 1h")),
                harmful(backlog, "backlog reached 100", "maxMessages: 100000", "maxMessages: 100"),
                harmful("queue:shop/amqp/full", "drop-oldest with the new queue type", option("full", "form: topic")),
                harmful("queue:shop/amqp/latest", "only compacted now", "maxAgeMs: 0}", "maxAgeMs: 7d}"),
                harmful(ledger, "order of deliveries", "ledger, orderByKey: true", "ledger"),
                harmful(ledger, "duplicate detection", ", dedupeHeader: id", ""),
                harmful(ledger, "duplicate detection", option("ledger", "dedupeWindowMs: 300")),
                harmful(ledger, "leads to no queue", option("ledger", "deadLetterExchange: dxl")),
                harmful(ledger, "leads to no queue", policy("^ledger$", "dead-letter-exchange: dxl")),
                harmful(ledger, "leads to no queue", both(option("ledger", "deadLetterExchange: late"), LATE)),
                harmful("queue:shop/amqp/jobs", "has 2 consumers", option("jobs", "consumerMode: single")),
                harmful("queue:shop/amqp/log", "maxAgeMs from 604800000 to 30000", "7d", "30s"),
                harmful("queue:shop/amqp/marked", "removing the label", "{amqp.queue: x}", "{amqp.form: x}"),
                harmful("binding:shop/amqp/events/mail/order.*", "queue mail", "'order.*'", "order.created"),
                harmful("queue:shop/amqp/mail", "dead-letter route", option("mail", "deadLetterExchange: events")),
                harmful("policy:shop/amqp/retry", "queue mail", "^mail$", "^mial$"),
                harmful(
                        "queue:shop/amqp/jobs",
                        "dead-letter route",
                        ", deadLetterExchange: dlx",
                        "",
                        "^mail$",
                        "^(mail|job)$"));
    }

    private static String[] deadLetters(String exchange, String key) {
        return option("ledger", "deadLetterExchange: " + exchange + ", deadLetterKey: " + key);
    }

    private static List<Change> deadLetterKeys() {
        String ledger = "queue:shop/amqp/ledger";
        String[] toTopic = {"bindings:\n", "bindings:\n      - {source: amq.topic, destination: dead, key: 'a.*'}\n"};
        String[] twoKeys = {
            "bindings:\n",
            "bindings:\n      - {source: amq.topic, destination: dead, key: first}\n"
                    + "      - {source: amq.topic, destination: dead, key: second}\n"
        };
        return List.of(
                harmless("deadLetterKey", both(deadLetters("amq.topic", "second"), twoKeys)),
                harmless("deadLetterKey", both(deadLetters("amq.topic", "a."), toTopic)),
                harmful(ledger, "for the key order.payd", deadLetters("amq.direct", "order.payd")),
                harmful(ledger, "for the key b.c", both(deadLetters("amq.topic", "b.c"), toTopic)),
                harmless("deadLetterKey", deadLetters("amq.direct", "order.paid")),
                harmless("deadLetterKey", both(deadLetters("amq.topic", "a.c"), toTopic)),
                harmless("deadLetterKey", deadLetters("dlx", "any")),
                // The alternate exchange takes this key.
                harmless("deadLetterKey", deadLetters("events", "unbound")));
    }

    private static List<Change> harmlessMigrations() {
        return List.of(
                harmless("work to topic", option("full", "form: topic, overflow: reject")),
                harmless(
                        "has no effect. The queue's options decide: set maxAgeMs",
                        "{kafka.max",
                        "{kafka.retention.ms: '2592000000', kafka.max"),
                harmless("> and + match only themselves", "{billing: '#',", "{billing: '#', nats: 'orders.>',"),
                harmless(
                        "policy amqp/split",
                        "^mail$",
                        "^none$",
                        POLICIES,
                        POLICIES
                                + "      - {name: split, pattern: ^mail$, definition: {dead-letter-exchange: dlx}}\n"));
    }

    private static List<Change> harmlessChanges() {
        String viaTopic = "{source: amq.direct, destination: hub, toExchange: true, key: order.paid}\n"
                + "      - {source: hub, destination: orders, key: 'order.#'}";
        return List.of(
                harmless("100 -> 500", "connections: 100", "connections: 500"),
                harmless("100 -> 50", "connections: 100", "connections: 50"),
                harmless("storageBytes", limit("storageBytes: 100MB")),
                harmless("messagesPerSecond", limit("publish.messagesPerSecond: 50000")),
                harmless("largest message is not recorded", limit("messageBytes: 256KB")),
                harmless("storageBytes", "1GB", "1", OWN, "{queues: 50, storageBytes: 1GB}"),
                harmless("gold -> standard", "shop\nplan: gold", "shop\nplan: standard", "1GB", "1"),
                harmless("observed", rule("queue:amqp/backlog", "value: 1, observe: true")),
                harmless("queue:amqp/idle", rule("queue:amqp/idle", "value: 1")),
                harmless("ttlMs", option("orders", "ttlMs: 7d")),
                harmless("expire if its consumers stop for 3600 s", option("orders", "ttlMs: 1h")),
                harmless("maxMessages", "maxMessages: 100000", "maxMessages: 50000"),
                harmless("maxDeliveries", "maxDeliveries: 10", "maxDeliveries: 5"),
                harmless("ackTimeoutMs", option("orders", "ackTimeoutMs: 30m")),
                harmless("maxAgeMs", "7d", "30d"),
                harmless("ttlMs", "idle, orderByKey: true", "idle, ttlMs: 60, maxMessages: 1"),
                harmless("team", "team: a", "team: b"),
                harmless("order.#", "key: order.created", "key: 'order.#'"),
                harmless("zone=eu", "zone: eu, kind: new", "zone: eu"),
                harmless(
                        "hub",
                        "{source: amq.direct, destination: orders, key: order.paid}",
                        viaTopic,
                        "exchanges: [",
                        "exchanges: [{name: hub, type: topic}, "),
                harmless("policy amqp/second-try", "name: retry", "name: second-try"),
                harmless("deadLetterExchange", ", deadLetterExchange: dlx", "", "^mail$", "^(mail|jobs)$"),
                harmless(
                        "deadLetterExchange",
                        "mail, labels",
                        "mail, deadLetterExchange: dlx, labels",
                        "^mail$",
                        "^none$"),
                harmless("disk -> memory", "name: spare\n", "name: spare\n    storage: memory\n"));
    }

    private static List<Change> harmlessMoves() {
        return List.of(
                harmless("deadLetterExchange", option("ledger", "deadLetterExchange: dlx")),
                harmless("deadLetterExchange", both(option("ledger", "deadLetterExchange: late"), BOUND_LATE)),
                harmless("policy amqp/more", both(policy("^ledger$", "dead-letter-exchange: late"), BOUND_LATE)),
                harmless("maxMessages", both(policy("^backlog$", "max-length: 100000"), ", maxMessages: 100000", "")));
    }

    private static List<Change> harmfulToRoles() {
        String queue = "queue:shop/amqp/";
        return List.of(
                harmful(queue + "dead", "dead letters of queue", "{name: dead}", "{name: dead, ttlMs: 14}"),
                harmful(queue + "parked", "before anybody reads", policy("^parked$", "message-ttl: 14")),
                harmful(queue + "parked", "before anybody reads", option("parked", "ttlMs: 1209600")),
                harmful(queue + "parked", "few failures", policy("^parked$", "max-length: 3")),
                harmful(queue + "unrouted", "unroutable messages", option("unrouted", "ttlMs: 5m")),
                harmful(
                        queue + "orders",
                        "dead-letter queue short",
                        "deadLetterQueue: dead}",
                        "deadLetterQueue: short}\n      - {name: short, ttlMs: 14}"),
                harmful(queue + "wait", "only when they expire", "ttlMs: 1h, ", ""),
                harmful(queue + "wait", "only when they expire", "ttlMs: 1h", "ttlMs: 10h"),
                harmful(queue + "wait", "after only 45 ms", "ttlMs: 1h", "ttlMs: 45"),
                harmful(
                        queue + "pause",
                        "only when they expire",
                        "      - {name: delay, pattern: ^pause$, definition: {message-ttl: 600000}}\n",
                        ""),
                harmful(queue + "wait", "sends 100 of 100 messages", "ttlMs: 1h", "ttlMs: 5s"),
                harmful(queue + "spill", "sends 30 of 60 messages", "maxMessages: 60", "maxMessages: 30"),
                harmful(queue + "spill", "only when they overflow", "maxMessages: 60, ", ""),
                harmful("subscription:shop/amqp/news/billing", "100 unread", "billing: '#'", "billing: 'order.#'"),
                harmful(queue + "fifo", "from true to false", "sqs.ContentBasedDeduplication: 'true', ", ""),
                harmful(queue + "fifo", "only 0 ms to ack", "'300'", "'0'"),
                harmful(queue + "records", "batch", "'1100000'", "'1024'"));
    }

    private static List<Change> harmlessToRoles() {
        return List.of(
                harmless("ttlMs", "{name: dead}", "{name: dead, ttlMs: 7d}"),
                harmless("maxMessages", option("parked", "maxMessages: 10000")),
                harmless("ttlMs", "ttlMs: 1h", "ttlMs: 30m"),
                harmless("policy amqp/delay", "message-ttl: 600000", "message-ttl: 5000"),
                harmless("policy amqp/delay", "message-ttl: 600000", "message-ttl: 630000"),
                harmless("maxMessages", "maxMessages: 60", "maxMessages: 90"),
                harmless("VisibilityTimeout", "'300'", "'600'"),
                harmless("largest message is not recorded", "'1100000'", "'500000'"),
                harmless("not provably wider", "'none.#'", "none.x"),
                harmless("an equivalent filter or selector", "IN ('a', 'b')", "in ('b','a')"),
                harmless("no longer declared", "billing:", "biling:"));
    }

    static List<Change> all() {
        return Stream.of(
                        harmfulLimits(),
                        harmfulOptions(),
                        harmfulToRoles(),
                        deadLetterKeys(),
                        harmlessMigrations(),
                        harmlessChanges(),
                        harmlessMoves(),
                        harmlessToRoles())
                .flatMap(List::stream)
                .toList();
    }
}
