package io.sluice.gatewaysqs.queue;

import io.sluice.tenantmanager.api.QueueView;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which encryption a queue's attributes show to one client (ADR 0304).
 *
 * @param encrypted whether the cluster encrypts new messages at rest
 * @param userAgent the header of the client's request, or null
 */
public record ShownEncryption(boolean encrypted, @Nullable String userAgent) {
    /** Removes each claim of encryption from the attributes of a queue, unless the cluster encrypts. */
    public void correct(Map<String, String> attributes, QueueView queue) {
        if (encrypted) {
            return;
        }
        String managed = QueueAttribute.SQS_MANAGED_SSE_ENABLED.label();
        boolean echoes = awaitsItsValues();
        if (!echoes || !queue.labels().containsKey(QueueAttributes.label(managed))) {
            attributes.put(managed, "false");
        }
        if (!echoes) {
            attributes.remove(QueueAttribute.KMS_MASTER_KEY_ID.label());
            attributes.remove(QueueAttribute.KMS_DATA_KEY_REUSE_PERIOD_SECONDS.label());
        }
    }

    /**
     * Returns whether the client is Terraform's AWS provider, or Pulumi's, which is built from it. After each change,
     * that provider polls until the queue shows the values that it has set, and otherwise fails.
     */
    private boolean awaitsItsValues() {
        String agent = userAgent == null ? "" : userAgent.toLowerCase(Locale.ROOT);
        return agent.contains("terraform") || agent.contains("pulumi");
    }
}
