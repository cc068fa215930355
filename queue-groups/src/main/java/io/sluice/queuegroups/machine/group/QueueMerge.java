package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.exchange.RoutingRules;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Starts the merge of an undeleted queue into its <em>successor</em>, which is the queue that has taken its name. The
 * DEFINE_QUEUE that undeletes the queue starts it, and so does an unbounded REDRIVE between the two.
 *
 * <p>The source first transfers its bindings and deferred messages, and then all others through an unbounded redrive.
 * The bindings move within one command, so no message is routed to both queues.
 */
record QueueMerge(GroupContext context, Queues queues) {
    /** Whether both queues are work queues, and the source was undeleted in order to be merged into the successor. */
    boolean isMergePair(@Nullable Queue source, @Nullable Queue successor) {
        return context.shard().has(FormatFeature.QUEUE_MERGES)
                && source != null
                && successor != null
                && source.backlog() != null
                && successor.backlog() != null
                && mergesInto(source.definition(), successor.definition().name());
    }

    private boolean mergesInto(QueueDefinition source, String name) {
        return context.shard().has(FormatFeature.QUEUE_ROLES)
                ? source.role().mergesInto(name)
                : source.name().equals(QueueSurvey.mergeName(name));
    }

    /** Starts the merge, and returns the number of messages to transfer. Repeating the call is harmless. */
    long begin(Queue source, Queue successor) {
        long sourceId = source.definition().queueId();
        String name = successor.definition().clientName();
        List<RoutingChange> changes = queues.exchanges().changesThatBind(sourceId);
        // The originals are removed last, so that auto-delete exchanges stay. They must not count towards the limit.
        TenantCounts originals = context.shard().has(FormatFeature.MOVED_BINDINGS)
                ? new TenantCounts(/* subscriptions= */ 0, /* localQueues= */ 0, /* exchanges= */ 0, -changes.size())
                : TenantCounts.NONE;
        RoutingRules rules = new RoutingRules(
                queues.exchanges(), context.ledger(), originals, /* overLimit= */ false, /* byClient= */ false);
        for (RoutingChange change : changes) {
            if (change instanceof RoutingChange.Bind bind) {
                BindingSpec old = bind.binding();
                rules.apply(new RoutingChange.Bind(
                        new BindingSpec(old.source(), name, /* toExchange= */ false, old.key(), old.arguments())));
            }
        }
        queues.exchanges().unbindQueue(sourceId);
        if (queues.deferred().count(sourceId) > 0) {
            queues.deferred().merge(sourceId, successor.definition().queueId());
            queues.scheduler().touch(successor);
        }
        queues.scheduler().touch(source);
        return Objects.requireNonNull(source.backlog())
                .mergeInto(successor.definition().queueId());
    }
}
