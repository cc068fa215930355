package io.sluice.queuegroups.machine.history;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.group.QueueSearch;
import io.sluice.queuegroups.machine.group.QueueWalk;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.work.BackgroundWork;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.store.Pageable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The queries with which the leader's {@code Consolidator} finds messages to consolidate, and builds their index pages,
 * and with which its {@code GrowthGuard} finds the work that loads them again.
 * The <em>history</em> of a queue is its old stored messages. The queries change no replicated state, but may read
 * index pages from the log.
 */
public final class HistoryQueries {
    /** Checking this many chunks counts as one unit of work in a {@link QueueWalk}. */
    private static final int CHUNKS_PER_UNIT = 16;

    private final ShardContext shard;
    private final Groups groups;

    public HistoryQueries(ShardContext shard, Groups groups) {
        this.shard = shard;
        this.groups = groups;
    }

    /**
     * Returns a search that finds the lists with runs to consolidate, in steps.
     *
     * @param rules gives the rule for a tenant id
     * @param fromPosition gives a position for each list; chunks that end at or before it are ignored
     */
    public QueueSearch<List<ConsolidationCandidate>> findCandidates(
            LongFunction<ConsolidationRule> rules, ToLongFunction<MessageListId> fromPosition) {
        return new CandidateSearch(rules, fromPosition);
    }

    /**
     * Returns the next range of the list to consolidate, at or after {@code fromPosition}. Returns null if there is
     * none, or if the list is {@linkplain #find not available}.
     */
    public @Nullable ConsolidationRange nextRange(
            MessageListId id, ConsolidationRule rule, long fromPosition, long maxBytes) {
        ListHistory history = find(id, rule);
        return history == null ? null : history.nextRange(fromPosition, maxBytes);
    }

    /**
     * Returns the command with the index page of a range whose scattered messages have been relocated. Returns null if
     * the messages were removed meanwhile or do not fit into a page, or if the list is {@linkplain #find not
     * available}.
     */
    public @Nullable IndexPageCommand pageCommand(ConsolidationRange range, ConsolidationRule rule) {
        ListHistory history = find(range.list(), rule);
        return history == null ? null : history.pageCommand(range);
    }

    /** Returns the background work of a work queue, or null if the queue is missing or has another type. */
    public @Nullable BackgroundWork backgroundWork(QueueId id) {
        GroupMachine group = groups.find(id.groupId());
        WorkBacklog backlog = group == null ? null : group.queues().backlog(id.queueId());
        return backlog == null ? null : backlog.backgroundWork();
    }

    /** Returns whether the queue exists, and commands of the leader can change it now. */
    public boolean mayChange(QueueId id) {
        GroupMachine group = groups.find(id.groupId());
        return group != null && group.queues().find(id.queueId()) != null && mayChange(group, id.queueId());
    }

    private static boolean mayChange(GroupMachine group, long queueId) {
        return !group.deleted()
                && !group.isStopped()
                && !group.queues().softDeleted().isFrozen(queueId);
    }

    /** Returns null if the group or the queue no longer exists, or if {@link #lists} does not include the list. */
    private @Nullable ListHistory find(MessageListId id, ConsolidationRule rule) {
        GroupMachine group = groups.find(id.groupId());
        Queue queue = group == null ? null : group.queues().find(id.queueId());
        if (group == null || queue == null) {
            return null;
        }
        Pageable list = lists(group, queue).get(id.listId());
        return list == null ? null : history(id, queue, list, rule);
    }

    private ListHistory history(MessageListId id, Queue queue, Pageable list, ConsolidationRule rule) {
        return new ListHistory(id, queue, list, rule, shard.has(FormatFeature.CONSOLIDATED_LANES));
    }

    /**
     * Returns the pageable lists of the queue by id. Returns none before {@link FormatFeature#INDEX_PAGES}, if the
     * group is deleted or stopped, or if the queue is frozen.
     */
    private Map<Long, Pageable> lists(GroupMachine group, Queue queue) {
        boolean mayChange = shard.has(FormatFeature.INDEX_PAGES)
                && mayChange(group, queue.definition().queueId());
        return mayChange ? queue.pageable() : Collections.emptyMap();
    }

    /** Walks over all queues of the shard, and collects the lists that are due for consolidation. */
    private final class CandidateSearch implements QueueSearch<List<ConsolidationCandidate>>, QueueWalk.Visitor {
        private final LongFunction<ConsolidationRule> rules;
        private final ToLongFunction<MessageListId> fromPosition;
        private final QueueWalk walk = new QueueWalk();
        private final List<ConsolidationCandidate> found = new ArrayList<>();

        CandidateSearch(LongFunction<ConsolidationRule> rules, ToLongFunction<MessageListId> fromPosition) {
            this.rules = rules;
            this.fromPosition = fromPosition;
        }

        @Override
        public boolean step() {
            return walk.step(groups, this);
        }

        @Override
        public int group(GroupMachine group) {
            return 0;
        }

        @Override
        public int queue(GroupMachine group, Queue queue) {
            ConsolidationRule rule = rules.apply(group.tenantId());
            int units = 0;
            for (Map.Entry<Long, Pageable> each : lists(group, queue).entrySet()) {
                MessageListId id = new MessageListId(
                        group.tenantId(), group.groupId(), queue.definition().queueId(), each.getKey());
                ConsolidationCandidate candidate =
                        history(id, queue, each.getValue(), rule).candidate(fromPosition.applyAsLong(id));
                if (candidate != null) {
                    found.add(candidate);
                    units += CHUNKS_PER_UNIT;
                }
                units += 1 + each.getValue().chunks().size() / CHUNKS_PER_UNIT;
            }
            return units;
        }

        @Override
        public List<ConsolidationCandidate> found() {
            return found;
        }
    }
}
