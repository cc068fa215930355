package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.BacklogTransfer;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.SoftDeletedUsage;
import io.sluice.queuegroups.machine.subscription.DeliveryAttempts;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.subscription.WaitingRun;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the soft-deleted subscriptions of a topic or stream by the id of their deletion. The control shard decides
 * when a subscription is deleted, undeleted or erased, and {@code QueueCarryOver} applies its commands here (ADR 0216).
 *
 * <p>All of them are also erased, with their messages, when the queue is erased or changes its type. The copy of a
 * group in an export has none.
 */
public final class SoftDeletedSubscriptions {
    /** Deleting or undeleting a delayed run takes as long as it does for this many ready runs. */
    static final int DELAYED_WEIGHT = 8;

    private final GroupContext context;
    private final QueueTotals topic;
    private final TopicMessageLists lists;
    private final TopicSubscriptions subscriptions;
    private final Consumer<TopicMessageList> onListChanged;
    private final StateMap<SoftDeletedSubscription> byDeletion = new StateMap<>();

    /** The control index of the latest deletion or undeletion. These commands arrive in order, but may be repeated. */
    private long controlIndex;

    private long bytes;
    private long heapBytes;

    /** The location of a run's first message in the log. Unlike its position, it stays the same when a delay ends. */
    private record Address(long index, long ordinal) {
        static final Comparator<Address> ORDER =
                Comparator.comparingLong(Address::index).thenComparingLong(Address::ordinal);
    }

    /**
     * Creates an instance without soft-deleted subscriptions.
     *
     * @param onListChanged receives each list to which an undeletion may have added messages
     */
    public SoftDeletedSubscriptions(
            GroupContext context,
            QueueTotals topic,
            TopicMessageLists lists,
            TopicSubscriptions subscriptions,
            Consumer<TopicMessageList> onListChanged) {
        this.context = context;
        this.topic = topic;
        this.lists = lists;
        this.subscriptions = subscriptions;
        this.onListChanged = onListChanged;
    }

    /**
     * Raises {@link #controlIndex} to that of a command. Returns false if it was not lower: the command is then a
     * repeat, which the caller must ignore.
     */
    public boolean advanceControlIndex(long newControlIndex) {
        boolean isNew = newControlIndex > controlIndex;
        controlIndex = Math.max(controlIndex, newControlIndex);
        return isNew;
    }

    public SoftDeletedUsage usage() {
        return SoftDeletedUsage.ofBytes(bytes, heapBytes);
    }

    /** Returns the name of each soft-deleted subscription, by the id of its deletion. */
    public Map<Long, String> names() {
        Map<Long, String> names = new TreeMap<>();
        byDeletion
                .readOnly()
                .forEach(softDeleted -> names.put(
                        softDeleted.deletionId, softDeleted.settings.durable().name()));
        return names;
    }

    /** Returns why the subscription cannot be soft-deleted, or an empty string if it can. */
    private String softDeleteObstacle(TopicSubscription subscription) {
        if (topic.definition().isState()) {
            return "its queue is a state queue";
        } else if (topic.definition().isMqttTopic()) {
            return "its queue is an MQTT topic";
        }
        return subscription.isDurable() ? "" : "it is not durable";
    }

    /**
     * Returns whether a subscription with this name exists and has a lower id. A late deletion uses this to spare a
     * newer subscription of the same name.
     */
    public boolean existsWithIdBelow(String name, long id) {
        TopicSubscription found = subscriptions.find(name);
        return found != null && found.id() < id;
    }

    /**
     * Saves the settings, cursor and messages of the named subscription. The caller must delete the subscription next.
     * If it {@linkplain #softDeleteObstacle cannot be soft-deleted}, nothing is saved, so that deletion loses its
     * messages.
     *
     * @param closing closes its consumers, and requeues their unacked messages
     */
    public void softDelete(long deletionId, String name, Consumer<Subscription> closing) {
        TopicSubscription found = subscriptions.find(name);
        if (found != null && softDeleteObstacle(found).isEmpty()) {
            closing.accept(found.subscription());
            lists.beforeChange(found.list);
            add(SoftDeletedSubscription.of(deletionId, found, context.ledger()));
        }
    }

    private void add(SoftDeletedSubscription softDeleted) {
        byDeletion.put(softDeleted.deletionId, softDeleted);
        bytes += softDeleted.bytes();
        heapBytes += softDeleted.heapBytes;
    }

    /** Removes and returns the soft-deleted subscription, or returns null if there is none. Its storage stays. */
    private @Nullable SoftDeletedSubscription remove(long deletionId) {
        SoftDeletedSubscription softDeleted = byDeletion.remove(deletionId);
        if (softDeleted != null) {
            bytes -= softDeleted.bytes();
            heapBytes -= softDeleted.heapBytes;
        }
        return softDeleted;
    }

    /**
     * Erases a soft-deleted subscription, and returns the bytes that it has passed to {@code releases}; 0 if the
     * deletion is unknown.
     */
    public long erase(long deletionId, PendingReleases releases) {
        long before = bytes;
        SoftDeletedSubscription softDeleted = remove(deletionId);
        if (softDeleted != null) {
            softDeleted.releaseLater(releases);
        }
        return before - bytes;
    }

    /**
     * As {@link #erase}, for all soft-deleted subscriptions. Also resets the control index, so that {@link #wasUsed} is
     * false again.
     */
    public long eraseAll(PendingReleases releases) {
        long before = bytes;
        names().keySet().forEach(deletionId -> erase(deletionId, releases));
        controlIndex = 0;
        return before;
    }

    /**
     * Undeletes a subscription under the name in the given settings, or under a generated name if that one is in use.
     * No quota is checked here.
     *
     * <p>A partition that has not stored the deletion, such as one that was added later, gets an empty subscription
     * with these settings instead. But it gets none if the name is in use, in a state queue, or if the settings are
     * invalid.
     */
    public void undelete(long deletionId, DurablePage.Durable settings) {
        SoftDeletedSubscription softDeleted = remove(deletionId);
        if (softDeleted != null) {
            restore(softDeleted, freeName(settings.name(), deletionId));
        } else if (subscriptions.find(settings.name()) == null
                && !topic.definition().isState()
                && settings.spec().problem(topic.definition().keySyntax()) == null) {
            activate(subscriptions.open(settings.spec()), settings, "", 0);
        }
    }

    /**
     * Returns the wanted name, or a generated one if that is in use. The admin API checks that the name is free, but a
     * client can take it just after that check.
     */
    private String freeName(String wanted, long deletionId) {
        String free = wanted;
        for (long number = deletionId; subscriptions.find(free) != null; number++) {
            free = "undeleted-" + number;
        }
        return free;
    }

    /** Merges the saved messages into their list, and reopens the subscription at its saved position. */
    private void restore(SoftDeletedSubscription softDeleted, String name) {
        DurablePage.Durable settings = softDeleted.settings.durable();
        ListMatch own = ListMatch.of(settings.spec());
        TopicMessageList list = subscriptions.findOrOpenList(softDeleted.settings.listMatch());
        List<ListCursor> others = subscriptions.cursorsOf(list);
        // This comes before the merge, so that the subscription's own backlog is not searched.
        List<Run> delayed = takeDelayedNotIn(list, softDeleted);
        if (!softDeleted.unread.isEmpty()) {
            BacklogTransfer.merge(list.ready, softDeleted.unread, others);
            subscriptions.wakeIdleSubscriptions(list);
        }
        boolean needsScans = !own.hasSameFilterAndSelector(softDeleted.settings.listMatch());
        TopicSubscription restored = subscriptions.reopen(
                softDeleted.settings.id(), new TopicSubscription.Options(name, list, needsScans ? own : null));
        SubscriptionModes.set(restored, softDeleted.settings.mode());
        SoftDeletedSubscription.SavedCursor savedCursor = softDeleted.cursor;
        // Only a stream's offsets reveal how many messages were removed while the subscription was deleted.
        long missed = list.retains() ? Math.max(0, list.ready.headPosition() - savedCursor.position()) : 0;
        restored.listCursor().resume(savedCursor.position(), savedCursor.sinceMs(), savedCursor.missedCount() + missed);
        if (savedCursor.acksAhead() != null) {
            restored.listCursor().restoreAcksAhead(savedCursor.acksAhead());
            subscriptions.offsetAcks().track(restored);
        }
        softDeleted.requeued.forEach(waiting -> transferRun(restored, waiting));
        long othersSinceMs = oldestCursorSinceMs(others, softDeleted.settings.listMatch());
        for (Run run : delayed) {
            if (run.publishedMs() < othersSinceMs) {
                list.delayAgain(run);
            } else {
                // If the run were added to the list, other subscriptions would get it a second time.
                transferRun(restored, new WaitingRun(list.assignPositions(run), DeliveryAttempts.NONE, run.readyMs()));
            }
        }
        activate(restored, settings, softDeleted.settings.ownerKeyName(), savedCursor.leftCount());
    }

    /**
     * Returns when the oldest cursor of a list began, or {@link Run#NEVER} if it has none. Soft-deleted subscriptions
     * count, since they may be undeleted.
     */
    private long oldestCursorSinceMs(List<ListCursor> cursors, ListMatch list) {
        Stream<Long> deleted = byDeletion.readOnly().stream()
                .filter(other -> ListMatch.ORDER.compare(other.settings.listMatch(), list) == 0)
                .map(other -> other.cursor.sinceMs());
        return Stream.concat(cursors.stream().map(ListCursor::sinceMs), deleted).reduce(Run.NEVER, Math::min);
    }

    /** Adds a saved run to the subscription's redelivery queue, and releases the reference that was saved with it. */
    private void transferRun(TopicSubscription restored, WaitingRun waiting) {
        restored.addWaitingRun(waiting);
        context.ledger().release(waiting.run());
    }

    /**
     * Returns the saved delayed runs that the list no longer has, ordered by due time. Releases the storage references
     * of the other saved runs, since the list still has them. So it must be called only once for an undeletion.
     */
    private List<Run> takeDelayedNotIn(TopicMessageList list, SoftDeletedSubscription softDeleted) {
        if (softDeleted.delayed.isEmpty()) {
            return List.of();
        }
        TreeMap<Address, Run> missing = new TreeMap<>(Address.ORDER);
        softDeleted.delayed.forEach(run -> {
            Run same = missing.put(new Address(run.index(), run.ordinal()), run);
            if (same != null) {
                context.ledger().release(same);
            }
        });
        Consumer<Run> found = run -> {
            Map<Address, Run> within = missing.subMap(
                    new Address(run.index(), run.ordinal()),
                    new Address(run.index(), (long) run.ordinal() + run.count()));
            within.values().forEach(context.ledger()::release);
            within.clear();
        };
        list.forEachDelayed(found);
        list.ready.visit(softDeleted.cursor.position(), run -> {
            found.accept(run);
            return true;
        });
        return missing.values().stream()
                .sorted(Comparator.comparingLong(Run::readyMs).thenComparingLong(Run::position))
                .toList();
    }

    /** Applies the settings to an undeleted subscription, and queues it for a dispatch, which starts its expiry. */
    private void activate(TopicSubscription restored, DurablePage.Durable settings, String owner, long leftCount) {
        restored.resume(settings, owner, leftCount);
        restored.redefine(topic.definition(), true);
        subscriptions.scheduleDispatch(restored);
        onListChanged.accept(restored.list);
    }

    /**
     * Predicts the cost and the loss of a deletion or undeletion, for the admin API. If the query's {@code deletionId}
     * is 0, it predicts the deletion of the named subscription; otherwise the undeletion for that id. The counts and
     * sizes are 0 if that subscription or deletion does not exist. Changes nothing.
     */
    public SubscriptionSurvey survey(SubscriptionSurvey.Query query, long nowMs) {
        TopicSubscription found = subscriptions.find(query.name());
        List<DurablePage.Durable> named = found == null ? List.of() : List.of(found.settings());
        SoftDeletedSubscription softDeleted = byDeletion.find(query.deletionId());
        if (softDeleted != null) {
            String obstacle = lists.hasCapacityFor(softDeleted.settings.listMatch())
                    ? ""
                    : "the topic has " + SelectorIndex.MAX_UNINDEXED + " selectors that are not indexed: delete one";
            long lost = new SubscriptionLoss(softDeleted, topic.definition())
                    .count(lists.findReadOnly(softDeleted.settings.listMatch()), nowMs);
            return new SubscriptionSurvey(
                    named,
                    obstacle,
                    lost,
                    softDeleted.bytes(),
                    softDeleted.heapBytes,
                    runsToUndelete(softDeleted),
                    subscriptions.nextId);
        }
        return found == null || query.deletionId() != 0
                ? new SubscriptionSurvey(
                        named,
                        "",
                        /* messages= */ 0,
                        /* bytes= */ 0,
                        /* heapBytes= */ 0,
                        /* runs= */ 0,
                        subscriptions.nextId)
                : estimate(found);
    }

    /** Estimates how many runs the undeletion would visit. */
    private long runsToUndelete(SoftDeletedSubscription softDeleted) {
        TopicMessageList list = lists.findReadOnly(softDeleted.settings.listMatch());
        long delayed = DELAYED_WEIGHT * softDeleted.delayed.runCount();
        if (list == null) {
            return delayed;
        }
        long searched = delayed == 0
                ? 0
                : list.delayedMessages()
                        + BacklogTransfer.runsToVisit(list.ready, softDeleted.cursor.position(), list.ready.end());
        return delayed + searched + BacklogTransfer.runsToMerge(list.ready, softDeleted.unread);
    }

    /** Estimates what the soft deletion of an existing subscription would store, and how many runs it would visit. */
    private SubscriptionSurvey estimate(TopicSubscription found) {
        SubscriptionStats stats = found.stats();
        TopicMessageList list = found.list;
        long[] unsettled = new long[2];
        if (!found.isDormant()) {
            found.subscription().forEachRun(run -> {
                unsettled[0] += run.bytes();
                unsettled[1] += SoftDeletedSubscription.REQUEUED_HEAP_BYTES;
            });
        }
        long count = list.retains() ? 0 : found.listCursor().messages() + list.delayedMessages();
        long listBytes = count == 0
                ? 0
                : list.ready.bytesFrom(found.listCursor().position()) + list.bytes() - list.ready.bytes();
        long listHeapBytes = count == 0 ? 0 : (long) ((double) list.heapBytes() * count / list.messages());
        return new SubscriptionSurvey(
                List.of(found.settings()),
                softDeleteObstacle(found),
                stats.lag() + stats.unacked() + list.delayedMessages(),
                unsettled[0] + Math.min(list.bytes(), listBytes),
                SoftDeletedSubscription.fixedHeapBytes(found) + unsettled[1] + listHeapBytes,
                DELAYED_WEIGHT * list.delayedMessages()
                        + (list.retains()
                                ? 0
                                : BacklogTransfer.runsToTake(
                                        list.ready, found.listCursor().position())),
                subscriptions.nextId);
    }

    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        byDeletion.readOnly().forEach(softDeleted -> softDeleted.forEachRun(wanted, visitor));
    }

    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        byDeletion.all().forEach(softDeleted -> softDeleted.rewrite(wanted, wantedRun, rewriter));
    }

    public void verify() {
        long[] sum = new long[1];
        forEachRun(chunk -> true, run -> sum[0] += run.bytes());
        Check.same(sum[0], bytes, "bytes of deleted subscriptions");
    }

    /** Returns whether there is state to write, which needs {@link FormatFeature#KEPT_SUBSCRIPTIONS}. */
    public boolean wasUsed() {
        return controlIndex != 0 || !byDeletion.isEmpty();
    }

    public void write(StateWriter out) {
        out.varint(controlIndex);
        byDeletion.write(out, SoftDeletedSubscription::write);
    }

    public void read(StateReader in) {
        controlIndex = in.controlIndex(in.varint());
        for (int left = in.count(); left > 0; left--) {
            add(SoftDeletedSubscription.read(in, context.ledger()));
        }
    }
}
