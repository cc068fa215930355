package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.exchange.Policies;
import io.sluice.queuegroups.machine.exchange.RoutingRefusal;
import io.sluice.queuegroups.machine.exchange.RoutingRules;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.routing.RoutedMessages;
import io.sluice.queuegroups.machine.store.PendingReleases;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies one command that involves a group's exchanges: a change of the routing, or a publish that exchanges route.
 * {@link CommandHandlers}, {@link PublishCommands} or {@link ShardTransaction} creates an instance for that command.
 */
final class RoutingCommands {
    private final GroupContext context;
    private final Queues queues;
    private final CommandReader command;

    RoutingCommands(GroupContext context, Queues queues, CommandReader command) {
        this.context = context;
        this.queues = queues;
        this.command = command;
    }

    /**
     * Applies a CHANGE_ROUTING, and responds to it.
     *
     * @param closer drops the contents of a queue that the change removes
     */
    void change(PendingReleases releases, BiConsumer<Queue, String> closer) {
        RoutingChange change = ChangeRoutingCommand.read(command.payload()).change();
        boolean byClient = command.origin() != Origin.INTERNAL.pack();
        boolean overLimit = (command.flags() & ShardCommand.OVER_LIMIT) != 0;
        Fingerprint before = fingerprint(change);
        RoutingRefusal refusal = new RoutingRules(
                        queues.exchanges(), context.ledger(), command.countsInOtherShards(), overLimit, byClient)
                .apply(change);
        ShardEvent response;
        if (refusal != null) {
            response = new ShardEvent.Failed(command.sender(), command.type(), refusal.code(), refusal.message());
        } else {
            updateQueues(change, releases, closer);
            response = context.shard().has(FormatFeature.GUARDED_CHANGES) && before.equals(fingerprint(change))
                    ? new ShardEvent.RoutingUnchanged(command.sender())
                    : new ShardEvent.RoutingApplied(command.sender());
        }
        context.emit(ClientKey.of(command), response);
    }

    /**
     * The values that every effective routing change alters. Comparing them reveals a change that did nothing.
     *
     * @param policy the policy that the change names; null if it names none, or none that exists
     * @param reachesPartitions whether that policy also applies to partitions
     */
    private record Fingerprint(
            TenantCounts counts, @Nullable PolicySpec policy, boolean reachesPartitions) {}

    private Fingerprint fingerprint(RoutingChange change) {
        String policy = change instanceof RoutingChange.PutPolicy put
                ? put.policy().name()
                : change instanceof RoutingChange.DeletePolicy delete ? delete.name() : "";
        Policies policies = queues.exchanges().policies();
        return new Fingerprint(context.ledger().counts(), policies.named(policy), policies.appliesToPartitions(policy));
    }

    /**
     * Applies a routing change to the queues. Declaring a delayed exchange creates its queue, and deleting one drops
     * that queue with all its waiting messages. A change of a policy starts to reapply the policies.
     */
    private void updateQueues(RoutingChange change, PendingReleases releases, BiConsumer<Queue, String> closer) {
        if (change instanceof RoutingChange.DeclareExchange declare) {
            queues.delays().onExchangeDeclared(declare.exchange().name(), releases);
        } else if (change instanceof RoutingChange.DeleteExchange delete) {
            long queueId = queues.delays().queueId(delete.name());
            if (queueId != 0) {
                closer.accept(queues.removeTemporary(queueId), "its exchange was deleted");
            }
        } else if (change.feature() == FormatFeature.POLICIES) {
            if (change instanceof RoutingChange.PutPolicy put
                    && context.shard().has(FormatFeature.PARTITION_POLICIES)) {
                queues.exchanges().policies().extendToPartitions(put.policy().name());
            }
            queues.policies().startSweep(releases);
        }
    }

    /**
     * Routes and stores the messages of a publish, gives each message its own outcome, and finishes the outcomes. Once
     * the routing budget is used up, or a target queue is closed for now, all remaining messages are postponed. A
     * message that matches no queue is confirmed without being stored, unless it is mandatory.
     *
     * @param duplicateCount the number of leading messages that already have an outcome, and are skipped
     */
    void publish(PublishCommand publish, MessageScanner scanner, int duplicateCount, PublishOutcomes outcomes) {
        RoutingBudget budget = new RoutingBudget(context, false);
        RoutedMessages messages = new RoutedMessages(context, queues, scanner, command.entry(), budget);
        scanner.skip(duplicateCount);
        int done = duplicateCount;
        int end = 0;
        boolean stopped = false;
        for (PublishCommand.Section section : publish.sections()) {
            Routing routing = Objects.requireNonNull(section.routing());
            end += section.count();
            while (done < end && !stopped) {
                RoutedMessages.BatchOutcome batch = messages.store(routing, end - done, section.flags());
                recordOutcome(batch, routing, outcomes);
                stopped = batch.count() == 0;
                done += batch.count();
            }
        }
        budget.charge();
        messages.countTraffic();
        outcomes.postpone(end - done);
        outcomes.finish();
    }

    private void recordOutcome(RoutedMessages.BatchOutcome batch, Routing routing, PublishOutcomes outcomes) {
        RoutingRefusal refusal = batch.refusal();
        if (refusal == null || batch.isUnrouted() && !routing.mandatory()) {
            if (refusal != null) {
                queues.exchanges().countDropped(routing.exchange(), batch.count());
            }
            outcomes.confirm(batch.count());
            return;
        }
        for (int i = 0; i < batch.count(); i++) {
            outcomes.rejectNext(refusal.code(), refusal.message());
        }
    }

    /**
     * Finds the target queues for the messages of a {@link ShardTransaction}, without storing them. It charges the
     * routing work to the tenant and, if it succeeds, counts the traffic of the exchanges.
     *
     * @param planned receives each target queue with its messages
     * @param returned receives an event for the mandatory messages that match no queue
     * @return false if it has rejected or postponed the transaction in {@code outcomes}
     */
    boolean plan(
            PublishCommand publish,
            MessageScanner scanner,
            PublishOutcomes outcomes,
            BiConsumer<Queue, List<NewRun>> planned,
            Consumer<ShardEvent> returned) {
        RoutingBudget budget = new RoutingBudget(context, true);
        Map<String, Integer> droppedCounts = new TreeMap<>();
        RoutedMessages messages = new RoutedMessages(context, queues, scanner, command.entry(), budget);
        RoutingRefusal refusal = null;
        int done = 0;
        int end = 0;
        for (PublishCommand.Section section : publish.sections()) {
            Routing routing = Objects.requireNonNull(section.routing());
            end += section.count();
            while (done < end && refusal == null) {
                RoutedMessages.BatchOutcome batch = messages.plan(routing, end - done, section.flags(), planned);
                refusal = batch.isUnrouted() ? null : batch.refusal();
                if (batch.isUnrouted() && routing.mandatory()) {
                    returned.accept(
                            new ShardEvent.Returned(command.sender(), publish.firstSequence(), done, batch.count()));
                } else if (batch.isUnrouted()) {
                    droppedCounts.merge(routing.exchange(), batch.count(), Integer::sum);
                }
                done += batch.count();
            }
        }
        budget.charge();
        if (RoutedMessages.RETRY_LATER.equals(refusal)) {
            outcomes.overBudget(1, budget);
        } else if (refusal != null) {
            outcomes.reject(1, refusal.code(), refusal.message());
        } else {
            messages.countTraffic();
            droppedCounts.forEach(queues.exchanges()::countDropped);
        }
        return refusal == null;
    }
}
