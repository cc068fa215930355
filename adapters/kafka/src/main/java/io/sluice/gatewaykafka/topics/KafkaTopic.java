package io.sluice.gatewaykafka.topics;

import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import java.util.Objects;
import java.util.UUID;

/** A stream as a topic, at one moment. Methods take only partitions below {@link #partitions}. Immutable. */
public final class KafkaTopic {
    /** In place of a {@link #uuid}. */
    public static final UUID NO_ID = new UUID(0, 0);

    /** The upper half of each topic's UUID, "Sluice" in ASCII. Kafka reserves some that begin with 0. */
    static final long ID_PREFIX = 0x536c_7569_6365_0000L;

    private final TenantView tenant;
    private final GroupView home;
    private final String queue;
    private final QueueView first;

    KafkaTopic(TenantView tenant, GroupView home, String queue, QueueView first) {
        this.tenant = tenant;
        this.home = home;
        this.queue = queue;
        this.first = first;
    }

    /** Returns the name that Kafka's clients use. */
    public String name() {
        return KafkaNames.topicOf(queue, first.options());
    }

    public String queue() {
        return queue;
    }

    /** New when the topic is recreated. An import or an undone deletion keeps it. */
    public long id() {
        return first.lastingId();
    }

    /** Returns the {@link #id} as the UUID that Kafka's clients use. */
    public UUID uuid() {
        return uuid(id());
    }

    public static UUID uuid(long id) {
        return new UUID(ID_PREFIX, id);
    }

    public int partitions() {
        return first.partitions();
    }

    /** Addresses only that partition, also if it is partition 0. */
    public QueueAddress address(int partition) {
        return new QueueAddress(Partitions.address(home.name(), partition), queue);
    }

    public GroupView group(int partition) {
        return partition == 0
                ? home
                : Objects.requireNonNull(tenant.groups().get(Partitions.group(home.name(), partition)));
    }

    public QueueView stream(int partition) {
        return Objects.requireNonNull(group(partition).queues().get(queue));
    }

    public TopicConfigs configs() {
        return new TopicConfigs(first);
    }
}
