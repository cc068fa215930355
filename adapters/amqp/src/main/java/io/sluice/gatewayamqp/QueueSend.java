package io.sluice.gatewayamqp;

import io.sluice.gatewayamqp.message.ArrivedMessage;
import io.sluice.gatewayamqp.message.MessageSettings;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.QueueView;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Adapts a message to the type and the options of the queue that it is sent to. Stateless. */
final class QueueSend {
    private QueueSend() {}

    /**
     * Returns the stored form of a message, and notes its settings that have no effect in this queue. Streams and state
     * queues have no delays, so a delayed message for one becomes a scheduled message where that is possible.
     * Otherwise the gateway reports its delay.
     */
    static ByteBuffer storedForm(Container container, FoundQueue to, ArrivedMessage message, boolean inTransaction) {
        ByteBuffer stored = message.stored(container.idHash);
        boolean dependsOnQueue = message.delayMs() > 0
                || message.hasGroup()
                || message.hasHeader(QueueMaker.DUPLICATE_ID)
                || message.hasHeader(DelayHeader.NAME);
        // Temporary queues cause no reports: they get replies, which often copy the fields of their requests.
        QueueView queue = dependsOnQueue ? container.destinations.maker.defined(to.queue()) : null;
        if (queue == null) {
            return stored;
        }
        noteIgnored(message, queue.options());
        boolean needsSchedule = message.delayMs() > 0 && !hasDelays(queue.options());
        boolean maySchedule = !inTransaction && Partitions.numberIn(to.queue().group()) == Partitions.ALL;
        ByteBuffer scheduled = needsSchedule && maySchedule ? scheduled(container, message) : null;
        return scheduled == null ? stored : scheduled;
    }

    /** Whether the queue applies the delays of single messages. */
    private static boolean hasDelays(QueueOptions options) {
        GroupForm form = options.get(QueueOption.FORM);
        return form == GroupForm.WORK || form == GroupForm.TOPIC;
    }

    /** Returns null if the cluster has no scheduled messages yet, or if the message would become too large. */
    private static @Nullable ByteBuffer scheduled(Container container, ArrivedMessage message) {
        if (!FormatFeature.DEFERRED_MESSAGES.isIn(
                container.connection.node.directory().version())) {
            return null;
        }
        message.setScheduled(true);
        ByteBuffer scheduled = Deferral.afterDelay(UUID.randomUUID().toString(), message.delayMs())
                .attachTo(message.stored(container.idHash));
        return scheduled.remaining() > container.connection.core.maxMessageBytes() ? null : scheduled;
    }

    private static void noteIgnored(ArrivedMessage message, QueueOptions options) {
        MessageSettings settings = message.settings();
        if (message.exchangeDelayMs() > 0) {
            settings.property("x-delay without a delayed exchange");
        }
        if (hasDelays(options) && message.expiresBeforeItIsDue()) {
            settings.field("ttl that ends before the delay");
        }
        if (message.hasGroup()
                && options.get(QueueOption.FORM) == GroupForm.WORK
                && !options.get(QueueOption.ORDER_BY_KEY)) {
            settings.field("group-id without orderByKey");
        }
        if (message.hasHeader(QueueMaker.DUPLICATE_ID)
                && !options.get(QueueOption.DEDUPE_HEADER).equals(QueueMaker.DUPLICATE_ID)
                && !QueueMaker.startsDeduplication(options)) {
            settings.property("_AMQ_DUPL_ID without dedupeHeader");
        }
    }
}
