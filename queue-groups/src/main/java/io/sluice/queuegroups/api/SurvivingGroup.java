package io.sluice.queuegroups.api;

import java.util.Map;

/**
 * A group as it exists in a data shard after a recovery. Immutable.
 *
 * @param queues the queues that the control shard has defined, by id
 * @param hasKept whether the group, or one of these queues, is soft-deleted in the data shard
 */
public record SurvivingGroup(
        int shard, long tenantId, long groupId, String name, Map<Long, Defined> queues, boolean hasKept) {
    public SurvivingGroup(int shard, long tenantId, long groupId, String name, Map<Long, Defined> queues) {
        this(shard, tenantId, groupId, name, queues, /* hasKept= */ false);
    }

    /**
     * One defined queue of the group.
     *
     * @param controlIndex the index of its definition in the control log
     * @param keptSubscriptions the names of its soft-deleted subscriptions, by the ids of their deletions
     */
    public record Defined(String name, long controlIndex, long messageCount, Map<Long, String> keptSubscriptions) {
        public Defined(String name, long controlIndex, long messageCount) {
            this(name, controlIndex, messageCount, Map.of());
        }
    }
}
