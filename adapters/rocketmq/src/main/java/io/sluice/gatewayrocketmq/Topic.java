package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.Position;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A stream as a topic, at one moment. RocketMQ calls a partition a queue. Immutable.
 *
 * @param hasHashInIds is false in a tenant that is older than format 7, whose messages must keep their ids
 */
record Topic(String name, TenantView tenant, String home, String queue, QueueView first, boolean hasHashInIds) {
    private static final Pattern QUEUES_LABEL = Pattern.compile("([1-9][0-9]{0,2})/([0-9]{1,3})");

    /** Returns an id that changes when the topic is created again. */
    long id() {
        return first.lastingId();
    }

    /** @param offset from 0 */
    Position position(int partition, long offset) {
        return new Position(
                Topics.isRetry(name), partition, offset, hasHashInIds ? Position.hashOf(id()) : Position.NO_HASH);
    }

    int partitions() {
        return first.partitions();
    }

    /** Returns how many of the partitions, from the first, get the sends of RocketMQ's producers. */
    int writeQueues() {
        String label = first.labels().get(ClientDeclaration.ROCKETMQ_QUEUES);
        Matcher counts = label == null ? null : QUEUES_LABEL.matcher(label);
        return counts != null && counts.matches() && Integer.parseInt(counts.group(2)) == partitions()
                ? Math.min(Integer.parseInt(counts.group(1)), partitions())
                : partitions();
    }

    /** Returns the value of the label from which {@link #writeQueues} reads. */
    static String queuesLabel(int writeQueues, int partitions) {
        return writeQueues + "/" + partitions;
    }

    /** Addresses the topic as a whole. */
    QueueAddress address() {
        return new QueueAddress(home, queue);
    }

    /** Returns the partition, or throws {@link Declined} if the topic lacks it. */
    int existing(int partition) {
        if (partition < 0 || partition >= partitions()) {
            throw new Declined(
                    ResponseCode.INVALID_PARAMETER,
                    "topic " + name + " has the queues 0 to " + (partitions() - 1) + ": choose one of them");
        }
        return partition;
    }

    QueueAddress address(int partition) {
        return new QueueAddress(Partitions.address(home, existing(partition)), queue);
    }

    /** @param offset from 0, whereas a stream counts from 1 */
    From from(int partition, long offset, int maxBytes, int maxCount) {
        QueueAddress address = address(partition);
        GroupView group = Objects.requireNonNull(tenant.group(address.group()));
        long streamId = Objects.requireNonNull(group.queues().get(queue)).queueId();
        return new From(address, streamId, offset + 1, maxBytes).withMaxCount(maxCount);
    }
}
