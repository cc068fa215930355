package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Warns of options that a queue accepts, but with which its clients can fail. A queue's labels and names show which
 * protocol it belongs to.
 */
final class BrokenClients {
    private static final Set<String> STREAM_MARKS =
            Set.of(KafkaNames.MARK, ClientDeclaration.PULSAR_MARK, ClientDeclaration.ROCKETMQ_MARK);
    /** The queue group of Kafka's clients whose login names none. */
    private static final String KAFKA_GROUP = "kafka";

    private static final String SQS_DEDUPE_HEADER = "AWS.DeduplicationId";

    private BrokenClients() {}

    /** @param before the queue before the change, or null if it is new */
    static List<String> warnings(String group, @Nullable QueueRecord before, QueueRecord after) {
        List<String> warnings = new ArrayList<>();
        Map<String, String> labels = Objects.requireNonNullElse(before, after).labels();
        boolean kafka = group.equals(KAFKA_GROUP) || labels.containsKey(KafkaNames.MARK);
        boolean foreignStream = kafka || STREAM_MARKS.stream().anyMatch(labels::containsKey);
        // A stream that was defined through the admin API has no mark, so any existing one may have such producers.
        if (after.form() == GroupForm.STREAM
                && (foreignStream || before != null)
                && !after.options().get(QueueOption.DEDUPE_HEADER).isEmpty()
                && (before == null || changes(QueueOption.DEDUPE_HEADER, before, after))) {
            warnings.add("with dedupeHeader, every publish of a Kafka, Pulsar or RocketMQ producer fails."
                    + " Remove the option if the stream has such producers.");
        }
        if (before == null) {
            return warnings;
        }
        if (foreignStream && before.form() == GroupForm.STREAM && after.form() != GroupForm.STREAM) {
            warnings.add("clients of Kafka, Pulsar and RocketMQ can use only a stream. Keep the form if it has them.");
        }
        if (kafka
                && changes(QueueOption.COMPACT, before, after)
                && after.options().get(QueueOption.COMPACT)) {
            warnings.add("with compact, a Kafka record without a key is rejected. Give each record a key.");
        }
        if (changes(QueueOption.CONSUMER_MODE, before, after)
                && after.options().get(QueueOption.CONSUMER_MODE) == ConsumerMode.EXCLUSIVE) {
            warnings.add("with consumerMode=exclusive, a second consumer is rejected. Use single if it has standbys.");
        }
        if (after.name().endsWith(".fifo") && suitsSqsFifo(before) && !suitsSqsFifo(after)) {
            warnings.add("SQS clients of a FIFO queue fail without orderByKey=true and dedupeHeader="
                    + SQS_DEDUPE_HEADER + ". Keep both options if it has such clients.");
        }
        if (after.options().get(QueueOption.OUTCOME_RULE).equals("jms")
                && changes(QueueOption.FAIR_BY, before, after)
                && !after.options().get(QueueOption.FAIR_BY).isEmpty()) {
            warnings.add("with fairBy, JMS consumers with a selector are closed. Remove the option if it has them.");
        }
        return warnings;
    }

    private static boolean changes(QueueOption<?> option, QueueRecord before, QueueRecord after) {
        return !before.options().get(option).equals(after.options().get(option));
    }

    private static boolean suitsSqsFifo(QueueRecord queue) {
        return queue.options().get(QueueOption.ORDER_BY_KEY)
                && queue.options().get(QueueOption.DEDUPE_HEADER).equals(SQS_DEDUPE_HEADER);
    }
}
