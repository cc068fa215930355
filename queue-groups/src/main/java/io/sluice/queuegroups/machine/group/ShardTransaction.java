package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.Outboxes;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.routing.AtomicMessages;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies one transaction to the groups of a shard: its acks of pulled messages, its settlements of deliveries to
 * consumers, and its new messages. The transaction is a single PUBLISH with one sequence number, for which
 * {@code GroupCommands} creates an instance. It is not a Kafka transaction.
 *
 * <p>Messages for a group that this shard cannot change now, for example because it is in another shard, are
 * <em>outgoing</em>: they go into an outbox of the producer's group. So do messages for another group's queue that
 * already has such an outbox, which preserves their order. Outgoing messages are confirmed with the commit, and are
 * dropped later if their queue was deleted. All other messages are stored directly.
 *
 * <p>A routed transaction is committed even if a full queue refuses its own copies, provided that each message reaches
 * another queue. The producer then gets the rejection QUEUE_FULL, although everything else was applied.
 *
 * <p><em>Invariants:</em> all checks come before the first message is stored or settled. But the capacity check removes
 * expired or fully read messages, even if the transaction is then rejected.
 */
public final class ShardTransaction {

    /** A neutral definition for scanning outgoing messages. The target queue reads their fields when they arrive. */
    private static final QueueDefinition OUTGOING = new QueueDefinition(
            /* controlIndex= */ 0, /* queueId= */ 0, /* deadLetterQueueId= */ 0, "", QueueOptions.DEFAULT);

    private final GroupMachine producerGroup;
    private final CommandReader command;
    private final PublishCommand publish;
    private final TransactionParts parts;
    private final Map<Long, GroupMachine> groups = new LinkedHashMap<>();
    private final Map<GroupMachine, AtomicMessages> direct = new LinkedHashMap<>();
    private final List<PublishCommands.Part> directParts = new ArrayList<>();
    private final Map<QueueId, List<NewRun>> outgoing = new LinkedHashMap<>();
    private final List<ShardEvent> returned = new ArrayList<>(0);

    /**
     * Reads the transaction, and looks up its groups.
     *
     * @param producerGroup the producer's group
     * @param changeable returns a group by id if it may change, and otherwise null
     */
    public ShardTransaction(
            GroupMachine producerGroup, CommandReader command, LongFunction<@Nullable GroupMachine> changeable) {
        this.producerGroup = producerGroup;
        this.command = command;
        this.publish = PublishCommand.read(command.payload());
        this.parts = Objects.requireNonNull(publish.transaction());
        groups.put(producerGroup.groupId(), producerGroup);
        Stream.concat(settledGroupIds(), parts.groupIds().stream()).forEach(groupId -> {
            GroupMachine group = changeable.apply(groupId);
            if (group != null) {
                groups.put(groupId, group);
            }
        });
    }

    /** Returns the ids of the groups whose messages the transaction acks or settles. */
    public Stream<Long> settledGroupIds() {
        return Stream.concat(
                publish.acks().stream().map(PublishCommand.Ack::groupId),
                parts.settlements().stream().map(TransactionParts.Pushed::groupId));
    }

    /** Returns the groups that the transaction may change. */
    public Collection<GroupMachine> groups() {
        return groups.values();
    }

    /**
     * Commits, rejects or postpones the transaction, or resends the outcome of a retransmitted one. Then dispatches in
     * all its groups.
     *
     * @param area the messages of the command
     * @param firstOrdinal the ordinal of the first of those messages in the log entry
     */
    public void apply(MessageArea area, int firstOrdinal) {
        if (area.count() != publish.count()) {
            throw new MalformedCommandException("messages of a PUBLISH do not add up");
        }
        MessageScanner scanner = producerGroup.queues().partitions().scanner(command, area, firstOrdinal);
        producerGroup.handlers().publisher().transactOnce(command, publish, outcomes -> commit(scanner, outcomes));
        groups.values().forEach(GroupMachine::dispatchAndSchedule);
    }

    private void commit(MessageScanner scanner, PublishOutcomes outcomes) {
        PulledAcks pulled = PulledAcks.of(publish.acks(), groups::get);
        PushedSettlements pushed = new PushedSettlements(command.origin(), parts.settlements(), groups);
        if (!checkSettlements(pulled, pushed, outcomes)
                || !route(scanner, outcomes)
                || !checkMandatory(outcomes)
                || !evaluateSelectors(outcomes)
                || !AtomicPublishes.checkAcceptable(directParts, command, 1, outcomes)
                || !tryFreeCapacity(queueId -> pulled.concerns(queueId) || pushed.concerns(queueId), outcomes)) {
            return;
        }
        // The acks are still valid. The capacity check removed only expired messages that were not checked out, and
        // checkSettlements refuses an ack of such a message.
        int acked = pulled.apply();
        direct.values().forEach(AtomicMessages::store);
        AtomicMessages ownMessages = direct.get(producerGroup);
        Queue full = ownMessages == null ? null : ownMessages.offerToSkipped();
        outgoing.forEach(
                (to, newRuns) -> newRuns.forEach(each -> outboxes().add(to.groupId(), to.queueId(), each.run())));
        // The settlements come last, because a discarded message may use the capacity that the checks found in a
        // dead-letter queue.
        acked += pushed.apply();
        if (acked > 0) {
            producerGroup
                    .context()
                    .emit(ClientKey.of(command), new ShardEvent.ReceiptsSettled(command.sender(), new BitSet(), acked));
        }
        returned.forEach(event -> producerGroup.context().emit(ClientKey.of(command), event));
        if (full == null) {
            outcomes.confirm(1);
        } else {
            outcomes.reject(
                    1,
                    ErrorCode.QUEUE_FULL,
                    "partial tx completion: committed, but queue "
                            + full.definition().name()
                            + " is full and refused its copies; consume it, or raise its bound");
        }
    }

    /** Returns whether all acks and settlements are still valid. If not, rejects the transaction. */
    private static boolean checkSettlements(PulledAcks pulled, PushedSettlements pushed, PublishOutcomes outcomes) {
        int receipt = pulled.firstStale();
        SettleCommand.Settlement tags = pushed.firstStale();
        if (receipt == 0 && tags == null) {
            return true;
        }
        String which = tags == null
                ? "the message of receipt " + receipt
                : "a delivery with a tag from " + tags.firstTag() + " to " + tags.lastTag();
        outcomes.reject(
                1,
                ErrorCode.CONFLICT,
                "nothing was stored: " + which + " was settled before, or went back to its queue; drop the results");
        return false;
    }

    /**
     * Divides the messages into direct and outgoing ones. Returns false after it has rejected or postponed the
     * transaction.
     */
    private boolean route(MessageScanner scanner, PublishOutcomes outcomes) {
        if (publish.isRouted()) {
            return new RoutingCommands(producerGroup.context(), producerGroup.queues(), command)
                    .plan(
                            publish,
                            scanner,
                            outcomes,
                            (queue, newRuns) -> addDirect(producerGroup, queue, newRuns),
                            returned::add);
        }
        for (int i = 0; i < publish.sections().size(); i++) {
            PublishCommand.Section section = publish.sections().get(i);
            long groupId = parts.groupIds().get(i);
            GroupMachine group = groups.get(groupId);
            Queue queue = group == null ? null : group.queues().find(section.queueId());
            if (group == null || group != producerGroup && outboxes().has(section.queueId())) {
                outgoing.computeIfAbsent(new QueueId(groupId, section.queueId()), any -> new ArrayList<>())
                        .addAll(scanner.read(section.count(), 0, OUTGOING));
            } else if (queue == null) {
                outcomes.reject(1, ErrorCode.NOT_FOUND, RefusalCause.noQueueOfSection(i + 1));
                return false;
            } else {
                addDirect(group, queue, scanner.read(section.count(), section.flags(), queue.definition()));
            }
        }
        return true;
    }

    private void addDirect(GroupMachine group, Queue queue, List<NewRun> newRuns) {
        directParts.add(new PublishCommands.Part(queue, (int) NewRun.messages(newRuns), newRuns));
        direct.computeIfAbsent(group, each -> new AtomicMessages(each.queues(), command.entry()))
                .add(queue, newRuns);
    }

    /**
     * Rejects a mandatory transaction with outgoing messages, and then returns false. At the commit, this shard cannot
     * determine whether a subscription will match such a message.
     */
    private boolean checkMandatory(PublishOutcomes outcomes) {
        if (outgoing.isEmpty() || (command.payload().flags() & ShardCommand.MANDATORY) == 0) {
            return true;
        }
        outcomes.reject(
                1,
                ErrorCode.FORBIDDEN,
                "nothing was stored: a mandatory transaction cannot publish to a group that is in another shard"
                        + " or is moving; leave mandatory out, or ask the operator for `sluice tenant gather`");
        return false;
    }

    /**
     * Evaluates the selectors for the direct messages. Returns false after it has rejected or postponed the
     * transaction, because the routing budget ran out or a queue is closed for now; see
     * {@link PublishOutcomes#overBudget}.
     */
    private boolean evaluateSelectors(PublishOutcomes outcomes) {
        RoutingBudget budget = new RoutingBudget(producerGroup.context(), true);
        direct.values().forEach(messages -> messages.prepareRouting(budget));
        budget.charge();
        if (budget.isExceeded()) {
            outcomes.overBudget(1, budget);
        }
        return !budget.isExceeded();
    }

    /**
     * Removes expired messages from the queues, and returns whether the direct messages and the new outboxes then fit.
     * If not, rejects the transaction. The target queues of outgoing messages are not checked.
     */
    private boolean tryFreeCapacity(LongPredicate isSettledIn, PublishOutcomes outcomes) {
        long opened = outgoing.keySet().stream()
                .filter(to -> !outboxes().has(to.queueId()))
                .count();
        if (opened > 0 && outboxes().size() + opened > Outboxes.MAX_COUNT) {
            outcomes.reject(
                    1,
                    ErrorCode.THROTTLED,
                    "a queue group forwards to at most " + Outboxes.MAX_COUNT
                            + " queues at a time; commit again later, and consume the target queues that are full");
            return false;
        }
        long ids = 0;
        for (Map.Entry<GroupMachine, AtomicMessages> each : direct.entrySet()) {
            each.getValue().settlesIn(isSettledIn);
            AtomicMessages.Shortage shortage = publish.isRouted()
                    ? each.getValue().prepareAndCheckRouted()
                    : each.getValue().prepareAndCheck(ids);
            if (shortage != null) {
                new PublishIntake(each.getKey().context(), each.getKey().queues())
                        .rejectAsFull(shortage.queue(), 1, shortage.ids(), outcomes);
                return false;
            }
            ids += each.getValue().maxNewIdCount();
        }
        return true;
    }

    private Outboxes outboxes() {
        return producerGroup.queues().outboxes();
    }
}
