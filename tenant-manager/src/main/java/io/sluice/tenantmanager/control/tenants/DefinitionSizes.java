package io.sluice.tenantmanager.control.tenants;

import io.sluice.protocol.QueueOption;
import io.sluice.protocol.TextHeap;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Key;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * Estimates the JVM heap that a tenant's definitions (groups, queues, labels and API keys) take, in the control state
 * and in the data shards. {@code DefinitionHeap} uses the estimates to refuse definitions that would not fit.
 */
public final class DefinitionSizes {
    private static final int TENANT_BYTES = 4_000;
    private static final int GROUP_BYTES = 600;
    private static final int QUEUE_BYTES = 400;
    private static final int KEY_BYTES = 800;
    private static final int TEXT_BYTES = 70;
    /** The factor for a permission or a certificate authority, which is stored both as text and in parsed form. */
    private static final int PARSED = 4;

    private static final int GROUP_IN_SHARD_BYTES = 7_200;
    private static final int QUEUE_IN_SHARD_BYTES = 2_700;
    private static final int SUBSCRIPTION_IN_SHARD_BYTES = 1_200;
    private static final int BYTES_FOR_PATTERN_CHAR = 30;

    private DefinitionSizes() {}

    /** Estimates a tenant's heap in the control state and the directory. */
    public static long inControl(TenantRecord tenant) {
        return TENANT_BYTES
                + tenant.keyTable().totals().heapBytes()
                + inControl(tenant.groups().values());
    }

    public static long inControl(Collection<GroupRecord> groups) {
        long bytes = 0;
        for (GroupRecord group : groups) {
            bytes += GROUP_BYTES;
            for (QueueRecord queue : group.queues().values()) {
                bytes += QUEUE_BYTES
                        + TextHeap.bytes(queue.name())
                        + queue.options().heapBytes();
                bytes += queue.labels().isEmpty()
                        ? 0
                        : ofTexts(queue.labels().keySet())
                                + ofTexts(queue.labels().values());
            }
        }
        return bytes;
    }

    static long inControl(Key key) {
        return KEY_BYTES + PARSED * ofTexts(key.permissions());
    }

    public static long inControl(ClientTrust trust) {
        long bytes = ofTexts(trust.revoked()) + (trust.ca() == null ? 0 : (long) PARSED * TextHeap.bytes(trust.ca()));
        for (ClientTrust.Rule rule : trust.rules()) {
            bytes += KEY_BYTES + PARSED * ofTexts(rule.permissions());
        }
        return bytes;
    }

    /** Estimates the heap that a tenant's definitions will take in the data shards, which later count it exactly. */
    public static long inShards(TenantRecord tenant) {
        return inShards(tenant.groups().values());
    }

    public static long inShards(Collection<GroupRecord> groups) {
        long bytes = 0;
        for (GroupRecord group : groups) {
            bytes += GROUP_IN_SHARD_BYTES;
            for (QueueRecord queue : group.queues().values()) {
                Collection<String> filters = queue.declaredSubscriptions().values();
                Collection<String> selectors =
                        queue.options().get(QueueOption.SELECTORS).entries().values();
                bytes += QUEUE_IN_SHARD_BYTES
                        + queue.options().heapBytes()
                        + (long) SUBSCRIPTION_IN_SHARD_BYTES * filters.size()
                        + BYTES_FOR_PATTERN_CHAR * (TextHeap.sum(filters) + TextHeap.sum(selectors));
            }
        }
        return bytes;
    }

    /** Returns the size of all labels and declared subscriptions, with their selectors and modes. */
    public static long textBytes(TenantRecord tenant) {
        return tenant.groups().values().stream()
                .flatMap(group -> group.queues().values().stream())
                .flatMap(queue -> Stream.of(
                        queue.labels(),
                        queue.declaredSubscriptions(),
                        queue.options().get(QueueOption.SELECTORS).entries(),
                        queue.options().get(QueueOption.MODES).entries()))
                .mapToLong(texts -> TextHeap.sum(texts.keySet()) + TextHeap.sum(texts.values()))
                .sum();
    }

    private static long ofTexts(Collection<String> texts) {
        return (long) TEXT_BYTES * texts.size() + TextHeap.sum(texts);
    }
}
