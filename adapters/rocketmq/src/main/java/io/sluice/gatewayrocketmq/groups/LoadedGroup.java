package io.sluice.gatewayrocketmq.groups;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.GroupRetention;
import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.ConsumerGroupEntries.Head;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One consumer group while this node coordinates it. Beside the head and the offsets of {@link ConsumerGroupEntries},
 * its session state has an entry for each member, each lost member and each lock. Leases are only in memory, and begin
 * again when a coordinator loads the group.
 *
 * <p><em>Invariants:</em> a response about members, locks or offsets follows a fenced command in the log, so a deposed
 * coordinator gives none. A write that finds no room is undone, and any other failure ends the store.
 * <em>Confined to:</em> the group's event loop.
 */
final class LoadedGroup {
    static final int MAX_WATCH_MS = 5_000;
    static final int MAX_MEMBERS = 1_000;

    /** Outlasts the 30 s after which a client that has lost its node sends a heartbeat to another one. */
    static final int MEMBER_LEASE_MS = 45_000;

    /** Twice the time for which clients trust a lock. */
    static final int LOCK_LEASE_MS = 60_000;

    /** Followed by the client id. The value is a JSON object with the member's connection and SQL filters. */
    private static final String MEMBER_PREFIX = StoredConsumerGroup.ROCKETMQ_MEMBER_PREFIX;

    private static final String LOCK_PREFIX = StoredConsumerGroup.ROCKETMQ_LOCK_PREFIX;
    private static final String LOST_PREFIX = StoredConsumerGroup.ROCKETMQ_LOST_PREFIX;

    /** Keeps topics that are never created from taking the room of members. */
    private static final int MAX_AWAITED_TOPICS = 1_000;

    private static final int LINGER_MS = 10_000;
    private static final int PRUNE_EVERY_MS = 60_000;
    private static final int RETENTION_WITHOUT_OFFSETS_MS = 600_000;
    private static final int LEASE_HEAP_BYTES = 400;

    private final GroupSessionState store;
    private final GroupRetention retention;
    private final BooleanSupplier storesLostMembers;
    private final HeapCharge heap;
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, Lock> locks = new HashMap<>();

    /** By client id, when to remove the entry of a lost member. A client that returns removes its entry sooner. */
    private final Map<String, Long> lostEndMs = new HashMap<>();

    /** Changes with the member list. It begins at random, so that a new coordinator notifies all members. */
    private long version = ThreadLocalRandom.current().nextLong();

    /** The sum of the ticks. */
    private long nowMs;

    private long lastCallMs;
    private long nextPruneMs;

    private record Lock(String client, long endMs) {}

    private static final class Member {
        final String entry;
        final String connection;
        long endMs;
        long watchEndMs;

        @Nullable
        Promise<Void> watch;

        Member(String entry, long endMs) {
            this.entry = entry;
            this.connection = new JsonObject(entry).getString(GroupCall.CONNECTION);
            this.endMs = endMs;
        }

        void wake() {
            Promise<Void> waiting = watch;
            watch = null;
            if (waiting != null) {
                waiting.complete();
            }
        }
    }

    LoadedGroup(GroupSessionState store, GroupRetention retention, BooleanSupplier storesLostMembers) {
        this.store = store;
        this.retention = retention;
        this.storesLostMembers = storesLostMembers;
        this.heap = store.heap().part(0);
        store.stored().entries().forEach((name, value) -> {
            if (name.startsWith(MEMBER_PREFIX)) {
                members.put(name.substring(MEMBER_PREFIX.length()), new Member(value, MEMBER_LEASE_MS));
            } else if (name.startsWith(LOCK_PREFIX)) {
                locks.put(name.substring(LOCK_PREFIX.length()), new Lock(value, LOCK_LEASE_MS));
            } else if (name.startsWith(LOST_PREFIX)) {
                lostEndMs.put(name.substring(LOST_PREFIX.length()), (long) StoredConsumerGroup.LOST_MEMBER_MS);
            }
        });
    }

    /** @param home the queue group as this node knows it now */
    Future<JsonObject> serve(GroupCall call, GroupView home) {
        lastCallMs = nowMs;
        return serve(call).onFailure(cause -> removeVoidOffsets(home));
    }

    /** The offsets of deleted topics stay until their room is needed, since a deletion may be undone. */
    private void removeVoidOffsets(GroupView home) {
        if (store.hasEnded() || nowMs < nextPruneMs) {
            return;
        }
        nextPruneMs = nowMs + PRUNE_EVERY_MS;
        Map<String, String> removal = new HashMap<>();
        for (CommittedOffset offset : store.stored().offsets()) {
            QueueView queue = home.queues().get(offset.queue());
            if (queue == null || queue.lastingId() != offset.topicId()) {
                removal.put(offset.name(), "");
            }
        }
        store.pendingNames().forEach(removal::remove);
        if (!removal.isEmpty()) {
            store.write(removal);
        }
    }

    private Future<JsonObject> serve(GroupCall call) {
        JsonObject in = call.details();
        String client = in.getString(GroupCall.CLIENT, "");
        return switch (call.kind()) {
            case JOIN -> join(client, in);
            case LEAVE -> leave(client, in.getString(GroupCall.CONNECTION));
            case WATCH -> watch(client, in.getString(GroupCall.CONNECTION), in.getLong(GroupCall.VERSION));
            case MEMBERS -> confirmed(Map.of(), List.copyOf(members.keySet()), members::containsKey);
            case FILTER -> Future.succeededFuture(filter(in.getString(GroupCall.NAME), in.getLong(GroupCall.VERSION)));
            case COMMIT -> commit(in.getJsonObject(GroupCall.OFFSETS));
            case OFFSET -> offset(in.getString(GroupCall.NAME));
            case START -> start(in.getString(GroupCall.NAME), in.getJsonObject(GroupCall.OFFSETS));
            case AWAIT -> await(in.getString(GroupCall.NAME));
            case LOCK -> lock(client, GroupCall.names(in));
            case UNLOCK -> unlock(client, GroupCall.names(in));
            case HAS_LOCKS -> write(Map.of(), JsonObject.of(GroupCall.VALUE, !locks.isEmpty()));
        };
    }

    private Future<JsonObject> write(Map<String, String> changes, JsonObject response) {
        return store.write(changes).map(response);
    }

    /** Writes, and responds with those names whose own writes have not been undone meanwhile. */
    private Future<JsonObject> confirmed(Map<String, String> changes, List<String> names, Predicate<String> holds) {
        return store.write(changes)
                .map(done -> JsonObject.of(
                        GroupCall.NAMES,
                        new JsonArray(names.stream().filter(holds).toList())));
    }

    private Map<String, String> headChange() {
        return GroupSessionState.changeWith(new Head(0, members.size(), ConsumerGroupEntries.ROCKETMQ_TYPE));
    }

    private Future<JsonObject> join(String client, JsonObject in) {
        String entry = JsonObject.of(
                        GroupCall.CONNECTION,
                        in.getString(GroupCall.CONNECTION),
                        GroupCall.FILTERS,
                        in.getJsonObject(GroupCall.FILTERS))
                .encode();
        Member old = members.get(client);
        if (old != null && old.entry.equals(entry)) {
            old.endMs = nowMs + MEMBER_LEASE_MS;
            return store.isBusy() ? write(Map.of(), new JsonObject()) : Future.succeededFuture(new JsonObject());
        } else if (old == null && members.size() >= MAX_MEMBERS) {
            return Future.succeededFuture(
                    GroupCall.error("the consumer group has " + MAX_MEMBERS + " members already: stop some", true));
        }
        Member joined = new Member(entry, nowMs + MEMBER_LEASE_MS);
        members.put(client, joined);
        if (old != null) {
            old.wake();
        }
        return store(memberChange(client, entry), old == null).onFailure(cause -> {
            if (members.remove(client, joined) && old != null) {
                members.put(client, old);
            }
            joined.wake();
        });
    }

    /** @param connection the connection that has ended, or null if the client has unregistered or its lease is over */
    private Future<JsonObject> leave(String client, @Nullable String connection) {
        Member member = members.get(client);
        if (member == null || (connection != null && !connection.equals(member.connection))) {
            return write(connection == null ? notLost(client) : Map.of(), new JsonObject());
        }
        members.remove(client);
        member.wake();
        Map<String, String> change = memberChange(client, "");
        if (connection != null && storesLostMembers.getAsBoolean()) {
            lostEndMs.put(client, nowMs + StoredConsumerGroup.LOST_MEMBER_MS);
            change.put(LOST_PREFIX + client, "1");
        }
        return store(change, true);
    }

    private Map<String, String> notLost(String client) {
        return lostEndMs.containsKey(client) ? Map.of(LOST_PREFIX + client, "") : Map.of();
    }

    private Map<String, String> memberChange(String client, String entry) {
        Map<String, String> change = headChange();
        change.put(MEMBER_PREFIX + client, entry);
        change.putAll(notLost(client));
        return change;
    }

    private Future<JsonObject> store(Map<String, String> change, boolean changesList) {
        return write(change, new JsonObject()).onSuccess(done -> {
            if (changesList) {
                version++;
                wakeAll();
            }
        });
    }

    /** Responds to all watches, which their connections then repeat. */
    void wakeAll() {
        List.copyOf(members.values()).forEach(Member::wake);
    }

    private Future<JsonObject> watch(String client, String connection, long knownVersion) {
        Member member = members.get(client);
        Future<Void> due = Future.succeededFuture();
        if (member != null && member.connection.equals(connection)) {
            member.wake();
            member.endMs = nowMs + MEMBER_LEASE_MS;
            if (knownVersion == version) {
                Promise<Void> watch = Promise.promise();
                member.watch = watch;
                member.watchEndMs = nowMs + MAX_WATCH_MS;
                due = watch.future();
            }
        }
        return due.map(woken -> {
            Member now = members.get(client);
            return now == null
                    ? new JsonObject()
                    : JsonObject.of(GroupCall.CONNECTION, now.connection, GroupCall.VERSION, version);
        });
    }

    /** A pull names no client, but the version of its subscription is a timestamp that tells members apart. */
    private JsonObject filter(String topic, long subscriptionVersion) {
        String key = topic + " " + subscriptionVersion;
        String quoted = Json.encode(key);
        return members.values().stream()
                .filter(member -> member.entry.contains(quoted))
                .findFirst()
                .map(member -> JsonObject.of(
                        GroupCall.VALUE,
                        new JsonObject(member.entry)
                                .getJsonObject(GroupCall.FILTERS)
                                .getString(key)))
                .orElseGet(JsonObject::new);
    }

    /** A member asks for its offset before it pulls, so the group subscribes to the stream then. */
    private Future<JsonObject> offset(String name) {
        String queue = StoredConsumerGroup.queueOf(name);
        return retention
                .subscribe(members.isEmpty() ? List.of() : List.of(queue))
                .compose(subscribed -> store.barrier())
                .map(done -> JsonObject.of(
                        GroupCall.VALUE, store.stored().entries().get(name), GroupCall.HAS_STARTED, hasStarted(queue)));
    }

    private boolean hasStarted(String queue) {
        return store.stored().hasStartedIn(queue, store.pendingNames());
    }

    /** The response compares the entries, so that a repeated call gets the same one. */
    private Future<JsonObject> start(String queue, JsonObject offsets) {
        Future<JsonObject> written = hasStarted(queue) ? write(Map.of(), new JsonObject()) : commit(offsets);
        return written.map(done -> JsonObject.of(
                GroupCall.VALUE,
                store.stored().entries().entrySet().containsAll(offsets.getMap().entrySet())));
    }

    private Future<JsonObject> await(String queue) {
        if (hasStarted(queue)) {
            return write(Map.of(), new JsonObject());
        } else if (store.stored().awaitedCount() >= MAX_AWAITED_TOPICS) {
            store.reportOfGroup("has subscribed to more than " + MAX_AWAITED_TOPICS + " missing topics, and may skip"
                    + " the first messages of further ones. Create topics before their consumers start");
            return write(Map.of(), new JsonObject());
        }
        Map<String, String> change = headChange();
        change.putAll(StoredConsumerGroup.awaiting(queue));
        return write(change, new JsonObject());
    }

    /** Clients commit all their offsets every five seconds. Those that have not moved are not logged. */
    private Future<JsonObject> commit(JsonObject offsets) {
        Map<String, String> changes = new LinkedHashMap<>();
        List<CommittedOffset> changed = new ArrayList<>();
        for (String name : offsets.fieldNames()) {
            String value = offsets.getString(name);
            CommittedOffset fresh = CommittedOffset.of(name, value);
            String old = store.stored().entries().get(name);
            if (store.isBusy() || old == null || !isSame(CommittedOffset.of(name, old), fresh)) {
                changes.put(name, value);
                changed.add(fresh);
            }
        }
        if (changes.isEmpty()) {
            return Future.succeededFuture(new JsonObject());
        } else if (store.stored().head() == null) {
            changes.putAll(headChange());
        }
        changed.forEach(offset -> changes.putAll(store.stored().notAwaiting(offset.queue())));
        return retention.commit(changed, () -> write(changes, new JsonObject()));
    }

    /** An offset is written again after a day, since a group without members expires unless it changes. */
    private static boolean isSame(CommittedOffset old, CommittedOffset fresh) {
        return old.offset() == fresh.offset()
                && old.topicId() == fresh.topicId()
                && fresh.committedMs() - old.committedMs() < TimeUnit.DAYS.toMillis(1);
    }

    private Future<JsonObject> lock(String client, List<String> names) {
        Map<String, String> changes = new HashMap<>();
        List<String> granted = new ArrayList<>();
        for (String name : names) {
            Lock old = locks.get(name);
            if (old == null) {
                changes.put(LOCK_PREFIX + name, client);
            }
            if (old == null || old.client.equals(client)) {
                locks.put(name, new Lock(client, nowMs + LOCK_LEASE_MS));
                granted.add(name);
            }
        }
        Predicate<String> isStored =
                name -> client.equals(store.stored().entries().get(LOCK_PREFIX + name));
        // Without room for further locks, the client keeps those that it has.
        return confirmed(changes, granted, isStored).recover(cause -> {
            locks.entrySet()
                    .removeIf(each -> each.getValue().client.equals(client)
                            && changes.containsKey(LOCK_PREFIX + each.getKey())
                            && !isStored.test(each.getKey()));
            return confirmed(Map.of(), granted, isStored);
        });
    }

    private Future<JsonObject> unlock(String client, List<String> names) {
        Map<String, String> changes = new HashMap<>();
        for (String name : names) {
            Lock lock = locks.get(name);
            if (lock != null && lock.client.equals(client)) {
                locks.remove(name);
                changes.put(LOCK_PREFIX + name, "");
            }
        }
        return write(changes, new JsonObject());
    }

    /** Ends the leases and watches that are due, and unloads a group that is not used. */
    void pass(long elapsedMs) {
        nowMs += elapsedMs;
        for (String client : List.copyOf(members.keySet())) {
            Member member = members.get(client);
            if (member != null && member.endMs <= nowMs) {
                leave(client, null);
            } else if (member != null && member.watchEndMs <= nowMs) {
                member.wake();
            }
        }
        locks.entrySet().stream()
                .filter(each -> each.getValue().endMs <= nowMs)
                .collect(Collectors.groupingBy(
                        each -> each.getValue().client, Collectors.mapping(Map.Entry::getKey, Collectors.toList())))
                .forEach(this::unlock);
        for (String client : List.copyOf(lostEndMs.keySet())) {
            if (lostEndMs.getOrDefault(client, Long.MAX_VALUE) <= nowMs) {
                lostEndMs.remove(client);
                store.write(Map.of(LOST_PREFIX + client, ""));
            }
        }
        int leaseCount = members.size() + locks.size() + lostEndMs.size();
        heap.set((long) LEASE_HEAP_BYTES * leaseCount);
        if (leaseCount == 0 && nowMs - lastCallMs >= LINGER_MS && !store.isBusy()) {
            boolean hasStarted = store.offsetBytes() > 0 || store.stored().awaitedCount() > 0;
            store.release(hasStarted ? GroupSessionState.RETENTION_MS : RETENTION_WITHOUT_OFFSETS_MS);
        }
    }
}
