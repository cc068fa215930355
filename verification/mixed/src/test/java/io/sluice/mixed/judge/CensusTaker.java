package io.sluice.mixed.judge;

import io.sluice.mixed.clients.Client;
import io.sluice.mixed.clients.KafkaClient;
import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import io.sluice.mixed.run.Tenant;
import io.sluice.protocol.Partitions;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Takes a {@link Census} through the admin API, with a key of its own that may look at all messages. */
final class CensusTaker {
    private static final String KEY = "judge";

    private final Nodes nodes;
    private final Tenant tenant;
    private int node;
    private String obstacle = "";

    /** A shard or a node cannot answer now. */
    private static final class Unavailable extends Exception {
        private static final long serialVersionUID = 1;

        Unavailable(String what) {
            super(what);
        }
    }

    CensusTaker(Nodes nodes, Tenant tenant) {
        this.nodes = nodes;
        this.tenant = tenant;
    }

    private interface Attempt<T> {
        @Nullable
        T make() throws Unavailable;
    }

    /** Returns null while the tenant is suspended, since no key may look at its messages then. */
    @Nullable
    Census take(int atNode) {
        return insist(atNode, this::attempt);
    }

    /** Returns the messages in the target of a link, or null if it is deleted or its tenant is suspended. */
    @Nullable
    List<QueueState.Stored> copies(int atNode, Target target) {
        return insist(atNode, () -> {
            JsonObject view = nodes.read(node, tenant.path());
            if (options(view, target).isEmpty() || view.getBoolean("suspended")) {
                return null;
            }
            List<QueueState.Stored> messages = new ArrayList<>();
            peek(target, "ready", messages);
            return messages;
        });
    }

    private <T> @Nullable T insist(int atNode, Attempt<T> attempt) {
        node = atNode;
        AtomicReference<T> taken = new AtomicReference<>();
        boolean answered = Eventually.holdsWithin(Nodes.PATIENCE, () -> {
            try {
                taken.set(attempt.make());
                return true;
            } catch (Unavailable e) {
                obstacle = e.getMessage();
                nodes.check();
                return false;
            }
        });
        if (!answered) {
            throw new Finding(Finding.Rule.MESSAGES, "the queues stay out of reach: " + obstacle);
        }
        return taken.get();
    }

    private @Nullable Census attempt() throws Unavailable {
        Reply found = nodes.insist(node, "GET", tenant.path(), null);
        JsonObject view = found.json();
        if (!found.ok() || view.getBoolean("suspended")) {
            return found.ok() ? null : Census.EMPTY;
        }
        Map<Target, QueueState> queues = new LinkedHashMap<>();
        JsonObject list = read("/queues?local=true&limit=1000");
        for (JsonObject row : Reply.rows(list, "queues")) {
            if (!list.getBoolean("complete", true) || !row.containsKey("depth")) {
                throw new Unavailable(row.encode());
            }
            Target queue = Target.parse(row.getString("queue"));
            queues.put(queue, state(queue, row.mergeIn(options(view, queue)), Census.inMemory(view, queue.group())));
        }
        return new Census(view, queues);
    }

    private static JsonObject options(JsonObject view, Target queue) {
        return Reply.rows(view, "groups").stream()
                .filter(group -> group.getString("name").equals(queue.group()))
                .flatMap(group -> Reply.rows(group, "queues").stream())
                .filter(options -> options.getString("name").equals(queue.queue()))
                .findFirst()
                .orElse(new JsonObject());
    }

    private QueueState state(Target queue, JsonObject row, boolean inMemory) throws Unavailable {
        long unlisted = row.getLong("forwarding", 0L) + row.getLong("refilling", 0L);
        Set<String> temporary = new HashSet<>();
        List<QueueState.Stored> messages = new ArrayList<>();
        if (queue.group().equals(ShareRule.GROUP)) {
            // Its messages are the other tenant's, and ShareRule judges them.
            return new QueueState(row, inMemory, temporary, messages, 0);
        }
        if (row.getLong("ready", 0L) > 0) {
            row.put(QueueState.POLICY_TTL, policyTtlMs(queue));
        }
        if (row.getBoolean("local", false)) {
            unlisted += row.getLong("depth") + row.getLong("unacked");
            for (JsonObject local : Reply.rows(read("/groups/" + queue.group() + "/local-queues"), "queues")) {
                if (local.getString("name").equals(queue.queue())
                        && (local.getBoolean("autoDelete", false) || local.getLong("exclusiveTo", 0L) != 0)) {
                    temporary.add(QueueState.ITSELF);
                }
            }
            return new QueueState(row, inMemory, temporary, messages, unlisted);
        }
        if (row.getString("form").equals("stream")) {
            // The list of queues has no offsets of partitions.
            row.mergeIn(read(queue.path()));
        }
        for (String state : List.of("delayed", "ready", "unacked")) {
            if (row.getLong(state, 0L) > 0) {
                peek(queue, state, messages);
            }
        }
        if (row.getLong("ready", 0L) > 0
                && QueueState.partitions(row).stream().anyMatch(each -> each.containsKey("stableOffset"))) {
            if (row.getBoolean("paused", false)) {
                // No fetch gets the records of a paused stream.
                long peeked = messages.stream().filter(each -> !each.unacked()).count();
                unlisted += Math.max(0, row.getLong("ready") - peeked);
            } else {
                fetchHeldBack(queue, QueueState.partitions(row), messages);
            }
        }
        if (!row.getString("form").equals("work")) {
            listSubscriptions(queue, row, temporary);
        }
        return new QueueState(row, inMemory, temporary, messages, unlisted);
    }

    /** Adds the modes of the subscriptions to the row, and the temporary subscriptions to the set. */
    private void listSubscriptions(Target queue, JsonObject row, Set<String> into) throws Unavailable {
        JsonObject modes = new JsonObject();
        row.put(QueueState.MODES, modes);
        long unnamedCount = row.getString("form").equals("topic") ? row.getLong("consumers", 0L) : 0;
        for (JsonObject subscription : Reply.rows(read(queue.path() + "/subscriptions"), "subscriptions")) {
            modes.put(subscription.getString("name"), subscription.getString("mode"));
            unnamedCount -= subscription.getLong("consumers", 0L);
            if (!subscription.getBoolean("durable")) {
                into.add(subscription.getString("name"));
            }
        }
        int partitions = row.getInteger("partitions", 1);
        for (int i = 0; partitions > 1 && !modes.isEmpty() && i < partitions; i++) {
            Target part = new Target(Partitions.address(queue.group(), i), queue.queue());
            for (JsonObject subscription : Reply.rows(read(part.path() + "/subscriptions"), "subscriptions")) {
                modes.put(i + " " + subscription.getString("name"), subscription.getString("mode"));
            }
        }
        // No list has the subscriptions of consumers that name none.
        for (long i = 0; i < unnamedCount; i++) {
            into.add("unnamed " + i);
        }
    }

    /** The list of queues does not show what policies set. Returns 0 for no time to live. */
    private long policyTtlMs(Target queue) throws Unavailable {
        return Reply.rows(read("/groups/" + queue.group() + "/policies"), "policies").stream()
                .filter(policy -> Pattern.compile(policy.getString("pattern"))
                        .matcher(queue.queue())
                        .find())
                .mapToLong(policy -> policy.getJsonObject("definition").getLong("message-ttl", 0L))
                .max()
                .orElse(0);
    }

    private void peek(Target queue, String state, List<QueueState.Stored> into) throws Unavailable {
        String after = "";
        while (after != null) {
            String path = tenant.path() + queue.path() + "/messages?limit=100&state=" + state + after;
            Reply reply = nodes.call(node, tenant.login(KEY).basic(), "GET", path, null);
            if (reply.status() == 401) {
                nodes.insist(node, "DELETE", tenant.path() + "/keys/" + KEY, null);
                JsonObject key = JsonObject.of("name", KEY, "permissions", List.of("consume:*/*"));
                tenant.learn(
                        nodes.insist(node, "POST", tenant.path() + "/keys", key).json());
            }
            JsonObject page = checked(path, reply);
            for (JsonObject message : Reply.rows(page, "messages")) {
                into.add(new QueueState.Stored(
                        Ledger.idOf(message.getString("body", "")),
                        message.getString("key", ""),
                        message.getInteger("partition", 0),
                        state.equals("unacked"),
                        false));
            }
            after = page.getValue("next") == null ? null : "&after=" + page.getValue("next");
        }
    }

    /** Peeks stop at the stable offset. Only a client of Kafka can read on. */
    private void fetchHeldBack(Target stream, List<JsonObject> partitions, List<QueueState.Stored> into)
            throws Unavailable {
        Set<String> peeked = into.stream().map(QueueState.Stored::id).collect(Collectors.toSet());
        try {
            KafkaClient client = new KafkaClient(new Client.Door(nodes, node, tenant.login(KEY), stream.group()));
            try {
                for (int index = 0; index < partitions.size(); index++) {
                    JsonObject figures = partitions.get(index);
                    long first = figures.getLong("stableOffset", figures.getLong("nextOffset", 1L)) - 1;
                    for (String body : client.readUncommitted(stream.queue(), index, first)) {
                        if (!peeked.contains(Ledger.idOf(body))) {
                            into.add(new QueueState.Stored(Ledger.idOf(body), "", index, false, true));
                        }
                    }
                }
            } finally {
                client.close(false);
            }
        } catch (IOException e) {
            throw new Unavailable(stream + ": " + e);
        }
    }

    private JsonObject read(String path) throws Unavailable {
        return checked(path, nodes.call(node, nodes.operator(), "GET", tenant.path() + path, null));
    }

    private static JsonObject checked(String path, Reply reply) throws Unavailable {
        if (!reply.ok()) {
            throw new Unavailable(path + " answers " + reply.status() + " " + reply.text());
        }
        return reply.json();
    }
}
