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
 * Computes what a change of the queue type does to one queue, from the queue's current statistics. It has no side
 * effects, and an instance serves one computation.
 */
final class QueueTypeConsequences {

    /** The maximum number of subscriptions that are listed by name. */
    private static final int MAX_NAMED = 5;

    private final String address;
    private final QueueOptions before;
    private final QueueOptions after;
    private final QueueStats stats;
    private final long held;

    private final long heldBytes;

    /** The part of {@code stored} that waits in outboxes. Any subscription may get these messages. */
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
        this.heldBytes = stats.bytes() + arriving.bytes();
        long entered = before.get(QueueOption.FORM) == GroupForm.STREAM
                ? details.streamMessages()
                : stats.ready() + stats.delayed() + (retains ? 0 : stats.unacked());
        this.held = entered + waiting;
        this.deferred = details.figures().getOrDefault(QueueDetails.SCHEDULED, 0L)
                + details.figures().getOrDefault(QueueDetails.PREPARED, 0L);
    }

    List<Consequence> list() {
        GroupForm from = before.get(QueueOption.FORM);
        GroupForm to = after.get(QueueOption.FORM);
        boolean inPlace = from != GroupForm.STATE && to != GroupForm.STATE;
        note("changes from " + from + " to " + to + " with " + plural(held, "message") + " and "
                + plural(stats.consumers(), "consumer"));
        if (!inPlace) {
            note("consumers subscribe again, and may get a message a second time");
        }
        if (from == GroupForm.WORK) {
            note("consumers that name no subscription share the durable subscription '" + standard() + "'");
            note("consumers that have a selector are closed");
            if (inPlace && declaresMatchOfDefault()) {
                note("subscription '" + standard() + "' gets every message, whatever this request declares for it:"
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
            loss(held, "messages without a message key, and all but the newest of each message key, are dropped");
            note("publishes without a message key are rejected, and subscriptions with a selector are deleted");
        } else if (from == GroupForm.STREAM) {
            releasedHistory(to);
        } else if (from == GroupForm.STATE && to == GroupForm.TOPIC) {
            unroutedValues();
        }
        // A work queue's messages become a durable subscription, whose unacked messages no limit then removes.
        if (from != GroupForm.WORK || to != GroupForm.STREAM || !after.get(QueueOption.KEEP_UNACKED)) {
            bounds(to);
        }
        return found;
    }

    private boolean declaresMatchOfDefault() {
        String filter = after.get(QueueOption.SUBSCRIPTIONS).entries().getOrDefault(standard(), "");
        String where = after.get(QueueOption.SELECTORS).entries().getOrDefault(standard(), "");
        return !where.isEmpty() || !filter.isEmpty() && !filter.equals(KeyFilter.ALL);
    }

    private void deletedSubscriptions() {
        List<SubscriptionStats> others = subscriptions.stream()
                .filter(each -> !each.name().equals(standard()))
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
            loss(held, "the private subscriptions of " + plural(unnamed, "consumer") + " are deleted");
        }
        // A subscription may be made before the change arrives. Only one that stays and takes all has its messages too.
        if (subscriptions.stream().noneMatch(each -> each.name().equals(standard()) && takesAll(each))) {
            loss(
                    held,
                    "found no subscription '" + standard() + "' that takes all messages, so those that only others"
                            + " get until the change are dropped: check defaultSubscription");
        }
    }

    private long unsettled(SubscriptionStats subscription) {
        return subscription.lag() + subscription.unacked() + waiting;
    }

    private void widenedSubscription() {
        subscriptions.stream()
                .filter(each -> each.name().equals(standard()))
                .filter(each ->
                        !each.filter().equals(KeyFilter.ALL) || !each.where().isEmpty())
                .forEach(each -> note("subscription '" + each.name()
                        + "' loses its filter and selector, so its consumers get every message"));
    }

    private void releasedHistory(GroupForm to) {
        long kept = subscriptions.stream()
                .filter(QueueTypeConsequences::takesAll)
                .filter(each -> to != GroupForm.WORK || each.name().equals(standard()))
                .mapToLong(this::unsettled)
                .max()
                .orElse(0);
        if (held > kept) {
            loss(held - kept, "its history of about " + plural(held - kept, "message") + " is dropped");
        }
    }

    private void unroutedValues() {
        boolean taken = subscriptions.stream().anyMatch(each -> each.durable() && takesAll(each));
        if (!taken) {
            loss(held, "values that no durable subscription matches are dropped");
        }
    }

    private static boolean takesAll(SubscriptionStats subscription) {
        return subscription.filter().equals(KeyFilter.ALL)
                && subscription.where().isEmpty();
    }

    private void bounds(GroupForm to) {
        if (after.get(QueueOption.OVERFLOW) == OverflowPolicy.DROP_OLDEST) {
            exceeds(QueueOption.MAX_MESSAGES, held);
            exceeds(QueueOption.MAX_BYTES, heldBytes);
            if (before.get(QueueOption.OVERFLOW) != OverflowPolicy.DROP_OLDEST) {
                note("once it is full, it drops its oldest messages, also unread ones");
            }
        }
        exceeds(to == GroupForm.STREAM ? QueueOption.MAX_AGE_MS : QueueOption.TTL_MS, stats.oldestAgeMs());
    }

    private void exceeds(QueueOption<Long> bound, long now) {
        if (after.get(bound) > 0 && now > after.get(bound)) {
            boolean byAge = bound == QueueOption.TTL_MS || bound == QueueOption.MAX_AGE_MS;
            long count = byAge ? held : QueueSurvey.overflowing(after, held, heldBytes);
            loss(
                    count,
                    "its oldest messages are dropped, since " + now + " is over " + bound + "=" + after.get(bound)
                            + ": up to " + count + " of " + held);
        }
    }

    private String standard() {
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
