package io.sluice.gatewayrocketmq.groups;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewayrocketmq.groups.GroupCall.Kind;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one connection to one consumer group. It repeats each call through a change of the coordinator, gathers
 * commits, and keeps the client's membership alive. It outlives the connection until its last calls have ended. Futures
 * fail with {@link Declined}.
 *
 * <p><em>Invariants:</em> apart from the watch, one call is under way at a time, and each follows all earlier commits.
 * So a partition is unlocked only after its offset is stored. <em>Confined to:</em> the connection's event loop.
 */
public final class GroupChannel {
    /** A member ends after this time without a heartbeat, as in RocketMQ. */
    public static final int MAX_SILENCE_MS = 120_000;

    /** How long the commits inside pulls gather. */
    public static final int GATHER_MS = 1_000;

    /** For the calls that no client repeats. */
    private static final int PATIENCE_MS = 20_000;

    private static final int ATTEMPT_MS = 1_500;
    private static final int RETRY_MS = 100;
    private static final int REJOIN_MS = 1_000;
    private static final int COMMITS_PER_CALL = 500;
    private static final int MAX_FILTER_BYTES = 32_000;

    private final Coordinators coordinators;
    private final LoopServices services;
    private final Address address;
    private final Runnable whenMembersChange;
    private final String connection = UUID.randomUUID().toString();
    private final ArrayDeque<Waiting> calls = new ArrayDeque<>(2);
    private final Map<String, String> commits = new LinkedHashMap<>();

    /** The details of the latest JOIN, while the client is a member through this connection. */
    private @Nullable JsonObject membership;

    private Future<JsonObject> lastCommit = Future.succeededFuture(new JsonObject());
    private long heardMs;
    private long version;
    private long flushMs = Long.MAX_VALUE;
    private boolean watching;

    /**
     * Names a consumer group, and the client that calls it.
     *
     * @param home the queue group that stores it
     */
    public record Address(long tenantId, String home, String group, String host) {}

    /** The SQL filter of one subscription. */
    public record SqlFilter(String topic, long version, String expression) {}

    /**
     * What a group has stored for one partition.
     *
     * @param hasStarted whether it awaits the stream, or has an offset in any of its partitions
     */
    public record Progress(@Nullable CommittedOffset offset, boolean hasStarted) {}

    private record Waiting(GroupCall call, long endMs, Promise<JsonObject> response) {}

    public GroupChannel(Coordinators coordinators, LoopServices services, Address address, Runnable whenMembersChange) {
        this.coordinators = coordinators;
        this.services = services;
        this.address = address;
        this.whenMembersChange = whenMembersChange;
    }

    /** Serves a heartbeat. If the future fails, the channel still goes on trying. */
    public Future<Void> join(String client, List<SqlFilter> filters, int waitMs) {
        JsonObject stored = new JsonObject();
        filters.forEach(filter -> stored.put(filter.topic + " " + filter.version, filter.expression));
        JsonObject details = JsonObject.of(GroupCall.CLIENT, client, GroupCall.CONNECTION, connection)
                .put(GroupCall.FILTERS, stored.toBuffer().length() <= MAX_FILTER_BYTES ? stored : new JsonObject());
        membership = details;
        heardMs = nowMs();
        return ask(Kind.JOIN, details, waitMs)
                .andThen(ended -> {
                    if (!watching) {
                        watch();
                    }
                })
                .mapEmpty();
    }

    /** Removes the member, through whichever connection it has joined. */
    public Future<Void> unregister(String client) {
        membership = null;
        return ask(Kind.LEAVE, JsonObject.of(GroupCall.CLIENT, client), PATIENCE_MS)
                .mapEmpty();
    }

    /** @param leaves false if the client is expected on another connection, so that its member stays for its lease */
    public void end(boolean leaves) {
        JsonObject member = membership;
        membership = null;
        flush();
        if (member != null && leaves) {
            ask(Kind.LEAVE, member, PATIENCE_MS);
        }
    }

    public boolean isIdle() {
        return membership == null && calls.isEmpty() && commits.isEmpty();
    }

    public Future<List<String>> members(int waitMs) {
        return ask(Kind.MEMBERS, new JsonObject(), waitMs).map(GroupCall::names);
    }

    /** Finds the SQL filter that a member has sent through another connection. */
    public Future<Optional<String>> filter(String topic, long subscriptionVersion, int waitMs) {
        return ask(Kind.FILTER, JsonObject.of(GroupCall.NAME, topic, GroupCall.VERSION, subscriptionVersion), waitMs)
                .map(found -> Optional.ofNullable(found.getString(GroupCall.VALUE)));
    }

    public Future<Progress> offset(String queue, int partition, int waitMs) {
        String name = ConsumerGroupEntries.offsetName(queue, partition);
        return ask(Kind.OFFSET, JsonObject.of(GroupCall.NAME, name), waitMs).map(found -> {
            String value = found.getString(GroupCall.VALUE);
            return new Progress(
                    value == null ? null : CommittedOffset.of(name, value),
                    found.getBoolean(GroupCall.HAS_STARTED, false));
        });
    }

    /** Commits the offsets of one stream, unless the group has started in it. Completes with whether it has them. */
    public Future<Boolean> start(String queue, List<CommittedOffset> offsets, int waitMs) {
        JsonObject entries = new JsonObject();
        offsets.forEach(offset -> entries.put(offset.name(), offset.value()));
        return ask(Kind.START, JsonObject.of(GroupCall.NAME, queue, GroupCall.OFFSETS, entries), waitMs)
                .map(response -> response.getBoolean(GroupCall.VALUE));
    }

    /** Stores that the group is older than a stream which does not exist yet. */
    public Future<Void> await(String queue) {
        return ask(Kind.AWAIT, JsonObject.of(GroupCall.NAME, queue), PATIENCE_MS)
                .mapEmpty();
    }

    /** Completes with the partitions that the client holds now. */
    public Future<List<String>> lock(String client, List<String> partitions, int waitMs) {
        return ask(
                        Kind.LOCK,
                        JsonObject.of(GroupCall.CLIENT, client, GroupCall.NAMES, new JsonArray(partitions)),
                        waitMs)
                .map(GroupCall::names);
    }

    public Future<Void> unlock(String client, List<String> partitions) {
        return ask(
                        Kind.UNLOCK,
                        JsonObject.of(GroupCall.CLIENT, client, GroupCall.NAMES, new JsonArray(partitions)),
                        PATIENCE_MS)
                .mapEmpty();
    }

    public Future<Boolean> hasLocks(int waitMs) {
        return ask(Kind.HAS_LOCKS, new JsonObject(), waitMs).map(found -> found.getBoolean(GroupCall.VALUE));
    }

    /** Sends the offset with the next call, or else after the delay. A later offset of its partition replaces it. */
    public void commit(CommittedOffset offset, int delayMs) {
        commits.put(offset.name(), offset.value());
        planFlush(delayMs);
    }

    private void planFlush(int delayMs) {
        long dueMs = nowMs() + delayMs;
        if (dueMs < flushMs) {
            flushMs = dueMs;
            services.timers().after(delayMs, () -> {
                if (flushMs == dueMs && lastCommit.isComplete()) {
                    flush();
                } else if (flushMs == dueMs) {
                    flushMs = Long.MAX_VALUE;
                    planFlush(RETRY_MS);
                }
            });
        }
    }

    /** Completes when the commits so far are stored. */
    public Future<Void> flush() {
        flushMs = Long.MAX_VALUE;
        while (!commits.isEmpty()) {
            JsonObject offsets = new JsonObject();
            commits.keySet().stream()
                    .limit(COMMITS_PER_CALL)
                    .toList()
                    .forEach(name -> offsets.put(name, commits.remove(name)));
            lastCommit = enqueue(Kind.COMMIT, JsonObject.of(GroupCall.OFFSETS, offsets), PATIENCE_MS);
        }
        return lastCommit.mapEmpty();
    }

    /** @param waitMs no attempt begins after this time */
    private Future<JsonObject> ask(Kind kind, JsonObject details, int waitMs) {
        flush();
        return enqueue(kind, details, waitMs);
    }

    private Future<JsonObject> enqueue(Kind kind, JsonObject details, int waitMs) {
        Waiting waiting = new Waiting(call(kind, details), nowMs() + waitMs, Promise.promise());
        calls.add(waiting);
        if (calls.size() == 1) {
            attempt(GroupCall.error("earlier requests of the consumer group took too long", false));
        }
        return waiting.response.future();
    }

    private GroupCall call(Kind kind, JsonObject details) {
        return new GroupCall(address.tenantId, address.home, address.group, address.host, kind, details);
    }

    /** @param last the response to the attempt before */
    private void attempt(JsonObject last) {
        Waiting first = calls.element();
        if (nowMs() >= first.endMs) {
            services.execute(() -> finish(last));
            return;
        }
        coordinators.call(services, first.call, ATTEMPT_MS).onSuccess(response -> {
            if (response.getBoolean(GroupCall.FINAL, true)) {
                finish(response);
            } else {
                services.timers().after(RETRY_MS, () -> attempt(response));
            }
        });
    }

    private void finish(JsonObject response) {
        Waiting first = calls.remove();
        if (!calls.isEmpty()) {
            attempt(GroupCall.error("earlier requests of the consumer group took too long", false));
        }
        String error = response.getString(GroupCall.ERROR);
        if (error == null) {
            first.response.complete(response);
        } else {
            first.response.fail(
                    Declined.unavailable(response.getBoolean(GroupCall.FINAL) ? error : error + ": try again"));
        }
    }

    private void watch() {
        if (nowMs() - heardMs > MAX_SILENCE_MS) {
            end(true);
        }
        JsonObject member = membership;
        watching = member != null;
        if (member != null) {
            JsonObject details = JsonObject.of(
                    GroupCall.CLIENT,
                    member.getString(GroupCall.CLIENT),
                    GroupCall.CONNECTION,
                    connection,
                    GroupCall.VERSION,
                    version);
            long askedHeardMs = heardMs;
            coordinators
                    .call(services, call(Kind.WATCH, details), LoadedGroup.MAX_WATCH_MS + ATTEMPT_MS)
                    .onSuccess(response -> watched(response, heardMs == askedHeardMs));
        }
    }

    /** @param isCurrent whether no heartbeat has come since the watch began */
    private void watched(JsonObject response, boolean isCurrent) {
        JsonObject member = membership;
        String owner = response.getString(GroupCall.CONNECTION);
        if (member == null) {
            watching = false;
        } else if (response.containsKey(GroupCall.ERROR)) {
            services.timers().after(REJOIN_MS, this::watch);
        } else if (owner == null) {
            ask(Kind.JOIN, member, ATTEMPT_MS)
                    .onComplete(ended -> services.timers().after(ended.succeeded() ? 0 : REJOIN_MS, this::watch));
        } else if (!owner.equals(connection)) {
            // The client has moved to another connection, unless its heartbeat on this one is still on its way.
            membership = isCurrent && calls.isEmpty() ? null : member;
            services.timers().after(RETRY_MS, this::watch);
        } else {
            long known = version;
            version = response.getLong(GroupCall.VERSION);
            if (version != known) {
                whenMembersChange.run();
            }
            watch();
        }
    }

    private long nowMs() {
        return services.timers().nowMs();
    }
}
