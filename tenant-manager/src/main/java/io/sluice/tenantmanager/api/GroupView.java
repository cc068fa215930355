package io.sluice.tenantmanager.api;

import io.sluice.protocol.GroupForm;
import java.util.Map;

/**
 * A queue group as the {@link Directory} shows it. A queue group is a named set of one tenant's queues that are stored
 * in the same data shard. Immutable.
 *
 * @param form the default queue type of its new queues
 * @param shard the number of the data shard
 * @param queues by name
 */
public record GroupView(long groupId, String name, GroupForm form, int shard, Map<String, QueueView> queues) {}
