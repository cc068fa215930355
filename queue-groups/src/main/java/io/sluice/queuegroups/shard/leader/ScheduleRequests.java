package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.Effect.SchedulesDue;
import io.sluice.queuegroups.api.QueueId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The schedules of one tenant that wait on the leader to be advanced, oldest first.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class ScheduleRequests {
    static final int MAX_COUNT = 20_000;

    /**
     * The machine repeats a request at least every 33 seconds. One that it has not repeated belongs to a schedule that
     * was paused or deleted, and must not use the tenant's rates.
     */
    static final Duration MAX_AGE = Duration.ofSeconds(40);

    private final SequencedMap<Key, Request> requests = new LinkedHashMap<>();

    private record Key(QueueId queue, long hash) {}

    /** @param nowMs the machine's time */
    record Request(QueueId queue, SchedulesDue.Due due, long nowMs, long receivedNanos) {}

    /** A repeated request keeps the place of the earlier one. */
    void add(Request request) {
        Key key = new Key(request.queue(), request.due().hash());
        if (requests.size() < MAX_COUNT || requests.containsKey(key)) {
            requests.put(key, request);
        }
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Returns the first request that is still repeated, and drops those before it. */
    @Nullable
    Request first(long nowNanos) {
        while (!requests.isEmpty()) {
            Request first = requests.firstEntry().getValue();
            if (nowNanos - first.receivedNanos() <= MAX_AGE.toNanos()) {
                return first;
            }
            removeFirst();
        }
        return null;
    }

    void removeFirst() {
        requests.pollFirstEntry();
    }

    /** Keeps only the requests for a first due time, which send no message. */
    void dropOccurrences() {
        requests.values().removeIf(each -> each.due().occurs());
    }
}
