package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.tenantmanager.api.QueueView;
import org.jspecify.annotations.Nullable;

/** Whether a stored offset belongs to the topic that has its name now. */
public enum OffsetValidity {
    VALID,
    /** The offset's topic was deleted, and perhaps recreated. */
    VOID,
    /** Another node accepted the commit a moment ago, and this node's directory may not have the topic yet. */
    UNKNOWN;

    /** More than the directory can lag: a node that lacks a change for ten seconds stops serving clients. */
    private static final int DIRECTORY_LAG_MS = 15_000;

    /** @param queue the queue that the offset names, from this node's directory */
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
