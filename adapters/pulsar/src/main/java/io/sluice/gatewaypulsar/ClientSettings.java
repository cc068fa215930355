package io.sluice.gatewaypulsar;

import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.QueueView;
import java.util.regex.Pattern;

/**
 * Reports the settings without effect of the producers and consumers that one connection opens. <em>Confined to:</em>
 * the connection's event loop.
 */
record ClientSettings(PulsarLink link, Topics topics) {
    /** The start of each name that a node gives to a producer. A client repeats that name when it reconnects. */
    static final String GENERATED_NAME = "sluice-";

    /** Matches those names. */
    static final Pattern GENERATED = Pattern.compile(GENERATED_NAME + "\\p{XDigit}{16}");

    private static final int TOPIC = 1;
    private static final int PRODUCER_NAME = 4;
    private static final int USER_PROVIDED_NAME = 9;
    private static final int READ_COMPACTED = 11;

    /** @param fields of a PRODUCER that has succeeded */
    void checkProducer(Fields fields) {
        TopicName topic = TopicName.parse(fields.text(TOPIC));
        FieldSettings.PRODUCER.check(link, fields, topic);
        String name = fields.text(PRODUCER_NAME);
        // Clients name the producers of their retry and dead-letter topics themselves.
        boolean isGenerated = name.startsWith(GENERATED_NAME) || name.endsWith("-DLQ") || name.endsWith("-RETRY");
        if (!name.isEmpty()
                && fields.flag(USER_PROVIDED_NAME, true)
                && !isGenerated
                && topics.deduplicationOf(topic.address()).isEmpty()) {
            FieldSettings.PRODUCER.report(link, "producerName as a guard against duplicates", topic);
        }
    }

    /** @param fields of a SUBSCRIBE that has succeeded */
    void checkConsumer(Fields fields) {
        TopicName topic = TopicName.parse(fields.text(TOPIC));
        FieldSettings.SUBSCRIBE.check(link, fields, topic);
        QueueView stream = fields.flag(READ_COMPACTED, false) ? topics.queue(topic.address()) : null;
        if (stream != null && !stream.options().get(QueueOption.COMPACT)) {
            FieldSettings.SUBSCRIBE.report(link, "readCompacted on a stream without compaction", topic);
        }
    }
}
