package io.sluice.tenantmanager.control.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OptionRules;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.TextMap;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a queue's options when its queue type changes, and checks whether that change is allowed. The queue type,
 * which names and options call its <em>form</em>, is work queue, topic, stream or state queue (the last value of each
 * message key).
 */
public final class FormRules {

    /** The default {@code maxMessages} of a stream, which needs one because acks remove no messages. */
    public static final long STREAM_MESSAGES = 5_000_000;

    /** The default {@code maxMessages} of a state queue. Each message key takes heap, and acks remove none. */
    private static final long STATE_KEYS = 1_000_000;

    private FormRules() {}

    /**
     * Returns a queue's options after a request. If the queue type changes, the options that the request omits are
     * adapted. A retention that the request sets is no longer {@linkplain OptionRules#endsEviction evictable}.
     */
    public static QueueOptions changed(QueueOptions before, Map<String, Object> request) {
        GroupForm from = before.get(QueueOption.FORM);
        GroupForm to = before.with(request).get(QueueOption.FORM);
        QueueOptions after = forCompaction(from == to ? before : adapted(withoutDefaultLimit(before), to), request)
                .with(request);
        after = OptionRules.endsEviction(request) ? after.with(QueueOption.EVICT_ACKED, false) : after;
        // The consumers of a former work queue name no subscription. Without a default subscription that they share,
        // each would get its own copy of every message.
        boolean needsDefault = from == GroupForm.WORK
                && to != from
                && after.get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty();
        return needsDefault ? after.with(QueueOption.DEFAULT_SUBSCRIPTION, "default") : after;
    }

    /**
     * Removes the default {@code maxMessages} if the request switches compaction on, because it would drop the last
     * values of message keys.
     */
    static QueueOptions forCompaction(QueueOptions options, Map<String, Object> request) {
        boolean asked = String.valueOf(request.get(QueueOption.COMPACT.label())).equals("true");
        return asked && !options.get(QueueOption.COMPACT) ? withoutDefaultLimit(options) : options;
    }

    /** Removes {@code maxMessages} if it has the default value of a stream or state queue. */
    private static QueueOptions withoutDefaultLimit(QueueOptions options) {
        long standard =
                adapted(QueueOptions.DEFAULT, options.get(QueueOption.FORM)).get(QueueOption.MAX_MESSAGES);
        return options.get(QueueOption.MAX_MESSAGES) == standard ? options.with(QueueOption.MAX_MESSAGES, 0L) : options;
    }

    /** Returns the options of another queue type that come closest to these. */
    static QueueOptions adapted(QueueOptions before, GroupForm to) {
        QueueOptions options = before.with(QueueOption.FORM, to)
                .with(QueueOption.COMPACT, false)
                .with(QueueOption.KEEP_UNACKED, false)
                .with(QueueOption.EVICT_ACKED, false);
        if (to == GroupForm.STATE) {
            long keys = before.get(QueueOption.MAX_MESSAGES);
            return options.with(QueueOption.OVERFLOW, OverflowPolicy.REJECT)
                    .with(QueueOption.MODES, TextMap.EMPTY)
                    .with(QueueOption.MAX_MESSAGES, keys == 0 ? STATE_KEYS : keys)
                    .with(QueueOption.MAX_AGE_MS, 0L)
                    .with(QueueOption.TTL_MS, 0L);
        }
        if (to == GroupForm.STREAM) {
            long max = before.get(QueueOption.MAX_MESSAGES);
            return options.with(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST)
                    .with(QueueOption.MAX_MESSAGES, max == 0 ? STREAM_MESSAGES : max)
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
                        .with(QueueOption.MODES, TextMap.EMPTY)
                        .with(QueueOption.OVERFLOW, OverflowPolicy.REJECT)
                : options;
    }

    /**
     * Returns a refusal if the queue's type cannot change in this way, and otherwise null.
     *
     * @param before the queue before the change; null for a new one
     * @param version the cluster's format version
     */
    public static @Nullable Refused checkChange(
            GroupRecord group, QueueRecord queue, @Nullable QueueRecord before, int version, String field) {
        if (before == null || before.form() == queue.form()) {
            return null;
        }
        String has = "queue " + group.name() + "/" + queue.name() + " has form '" + before.form() + "'";
        if (!FormatFeature.FORM_CHANGES.isIn(version)) {
            return Refused.conflict(
                    field + "form",
                    has
                            + ", which cannot change: delete the queue and make it anew,"
                            + " or first reach format version 3: " + FormatVersion.REMEDY);
        }
        for (QueueRecord other : group.queues().values()) {
            if (queue.form() != GroupForm.WORK
                    && PoisonRules.deadLetterQueue(other).equals(queue.name())) {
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
}
