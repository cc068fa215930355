package io.sluice.queuegroups.machine.history;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.machine.context.ShardScope;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.group.QueueSearch;
import io.sluice.queuegroups.machine.group.QueueWalk;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.store.Pageable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Tells the leader which messages to consolidate. Changes no state. */
public final class HistoryQueries {
    private static final int CHUNKS_A_UNIT = 16;

    private final ShardScope scope;
    private final Groups groups;

    public HistoryQueries(ShardScope scope, Groups groups) {
        this.scope = scope;
        this.groups = groups;
    }

    /**
     * Finds the lines that have runs to consolidate.
     *
     * @param rules by tenant
     * @param from gives the position before which a line is left alone
     */
    public QueueSearch<List<DueLine>> due(LongFunction<ConsolidationRule> rules, ToLongFunction<LineId> from) {
        return new Survey(rules, from);
    }

    /** Returns the next messages to consolidate from that position on, or null. */
    public @Nullable Stretch stretch(LineId id, ConsolidationRule rule, long from, long maxBytes) {
        LineHistory history = find(id, rule);
        return history == null ? null : history.stretch(from, maxBytes);
    }

    /** Returns the page for a stretch whose messages were copied, or null if they have left. */
    public @Nullable IndexPageCommand page(Stretch stretch, ConsolidationRule rule) {
        LineHistory history = find(stretch.line(), rule);
        return history == null ? null : history.page(stretch);
    }

    private @Nullable LineHistory find(LineId id, ConsolidationRule rule) {
        GroupMachine group = groups.find(id.groupId());
        Queue queue = group == null ? null : group.queues().find(id.queueId());
        if (group == null || queue == null) {
            return null;
        }
        Pageable line = lines(group, queue).get(id.lineId());
        return line == null ? null : new LineHistory(id, queue, line, rule);
    }

    private Map<Long, Pageable> lines(GroupMachine group, Queue queue) {
        boolean changes = scope.has(FormatFeature.INDEX_PAGES)
                && !group.deleted()
                && !group.isStill()
                && !group.queues().kept().isFrozen(queue.definition().queueId());
        return changes ? queue.pageable() : Collections.emptyMap();
    }

    private final class Survey implements QueueSearch<List<DueLine>>, QueueWalk.Visitor {
        private final LongFunction<ConsolidationRule> rules;
        private final ToLongFunction<LineId> from;
        private final QueueWalk walk = new QueueWalk();
        private final List<DueLine> found = new ArrayList<>();

        Survey(LongFunction<ConsolidationRule> rules, ToLongFunction<LineId> from) {
            this.rules = rules;
            this.from = from;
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
            for (Map.Entry<Long, Pageable> each : lines(group, queue).entrySet()) {
                LineId id = new LineId(
                        group.tenantId(), group.groupId(), queue.definition().queueId(), each.getKey());
                DueLine due = new LineHistory(id, queue, each.getValue(), rule).due(from.applyAsLong(id));
                if (due != null) {
                    found.add(due);
                    units += CHUNKS_A_UNIT;
                }
                units += 1 + each.getValue().chunks().size() / CHUNKS_A_UNIT;
            }
            return units;
        }

        @Override
        public List<DueLine> found() {
            return found;
        }
    }
}
