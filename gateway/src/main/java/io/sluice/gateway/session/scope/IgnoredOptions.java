package io.sluice.gateway.session.scope;

import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.metrics.FilterSyntax;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.frame.Publish;
import io.sluice.tenantmanager.api.QueueView;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the options of messages, consumers and queues that have no effect where a client uses them, whatever its
 * protocol. Stateless.
 */
public final class IgnoredOptions {
    private static final SettingScope MESSAGE = SettingTable.SLUICE.scope("message option");
    private static final SettingScope QUEUE = SettingTable.SLUICE.scope("queue option");

    private static final int TIMES = MessageFormat.HAS_TTL | MessageFormat.HAS_DELAY;
    private static final int CHECKED_FLAGS = TIMES | MessageFormat.HAS_PRIORITY | MessageFormat.HAS_DEFERRAL;
    private static final int SPRING_DEFAULT_PRIORITY = 0;
    private static final int JMS_DEFAULT_PRIORITY = 4;

    private IgnoredOptions() {}

    /**
     * Checks one section of an accepted publish. The queues behind an exchange are not known here, and the messages
     * that a link copies have the options of another tenant.
     *
     * @param group the producer's queue group
     * @param position where the section's first message begins
     * @param flags the union of the {@link MessageFormat#flags} of its messages
     */
    public static void published(
            SessionScope scope, String group, Batch publish, Publish.Section section, int position, int flags) {
        if ((flags & CHECKED_FLAGS) == 0 || publish.isRouted() || scope.link.sharedSource() != null) {
            return;
        }
        QueueAddress named = publish.isTransaction() ? QueueAddress.parse(section.queue()) : null;
        QueueAddress queue = named == null ? home(group, section.queue()) : home(named.group(), named.queue());
        QueueOptions options = optionsOf(scope, queue);
        if (options == null) {
            return;
        }
        GroupForm type = options.get(QueueOption.FORM);
        int unused = (type == GroupForm.STREAM || type == GroupForm.STATE ? TIMES : 0)
                | (options.get(QueueOption.PRIORITY) ? 0 : MessageFormat.HAS_PRIORITY);
        int ignored = (flags & unused) == 0 ? 0 : unused & optionsSet(publish.messages(), position, section.count());
        if ((ignored & MessageFormat.HAS_TTL) != 0) {
            report(scope, MESSAGE, "ttlMs in a stream or state queue", queue);
        }
        if ((ignored & MessageFormat.HAS_DELAY) != 0) {
            report(scope, MESSAGE, "delayMs in a stream or state queue", queue);
        }
        if ((ignored & MessageFormat.HAS_PRIORITY) != 0) {
            report(scope, MESSAGE, "priority in a queue without priorities", queue);
        }
        if ((flags & MessageFormat.HAS_DEFERRAL) != 0 && publish.mandatory() && type == GroupForm.TOPIC) {
            report(scope, MESSAGE, "mandatory on a scheduled or prepared message", queue);
        }
    }

    /** Returns the flags of the options that any of the messages has with a value other than a default. */
    private static int optionsSet(ByteBuffer messages, int position, int count) {
        int set = 0;
        int at = position;
        for (int i = 0; i < count; i++) {
            int priority = MessageFormat.priority(messages, at);
            set |= MessageFormat.ttlMs(messages, at) > 0 ? MessageFormat.HAS_TTL : 0;
            set |= MessageFormat.delayMs(messages, at, 0) > 0 ? MessageFormat.HAS_DELAY : 0;
            set |= priority > SPRING_DEFAULT_PRIORITY && priority != JMS_DEFAULT_PRIORITY
                    ? MessageFormat.HAS_PRIORITY
                    : 0;
            at += MessageFormat.sizeBytes(messages, at);
        }
        return set;
    }

    /**
     * Returns whether a requeue with this delay skips the queue's back-off, although the client has not asked for that.
     * The caller then calls {@link #skippedBackoff}.
     */
    public static boolean skipsBackoff(SessionScope scope, long delayMs) {
        return delayMs == 0 && scope.protocolHas(Trait.NACKS_WITHOUT_DELAY);
    }

    /** Reports the queue's back-off, if it has one. */
    public static void skippedBackoff(SessionScope scope, String address) {
        QueueAddress named = QueueAddress.parse(address);
        if (named != null) {
            QueueAddress queue = home(named.group(), named.queue());
            QueueOptions options = optionsOf(scope, queue);
            if (options != null && options.get(QueueOption.REDELIVERY_DELAY_MS) > 0) {
                report(scope, QUEUE, "redeliveryDelayMs with a nack", queue);
            }
        }
    }

    /** Reports the queue's ack timeout, if a pull receive has got messages with a longer lease. */
    public static void leased(SessionScope scope, String address, long leaseMs) {
        QueueAddress named = scope.protocolHas(Trait.RENEWS_LEASES) ? null : QueueAddress.parse(address);
        if (named != null) {
            QueueAddress queue = home(named.group(), named.queue());
            QueueOptions options = optionsOf(scope, queue);
            long timeoutMs = options == null ? 0 : options.get(QueueOption.ACK_TIMEOUT_MS);
            if (timeoutMs > 0 && timeoutMs < leaseMs) {
                report(scope, QUEUE, "ackTimeoutMs with a longer lease", queue);
            }
        }
    }

    /**
     * Checks the filter of an accepted consumer or pull receive. An MQTT client's filter has MQTT's syntax, whatever
     * the queue.
     */
    public static void filtered(SessionScope scope, String address, String filter) {
        QueueAddress named =
                filter.isEmpty() || scope.protocolHas(Trait.CHECKS_TOPICS) ? null : QueueAddress.parse(address);
        if (named != null) {
            QueueAddress queue = home(named.group(), named.queue());
            QueueOptions options = optionsOf(scope, queue);
            if (options != null && options.get(QueueOption.KEY_SYNTAX) == KeySyntax.DOTS) {
                FilterSyntax.ignored(filter)
                        .forEach(setting -> scope.connection.reportIgnored(setting, queue.toString()));
            }
        }
    }

    private static QueueAddress home(String group, String queue) {
        return new QueueAddress(Partitions.home(group), queue);
    }

    /** Returns null for a temporary queue. */
    private static @Nullable QueueOptions optionsOf(SessionScope scope, QueueAddress queue) {
        QueueView view = scope.loop.directory().queue(scope.principal.tenantId(), queue);
        return view == null ? null : view.options();
    }

    private static void report(SessionScope scope, SettingScope table, String name, QueueAddress queue) {
        scope.connection.reportIgnored(table.ignored(name), queue.toString());
    }
}
