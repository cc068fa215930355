package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change of one queue option that can harm clients, such as a shorter TTL or a lower length limit. {@link #between}
 * finds such changes for {@link QueueHarms}, and {@link #judge} compares one with the queue's recent use. The options
 * are the <em>effective</em> ones, which include those from the queue's policy. It has no side effects.
 *
 * <p>A <em>fallback queue</em> is one that gets dead letters or unroutable messages. It is empty while nothing fails,
 * but its messages must stay long enough for people to notice them.
 */
record OptionChange(HarmRule rule, QueueOption<?> option, QueueOptions before, QueueOptions after) {
    static final long MINUTE_MS = 60_000;

    /** A shorter TTL gets a warning, since an outage of the consumers may last that long. */
    private static final long SAFE_TTL_MS = 86_400_000;

    /** A shorter ack timeout was probably meant in seconds, and an ordinary pause of a consumer exceeds it. */
    private static final long MIN_ACK_TIMEOUT_MS = 5_000;

    /**
     * The shortest harmless TTL of a fallback queue. It also catches a mistaken unit: two weeks in seconds, read as
     * milliseconds, are 20 minutes.
     */
    static final long MIN_FALLBACK_TTL_MS = 30 * MINUTE_MS;

    /** The lowest harmless length limit of a fallback queue. One failing consumer can fill a shorter one at once. */
    private static final long MIN_FALLBACK_MESSAGES = 100;

    /** If a retry queue's TTL shrinks by at least this factor to below a second, it was probably meant in seconds. */
    private static final long UNIT_FACTOR = 100;

    /** The assumed size of a message where no size is known. */
    private static final long USUAL_BYTES = 1_024;

    /** A change of the queue type also changes these options, and the forecast of that change reports the losses. */
    private static final List<QueueOption<?>> SET_BY_TYPE = List.of(
            QueueOption.OVERFLOW,
            QueueOption.BOUNDS,
            QueueOption.DEFAULT_SUBSCRIPTION,
            QueueOption.COMPACT,
            QueueOption.ABSENT_SESSIONS);

    /**
     * What is known about the use of the queue.
     *
     * @param finding the evidence that the queue is or may be in use; null if it is unused
     * @param averageBytes the average size of the tenant's recent messages, or 0
     * @param restarted whether this node started a short time ago, and after the tenant was created
     * @param fallback the evidence that this is a fallback queue of a queue or exchange in use; null if it is not, or
     *     if it has a consumer
     * @param hasRoute whether the queue's dead letters reach a queue after the change
     */
    record Use(
            @Nullable UseFinding finding,
            QueueLoad load,
            long averageBytes,
            boolean restarted,
            @Nullable UseFinding fallback,
            boolean hasRoute) {

        /** Judges the time after which a fallback queue would lose its messages. */
        HarmVerdict ofFallbackTime(long lifeMs) {
            return fallback == null || lifeMs >= MIN_FALLBACK_TTL_MS
                    ? HarmVerdict.HARMLESS
                    : HarmVerdict.harmful("its messages would be dropped after only " + lifeMs
                            + " ms, before anybody reads them, and " + fallback.what());
        }
    }

    static List<OptionChange> between(QueueOptions before, QueueOptions after) {
        return before.equals(after)
                ? List.of()
                : QueueOption.ALL.stream()
                        .map(option -> new OptionChange(ruleOf(option, before, after), option, before, after))
                        .filter(OptionChange::canHarm)
                        .toList();
    }

    /**
     * Returns the rule for this change of the option. Two changes can delay messages although their direction is
     * harmless by the {@link HarmTable}. One is raising or removing a TTL or length limit by which the queue forwards
     * messages; see {@link Forwarding}. The other is switching on {@code orderByKey}, since only one consumer at a time
     * then gets the messages of a key.
     */
    private static HarmRule ruleOf(QueueOption<?> option, QueueOptions before, QueueOptions after) {
        HarmRule rule = HarmTable.of(Scope.QUEUE, option.label());
        if (option == QueueOption.ORDER_BY_KEY && after.get(QueueOption.ORDER_BY_KEY)) {
            return new HarmRule(
                    Scope.QUEUE, rule.name(), HarmRule.Direction.ON, HarmRule.Harm.DELAYS, HarmRule.Check.WARNING);
        }
        Forwarding way = forwardingOf(option);
        return way != null && way.isSetIn(before) && !rule.direction().covers(before.json(option), after.json(option))
                ? new HarmRule(
                        Scope.QUEUE,
                        rule.name(),
                        HarmRule.Direction.ANY,
                        HarmRule.Harm.DELAYS,
                        HarmRule.Check.FORWARDING)
                : rule;
    }

    private static @Nullable Forwarding forwardingOf(QueueOption<?> option) {
        if (option == QueueOption.TTL_MS) {
            return Forwarding.EXPIRED;
        }
        return option == QueueOption.MAX_MESSAGES || option == QueueOption.MAX_BYTES ? Forwarding.OVERFLOW : null;
    }

    private boolean canHarm() {
        if (!rule.direction().covers(before.json(option), after.json(option))
                || isCoveredByType()
                || isOfInactiveFeature()) {
            return false;
        }
        return switch (rule.check()) {
            case NONE, FIXED, COUNTED, EFFECT, MARKERS, MATCH, USAGE -> false;
            case EXPIRY, MESSAGE_SIZE, TIMESTAMPS, BROKER -> false;
            case AGE ->
                isSubscriptionTtl()
                        ? QueueSurvey.shortensSubscriptionTtl(before, after)
                        : QueueSurvey.shortensLife(before, after);
            case LENGTH -> tightensLength();
            case ROUTE -> losesDeadLetterRoute();
            case IN_USE ->
                option == QueueOption.MODES
                        ? changesModeOfDeclared()
                        : rule.harm() != HarmRule.Harm.DUPLICATES
                                || !before.get(QueueOption.DEDUPE_HEADER).isEmpty();
            case WARNING, ACK_TIME, RETRIES, RETRY_DELAY, DELAY, CONSUMERS, FORWARDING -> true;
        };
    }

    /**
     * Returns whether a subscription that is declared before and after the change gets another mode. A subscription
     * that is no longer declared keeps its mode. A newly declared one may exist already, and {@link QueueHarms} checks
     * that. If a work queue changes its type, its consumers count as those of the new default subscription.
     */
    private boolean changesModeOfDeclared() {
        Map<String, String> was = before.get(QueueOption.MODES).entries();
        Map<String, String> now = after.get(QueueOption.MODES).entries();
        return Stream.concat(was.keySet().stream(), now.keySet().stream())
                .filter(name -> !isNewlyDeclared(name, before, after) && declares(after, name))
                .anyMatch(name -> !Objects.equals(was.get(name), now.get(name)));
    }

    /**
     * Returns whether {@code after} newly declares this subscription. Only the shard can tell whether clients have
     * already created it.
     */
    static boolean isNewlyDeclared(String name, QueueOptions before, QueueOptions after) {
        return before.get(QueueOption.FORM) == GroupForm.WORK
                ? !name.equals(after.get(QueueOption.DEFAULT_SUBSCRIPTION))
                : !declares(before, name);
    }

    private static boolean declares(QueueOptions options, String subscription) {
        return options.get(QueueOption.SUBSCRIPTIONS).entries().containsKey(subscription)
                || subscription.equals(options.get(QueueOption.DEFAULT_SUBSCRIPTION));
    }

    /**
     * Returns whether the option changes only with the queue type, whose forecast already reports the losses. That
     * forecast counts what the change drops at once, but not what a full queue drops later, so it does not replace the
     * check of {@code overflow=drop-oldest}.
     */
    private boolean isCoveredByType() {
        return changesType()
                && SET_BY_TYPE.contains(option)
                && (option != QueueOption.OVERFLOW || after.get(QueueOption.OVERFLOW) != OverflowPolicy.DROP_OLDEST);
    }

    private boolean changesType() {
        return before.get(QueueOption.FORM) != after.get(QueueOption.FORM);
    }

    /** Returns whether the option belongs to a feature that is off before or after the change. */
    private boolean isOfInactiveFeature() {
        return option == QueueOption.MAX_PRIORITY && !before.get(QueueOption.PRIORITY)
                || option == QueueOption.TTL_RULE
                        && (before.get(QueueOption.TTL_MS) == 0) != (after.get(QueueOption.TTL_MS) == 0);
    }

    /**
     * Returns whether the change makes a length limit stricter. That needs a limit, and excludes changes that free
     * capacity or keep more messages.
     */
    private boolean tightensLength() {
        boolean limitsBytes = after.get(QueueOption.MAX_BYTES) > 0;
        OverflowPolicy overflow = after.get(QueueOption.OVERFLOW);
        if (!limitsBytes && after.get(QueueOption.MAX_MESSAGES) == 0) {
            return false;
        } else if (option == QueueOption.BOUNDS) {
            return after.get(QueueOption.BOUNDS).equals("all");
        } else if (option == QueueOption.MAX_BYTES_OF) {
            return limitsBytes
                    && after.get(QueueOption.BOUNDS).equals("ready")
                    && after.get(QueueOption.MAX_BYTES_OF).equals("messages");
        } else if (option == QueueOption.REFUSAL) {
            return overflow == OverflowPolicy.REJECT
                    && (after.get(QueueOption.REFUSAL).equals("message")
                            || before.get(QueueOption.REFUSAL).equals("dead-letter"));
        }
        return option != QueueOption.OVERFLOW
                || before.get(QueueOption.OVERFLOW) != OverflowPolicy.DROP_OLDEST
                || overflow == OverflowPolicy.REJECT;
    }

    /**
     * Returns whether the change removes or replaces the dead-letter route. Another dead-letter queue is no loss, since
     * it must exist.
     */
    private boolean losesDeadLetterRoute() {
        return option == QueueOption.DEAD_LETTER_QUEUE
                ? after.get(QueueOption.DEAD_LETTER_QUEUE).isEmpty()
                : !before.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty();
    }

    String describe() {
        String cause = option == QueueOption.OVERFLOW && changesType()
                ? " with the new queue type, unless you declare overflow,"
                : "";
        return option + " from " + text(before) + " to " + text(after) + cause;
    }

    private String text(QueueOptions options) {
        Object value = options.json(option);
        return value.equals("") ? "none" : value.toString();
    }

    HarmVerdict judge(Use use) {
        UseFinding finding = use.finding;
        // The messages of an idle queue wait for a consumer that comes rarely, or for the end of their TTL.
        boolean hasMessages = use.load.sum(QueueLoad.Partition::messages) > 0;
        Forwarding way = forwardingOf(option);
        if (way != null && use.hasRoute && use.load.onlyForwards(way, before)) {
            if (finding == null && !hasMessages) {
                return HarmVerdict.HARMLESS;
            } else if (rule.check() == HarmRule.Check.FORWARDING) {
                return forwardsLater(way);
            } else if (way.isSetIn(after)) {
                return forwardsSooner(way);
            }
        }
        if (finding == null) {
            return hasMessages && rule.check() == HarmRule.Check.AGE ? age(use) : HarmVerdict.HARMLESS;
        }
        HarmVerdict inUse = HarmVerdict.inUse(finding);
        return switch (rule.check()) {
            case AGE -> age(use).or(lostRetries(finding));
            case RETRY_DELAY -> HarmVerdict.warning(finding.what()).or(lostRetries(finding));
            case LENGTH -> length(use);
            case FORWARDING -> HarmVerdict.HARMLESS;
            case ACK_TIME -> ackTime(after.get(QueueOption.ACK_TIMEOUT_MS), use.load);
            case RETRIES ->
                after.get(QueueOption.MAX_DELIVERIES) == 1
                        ? HarmVerdict.harmful("the first failure of a message would be final, and " + finding.what())
                        : HarmVerdict.warning("the number of deliveries that its messages need is not recorded");
            case DELAY -> delay(inUse);
            case CONSUMERS -> consumers(use.load, inUse);
            case WARNING -> HarmVerdict.warning(finding.what());
            default -> inUse;
        };
    }

    private HarmVerdict lostRetries(UseFinding finding) {
        return expiresBeforeRetry(after) && !expiresBeforeRetry(before)
                ? HarmVerdict.harmful("a failed message would expire without a retry, since redeliveryDelayMs ("
                        + after.get(QueueOption.REDELIVERY_DELAY_MS) + ") is not below ttlMs ("
                        + after.get(QueueOption.TTL_MS) + "), and " + finding.what())
                : HarmVerdict.HARMLESS;
    }

    private static boolean expiresBeforeRetry(QueueOptions options) {
        long ttlMs = options.get(QueueOption.TTL_MS);
        return ttlMs > 0 && options.get(QueueOption.REDELIVERY_DELAY_MS) >= ttlMs;
    }

    private HarmVerdict forwardsLater(Forwarding way) {
        String cause = "the queue has no consumers, and passes its messages on only when they "
                + (way == Forwarding.EXPIRED ? "expire" : "overflow");
        boolean stalls = way == Forwarding.EXPIRED
                ? !way.isSetIn(after) || after.get(QueueOption.TTL_MS) - before.get(QueueOption.TTL_MS) >= MINUTE_MS
                : !way.isSetIn(after) && !Forwarding.EXPIRED.isSetIn(after);
        return stalls ? HarmVerdict.harmful(cause) : HarmVerdict.warning(cause);
    }

    private HarmVerdict forwardsSooner(Forwarding way) {
        long ttlMs = after.get(QueueOption.TTL_MS);
        return way == Forwarding.EXPIRED && ttlMs < 1_000 && ttlMs * UNIT_FACTOR <= before.get(QueueOption.TTL_MS)
                ? HarmVerdict.harmful("the queue delays messages, and would pass them on after only " + ttlMs + " ms")
                : HarmVerdict.HARMLESS;
    }

    private boolean isSubscriptionTtl() {
        return option == QueueOption.TTL_MS && after.get(QueueOption.FORM) == GroupForm.STREAM;
    }

    /** Judges a shorter TTL or maximum age. The age of a message counts from the end of its delay, as the TTL does. */
    private HarmVerdict age(Use use) {
        long lifeMs = isSubscriptionTtl() ? QueueSurvey.subscriptionTtlMs(after) : QueueSurvey.lifeMs(after);
        long waitedMs = use.load.peak(QueuePast.Point::oldestAgeMs);
        HarmVerdict found =
                HarmVerdict.of(lifeMs, waitedMs, "a message waited " + waitedMs + " ms within the last hour");
        if (!use.hasRoute || !Forwarding.EXPIRED.isSetIn(after)) {
            found = found.or(use.ofFallbackTime(lifeMs));
        }
        if (option == QueueOption.MAX_AGE_MS
                && before.get(QueueOption.MAX_AGE_MS) == 0
                && before.get(QueueOption.COMPACT)
                && after.get(QueueOption.COMPACT)) {
            return found.or(HarmVerdict.harmful("the stream is only compacted now, and would then also lose the last"
                    + " value of each message key that is not updated for " + lifeMs + " ms"));
        } else if (lifeMs < MINUTE_MS) {
            return found.or(HarmVerdict.harmful("the queue is in use, and its messages would expire after only "
                    + lifeMs + " ms; waits below a minute are not recorded"));
        } else if (lifeMs < UsePage.WINDOW_MS && use.restarted && use.load.max(QueueLoad.Partition::unrecorded) > 0) {
            return found.or(HarmVerdict.unknown("the waits of its messages before the node's start are not known"));
        }
        return lifeMs < SAFE_TTL_MS
                ? found.or(HarmVerdict.warning("messages expire if its consumers stop for " + lifeMs / 1_000 + " s"))
                : found;
    }

    private HarmVerdict length(Use use) {
        boolean onlyBytes = option == QueueOption.MAX_BYTES || option == QueueOption.MAX_BYTES_OF;
        long maxMessages = onlyBytes ? 0 : after.get(QueueOption.MAX_MESSAGES);
        long maxBytes = option == QueueOption.MAX_MESSAGES ? 0 : after.get(QueueOption.MAX_BYTES);
        HarmVerdict found = maxMessages == 0 ? HarmVerdict.HARMLESS : judgeCapacity(maxMessages, use, "");
        if (maxBytes > 0) {
            long size = use.load.averageBytes(use.averageBytes);
            long each = size == 0 ? USUAL_BYTES : size;
            String fit = "about " + plural(maxBytes / each, "message") + " of " + each + " bytes fit, and ";
            found = found.or(
                    maxBytes < each && option == QueueOption.MAX_BYTES
                            ? HarmVerdict.harmful(fit + "the queue is in use")
                            : judgeCapacity(maxBytes / each, use, fit));
        }
        return option == QueueOption.OVERFLOW
                ? found.or(HarmVerdict.warning("it applies when the queue reaches its length limit"))
                : found;
    }

    /**
     * Returns whether a full queue begins to drop messages instead of rejecting them. It returns false if
     * {@code bounds} changes too without a new queue type, since that happens when the limit only moves into a policy.
     */
    private boolean dropsInsteadOfRejecting() {
        return option == QueueOption.OVERFLOW
                && before.get(QueueOption.OVERFLOW) == OverflowPolicy.REJECT
                && after.get(QueueOption.OVERFLOW) == OverflowPolicy.DROP_OLDEST
                && (changesType() || before.get(QueueOption.BOUNDS).equals(after.get(QueueOption.BOUNDS)));
    }

    /**
     * Compares the number of messages that fit into the queue with its peak backlog, and with its bursts of arrivals.
     * If the length limit itself is unchanged, the queue has already had those bursts with that limit, so only the
     * backlog counts. The exception is a change from rejecting to dropping: the queue may have rejected part of a
     * burst, and its statistics do not count rejections.
     */
    private HarmVerdict judgeCapacity(long fitting, Use use, String prefix) {
        QueueLoad load = use.load;
        long backlog = load.peak(point -> point.waiting() + point.unacked());
        // A queue that has just as many messages as fit is full.
        HarmVerdict found = HarmVerdict.of(
                Math.max(0, fitting - 1), backlog, prefix + "its backlog reached " + plural(backlog, "message"));
        long burst = load.max(QueueLoad.Partition::burst);
        long unrecorded = load.max(QueueLoad.Partition::unrecorded);
        long arrived = Math.max(burst, unrecorded);
        if (dropsInsteadOfRejecting() && arrived >= fitting) {
            return found.or(HarmVerdict.unknown(prefix + plural(arrived, "message")
                    + " may have arrived at once, so the queue may have been full and rejected publishes"));
        } else if (option != QueueOption.MAX_MESSAGES && option != QueueOption.MAX_BYTES) {
            return found;
        }
        found = found.or(
                HarmVerdict.of(fitting, burst, prefix + plural(burst, "message") + " arrived in a short time"));
        if (use.fallback != null && fitting < MIN_FALLBACK_MESSAGES) {
            found = found.or(HarmVerdict.harmful(prefix + "a few failures would fill it, and " + use.fallback.what()));
        }
        return fitting < unrecorded
                ? found.or(HarmVerdict.unknown(prefix + "the queue has had " + plural(unrecorded, "message")
                        + ", but its backlog is recorded for less than " + QueueLoad.MIN_RECORD_MS / MINUTE_MS
                        + " min"))
                : found;
    }

    /**
     * Judges a shorter ack timeout. It estimates the time to ack from the age of the oldest message, but only at
     * moments when no message waited for delivery. At other moments, the oldest message may not have been delivered
     * yet.
     */
    static HarmVerdict ackTime(long timeoutMs, QueueLoad load) {
        long unackedMs = load.peak(point -> point.waiting() == 0 ? point.oldestAgeMs() : 0);
        if (timeoutMs < unackedMs) {
            return HarmVerdict.harmful("a message was still unacked after " + unackedMs + " ms");
        }
        return timeoutMs < MIN_ACK_TIMEOUT_MS
                ? HarmVerdict.harmful("the queue is in use, and a consumer would have only " + timeoutMs + " ms to ack")
                : HarmVerdict.warning("the time that its consumers take to ack is not recorded");
    }

    private HarmVerdict delay(HarmVerdict inUse) {
        return after.get(QueueOption.DELAY_MS) - before.get(QueueOption.DELAY_MS) >= MINUTE_MS
                ? inUse
                : HarmVerdict.warning(inUse.reason());
    }

    private HarmVerdict consumers(QueueLoad load, HarmVerdict inUse) {
        long count = load.max(each -> each.stats().consumers());
        if (after.get(QueueOption.CONSUMER_MODE) == ConsumerMode.SHARED) {
            return inUse;
        }
        return count > 1
                ? HarmVerdict.harmful(
                        "the queue has " + count + " consumers, and only one of a subscription gets messages")
                : HarmVerdict.warning(inUse.reason());
    }
}
