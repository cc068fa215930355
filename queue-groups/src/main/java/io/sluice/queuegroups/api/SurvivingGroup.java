package io.sluice.queuegroups.api;

import java.util.Map;

/**
 * A group as a data shard holds it after a recovery. Immutable.
 *
 * @param queues those that control defines, by id
 * @param hasKept whether the group, or one of these queues, is deleted and kept there
 */
public record SurvivingGroup(
        int shard, long tenantId, long groupId, String name, Map<Long, Defined> queues, boolean hasKept) {
    public SurvivingGroup(int shard, long tenantId, long groupId, String name, Map<Long, Defined> queues) {
        this(shard, tenantId, groupId, name, queues, false);
    }

    /**
     * One queue.
     *
     * @param controlIndex of its definition
     * @param keptSubscriptions their names, by the ids of their deletions
     */
    public record Defined(String name, long controlIndex, long messageCount, Map<Long, String> keptSubscriptions) {
        public Defined(String name, long controlIndex, long messageCount) {
            this(name, controlIndex, messageCount, Map.of());
        }
    }
}
