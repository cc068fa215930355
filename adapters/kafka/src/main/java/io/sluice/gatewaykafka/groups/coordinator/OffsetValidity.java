package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.tenantmanager.api.QueueView;
import org.jspecify.annotations.Nullable;

/** Whether a stored offset belongs to the topic that has its name now. */
public enum OffsetValidity {
    VALID,
    /** Its topic was deleted, and perhaps made again. */
    VOID,
    /** Another node took the commit a moment ago, and this node may not have heard of the topic yet. */
    UNKNOWN;

    /** A node that lacks a change for ten seconds serves nobody. */
    private static final int DIRECTORY_LAG_MS = 15_000;

    /** @param queue the queue of the offset's name, as this node knows it */
    public static OffsetValidity of(CommittedOffset offset, @Nullable QueueView queue, KafkaNode node) {
        if (queue != null && queue.lastingId() == offset.topicId()) {
            return VALID;
        }
        return offset.brokerId() != node.cluster().selfId()
                        && Math.abs(node.nowMs().getAsLong() - offset.committedMs()) < DIRECTORY_LAG_MS
                ? UNKNOWN
                : VOID;
    }
}
