package io.sluice.gateway.read;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.SharedSource;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The one wait that all readers at an offset of a stream share. <em>Confined to:</em> one event loop. */
final class StreamWatch {
    final Key key;
    final Set<StreamWaits.Waiter> waiters = new LinkedHashSet<>(2);

    /** The shard's last response. Null before the first one, and after an overdue one. */
    @Nullable
    Part part;

    /** When {@link #part} arrived, in the sequence that also numbers the waiters. */
    long partNumber;

    /** Identifies the last request to the shard. Responses to earlier ones are ignored. */
    long lookNumber;

    /** When the shard must respond. It is the greatest long while no request is open. */
    long responseDueMs = Long.MAX_VALUE;

    /**
     * What readers must have in common to share a wait.
     *
     * @param shared see {@link ReadScope#shared}
     * @param queue null if the readers wait for the creation of the stream
     */
    record Key(
            long tenantId,
            @Nullable SharedSource shared,
            QueueAddress stream,
            @Nullable QueueRef queue,
            long offset,
            boolean uncommitted,
            boolean despitePause) {}

    StreamWatch(Key key) {
        this.key = key;
    }

    /** Returns the scope of any waiter. There must be one. */
    ReadScope scope() {
        return waiters.iterator().next().scope;
    }

    /** Returns whether the stream was created, deleted or moved since the watch began. There must be a waiter. */
    boolean isOutdated() {
        return !Objects.equals(scope().locate(key.stream), key.queue);
    }

    Cursor cursor() {
        QueueRef queue = Objects.requireNonNull(key.queue);
        return new Cursor(
                queue.groupId(),
                queue.queueId(),
                key.offset,
                /* maxCount= */ 0,
                /* maxBytes= */ 1,
                key.despitePause ? StreamRead.DESPITE_PAUSE : StreamRead.NO_TIME,
                key.uncommitted);
    }
}
