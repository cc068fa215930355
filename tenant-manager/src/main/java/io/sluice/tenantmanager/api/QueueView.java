package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOptions;
import java.util.Map;

/**
 * A queue and how it is set. Immutable.
 *
 * @param labels what protocols keep about it, and nothing here reads
 * @param lastingId of partition 0 of a stream: new when the stream is made again, but kept by an import
 * @param version changes with the definition; see {@link QueueAdmin#changeIf}
 */
public record QueueView(long queueId, QueueOptions options, Map<String, String> labels, long lastingId, long version) {
    public QueueView(long queueId, QueueOptions options, Map<String, String> labels) {
        this(queueId, options, labels, queueId, 0);
    }

    /** In a home group, the number of partitions that are ready for use. */
    public int partitions() {
        return Partitions.count(options);
    }
}
