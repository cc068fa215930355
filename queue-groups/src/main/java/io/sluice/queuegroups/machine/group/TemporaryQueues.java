package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.command.ExpectLockoutCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the temporary queues of one group are deleted, and deletes them with any messages that they still have.
 * {@link DeclareCommands} registers most of them, and {@link GroupMachine} calls this class after each dispatch and in
 * each tick. The queues themselves are in {@link Queues}.
 *
 * <p>A temporary queue is deleted after an idle time, when its last consumer leaves (<em>auto-delete</em>), or when the
 * session state that owns it ends (<em>exclusive</em>). A queue with none of these rules stays until a command deletes
 * it. All times in this class are on the group's idle clock.
 *
 * <p><em>Invariants:</em> an exclusive queue has a session state, or is due for deletion. No defined queue has the name
 * of a temporary one.
 */
final class TemporaryQueues {
    private static final int HEAP_BYTES = 300;

    /** The end time of a queue whose session state has ended. Such a queue is due immediately. */
    private static final long ORPHANED = 0;
    /** How long an auto-delete queue retains its messages for consumers whose node has failed or disconnected them. */
    private static final long RECONNECT_MS = 300_000;
    /** Ticks remove a lost consumer within this time after the end of its grace period. */
    private static final long REMOVAL_MS = 5_000;

    private final GroupContext context;
    private final Queues queues;
    private final BiConsumer<Queue, String> closer;
    private final StateMap<Rule> rules = new StateMap<>();
    private final TreeMap<String, Long> byName = new TreeMap<>();
    private final TreeMap<Long, TreeSet<Long>> byOwner = new TreeMap<>();
    private final DueTimes due = new DueTimes();
    private long heapBytes;

    /**
     * The deletion rule and the current status of one temporary queue.
     *
     * @param ownerId the id of the session state that owns an exclusive queue; otherwise 0
     * @param inUse whether the queue had consumers after the last command
     * @param endMs the end of the idle time or of the wait for lost consumers, at which the queue is due for deletion;
     *     {@link Run#NEVER} while neither runs, and {@link #ORPHANED} after its owner has ended
     * @param lostUntilMs a consumer that is removed before this time counts as lost with its node, and may reconnect. A
     *     queue without consumers has a value other than 0 only while it is an auto-delete queue that waits for such
     *     consumers, with or without messages
     */
    private record Rule(
            long queueId, String name, LocalQueueSpec spec, long ownerId, boolean inUse, long endMs, long lostUntilMs) {
        long heapBytes() {
            return (long) HEAP_BYTES + TextHeap.bytes(name) + TextHeap.bytes(spec.note());
        }
    }

    /**
     * Creates an instance without queues, and registers it with {@code queues} for removals and for idle times that a
     * policy changes.
     *
     * @param closer drops the contents of a removed queue, and sends its consumers the reason
     */
    TemporaryQueues(GroupContext context, Queues queues, BiConsumer<Queue, String> closer) {
        this.context = context;
        this.queues = queues;
        this.closer = closer;
        queues.whenRemoved(this::removeRule);
        queues.policies().whenIdleTimeChanged(this::restartIdleTime);
    }

    int size() {
        return rules.size();
    }

    long heapBytes() {
        return heapBytes;
    }

    private @Nullable Rule find(long queueId) {
        return LocalQueueIds.isLocal(queueId) ? rules.find(queueId) : null;
    }

    /**
     * Returns the parameters with which the queue was declared. Returns null if it has no rule here, as is the case for
     * a defined queue and for the queue of a delayed exchange.
     */
    @Nullable
    LocalQueueSpec specOf(long queueId) {
        Rule rule = find(queueId);
        return rule == null ? null : rule.spec;
    }

    /** Returns the id of the session state that owns the queue, or 0 if the queue is not exclusive. */
    long ownerOf(long queueId) {
        Rule rule = find(queueId);
        return rule == null ? 0 : rule.ownerId;
    }

    /** Returns the number of messages in the exclusive queues of a session state. */
    long messagesOf(long ownerId) {
        return byOwner.getOrDefault(ownerId, new TreeSet<>()).stream()
                .mapToLong(id -> Objects.requireNonNull(queues.find(id)).storedMessages())
                .sum();
    }

    List<Long> queuesOf(long ownerId) {
        return List.copyOf(byOwner.getOrDefault(ownerId, new TreeSet<>()));
    }

    int countOf(long ownerId) {
        return byOwner.getOrDefault(ownerId, new TreeSet<>()).size();
    }

    /**
     * Registers a temporary queue that was just created, and starts its idle time.
     *
     * @param ownerId the id of the session state that owns an exclusive queue; otherwise 0
     */
    void add(QueueDefinition queue, LocalQueueSpec spec, long ownerId) {
        add(new Rule(
                queue.queueId(),
                queue.name(),
                spec,
                ownerId,
                /* inUse= */ false,
                idleEndMs(queue.queueId(), spec),
                /* lostUntilMs= */ 0));
    }

    private void add(Rule rule) {
        rules.put(rule.queueId, rule);
        due.set(rule.queueId, rule.endMs);
        byName.put(rule.name, rule.queueId);
        heapBytes += rule.heapBytes();
        context.ledger().addTemporaryQueues(1);
        if (rule.ownerId != 0) {
            byOwner.computeIfAbsent(rule.ownerId, any -> new TreeSet<>()).add(rule.queueId);
        }
    }

    /**
     * Returns the end of an idle time that starts now. Of the queue's own idle time and its policy's, the shorter one
     * applies. Without either, the result is {@link Run#NEVER}.
     */
    private long idleEndMs(long queueId, LocalQueueSpec spec) {
        return Math.min(endAfter(spec.idleMs()), endAfter(queues.policies().idleMs(queueId)));
    }

    private long endAfter(long idleMs) {
        return idleMs == 0 ? Run.NEVER : context.idleClock().nowMs() + Math.min(idleMs, Run.NEVER / 4);
    }

    private void update(Rule rule, boolean inUse, long endMs) {
        update(rule, inUse, endMs, 0);
    }

    /**
     * Replaces the status of a queue, unless it is {@link #ORPHANED}: nothing postpones the deletion of such a queue.
     */
    private void update(Rule rule, boolean inUse, long endMs, long lostUntilMs) {
        if (rule.endMs != ORPHANED) {
            rules.put(
                    rule.queueId,
                    new Rule(rule.queueId, rule.name, rule.spec, rule.ownerId, inUse, endMs, lostUntilMs));
            due.set(rule.queueId, endMs);
        }
    }

    private void removeRule(long queueId) {
        Rule rule = rules.remove(queueId);
        if (rule != null) {
            due.set(queueId, Run.NEVER);
            byName.remove(rule.name);
            heapBytes -= rule.heapBytes();
            context.ledger().addTemporaryQueues(-1);
            byOwner.computeIfPresent(rule.ownerId, (same, ids) -> ids.remove(queueId) && ids.isEmpty() ? null : ids);
        }
    }

    /**
     * Restarts the idle time after an inspection, a purge or a pull receive. If a queue has no idle time and waits for
     * lost consumers, a restart would make it permanent. Such a queue keeps its end time instead, but stays for at
     * least {@link #REMOVAL_MS} from now. Defined queues and queues with consumers are not affected.
     */
    void recordUse(long queueId) {
        Rule rule = find(queueId);
        if (rule == null || rule.endMs == Run.NEVER || idleEndMs(queueId, rule.spec) != Run.NEVER || !awaitsClients()) {
            restartIdleTime(queueId);
        } else {
            update(rule, rule.inUse, Math.max(rule.endMs, endAfter(REMOVAL_MS)), rule.lostUntilMs);
        }
    }

    /**
     * Restarts the idle time of a queue without consumers. A queue that was waiting for lost consumers then waits for
     * its first consumer again, as a new queue does.
     */
    void restartIdleTime(long queueId) {
        Rule rule = find(queueId);
        if (rule != null && !rule.inUse) {
            update(rule, false, idleEndMs(rule.queueId, rule.spec));
        }
    }

    /**
     * Records that the queue is about to lose consumers that did not ask to leave. They count as present during the
     * grace period. This has no effect on a defined queue, an exclusive queue, or a queue that is not in use.
     */
    void consumersLost(long queueId, long graceMs) {
        Rule rule = find(queueId);
        if (rule != null && rule.inUse && rule.ownerId == 0 && context.shard().has(FormatFeature.IDLE_CLOCK)) {
            long untilMs = context.idleClock().nowMs() + graceMs + REMOVAL_MS;
            untilMs = awaitsClients() ? Math.max(untilMs, rule.lostUntilMs) : untilMs;
            rules.put(
                    queueId,
                    new Rule(queueId, rule.name, rule.spec, /* ownerId= */ 0, /* inUse= */ true, rule.endMs, untilMs));
        }
    }

    /** Whether the format version lets a queue wait for lost consumers for the rest of their grace period. */
    private boolean awaitsClients() {
        return context.shard().has(FormatFeature.AWAITED_CLIENTS);
    }

    /**
     * Applies an EXPECT_LOCKOUT, which announces that all clients of the group will be disconnected. Consumers that
     * leave within the announced time then count as lost; see {@link #consumersLost}.
     */
    void expectLockout(CommandReader command) {
        int withinMs = Math.max(0, ExpectLockoutCommand.read(command.payload()).withinMs());
        byName.values().forEach(queueId -> consumersLost(queueId, withinMs));
    }

    /** Makes the exclusive queues of an ended session state due for deletion. */
    void ownerEnded(long ownerId) {
        byOwner.getOrDefault(ownerId, new TreeSet<>()).forEach(id -> update(rules.get(id), false, ORPHANED));
    }

    void delete(long queueId) {
        String name = rules.get(queueId).name;
        closer.accept(queues.removeTemporary(queueId), "queue " + name + " was deleted");
    }

    /**
     * Deletes a temporary queue, with any messages, if it still has the name of a newly defined queue. Before this
     * call, {@link QueueCarryOver} tries to turn the temporary queue into the defined one, or to rename it if it has
     * messages. The shard cannot resolve the conflict by refusing the definition.
     */
    void onDefined(long queueId) {
        Queue queue = queues.find(queueId);
        Long temporaryId = queue == null ? null : byName.get(queue.definition().name());
        if (temporaryId != null) {
            delete(temporaryId);
        }
    }

    /**
     * Deletes the named queue if it is due, for a command that arrives before the tick that would delete it. An idle
     * queue that still has messages is not deleted here, so the command may keep it alive.
     */
    void deleteIfDue(String name) {
        Long queueId = byName.get(name);
        if (queueId != null && due.dueMs(queueId) <= context.idleClock().nowMs() && !hasIdleMessages(queueId)) {
            delete(queueId);
        }
    }

    /** Whether a due queue still has messages, and is due because of its idle time and not because its owner ended. */
    private boolean hasIdleMessages(long queueId) {
        return context.shard().has(FormatFeature.IDLE_CLOCK)
                && due.dueMs(queueId) != ORPHANED
                && Objects.requireNonNull(queues.find(queueId)).storedMessages() > 0;
    }

    /**
     * Deletes an idle queue with its messages, and reports their number to the leader. Only those whose TTL has passed
     * go to its dead-letter exchange first. If the budget runs out, the queue stays due for a later tick.
     */
    private void expire(Queue queue, WorkBudget budget) {
        if (queue.definition().hasDeadLetterExchange()) {
            queue.tick(budget);
            queues.scheduler().touch(queue);
        }
        if (!budget.exhausted()) {
            context.emitEndedUnused(queue.definition().name(), "", "", queue.storedMessages());
            delete(queue.definition().queueId());
        }
    }

    /**
     * Updates the queues that have gained their first consumer or lost their last one, which may delete an auto-delete
     * queue immediately. Call it after each dispatch.
     */
    void updateInUse() {
        for (Queue queue = queues.scheduler().pollDispatchedTemporary();
                queue != null;
                queue = queues.scheduler().pollDispatchedTemporary()) {
            Rule rule = find(queue.definition().queueId());
            if (rule == null || rule.inUse == hasConsumers(queue)) {
                continue;
            }
            if (rule.inUse) {
                lastConsumerLeft(rule, queue);
            } else {
                update(rule, true, Run.NEVER);
            }
        }
    }

    /**
     * Starts the idle time of a queue, or deletes it if it is auto-delete. An auto-delete queue whose consumers were
     * lost stays for the rest of their grace period, and up to {@link #RECONNECT_MS} longer if it has messages.
     */
    private void lastConsumerLeft(Rule rule, Queue queue) {
        long nowMs = context.idleClock().nowMs();
        long graceMs = awaitsClients() ? Math.max(0, rule.lostUntilMs - REMOVAL_MS - nowMs) : 0;
        if (!rule.spec.autoDelete()) {
            long endMs = idleEndMs(rule.queueId, rule.spec);
            update(rule, false, endMs == Run.NEVER ? endMs : endMs + graceMs);
        } else if (graceMs > 0) {
            update(rule, false, nowMs + graceMs, nowMs + graceMs);
        } else if (nowMs < rule.lostUntilMs && queue.storedMessages() > 0) {
            retainForReconnect(rule);
        } else {
            if (awaitsClients() && rule.ownerId == 0) {
                context.emitEndedUnused(rule.name, "", "", queue.storedMessages());
            }
            delete(rule.queueId);
        }
    }

    private void retainForReconnect(Rule rule) {
        update(rule, false, Math.min(context.idleClock().nowMs() + RECONNECT_MS, idleEndMs(rule.queueId, rule.spec)));
    }

    private static boolean hasConsumers(Queue queue) {
        for (Subscription subscription : queue.subscriptions()) {
            if (subscription.consumerCount() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the next time on the idle clock, not in machine time, at which a queue is due. */
    long nextDueMs() {
        return due.nextMs();
    }

    /**
     * Deletes the queues that are due with their messages, within the budget. An auto-delete queue that has messages
     * for lost consumers first gets up to {@link #RECONNECT_MS} more, once.
     */
    void tick(WorkBudget budget) {
        for (long queueId : due.dueBy(context.idleClock().nowMs(), WorkBudget.MAX_VISITS)) {
            if (!budget.visit()) {
                return;
            }
            if (!hasIdleMessages(queueId)) {
                delete(queueId);
            } else if (rules.get(queueId).lostUntilMs != 0) {
                retainForReconnect(rules.get(queueId));
            } else {
                expire(Objects.requireNonNull(queues.find(queueId)), budget);
            }
        }
    }

    LocalsPage page(LocalsPage.Query query) {
        return new LocalsPage(
                size(),
                List.of(),
                byName.tailMap(query.name(), false).values().stream()
                        .limit(query.most())
                        .map(id -> row(rules.get(id)))
                        .toList());
    }

    private LocalsPage.TemporaryQueueRow row(Rule rule) {
        QueueStats stats = Objects.requireNonNull(queues.find(rule.queueId)).stats();
        QueueOptions options = rule.spec.options();
        return new LocalsPage.TemporaryQueueRow(
                rule.name,
                options.get(QueueOption.ALIAS),
                options.get(QueueOption.FORM).label(),
                rule.ownerId,
                rule.spec.autoDelete(),
                rule.spec.idleMs(),
                stats.ready() + stats.delayed(),
                stats.unacked(),
                stats.consumers(),
                stats.bytes());
    }

    void verify(LongPredicate isSessionState) {
        Check.same(rules.size(), byName.size(), "names of temporary queues");
        for (Rule rule : rules.all()) {
            Queue queue = Objects.requireNonNull(queues.find(rule.queueId));
            Check.same(rule.endMs, due.dueMs(rule.queueId), "due time of a temporary queue");
            if (rule.endMs != ORPHANED) {
                Check.that(
                        rule.ownerId == 0 || isSessionState.test(rule.ownerId),
                        "an exclusive queue outlives its session state");
                Check.that(rule.inUse == hasConsumers(queue), "a temporary queue missed a change of its consumers");
            }
        }
    }

    void write(StateWriter out) {
        rules.write(out, (rule, to) -> {
            to.i64(rule.queueId);
            to.string(rule.name);
            to.u8(rule.spec.flags());
            to.varint(rule.spec.idleMs());
            to.bytes(rule.spec.options().toBytes());
            to.string(rule.spec.note());
            to.varint(rule.ownerId);
            to.bool(rule.inUse);
            to.i64(rule.endMs);
            if (to.has(FormatFeature.IDLE_CLOCK)) {
                to.varint(rule.lostUntilMs);
            }
        });
    }

    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            add(new Rule(
                    in.queueId(in.i64()),
                    in.string(),
                    LocalQueueSpec.of(in.u8(), in.varint(), in.bytes(in.count()), in.string()),
                    in.varint(),
                    in.bool(),
                    in.i64(),
                    in.has(FormatFeature.IDLE_CLOCK) ? in.varint() : 0));
        }
    }
}
