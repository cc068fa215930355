package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The change of one effective queue option in its harmful direction, and the rules by which it is compared with the
 * queue's use. It has no side effects.
 */
record OptionChange(HarmRule rule, QueueOption<?> option, QueueOptions before, QueueOptions after) {
    private static final long MINUTE_MS = 60_000;

    /** A shorter TTL gets a warning, since an outage of the consumers may last that long. */
    private static final long SAFE_TTL_MS = 86_400_000;

    /** A shorter ack timeout was probably meant in seconds, and an ordinary pause of a consumer exceeds it. */
    private static final long MIN_ACK_TIMEOUT_MS = 5_000;

    /** The assumed size of a message where no size is known. */
    private static final long USUAL_BYTES = 1_024;

    /** A change of the queue type sets these options, and its own consequences cover them. */
    private static final List<QueueOption<?>> SET_BY_TYPE = List.of(
            QueueOption.OVERFLOW,
            QueueOption.BOUNDS,
            QueueOption.DEFAULT_SUBSCRIPTION,
            QueueOption.COMPACT,
            QueueOption.ABSENT_SESSIONS);

    /**
     * What is known about the use of the queue.
     *
     * @param finding that the queue is or may be in use; null if it is unused
     * @param averageBytes the average size of the tenant's recent messages, or 0
     * @param restarted whether this node started a short time ago, and after the tenant was created
     */
    record Use(@Nullable UseFinding finding, QueueLoad load, long averageBytes, boolean restarted) {}

    static List<OptionChange> between(QueueOptions before, QueueOptions after) {
        return before.equals(after)
                ? List.of()
                : QueueOption.ALL.stream()
                        .map(option ->
                                new OptionChange(HarmTable.of(Scope.QUEUE, option.label()), option, before, after))
                        .filter(OptionChange::canHarm)
                        .toList();
    }

    private boolean canHarm() {
        if (!rule.direction().covers(before.json(option), after.json(option))
                || before.get(QueueOption.FORM) != after.get(QueueOption.FORM) && SET_BY_TYPE.contains(option)) {
            return false;
        }
        return switch (rule.check()) {
            case NONE, FIXED, COUNTED, EFFECT, MARKERS, MATCH, USAGE -> false;
            case AGE -> QueueSurvey.shortensLife(before, after);
            case LENGTH -> tightensLength();
            case ROUTE -> losesDeadLetterRoute();
            case IN_USE ->
                rule.harm() != HarmRule.Harm.DUPLICATES
                        || !before.get(QueueOption.DEDUPE_HEADER).isEmpty();
            case WARNING, ACK_TIME, RETRIES, DELAY, CONSUMERS -> true;
        };
    }

    /** A rule of the length limits matters only where a limit exists, and not if it makes room or keeps more. */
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

    /** Another dead-letter queue is no loss, since it must exist. */
    private boolean losesDeadLetterRoute() {
        return option == QueueOption.DEAD_LETTER_QUEUE
                ? after.get(QueueOption.DEAD_LETTER_QUEUE).isEmpty()
                : !before.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty();
    }

    String describe() {
        return option + " from " + text(before) + " to " + text(after);
    }

    private String text(QueueOptions options) {
        Object value = options.json(option);
        return value.equals("") ? "none" : value.toString();
    }

    /** Returns the judgement for a queue whose shard did not respond. */
    Judgement unjudged() {
        return rule.check() == HarmRule.Check.WARNING
                ? Judgement.warning(Searches.NO_RESPONSE)
                : Judgement.unknown(Searches.NO_RESPONSE);
    }

    Judgement judge(Use use) {
        UseFinding finding = use.finding;
        if (finding == null) {
            // The messages of an idle queue wait for a consumer that comes rarely.
            boolean hasMessages = use.load.sum(QueueLoad.Partition::messages) > 0;
            return hasMessages && rule.check() == HarmRule.Check.AGE ? age(use) : Judgement.HARMLESS;
        }
        Judgement inUse = finding.known() ? Judgement.harmful(finding.what()) : Judgement.unknown(finding.what());
        return switch (rule.check()) {
            case AGE -> age(use);
            case LENGTH -> length(use);
            case ACK_TIME -> ackTime(use.load);
            case RETRIES ->
                after.get(QueueOption.MAX_DELIVERIES) == 1
                        ? Judgement.harmful("the first failure of a message would be final, and " + finding.what())
                        : Judgement.warning("the number of deliveries that its messages need is not recorded");
            case DELAY -> delay(inUse);
            case CONSUMERS -> consumers(use.load, inUse);
            case WARNING -> Judgement.warning(finding.what());
            default -> inUse;
        };
    }

    /** The age of a message counts from the end of its delay, as the TTL does. */
    private Judgement age(Use use) {
        long lifeMs = QueueSurvey.lifeMs(after);
        long waitedMs = use.load.peak(QueuePast.Point::oldestAgeMs);
        Judgement found = Judgement.of(lifeMs, waitedMs, "a message waited " + waitedMs + " ms within the last hour");
        if (lifeMs < MINUTE_MS) {
            return found.or(Judgement.harmful("the queue is in use, and its messages would expire after only " + lifeMs
                    + " ms; waits below a minute are not recorded"));
        } else if (lifeMs < UsePage.WINDOW_MS && use.restarted && use.load.max(QueueLoad.Partition::unrecorded) > 0) {
            return found.or(Judgement.unknown("the waits of its messages before the node's start are not known"));
        }
        return lifeMs < SAFE_TTL_MS
                ? found.or(Judgement.warning("messages expire if its consumers stop for " + lifeMs / 1_000 + " s"))
                : found;
    }

    private Judgement length(Use use) {
        boolean onlyBytes = option == QueueOption.MAX_BYTES || option == QueueOption.MAX_BYTES_OF;
        long maxMessages = onlyBytes ? 0 : after.get(QueueOption.MAX_MESSAGES);
        long maxBytes = option == QueueOption.MAX_MESSAGES ? 0 : after.get(QueueOption.MAX_BYTES);
        Judgement found = maxMessages == 0 ? Judgement.HARMLESS : room(maxMessages, use.load, "");
        if (maxBytes > 0) {
            long size = use.load.averageBytes(use.averageBytes);
            long each = size == 0 ? USUAL_BYTES : size;
            String fit = "about " + plural(maxBytes / each, "message") + " of " + each + " bytes fit, and ";
            found = found.or(
                    maxBytes < each && option == QueueOption.MAX_BYTES
                            ? Judgement.harmful(fit + "the queue is in use")
                            : room(maxBytes / each, use.load, fit));
        }
        return option == QueueOption.OVERFLOW
                ? found.or(Judgement.warning("it applies when the queue reaches its length limit"))
                : found;
    }

    /** A limit that stays has already met the queue's bursts, so only the backlog counts for its rules. */
    private Judgement room(long fitting, QueueLoad load, String prefix) {
        long backlog = load.peak(point -> point.waiting() + point.unacked());
        // A queue that has just as many messages as fit is full.
        Judgement found = Judgement.of(
                Math.max(0, fitting - 1), backlog, prefix + "its backlog reached " + plural(backlog, "message"));
        if (option != QueueOption.MAX_MESSAGES && option != QueueOption.MAX_BYTES) {
            return found;
        }
        long burst = load.max(QueueLoad.Partition::burst);
        long unrecorded = load.max(QueueLoad.Partition::unrecorded);
        found = found.or(Judgement.of(fitting, burst, prefix + plural(burst, "message") + " arrived in a short time"));
        return fitting < unrecorded
                ? found.or(Judgement.unknown(prefix + "the queue has had " + plural(unrecorded, "message")
                        + ", but its backlog is recorded for less than " + QueueLoad.MIN_RECORD_MS / MINUTE_MS
                        + " min"))
                : found;
    }

    /** Where no message waits, the oldest one is unacked. Otherwise its age does not show when it was delivered. */
    private Judgement ackTime(QueueLoad load) {
        long timeoutMs = after.get(QueueOption.ACK_TIMEOUT_MS);
        long unackedMs = load.peak(point -> point.waiting() == 0 ? point.oldestAgeMs() : 0);
        if (timeoutMs < unackedMs) {
            return Judgement.harmful("a message was still unacked after " + unackedMs + " ms");
        }
        return timeoutMs < MIN_ACK_TIMEOUT_MS
                ? Judgement.harmful("the queue is in use, and a consumer would have only " + timeoutMs + " ms to ack")
                : Judgement.warning("the time that its consumers take to ack is not recorded");
    }

    private Judgement delay(Judgement inUse) {
        return after.get(QueueOption.DELAY_MS) - before.get(QueueOption.DELAY_MS) >= MINUTE_MS
                ? inUse
                : Judgement.warning(inUse.reason());
    }

    private Judgement consumers(QueueLoad load, Judgement inUse) {
        long count = load.max(each -> each.stats().consumers());
        if (after.get(QueueOption.CONSUMER_MODE) == ConsumerMode.SHARED) {
            return inUse;
        }
        return count > 1
                ? Judgement.harmful(
                        "the queue has " + count + " consumers, and only one of a subscription gets messages")
                : Judgement.warning(inUse.reason());
    }
}
