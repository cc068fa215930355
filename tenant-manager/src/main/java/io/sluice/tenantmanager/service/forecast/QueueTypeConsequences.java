package io.sluice.tenantmanager.service.forecast;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SubscriptionStats;
import java.util.ArrayList;
import java.util.List;

/**
 * Forecasts what happens to the messages and consumers of one queue when it changes between work queue, topic, stream
 * and state queue. It computes that from the queue's current statistics. It has no side effects, and an instance serves
 * one call of {@link #list}.
 */
final class QueueTypeConsequences {

    /** The maximum number of subscriptions that are listed by name. */
    private static final int MAX_NAMED = 5;

    private final String address;
    private final QueueOptions before;
    private final QueueOptions after;
    private final QueueStats stats;
    private final long stored;

    private final long storedBytes;

    /**
     * The part of {@code stored} that is confirmed but has not entered the queue yet. Any subscription may get these
     * messages.
     */
    private final long waiting;

    /** The number of scheduled and prepared messages, which are not part of {@code stored}. */
    private final long deferred;

    private final List<SubscriptionStats> subscriptions;
    private final List<Consequence> found = new ArrayList<>();

    /** @param subscriptions the named subscriptions; if some are missing, the result overstates the loss */
    QueueTypeConsequences(
            String address,
            QueueOptions before,
            QueueOptions after,
            QueueDetails details,
            List<SubscriptionStats> subscriptions,
            QueueSurvey.Arriving arriving) {
        this.address = address;
        this.before = before;
        this.after = after;
        this.stats = details.stats();
        this.subscriptions = subscriptions;
        // The depth of a stream or a state queue includes its unacked messages.
        boolean retains =
                before.get(QueueOption.FORM) == GroupForm.STREAM || before.get(QueueOption.FORM) == GroupForm.STATE;
        this.waiting = Math.max(arriving.messages(), details.figures().getOrDefault("refilling", 0L));
        this.storedBytes = stats.bytes() + arriving.bytes();
        long entered = before.get(QueueOption.FORM) == GroupForm.STREAM
                ? details.streamMessages()
                : stats.ready() + stats.delayed() + (retains ? 0 : stats.unacked());
        this.stored = entered + waiting;
        this.deferred = details.figures().getOrDefault(QueueDetails.SCHEDULED, 0L)
                + details.figures().getOrDefault(QueueDetails.PREPARED, 0L);
    }

    List<Consequence> list() {
        GroupForm from = before.get(QueueOption.FORM);
        GroupForm to = after.get(QueueOption.FORM);
        boolean inPlace = from != GroupForm.STATE && to != GroupForm.STATE;
        note("changes from " + from + " to " + to + " with " + plural(stored, "message") + " and "
                + plural(stats.consumers(), "consumer"));
        if (!inPlace) {
            note("consumers subscribe again, and may get a message a second time");
        }
        if (from == GroupForm.WORK) {
            note("consumers that name no subscription share the durable subscription '" + defaultSubscription() + "'");
            note("consumers that have a selector are closed");
            if (inPlace && declaresMatchOfDefault()) {
                note("subscription '" + defaultSubscription()
                        + "' gets every message, whatever this request declares for it:"
                        + " declare it with '#' now, and give it its filter and selector in a later request");
            }
        }
        if (to == GroupForm.WORK) {
            deletedSubscriptions();
            widenedSubscription();
        }
        if (to == GroupForm.STATE) {
            // This comes first, since a refusal names only one loss, and the depth does not show these messages.
            if (deferred > 0) {
                loss(
                        deferred,
                        "has " + plural(deferred, "scheduled or prepared message")
                                + "; those without a message key are dropped when they are due or committed:"
                                + " list and decide them first");
            }
            // This applies even to an empty queue: its producers may fill it before the change arrives.
            loss(stored, "messages without a message key, and all but the newest of each message key, are dropped");
            note("publishes without a message key are rejected, and subscriptions with a selector are deleted");
        } else if (from == GroupForm.STREAM) {
            releasedHistory(to);
        } else if (from == GroupForm.STATE && to == GroupForm.TOPIC) {
            unroutedValues();
        }
        // A work queue's messages become a durable subscription, whose unacked messages no limit then removes.
        if (from != GroupForm.WORK || to != GroupForm.STREAM || !after.get(QueueOption.KEEP_UNACKED)) {
            checkLimits(to);
        }
        return found;
    }

    private boolean declaresMatchOfDefault() {
        String filter = after.get(QueueOption.SUBSCRIPTIONS).entries().getOrDefault(defaultSubscription(), "");
        String where = after.get(QueueOption.SELECTORS).entries().getOrDefault(defaultSubscription(), "");
        return !where.isEmpty() || !filter.isEmpty() && !filter.equals(KeyFilter.ALL);
    }

    private void deletedSubscriptions() {
        List<SubscriptionStats> others = subscriptions.stream()
                .filter(each -> !each.name().equals(defaultSubscription()))
                .toList();

        others.stream()
                .limit(MAX_NAMED)
                .forEach(each -> loss(
                        unsettled(each),
                        "subscription '" + each.name() + "' is deleted with " + plural(unsettled(each), "message")));
        if (others.size() > MAX_NAMED) {
            loss(
                    others.stream().skip(MAX_NAMED).mapToLong(this::unsettled).sum(),
                    "further subscriptions are deleted, at least " + (others.size() - MAX_NAMED));
        }
        long unnamed = stats.consumers()
                - subscriptions.stream().mapToLong(SubscriptionStats::consumers).sum();
        if (unnamed > 0) {
            loss(stored, "the private subscriptions of " + plural(unnamed, "consumer") + " are deleted");
        }
        // A subscription may be made before the change arrives. Only one that stays and takes all has its messages too.
        if (subscriptions.stream().noneMatch(each -> each.name().equals(defaultSubscription()) && takesAll(each))) {
            loss(
                    stored,
                    "found no subscription '" + defaultSubscription()
                            + "' that takes all messages, so those that only others"
                            + " get until the change are dropped: check defaultSubscription");
        }
    }

    private long unsettled(SubscriptionStats subscription) {
        return subscription.lag() + subscription.unacked() + waiting;
    }

    private void widenedSubscription() {
        subscriptions.stream()
                .filter(each -> each.name().equals(defaultSubscription()))
                .filter(each ->
                        !each.filter().equals(KeyFilter.ALL) || !each.where().isEmpty())
                .forEach(each -> note("subscription '" + each.name()
                        + "' loses its filter and selector, so its consumers get every message"));
    }

    private void releasedHistory(GroupForm to) {
        long kept = subscriptions.stream()
                .filter(QueueTypeConsequences::takesAll)
                .filter(each -> to != GroupForm.WORK || each.name().equals(defaultSubscription()))
                .mapToLong(this::unsettled)
                .max()
                .orElse(0);
        if (stored > kept) {
            loss(stored - kept, "its history of about " + plural(stored - kept, "message") + " is dropped");
        }
    }

    private void unroutedValues() {
        boolean taken = subscriptions.stream().anyMatch(each -> each.durable() && takesAll(each));
        if (!taken) {
            loss(stored, "values that no durable subscription matches are dropped");
        }
    }

    private static boolean takesAll(SubscriptionStats subscription) {
        return subscription.filter().equals(KeyFilter.ALL)
                && subscription.where().isEmpty();
    }

    private void checkLimits(GroupForm to) {
        if (after.get(QueueOption.OVERFLOW) == OverflowPolicy.DROP_OLDEST) {
            exceeds(QueueOption.MAX_MESSAGES, stored);
            exceeds(QueueOption.MAX_BYTES, storedBytes);
            if (before.get(QueueOption.OVERFLOW) != OverflowPolicy.DROP_OLDEST) {
                note("once it is full, it drops its oldest messages, also unread ones");
            }
        }
        exceeds(to == GroupForm.STREAM ? QueueOption.MAX_AGE_MS : QueueOption.TTL_MS, stats.oldestAgeMs());
    }

    private void exceeds(QueueOption<Long> limit, long now) {
        if (after.get(limit) > 0 && now > after.get(limit)) {
            boolean byAge = limit == QueueOption.TTL_MS || limit == QueueOption.MAX_AGE_MS;
            long count = byAge ? stored : QueueSurvey.overflowing(after, stored, storedBytes);
            loss(
                    count,
                    "its oldest messages are dropped, since " + now + " is over " + limit + "=" + after.get(limit)
                            + ": up to " + count + " of " + stored);
        }
    }

    private String defaultSubscription() {
        return after.get(QueueOption.DEFAULT_SUBSCRIPTION);
    }

    private void note(String what) {
        found.add(Consequence.note(address + ": " + what));
    }

    /** @param messages the maximum number of dropped messages */
    private void loss(long messages, String what) {
        found.add(Consequence.loss(address + ": " + what, messages).needingForce());
    }
}
