package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.PresenceState;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state that a group stores for one client while it is connected, and for an expiry time afterwards. The client is
 * an AMQP or MQTT connection, or the coordinator of a Kafka consumer group.
 *
 * <p>The state consists of <em>entries</em>, which are pairs of name and value that the protocol adapter defines, an
 * optional will, and the subscriptions that the client owns.
 *
 * <p><em>Invariants:</em> only {@link SessionStates} and the commands that use it change this object, after looking it
 * up there by id.
 */
final class SessionState {
    private static final String FULL_MESSAGE =
            "a client's session state stores at most " + PresenceState.MAX_BYTES + " bytes: remove entries";
    private static final int HEAP_BYTES = 512;
    private static final int ITEM_HEAP_BYTES = 136;

    final long id;
    /** Empty for a connection without a client id, whose session state ends with it. */
    final String clientId;
    /** The name of the API key that created this session state. Only that key may resume it. */
    final String keyName;

    final List<OwnedSubscriptions.Owned> subscriptions = new ArrayList<>();

    /** The attached connection, or null if there is none. */
    @Nullable
    ClientKey client;

    /** The machine time at which a connection last attached or detached, or a consumer group's entries last changed. */
    long sinceMs;

    /**
     * The start of the expiry time and of the will's delay, on the group's idle clock. It is set together with
     * {@link #sinceMs}, except as {@link #connectionRestartsExpiry} says.
     */
    long idleSinceMs;

    /**
     * How long the session state remains after its connection has ended. A value above a quarter of {@link Run#NEVER}
     * means for ever.
     */
    long expiryMs;

    /**
     * The number of the attached connection's last change whose entries were accepted; 0 before the first. A connection
     * numbers its changes in ascending order, so this reveals a retransmission.
     */
    long serial;

    /** Whether a later connection has resumed this session state. */
    boolean resumed;

    /** Null if the client left no will, or once the will was published or dropped. */
    @Nullable
    StoredWill will;

    private final TreeMap<String, String> state = new TreeMap<>();
    private long stateBytes;

    /** The part of {@link #stateBytes} that the entries for MQTT's topic filters use. */
    private long filterBytes;

    /** The part of {@link #stateBytes} that the entries for MQTT's unfinished deliveries use. */
    private long deliveryBytes;
    /** The heap that the characters of the client id, the key name and the entries use. */
    private long textBytes;

    /** Null unless this is a consumer group with offsets that an open Kafka transaction has staged. */
    private @Nullable StagedOffsetIndex staged;

    SessionState(long id, String clientId, String keyName) {
        this.id = id;
        this.clientId = clientId;
        this.keyName = keyName;
        this.textBytes = (long) TextHeap.bytes(clientId) + TextHeap.bytes(keyName);
    }

    /**
     * Whether this is a Kafka consumer group. No log before {@link FormatFeature#KAFKA} contains the key name that
     * marks one.
     */
    boolean isConsumerGroup() {
        return StoredConsumerGroup.isCoordinator(keyName);
    }

    StoredConsumerGroup asConsumerGroup() {
        return new StoredConsumerGroup(Collections.unmodifiableNavigableMap(state));
    }

    /**
     * Whether attaching or detaching a connection restarts the expiry time. It does not for a consumer group that is
     * stored as having no members, which is also claimed just to read its offsets.
     */
    boolean connectionRestartsExpiry() {
        ConsumerGroupEntries.Head head = isConsumerGroup() ? asConsumerGroup().head() : null;
        return head == null || head.memberCount() > 0;
    }

    /**
     * Whether the entries of a change name another claim than the consumer group's latest one. That can happen on the
     * attached connection too: a retransmitted CLAIM counts as a new claim once its connection was detached, while the
     * coordinator still works from the response to the original.
     */
    boolean isOutdated(Map<String, String> entries) {
        return isConsumerGroup() && asConsumerGroup().fencesOff(entries);
    }

    /**
     * Gives a client that its node has disconnected more time to reconnect, by extending the expiry and the will's
     * delay. A value of 0, which means at the end of the connection, is not extended. Consumer groups are not affected.
     */
    void extendForReconnect(int reconnectMs) {
        if (reconnectMs > 0 && !isConsumerGroup()) {
            expiryMs = extended(expiryMs, reconnectMs);
            will = will == null ? null : will.withDelayMs(extended(will.delayMs(), reconnectMs));
        }
    }

    private static long extended(long ms, int reconnectMs) {
        return ms <= 0 || ms > Run.NEVER / 4 ? ms : ms + reconnectMs;
    }

    /**
     * Returns the time on the idle clock at which the session state expires; {@link Run#NEVER} while it has a
     * connection.
     */
    long endMs() {
        return afterDisconnect(expiryMs);
    }

    /** Returns the time on the idle clock at which the session state expires or its will is due, whichever is first. */
    long dueMs() {
        return afterDisconnect(will == null ? expiryMs : Math.min(expiryMs, will.delayMs()));
    }

    private long afterDisconnect(long ms) {
        return client != null || ms > Run.NEVER / 4 ? Run.NEVER : idleSinceMs + ms;
    }

    Map<String, String> copyOfEntries() {
        return new TreeMap<>(state);
    }

    /** Whether setting the entries would leave the state within {@code maxBytes}, or at least not enlarge it. */
    boolean fits(Map<String, String> entries, int maxBytes) {
        long more = growthBytes(entries, name -> true);
        return more <= 0 || stateBytes + more <= maxBytes;
    }

    /**
     * Returns an error message that names the size limit which the entries would exceed, or null if they fit. From
     * {@link FormatFeature#SESSION_LINES} on, MQTT's filters, MQTT's deliveries and the other entries have separate
     * limits.
     */
    @Nullable
    String limitViolation(Map<String, String> entries, ShardContext shard) {
        if (isConsumerGroup() && shard.has(FormatFeature.KAFKA)) {
            return fits(entries, ConsumerGroupEntries.MAX_BYTES)
                    ? null
                    : "a consumer group stores at most " + ConsumerGroupEntries.MAX_BYTES + " bytes: delete offsets";
        }
        if (!shard.has(FormatFeature.SESSION_LINES)) {
            return fits(entries, PresenceState.MAX_BYTES) ? null : FULL_MESSAGE;
        }
        long filters = growthBytes(entries, StoredMqttSession::isFilter);
        long deliveries = growthBytes(entries, StoredMqttSession::isDelivery);
        long others = growthBytes(entries, name -> true) - filters - deliveries;
        if (filterBytes + filters > SessionEntries.MAX_FILTER_BYTES) {
            return "the filters of a session take at most " + SessionEntries.MAX_FILTER_BYTES
                    + " bytes: use wildcards, or a second session";
        }
        return deliveryBytes + deliveries > SessionEntries.MAX_DELIVERY_BYTES
                        || stateBytes - filterBytes - deliveryBytes + others > PresenceState.MAX_BYTES
                ? FULL_MESSAGE
                : null;
    }

    /**
     * Whether the entries other than those for deliveries would not grow in total. An MQTT session needs the entries
     * for deliveries to ack messages.
     */
    boolean growsOnlyDeliveries(Map<String, String> entries) {
        return growthBytes(entries, name -> true) <= growthBytes(entries, StoredMqttSession::isDelivery);
    }

    /** Whether setting the entries would add a topic filter, or increase the number of entries or their text. */
    boolean wouldGrow(Map<String, String> entries) {
        int moreCount = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            int more = (entry.getValue().isEmpty() ? 0 : 1) - (state.containsKey(entry.getKey()) ? 1 : 0);
            if (more > 0 && StoredMqttSession.isFilter(entry.getKey())) {
                return true;
            }
            moreCount += more;
        }
        return moreCount > 0 || textGrowth(entries) > 0;
    }

    private long textGrowth(Map<String, String> entries) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            String name = entry.getKey();
            bytes += TextHeap.entryBytes(name, entry.getValue()) - TextHeap.entryBytes(name, state.get(name));
        }
        return bytes;
    }

    int entryCount() {
        return state.size();
    }

    /**
     * Returns by how many bytes the entries would enlarge the state, counting only names that pass the predicate. The
     * result is negative if they would shrink it.
     */
    long growthBytes(Map<String, String> entries, Predicate<String> counted) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            String name = entry.getKey();
            if (counted.test(name)) {
                bytes += PresenceState.entryBytes(name, entry.getValue())
                        - PresenceState.entryBytes(name, state.getOrDefault(name, ""));
            }
        }
        return bytes;
    }

    /**
     * Sets the entries without checking a limit; an empty value removes its entry. For a session state that is already
     * stored, use {@link SessionStates#set}, which also updates the heap and the subscriptions.
     */
    void set(Map<String, String> entries) {
        textBytes += textGrowth(entries);
        stateBytes += growthBytes(entries, name -> true);
        filterBytes += growthBytes(entries, StoredMqttSession::isFilter);
        deliveryBytes += growthBytes(entries, StoredMqttSession::isDelivery);
        entries.forEach((name, value) -> state.compute(name, (same, old) -> value.isEmpty() ? null : value));
        if (isConsumerGroup()) {
            entries.forEach(this::indexIfStaged);
        }
    }

    private void indexIfStaged(String name, String value) {
        if (StoredConsumerGroup.isStaged(name)) {
            StagedOffsetIndex index = staged == null ? new StagedOffsetIndex() : staged;
            index.set(name, value);
            staged = index.isEmpty() ? null : index;
        }
    }

    /**
     * Returns a copy of the committed offset entries with these names, or of all if the set is empty. The staged
     * entries for those offsets are included with empty values.
     *
     * @param version the format version in force. From {@link FormatFeature#DISTINCT_STAGED_OFFSETS} on, each offset
     *     has at most one staged entry in the result
     */
    Map<String, String> offsetEntries(Set<String> names, int version) {
        Map<String, String> found = asConsumerGroup().offsetEntries(names);
        if (staged != null && FormatFeature.DISTINCT_STAGED_OFFSETS.isIn(version)) {
            staged.visitFirst(names, name -> found.putIfAbsent(name, ""));
        } else if (staged != null) {
            staged.visitAll(names, name -> found.putIfAbsent(name, ""));
        }
        return found;
    }

    long heapBytes() {
        return textBytes
                + HEAP_BYTES
                + (staged == null ? 0 : staged.heapBytes())
                + (long) ITEM_HEAP_BYTES * (state.size() + subscriptions.size());
    }

    void write(StateWriter out) {
        out.varint(id);
        out.string(clientId);
        out.string(keyName);
        out.bool(client != null);
        if (client != null) {
            client.write(out);
        }
        out.varint(sinceMs);
        if (out.has(FormatFeature.IDLE_CLOCK)) {
            out.varint(sinceMs - idleSinceMs);
        }
        out.varint(expiryMs);
        out.varint(serial);
        out.bool(resumed);
        out.bool(will != null);
        if (will != null) {
            will.write(out);
        }
        out.varint(state.size());
        state.forEach((name, value) -> {
            out.string(name);
            out.string(value);
        });
        out.varint(subscriptions.size());
        subscriptions.forEach(owned -> owned.write(out));
    }

    static SessionState read(StateReader in) {
        SessionState sessionState = new SessionState(in.varint(), in.string(), in.string());
        sessionState.client = in.bool() ? ClientKey.read(in) : null;
        sessionState.sinceMs = in.varint();
        sessionState.idleSinceMs = sessionState.sinceMs - (in.has(FormatFeature.IDLE_CLOCK) ? in.varint() : 0);
        sessionState.expiryMs = in.varint();
        sessionState.serial = in.varint();
        sessionState.resumed = in.bool();
        sessionState.will = in.bool() ? StoredWill.read(in) : null;
        for (int left = in.count(); left > 0; left--) {
            sessionState.set(Collections.singletonMap(in.string(), in.string()));
        }
        for (int left = in.count(); left > 0; left--) {
            sessionState.subscriptions.add(OwnedSubscriptions.Owned.read(in));
        }
        return sessionState;
    }
}
