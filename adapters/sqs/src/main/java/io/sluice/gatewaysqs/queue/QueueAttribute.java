package io.sluice.gatewaysqs.queue;

import io.sluice.protocol.QueueOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An attribute of a queue that clients can set.
 *
 * <p>Times that the queue itself keeps are options, in ms. What only this protocol knows is a label, and so is what has
 * no effect here.
 */
enum QueueAttribute {
    DELAY_SECONDS("DelaySeconds", /* min= */ 0, /* max= */ 900, "0", QueueOption.DELAY_MS),
    MAXIMUM_MESSAGE_SIZE("MaximumMessageSize", /* min= */ 1_024, /* max= */ 1 << 20, "1048576", null),
    MESSAGE_RETENTION_PERIOD(
            "MessageRetentionPeriod", /* min= */ 60, /* max= */ 1_209_600, "345600", QueueOption.TTL_MS),
    RECEIVE_MESSAGE_WAIT_TIME_SECONDS("ReceiveMessageWaitTimeSeconds", /* min= */ 0, /* max= */ 20, "0", null),
    VISIBILITY_TIMEOUT("VisibilityTimeout", /* min= */ 0, /* max= */ 43_200, "30", null),
    /** Shown with a master key only. */
    KMS_DATA_KEY_REUSE_PERIOD_SECONDS("KmsDataKeyReusePeriodSeconds", /* min= */ 60, /* max= */ 86_400, "300", null),
    KMS_MASTER_KEY_ID("KmsMasterKeyId", false, ""),
    POLICY("Policy", false, ""),
    REDRIVE_ALLOW_POLICY("RedriveAllowPolicy", false, ""),
    /** Its value is made of two options. */
    REDRIVE_POLICY("RedrivePolicy", false, ""),
    SQS_MANAGED_SSE_ENABLED("SqsManagedSseEnabled", false, "true", "true", "false"),
    FIFO_QUEUE("FifoQueue", true, "true", "true", "false"),
    CONTENT_BASED_DEDUPLICATION("ContentBasedDeduplication", true, "false", "true", "false"),
    DEDUPLICATION_SCOPE("DeduplicationScope", true, "queue", "queue", "messageGroup"),
    FIFO_THROUGHPUT_LIMIT("FifoThroughputLimit", true, "perQueue", "perQueue", "perMessageGroupId");

    private final String label;
    private final int min;
    private final int max;
    private final boolean ofFifo;
    private final String standard;
    private final List<String> choices;
    private final @Nullable QueueOption<Long> option;

    /** @param standard empty for an attribute that a queue need not have */
    QueueAttribute(String label, int min, int max, String standard, @Nullable QueueOption<Long> option) {
        this.label = label;
        this.min = min;
        this.max = max;
        this.ofFifo = false;
        this.standard = standard;
        this.choices = List.of();
        this.option = option;
    }

    /** @param choices none for any text */
    QueueAttribute(String label, boolean ofFifo, String standard, String... choices) {
        this.label = label;
        this.min = 0;
        this.max = 0;
        this.ofFifo = ofFifo;
        this.standard = standard;
        this.choices = List.of(choices);
        this.option = null;
    }

    /** Its name in requests. */
    String label() {
        return label;
    }

    /** Whether only FIFO queues have it. */
    boolean isOfFifo() {
        return ofFifo;
    }

    /** Of a queue made by a client that does not name it; empty for none. */
    String standard() {
        return standard;
    }

    /** Where the queue itself keeps it, in ms; else it is a label. */
    @Nullable
    QueueOption<Long> option() {
        return option;
    }

    static @Nullable QueueAttribute of(String label) {
        for (QueueAttribute attribute : values()) {
            if (attribute.label.equals(label)) {
                return attribute;
            }
        }
        return null;
    }

    /** The value as it is kept: SQS takes {@code True} for {@code true}. */
    String normal(String value) {
        return choices.stream().filter(value::equalsIgnoreCase).findFirst().orElse(value);
    }

    /** Whether it may have that value. An empty one takes an attribute away that a queue need not have. */
    boolean takes(String value) {
        if (value.isEmpty()) {
            return standard.isEmpty();
        }
        if (max > 0) {
            return value.matches("\\d{1,7}") && Integer.parseInt(value) >= min && Integer.parseInt(value) <= max;
        }
        return choices.isEmpty() || choices.contains(value);
    }
}
