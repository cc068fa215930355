package io.sluice.queuegroups.api;

import java.util.Map;

/** A group as a data shard holds it after a recovery. Immutable. @param queues those that control defines, by id */
public record SurvivingGroup(int shard, long tenantId, long groupId, String name, Map<Long, Defined> queues) {
    /** One queue. @param controlIndex of its definition */
    public record Defined(String name, long controlIndex, long messageCount) {}
}
