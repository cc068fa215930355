package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOptions;
import java.util.Map;

/**
 * A queue's id and definition, as the {@link Directory} shows them. Immutable.
 *
 * @param labels data that protocol adapters store with the queue; the tenant manager does not interpret it
 * @param lastingId identifies a stream by its partition 0. It changes when the stream is recreated, but not in an
 *     import
 * @param version changes with the definition; see {@link QueueAdmin#changeIf}
 */
public record QueueView(long queueId, QueueOptions options, Map<String, String> labels, long lastingId, long version) {
    public QueueView(long queueId, QueueOptions options, Map<String, String> labels) {
        this(queueId, options, labels, queueId, 0);
    }

    /** Returns the number of partitions. In a home group, it counts only those that are ready for use. */
    public int partitions() {
        return Partitions.count(options);
    }
}
