package io.sluice.tenantmanager.control;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Names;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.TextMap;
import io.sluice.tenantmanager.control.ControlResult.Refused;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Which options a stream has, and how a queue changes its form. */
final class FormRules {
    /** The format version from which on a form can change. */
    static final int CHANGES_SINCE = 3;

    /** Acks do not shrink a stream, and each message takes some bytes of heap. */
    private static final long STREAM_MESSAGES = 5_000_000;

    private static final List<QueueOption<?>> NOT_FOR_STREAMS =
            List.of(QueueOption.TTL_MS, QueueOption.DELAY_MS, QueueOption.PRIORITY, QueueOption.FAIR_BY);

    private FormRules() {}

    /** The options of a queue after a request. With another form, those that the request leaves out are adapted. */
    static QueueOptions changed(QueueOptions before, Map<String, Object> request) {
        GroupForm from = before.get(QueueOption.FORM);
        GroupForm to = before.with(request).get(QueueOption.FORM);
        QueueOptions after = (from == to ? before : adapted(withoutDefaultBound(before), to)).with(request);
        // Consumers of a work queue name no subscription. Without a default, each would get every message.
        boolean needsDefault = from == GroupForm.WORK
                && to != from
                && after.get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty();
        return needsDefault ? after.with(QueueOption.DEFAULT_SUBSCRIPTION, "default") : after;
    }

    /** The default {@code maxMessages} of a stream or a state queue ends with that form. */
    private static QueueOptions withoutDefaultBound(QueueOptions options) {
        long standard =
                adapted(QueueOptions.DEFAULT, options.get(QueueOption.FORM)).get(QueueOption.MAX_MESSAGES);
        return options.get(QueueOption.MAX_MESSAGES) == standard ? options.with(QueueOption.MAX_MESSAGES, 0L) : options;
    }

    /** The options that come closest to these in another form. */
    static QueueOptions adapted(QueueOptions before, GroupForm to) {
        QueueOptions options = before.with(QueueOption.FORM, to);
        if (to == GroupForm.STATE) {
            long keys = before.get(QueueOption.MAX_MESSAGES);
            return options.with(QueueOption.OVERFLOW, OverflowPolicy.REJECT)
                    .with(
                            QueueOption.MAX_MESSAGES,
                            keys == 0 ? StateRules.DEFAULTS.get(QueueOption.MAX_MESSAGES) : keys)
                    .with(QueueOption.MAX_AGE_MS, 0L)
                    .with(QueueOption.TTL_MS, 0L);
        }
        if (to == GroupForm.STREAM) {
            long most = before.get(QueueOption.MAX_MESSAGES);
            return options.with(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST)
                    .with(QueueOption.MAX_MESSAGES, most == 0 ? STREAM_MESSAGES : most)
                    .with(QueueOption.MAX_AGE_MS, before.get(QueueOption.TTL_MS))
                    .with(QueueOption.TTL_MS, 0L);
        }
        if (before.get(QueueOption.FORM) == GroupForm.STREAM) {
            options = options.with(QueueOption.TTL_MS, before.get(QueueOption.MAX_AGE_MS))
                    .with(QueueOption.MAX_AGE_MS, 0L);
        }
        return to == GroupForm.WORK
                ? options.with(QueueOption.SUBSCRIPTIONS, TextMap.EMPTY)
                        .with(QueueOption.SELECTORS, TextMap.EMPTY)
                        .with(QueueOption.OVERFLOW, OverflowPolicy.REJECT)
                : options;
    }

    /** @param before the queue as it was, null for a new one @param version the format in force in the cluster */
    static @Nullable Refused checkChange(
            GroupRecord group, QueueRecord queue, @Nullable QueueRecord before, int version, String field) {
        if (before == null || before.form() == queue.form()) {
            return null;
        }
        String has = "queue " + group.name() + "/" + queue.name() + " has form '" + before.form() + "'";
        if (version < CHANGES_SINCE) {
            return Refused.conflict(
                    field + "form",
                    has
                            + ", which cannot change: delete the queue and make it anew,"
                            + " or first raise the format version to 3");
        }
        for (QueueRecord other : group.queues().values()) {
            if (queue.form() != GroupForm.WORK && other.deadLetterQueue().equals(queue.name())) {
                return Refused.conflict(
                        field + "form",
                        has + ", which the dead letters of '" + other.name()
                                + "' need: give that queue another deadLetterQueue first");
            }
        }
        return queue.form() == GroupForm.WORK
                        && queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty()
                ? Refused.invalid(
                        field + "defaultSubscription",
                        has
                                + ", and a work queue has one subscription only:"
                                + " set defaultSubscription to the one that stays")
                : null;
    }

    static @Nullable Refused checkOptions(QueueOptions options, String name, String field) {
        String standard = options.get(QueueOption.DEFAULT_SUBSCRIPTION);
        String problem = standard.isEmpty() ? null : Names.problem("defaultSubscription", standard);
        if (problem != null) {
            return Refused.invalid(field + "defaultSubscription", problem);
        }
        if (options.get(QueueOption.FORM) == GroupForm.STREAM) {
            return checkStream(options, name, field);
        }
        return options.get(QueueOption.MAX_AGE_MS) == 0
                ? null
                : Refused.invalid(
                        field + "maxAgeMs",
                        "queue " + name + " is no stream, so it has no maxAgeMs: use ttlMs, or form 'stream'");
    }

    private static @Nullable Refused checkStream(QueueOptions options, String name, String field) {
        for (QueueOption<?> option : NOT_FOR_STREAMS) {
            if (!options.json(option).equals(QueueOptions.DEFAULT.json(option))) {
                return Refused.invalid(
                        field + option.label(),
                        "stream " + name + " keeps all messages in their order until maxAgeMs, so it cannot have "
                                + option + ": set that to '" + QueueOptions.DEFAULT.json(option) + "'");
            }
        }
        if (options.get(QueueOption.OVERFLOW) != OverflowPolicy.DROP_OLDEST) {
            return Refused.invalid(
                    field + "overflow",
                    "overflow of stream " + name + " must be 'drop-oldest': acks make no room in a stream");
        }
        boolean bounded = options.get(QueueOption.MAX_MESSAGES) > 0
                || options.get(QueueOption.MAX_BYTES) > 0
                || options.get(QueueOption.MAX_AGE_MS) > 0;
        return bounded
                ? null
                : Refused.invalid(
                        field + "maxMessages",
                        "stream " + name + " would grow without end: set maxAgeMs, maxBytes or maxMessages");
    }
}
