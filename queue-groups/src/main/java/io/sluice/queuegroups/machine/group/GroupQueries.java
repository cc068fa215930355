package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.ExchangeRates;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.IdleQueues;
import io.sluice.queuegroups.api.LinkCursor;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.NeededFloors;
import io.sluice.queuegroups.api.PlacedFloors;
import io.sluice.queuegroups.api.PolicyPage;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.api.transaction.StreamProducers;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.topic.DurablePages;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.machine.transaction.GroupTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Provides read-only queries about whole groups: their status, and pages of their contents. The shard's leader uses
 * them for the admin API, for gateways and for its own tasks.
 *
 * <p>A <em>page</em> is a part of a result that is small enough not to block the shard. The caller requests the next
 * page with a further query.
 */
public final class GroupQueries {
    private final ShardContext shardContext;
    private final Groups groups;

    public GroupQueries(ShardContext shardContext, Groups groups) {
        this.shardContext = shardContext;
        this.groups = groups;
    }

    /** Returns the id of the group's tenant, or 0 if the group does not exist or is deleted. */
    public long tenantOf(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null || group.deleted() ? 0 : group.tenantId();
    }

    /** Returns the log index at which the group was quarantined, or 0 if it is not quarantined. */
    public long quarantinedIndex(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? 0 : group.quarantinedIndex();
    }

    /** Returns the number of messages that the group's exchanges have dropped without a route since the last call. */
    public long takeUnrouted(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? 0 : group.queues().exchanges().traffic().takeDropped();
    }

    /** Returns the exchange of the last message that {@link #takeUnrouted} has counted. */
    public String unroutedExchange(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? "" : group.queues().exchanges().traffic().droppedExchange();
    }

    /**
     * Returns the exception that quarantined the group, for logging. Returns null if there was none, or if this replica
     * restored the quarantined group from a snapshot.
     */
    public @Nullable Throwable quarantineCause(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? null : group.quarantineCause();
    }

    /**
     * Returns an estimate of the heap that a group uses apart from its queues and its producers. It is
     * {@link StateHeap#NONE} for a missing group, and for a soft-deleted one, whose heap the tenant's ledger reports.
     */
    public StateHeap groupHeap(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null || group.isSoftDeleted()
                ? StateHeap.NONE
                : group.footprint().heap();
    }

    /** Returns the evictable producer state of a group, or null if the group does not exist. */
    public @Nullable GroupEvictions evictions(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? null : new GroupEvictions(group);
    }

    /** Returns the evictable producer state of each group that accepts EVICT_PRODUCERS now. */
    public List<GroupEvictions> evictable() {
        return StreamSupport.stream(groups.readOnly().spliterator(), false)
                .filter(group -> !group.deleted() && !group.isStopped())
                .map(GroupEvictions::new)
                .toList();
    }

    /** Returns a number that changes whenever an EVICT_PRODUCERS evicts something. */
    public long evictedCount() {
        return shardContext.changes().evictedCount();
    }

    /** Returns one page of a survey (see {@link QueueSurveyor}), which is empty if the group does not exist. */
    public QueueSurvey survey(QueueSurvey.Query query, long nowMs) {
        return QueueSurveyor.survey(groups.find(query.groupId()), query, nowMs);
    }

    /**
     * Returns whether the queues, subscriptions or routes that the query names are in use. Returns null if the group is
     * not in this shard, because it may have just moved together with its clients.
     */
    public @Nullable UsePage use(UsePage.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        return group == null || group.movedAway() ? null : new UsePages(group, nowMs).page(query);
    }

    /** Returns the idle ones among the query's queues, or null if the group is not in this shard. */
    public @Nullable List<Long> idleQueues(IdleQueues.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        if (group == null || group.movedAway()) {
            return null;
        }
        return query.queueIds().stream()
                .filter(queueId -> {
                    Queue queue = group.queues().find(queueId);
                    return queue != null && group.handlers().declarations().isIdle(queue, query.idleMs(), nowMs);
                })
                .toList();
    }

    /** Returns a page about the overdue messages in the group's queues, which is empty if the group does not exist. */
    public ExpiryPage expiry(ExpiryPage.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        return group == null ? ExpiryPage.EMPTY : group.expiry().page(query.afterQueueId(), nowMs);
    }

    /** Returns a page of the group's session states or temporary queues, for the admin API. */
    public LocalsPage temporaryState(LocalsPage.Query query) {
        GroupMachine group = groups.find(query.groupId());
        if (group == null) {
            return LocalsPage.EMPTY;
        }
        return query.ofPresences()
                ? group.sessionStates().queries().page(query)
                : group.temporaryQueues().page(query);
    }

    /** Returns a page of exchanges or bindings, which is empty if the group does not exist. */
    public RoutingPage routing(RoutingPage.Wanted wanted) {
        GroupMachine group = groups.find(wanted.groupId());
        return group == null
                ? new RoutingPage(List.of())
                : RoutingPage.of(group.queues().exchanges().list(wanted.ofBindings(), wanted.afterId(), wanted.most()));
    }

    /** Returns a page of policies, which is empty if the group does not exist. */
    public RoutingPage policies(PolicyQuery query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null
                ? new RoutingPage(List.of())
                : group.queues().policies().page(query);
    }

    /** Returns a page of the bindings of one queue, which is empty if the queue does not exist. */
    public RoutingPage bindings(RoutingPage.OfQueue query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null
                ? new RoutingPage(List.of())
                : RoutingPage.of(group.queues().exchanges().listTo(query.queueId(), query.afterId(), query.most()));
    }

    public ExchangeRates rates(ExchangeRates.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        return group == null
                ? new ExchangeRates(List.of())
                : group.queues().exchanges().traffic().rates(query.exchanges(), nowMs);
    }

    /** Returns a page of a home group's policies. Unlike {@link #policies}, it treats a deleted group as missing. */
    public PolicyPage homePolicies(PolicyPage.Query query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null || group.deleted() && !group.isSoftDeleted()
                ? new PolicyPage(
                        /* found= */ false, /* lastId= */ 0, /* firstReachingId= */ 0, new RoutingPage(List.of()))
                : group.queues().exchanges().policies().page(query);
    }

    /**
     * Returns a page of a queue's durable subscriptions. It is {@link DurablePage#MISSING} if the queue does not exist,
     * or is of a type without named subscriptions.
     */
    public DurablePage durables(DurablePage.Query query) {
        GroupMachine group = groups.find(query.groupId());
        Queue queue = group == null ? null : group.queues().find(query.queueId());
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        if (group == null || topic == null) {
            return DurablePage.MISSING;
        }
        return DurablePages.of(
                topic.topicSubscriptions(),
                query,
                (id, name) -> group.sessionStates().owns(query.queueId(), id, name));
    }

    /**
     * Returns what the deletion or undeletion of a queue's subscription would affect, so that the admin API can check
     * it first. For a quarantined group, the result contains only the text that the group is quarantined.
     */
    public SubscriptionSurvey subscriptionSurvey(SubscriptionSurvey.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        if (group != null && group.quarantinedIndex() != 0) {
            return new SubscriptionSurvey(
                    List.of(),
                    "the group is quarantined",
                    /* messages= */ 0,
                    /* bytes= */ 0,
                    /* heapBytes= */ 0,
                    /* runs= */ 0,
                    /* nextId= */ 0);
        }
        Queue queue = group == null ? null : group.queues().find(query.queueId());
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        return topic == null ? SubscriptionSurvey.NOTHING : topic.softDeleted().survey(query, nowMs);
    }

    /** Returns what a change of a subscription's filter or selector would affect. */
    public MatchSurvey matchSurvey(MatchSurvey.Query query) {
        GroupMachine group = groups.find(query.groupId());
        if (group != null && group.quarantinedIndex() != 0) {
            return new MatchSurvey(
                    List.of(),
                    "its group is quarantined: ask the operator",
                    /* unread= */ 0,
                    /* scans= */ false,
                    /* copiedRuns= */ 0,
                    /* copiedBytes= */ 0);
        }
        Queue queue = group == null ? null : group.queues().find(query.queueId());
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        return topic == null ? MatchSurvey.NOTHING : topic.matches().survey(query.name());
    }

    /**
     * Returns a page of rows for the usage records: the bytes stored now, or the hourly counts, as the query selects.
     *
     * @param source the number that identifies this machine in the page; see {@link UsagePage}
     */
    public UsagePage usagePage(long source, UsagePage.Query query) {
        return query.stored()
                ? StoredBytesWalk.page(groups, source, query)
                : shardContext.usage().page(source, query);
    }

    /**
     * Whether the queue is exclusive to a session state that will probably end soon; see
     * {@link SessionAccess#mayUnlockSoon}.
     *
     * @param isUnresponsive tests a packed origin
     */
    public boolean mayUnlockSoon(long groupId, String queueName, LongPredicate isUnresponsive) {
        GroupMachine group = groups.find(groupId);
        return group != null && group.sessionStates().access().mayUnlockSoon(queueName, isUnresponsive);
    }

    /**
     * Returns a search for the live messages and index pages in the log entries {@code [firstIndex, lastIndex]}, sorted
     * by group, queue and location. Deleted groups are skipped. The search stops once it has {@code maxBytes}, which
     * its last run may exceed, or very many runs.
     */
    public QueueSearch<List<LiveRun>> liveRuns(long firstIndex, long lastIndex, long maxBytes) {
        return new LiveRuns(groups, firstIndex, lastIndex, maxBytes);
    }

    public ConsumerGroupPage consumerGroups(ConsumerGroupPage.Query query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null ? ConsumerGroupPage.EMPTY : ConsumerGroupPages.of(group, query);
    }

    /** Returns null unless the group is in service in this shard, because an empty page would release all floors. */
    public @Nullable NeededFloors neededFloors(NeededFloors.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        return group == null || group.deleted() || group.isStopped()
                ? null
                : new FloorQueries(query).needed(group.sessionStates(), nowMs);
    }

    /** Returns null if the group is not in this shard. */
    public @Nullable PlacedFloors placedFloors(PlacedFloors.Query query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null || group.deleted() ? null : FloorQueries.placed(group.queues(), query);
    }

    /**
     * Returns a page of Kafka's transactions. Returns null if the group is not in this shard, because an empty page
     * would mean that no transaction is open.
     */
    public @Nullable TransactionPage transactions(TransactionPage.Query query, long nowMs) {
        GroupMachine group = groups.find(query.groupId());
        if (group == null || group.movedAway()) {
            return null;
        }
        GroupTransactions transactions = group.transactions();
        return transactions == null ? TransactionPage.EMPTY : transactions.page(query, nowMs);
    }

    /** Returns the Kafka producers of some streams, or null if the group is not in this shard. */
    public @Nullable StreamProducers producers(StreamProducers.Query query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null || group.movedAway() ? null : new ProducerPages(group).page(query);
    }

    /** Returns the cursor of a link, or null if the group is not in this shard. */
    public @Nullable LinkCursor linkCursor(LinkCursor.Query query) {
        GroupMachine group = groups.find(query.groupId());
        return group == null || group.deleted()
                ? null
                : group.linkCursors().find(query.linkId(), query.slot(), query.partition());
    }

    /** Returns a counter that increases whenever a group is added to the shard. It is not replicated state. */
    public long addedCount() {
        return groups.addedCount();
    }

    /**
     * Returns a SUSPEND_GROUP command for each group whose suspension differs from that of its tenant. Deleted and
     * quarantined groups are skipped.
     *
     * @param isSuspended tests a tenant id
     */
    public List<ShardCommand> suspensions(LongPredicate isSuspended) {
        List<ShardCommand> commands = new ArrayList<>();
        for (GroupMachine group : groups.readOnly()) {
            boolean wanted = isSuspended.test(group.tenantId());
            if (wanted != group.context().idleClock().isSuspended()
                    && !group.deleted()
                    && group.quarantinedIndex() == 0) {
                commands.add(new SuspendGroupCommand(wanted, wanted).forGroup(group.tenantId(), group.groupId()));
            }
        }
        return commands;
    }
}
