package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.store.BacklogTransfer;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes the filter and the selector, together the <em>match</em>, of existing subscriptions (ADR 0263). It has no
 * state of its own. A subscription keeps its id, its consumers, its unsettled messages and its counters.
 *
 * <p>If selector scans apply the match to the unfiltered list, as in a stream, only the match of the scans changes.
 * Otherwise the subscription takes its unread and delayed messages into a <em>private list</em>, which no other
 * subscription reads, and which gets the new messages of the new match. Once that list is empty, the subscription
 * continues in the shared list of its match.
 *
 * <p><em>Invariants:</em> a subscription reads one list at a time, however often its match changes. A private list has
 * at most one cursor.
 */
public record SubscriptionMatches(
        TopicSubscriptions subscriptions, TopicMessageLists lists, TopicParts parts, TopicMaintenance maintenance) {

    /**
     * Gives each existing subscription whose declaration is new or has changed the match that is declared now. The
     * subscription of a former work queue keeps all messages, whatever the definition that converts the queue declares.
     *
     * <p>The admin API rejects a change of a match together with any other change of the queue type. A shard that was
     * unavailable can still get both in one definition.
     */
    public void apply(QueueDefinition before, QueueDefinition after) {
        if (!parts.context().shard().has(FormatFeature.CHANGED_MATCHES) || before.form() == GroupForm.WORK) {
            return;
        }
        for (String name :
                after.options().get(QueueOption.SUBSCRIPTIONS).entries().keySet()) {
            SubscriptionSpec declared = declaration(after, name);
            TopicSubscription existing =
                    declared == null || declared.equals(declaration(before, name)) ? null : subscriptions.find(name);
            if (declared != null && existing != null && existing.list.session == null) {
                change(existing, ListMatch.of(declared));
            }
        }
    }

    private static @Nullable SubscriptionSpec declaration(QueueDefinition definition, String name) {
        String filter =
                definition.options().get(QueueOption.SUBSCRIPTIONS).entries().get(name);
        String where = definition.options().get(QueueOption.SELECTORS).entries().getOrDefault(name, "");
        return filter == null ? null : new SubscriptionSpec(name, filter, true).withWhere(where);
    }

    private void change(TopicSubscription subscription, ListMatch match) {
        if (subscription.match().hasSameFilterAndSelector(match)) {
            return;
        }
        subscriptions.count(subscription, -1);
        subscription.formerMatches = subscription.formerMatches.with(subscription.match());
        if (scansUnfilteredList(subscription)) {
            subscription.scanMatch = match.isAll() ? null : match;
        } else {
            moveToPrivateList(subscription, match);
            leavePrivateListIfEmpty(subscription);
        }
        subscriptions.count(subscription, 1);
        if (parts.stateCursors() != null) {
            parts.stateCursors().changeFilter(subscription.id(), match.filter());
        }
        subscription.restartScans();
        subscriptions.scheduleDispatch(subscription);
    }

    private static boolean scansUnfilteredList(TopicSubscription subscription) {
        return subscription.scanMatch != null || subscription.list.retains();
    }

    /** Moves the subscription's backlog to a new private list. Messages that other subscriptions need are copied. */
    private void moveToPrivateList(TopicSubscription subscription, ListMatch match) {
        TopicMessageList from = lists.beforeChange(subscription.list);
        TopicMessageList to = subscriptions.findOrOpenList(match.withPrivateId(subscriptions.nextId));
        ListCursor cursor = subscription.listCursor();
        long position = Math.max(cursor.position(), from.ready.headPosition());
        // Taking the unread messages out of the list would count them as missed.
        long missed = cursor.missed();
        to.swapDelayed(from.ready.hasSeveralCursors() ? from.cloneDelayed() : from.swapDelayed(new DelayedRuns()));
        RunDeque unread = cursor.takeUnread();
        if (!unread.isEmpty()) {
            BacklogTransfer.merge(to.ready, unread, List.of());
        }
        move(subscription, to, position, missed);
    }

    /**
     * Moves a subscription from its empty private list to the end of the shared list of its match. It stays while the
     * shared list has delayed messages, since it has had those already, or they are older than its match.
     */
    public void leavePrivateListIfEmpty(TopicSubscription subscription) {
        if (!subscription.list.match.isPrivate() || subscription.list.messages() > 0) {
            return;
        }
        ListMatch match = subscription.list.match.withPrivateId(0);
        TopicMessageList shared = lists.findReadOnly(match);
        if (shared == null || shared.delayedMessages() == 0) {
            TopicMessageList to = subscriptions.findOrOpenList(match);
            move(subscription, to, to.ready.end(), subscription.listCursor().missed());
        }
    }

    private void move(TopicSubscription subscription, TopicMessageList to, long position, long missed) {
        TopicMessageList from = lists.beforeChange(subscription.list);
        if (from.idleSubscriptions.remove(subscription)) {
            to.idleSubscriptions.add(subscription);
        }
        subscriptions.floors().release(subscription);
        subscription.continueIn(to, position, missed);
        subscriptions.floors().update(subscription);
        maintenance.trim(from);
        maintenance.noteDue(to);
    }

    /** Reports what a change of the named subscription's match would affect. Changes nothing. */
    public MatchSurvey survey(String name) {
        TopicSubscription found = subscriptions.find(name);
        if (found == null) {
            return MatchSurvey.NOTHING;
        }
        TopicMessageList list = found.list;
        boolean scans = scansUnfilteredList(found);
        long unread = found.unread().messages() + list.delayedMessages();
        if (scans || !list.ready.hasSeveralCursors()) {
            return new MatchSurvey(
                    List.of(found.settings()),
                    obstacle(found),
                    unread,
                    scans,
                    /* copiedRuns= */ 0,
                    /* copiedBytes= */ 0);
        }
        long position = found.listCursor().position();
        long runs = BacklogTransfer.runsToTake(list.ready, position)
                + SoftDeletedSubscriptions.DELAYED_WEIGHT * list.delayedMessages();
        long bytes = unread == 0 ? 0 : list.ready.bytesFrom(position) + list.bytes() - list.ready.bytes();
        return new MatchSurvey(List.of(found.settings()), obstacle(found), unread, /* scans= */ false, runs, bytes);
    }

    private String obstacle(TopicSubscription subscription) {
        if (subscription.list.session != null) {
            return "MQTT clients choose its filters: take another name";
        } else if (!parts.context().shard().has(FormatFeature.CHANGED_MATCHES)) {
            return "its shard has not reached format version " + FormatFeature.CHANGED_MATCHES.since() + ": try again";
        } else if (subscription.retainedScan != null) {
            return "it has yet to receive retained messages: consume or purge them";
        }
        return subscription.unread().isSearching() ? "it is still searching the current values: try again" : "";
    }
}
