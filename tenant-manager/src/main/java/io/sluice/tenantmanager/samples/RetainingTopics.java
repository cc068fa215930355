package io.sluice.tenantmanager.samples;

import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;

/**
 * Finds the topics that Pulsar's clients have created, and whose acked messages count towards the storage quota. Below
 * format 7, all of them were created without {@code evictAcked}.
 */
public final class RetainingTopics {
    private RetainingTopics() {}

    /** Returns sentences for a report of the tenant's full storage quota, each after a space, or an empty string. */
    public static String advice(ControlState state, String tenantName) {
        TenantRecord tenant = state.tenant(tenantName);
        if (tenant == null || !FormatFeature.ACKED_EVICTION.isIn(state.cluster().version())) {
            return "";
        }
        List<String> topics = tenant.homeGroups().values().stream()
                .flatMap(group -> group.queues().values().stream()
                        .filter(RetainingTopics::retainsAcked)
                        .map(queue -> group.name() + "/" + queue.name()))
                .toList();
        return topics.isEmpty()
                ? ""
                : " Acked messages count in Pulsar topics without evictAcked, such as " + topics.getFirst() + " ("
                        + topics.size() + " in all). If nobody reads them again, set evictAcked=true.";
    }

    private static boolean retainsAcked(QueueRecord queue) {
        return queue.labels().containsKey(ClientDeclaration.PULSAR_MARK)
                && queue.options().get(QueueOption.KEEP_UNACKED)
                && !queue.options().get(QueueOption.COMPACT)
                && !queue.options().get(QueueOption.EVICT_ACKED);
    }
}
