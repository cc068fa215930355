package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.TenantView;
import org.jspecify.annotations.Nullable;

/**
 * Names a consumer group within the cluster.
 *
 * @param home the queue group that stores it
 */
record ConsumerGroupKey(long tenantId, String tenant, String home, long homeId, String groupId) {
    /** Null if the queue group is gone, or another node coordinates it. */
    @Nullable
    GroupView homeIfCoordinatedBy(KafkaNode node) {
        TenantView view = node.directory().tenant(tenantId);
        GroupView group = view == null ? null : view.groups().get(home);
        return group != null
                        && group.groupId() == homeId
                        && node.cluster().coordinatorId(group.shard())
                                == node.cluster().selfId()
                ? group
                : null;
    }
}
