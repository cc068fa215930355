package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gatewaykafka.groups.members.GroupMembership;
import java.util.HashMap;
import java.util.Map;

/**
 * The clients that have recently named a generation which their consumer group has lost, as after a restore. aiokafka
 * then commits its former positions without a generation, as an admin tool would (ADR 0209). So does Java's client with
 * member epochs. The coordinator refuses those commits. <em>Confined to:</em> one thread.
 *
 * @param <C> identifies a client
 */
final class OutdatedClients<C> {
    private static final int ENTRY_BYTES = 80;

    /** By the hash of the client, since an id may be long. */
    private final Map<Integer, Long> untilMs = new HashMap<>();

    private final int rememberMs;
    private long nowMs;

    OutdatedClients(int rememberMs) {
        this.rememberMs = rememberMs;
    }

    void add(C client) {
        if (untilMs.size() < GroupMembership.MAX_MEMBERS || contains(client)) {
            untilMs.put(client.hashCode(), nowMs + rememberMs);
        }
    }

    void remove(C client) {
        untilMs.remove(client.hashCode());
    }

    boolean contains(C client) {
        return untilMs.containsKey(client.hashCode());
    }

    boolean isEmpty() {
        return untilMs.isEmpty();
    }

    void pass(long elapsedMs) {
        nowMs += elapsedMs;
        untilMs.values().removeIf(endMs -> nowMs > endMs);
    }

    long heapBytes() {
        return (long) ENTRY_BYTES * untilMs.size();
    }
}
