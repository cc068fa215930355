package io.sluice.protocol;

import java.nio.ByteBuffer;

/**
 * The ids of local queues, which only their data shard knows. An id follows from group and name, so every node can
 * address such a queue without a lookup.
 *
 * <p><em>Invariants:</em> bit 62 is set, and bits 60, 61 and 63 are clear.
 */
public final class LocalQueueIds {
    private static final long LOCAL = 1L << 62;

    private LocalQueueIds() {}

    public static long of(long groupId, String queue) {
        return LOCAL
                | ByteBuffer.wrap(MappedNames.sha256(groupId + "/" + queue)).getLong() >>> 4;
    }

    public static boolean isLocal(long queueId) {
        return (queueId & LOCAL) != 0;
    }
}
