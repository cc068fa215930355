package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOptions;
import java.util.Map;

/**
 * A queue's id and definition, as the {@link Directory} shows them. Immutable.
 *
 * @param labels data that protocol adapters store with the queue; the tenant manager does not interpret it
 * @param lastingId the id by which clients that store offsets identify a stream. Unlike {@code queueId}, it survives an
 *     export and import. It changes when the stream is deleted and recreated
 * @param version changes with the definition; see {@link QueueAdmin#changeIf}
 */
public record QueueView(long queueId, QueueOptions options, Map<String, String> labels, long lastingId, long version) {
    public QueueView(long queueId, QueueOptions options, Map<String, String> labels) {
        this(queueId, options, labels, queueId, 0);
    }

    /** Returns the number of partitions. In the view of partition 0, it counts only those that are ready for use. */
    public int partitions() {
        return Partitions.count(options);
    }
}
