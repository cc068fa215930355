package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOptions;
import java.util.Map;

/**
 * A queue and how it is set. Immutable.
 *
 * @param labels what protocols keep about it, and nothing here reads
 */
public record QueueView(long queueId, QueueOptions options, Map<String, String> labels) {
    /** In a home group, the number of partitions that are ready for use. */
    public int partitions() {
        return Partitions.count(options);
    }
}
