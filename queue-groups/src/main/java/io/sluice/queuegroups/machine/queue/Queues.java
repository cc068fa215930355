package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MappedNames;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.exchange.Exchanges;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The queues of one group, which of them were deleted, and which may have something to give out. */
public final class Queues implements DeadLetters {
    private static final long LARGE_PRIME = 2_654_435_761L;

    private final GroupContext context;
    private final StateMap<Queue> queues = new StateMap<>();
    private final LongLinkedOpenHashSet deleted = new LongLinkedOpenHashSet(2);
    private final ObjectLinkedOpenHashSet<Queue> touched = new ObjectLinkedOpenHashSet<>(2);
    private final QueueTimes due;
    /** Queues that gave out a part only, and are not due. */
    private final ObjectLinkedOpenHashSet<Queue> waiting = new ObjectLinkedOpenHashSet<>(2);

    private final Deduplication deduplication;
    private final Outboxes outboxes;
    private final PartitionOutboxes partitions;
    private final Inboxes inboxes;
    private final Exchanges exchanges;
    private final DelayQueues delays;
    private final QueuePolicies policies;
    private final KeptQueues kept;

    /** Control may define a name again before the shard has deleted its former queue. The later id counts. */
    private final TreeSet<NamedId> byName =
            new TreeSet<>(Comparator.comparing(NamedId::name).thenComparingLong(NamedId::queueId));

    /** Empty between two commands. */
    private final ArrayDeque<Queue> dispatchedLocals = new ArrayDeque<>(1);

    private LongConsumer removed = queueId -> {};

    private LongSupplier defaultDeadLetters = () -> 0;

    private record NamedId(String name, long queueId) {}

    public Queues(GroupContext context, boolean isHomeGroup) {
        this.context = context;
        this.due = new QueueTimes(context);
        this.inboxes = new Inboxes(context, this);
        this.deduplication = new Deduplication(context);
        this.outboxes = new Outboxes(context);
        this.partitions = new PartitionOutboxes(context, this, outboxes, isHomeGroup);
        this.delays = new DelayQueues(context, this);
        this.exchanges = new Exchanges(context.ledger(), this::idOf, delays);
        this.policies = new QueuePolicies(context, this, exchanges.policies());
        this.kept = new KeptQueues(context.ledger());
        whenRemoved(kept::erased);
        whenRemoved(policies::forget);
        whenRemoved(exchanges::queueRemoved);
    }

    public @Nullable Queue find(long queueId) {
        return kept.has(queueId) ? null : queues.find(queueId);
    }

    /** Also finds a queue that is deleted and kept, as {@link #all} and {@link #after} do. */
    public @Nullable Queue findStored(long queueId) {
        return queues.find(queueId);
    }

    /** Whether no queue has or had this id. */
    public boolean isUnused(long queueId) {
        return queues.find(queueId) == null && !deleted.contains(queueId);
    }

    public KeptQueues kept() {
        return kept;
    }

    /** Enters a queue under its id, and under its name unless it is kept. */
    public void add(Queue queue) {
        queues.put(queue.definition().queueId(), queue);
        rename(
                queue,
                kept.has(queue.definition().queueId())
                        ? null
                        : queue.definition().name());
        deduplication.define(queue.definition());
    }

    /** Changes only the index of names. @param name null for none */
    public void rename(Queue queue, @Nullable String name) {
        byName.remove(new NamedId(queue.definition().name(), queue.definition().queueId()));
        if (name != null) {
            byName.add(new NamedId(name, queue.definition().queueId()));
        }
    }

    /** The queue with this name or alias. */
    public @Nullable Queue named(String name) {
        return queues.find(idOf(name));
    }

    private long idOf(String name) {
        return idOfExact(MappedNames.queue(name));
    }

    long idOfExact(String mapped) {
        NamedId found = byName.floor(new NamedId(mapped, Long.MAX_VALUE));
        return found != null && found.name.equals(mapped) ? found.queueId : 0;
    }

    List<Queue> withPrefix(String prefix) {
        return byName.subSet(new NamedId(prefix, 0), new NamedId(prefix + Character.MAX_VALUE, 0)).stream()
                .map(each -> queues.get(each.queueId))
                .toList();
    }

    /** Adds a listener that gets the id of each queue that has left. The id of a local queue may come back. */
    public void whenRemoved(LongConsumer listener) {
        removed = removed.andThen(listener);
    }

    /** Null where there is no such queue, or it has none. */
    public @Nullable WorkBacklog backlog(long queueId) {
        Queue queue = find(queueId);
        return queue == null ? null : queue.backlog();
    }

    public Collection<Queue> all() {
        return queues.all();
    }

    public boolean isEmpty() {
        return queues.isEmpty();
    }

    /** The queue with the next greater id. */
    public @Nullable Queue after(long queueId) {
        return queues.after(queueId);
    }

    public Deduplication deduplication() {
        return deduplication;
    }

    /** As {@link #select}, for a client's messages. A queue that is closed for now leaves the command no steps. */
    public List<NewRun> admit(RoutingBudget budget, Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        if (inboxes.isClosed(queue.definition().queueId()) || partitions.holdsBack(queue, newRuns)) {
            budget.exhaust();
            return List.of();
        }
        return select(budget, queue, newRuns, entry);
    }

    /** See {@link Queue#select}. */
    List<NewRun> select(RoutingBudget budget, Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        long before = budget.steps();
        List<NewRun> allowed = queue.select(newRuns, entry, budget);
        if (budget.steps() > before) {
            // Its dispatch forgets the results, also if the messages are not offered.
            touch(queue);
        }
        return allowed;
    }

    public Outboxes outboxes() {
        return outboxes;
    }

    public PartitionOutboxes partitions() {
        return partitions;
    }

    public Inboxes inboxes() {
        return inboxes;
    }

    public DelayQueues delays() {
        return delays;
    }

    public QueuePolicies policies() {
        return policies;
    }

    public Exchanges exchanges() {
        return exchanges;
    }

    @Override
    public void republish(QueueDefinition from, Run run, DeadLetterReason reason) {
        outboxes.addDeadLetters(from, run.from(new DeadLetterOrigin(from.queueId(), 0, reason, 0, 0, context.nowMs())));
    }

    private Queue make(QueueDefinition definition) {
        return switch (definition.form()) {
            case WORK -> new WorkQueue(context, definition, this);
            case STATE -> new StateQueue(context, definition, this);
            case TOPIC, STREAM -> new TopicQueue(context, definition, this);
        };
    }

    private Queue readQueue(StateReader in) {
        QueueDefinition definition = QueueDefinition.restore(in);
        return switch (definition.form()) {
            case WORK -> WorkQueue.read(in, definition, context, this);
            case STATE -> StateQueue.read(in, definition, context, this);
            case TOPIC, STREAM -> TopicQueue.read(in, definition, context, this);
        };
    }

    /** An older definition than the one held changes nothing, nor does one of a deleted queue. */
    public void define(QueueDefinition own, Consumer<Subscription> closing, PendingReleases releases) {
        Queue queue = queues.find(own.queueId());
        if (deleted.contains(own.queueId())
                || queue != null && queue.definition().controlIndex() > own.controlIndex()) {
            return;
        }
        QueueDefinition definition = policies.govern(own).withMayOmitKeys(own.mayOmitKeys());
        if (queue == null) {
            Queue added = make(definition);
            added.redefine(definition.withRecent(context.shard().has(FormatFeature.SEPARATE_COPIES)));
            add(added);
            touch(added);
        } else {
            boolean recent = queue.definition().recent();
            deduplication.define(definition);
            partitions.redefined(queue.definition(), definition);
            if (context.shard().has(FormatFeature.FORM_CHANGES)
                    && definition.form() != queue.definition().form()) {
                waiting.remove(queue);
                touched.remove(queue);
                queue = reform(queue, definition, closing, releases);
                queues.put(definition.queueId(), queue);
            }
            queue.redefine(
                    context.shard().has(FormatFeature.LIVE_OPTIONS)
                            ? definition
                                    .after(queue.definition(), context.shard())
                                    .withRecent(recent)
                            : definition);
            balance(queue);
            touch(queue);
        }
    }

    /** After a change of form, and after messages of an outbox were dropped. See {@link QueueTotals#balance}. */
    public void balance(Queue queue) {
        if (context.shard().has(FormatFeature.FORM_CHANGES)) {
            queue.totals().balance(outboxes.waitingCount(queue.definition().queueId()));
        }
    }

    private Queue reform(
            Queue old, QueueDefinition definition, Consumer<Subscription> closing, PendingReleases releases) {
        if (!old.definition().isState() && !definition.isState()) {
            return old.reform(definition, closing, releases);
        }
        Queue successor = make(definition);
        outboxes.refill(
                definition.queueId(), new FormConversion(context.ledger()).handOver(old, successor, closing, releases));
        return successor;
    }

    /**
     * Gives a queue new messages. While it is refilled after a change of form, they wait behind the old ones.
     *
     * @return how many of the first are stored, or were before
     */
    public int offer(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        if (DelayQueues.includes(queue)) {
            return delays.hold(queue, newRuns, entry);
        } else if (PartitionOutboxes.anyLeaves(queue, newRuns)) {
            return partitions.offer(queue, newRuns, entry);
        }
        int taken = store(queue, newRuns, entry);
        context.shard().usage().published(context, queue.definition(), taken, NewRun.bytes(newRuns, taken, entry));
        return taken;
    }

    private int store(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        long queueId = queue.definition().queueId();
        if (!outboxes.has(queueId)) {
            return deduplication.offer(queue, newRuns, entry);
        }
        newRuns.forEach(each -> outboxes.add(context.groupId(), queueId, each.run()));
        int count = (int) NewRun.messages(newRuns);
        queue.totals().accepted(count);
        return count;
    }

    /** The queue leaves; its id never comes back. @return null where there is none, or its definition is newer */
    @Nullable
    public Queue remove(long queueId, long controlIndex) {
        Queue queue = queues.find(queueId);
        if (queue != null && queue.definition().controlIndex() > controlIndex) {
            return null;
        }
        deleted.add(queueId);
        return queue == null ? null : remove(queue);
    }

    private Queue remove(Queue queue) {
        long queueId = queue.definition().queueId();
        due.remove(queueId);
        deduplication.remove(queueId);
        inboxes.remove(queueId);
        inboxes.remove(queueId | OutboxId.WILLS);
        queues.remove(queueId);
        rename(queue, null);
        removed.accept(queueId);
        waiting.remove(queue);
        queue.changed();
        return queue;
    }

    /** A local queue leaves. Its id comes back with its name. */
    public Queue removeLocal(long queueId) {
        Queue queue = queues.get(queueId);
        touched.remove(queue);
        return remove(queue);
    }

    /** The next local queue that was dispatched, and whose consumers may have changed. */
    public @Nullable Queue pollDispatchedLocal() {
        return dispatchedLocals.poll();
    }

    /** Drops the messages that no consumer has, also those in outboxes. */
    public void purge(Queue queue, PendingReleases releases) {
        queue.totals().dropped(partitions.drop(queue.definition(), releases), DropReason.PURGED);
        purgePartition(queue, releases);
    }

    /** The same, but spares what waits for other partitions. */
    public void purgePartition(Queue queue, PendingReleases releases) {
        queue.purge(releases);
        queue.totals().dropped(outboxes.dropDeadLetters(queue.definition(), releases), DropReason.PURGED);
        queue.totals().dropped(outboxes.drop(queue.definition().queueId(), releases), DropReason.PURGED);
        queue.totals().dropped(outboxes.dropParked(queue.definition().queueId(), releases), DropReason.PURGED);
        balance(queue);
        touch(queue);
    }

    /** For a group that is deleted, and still has queues. */
    public Queue removeFirst() {
        return remove(Objects.requireNonNull(queues.after(null)));
    }

    @Override
    public int room(long queueId, Run run) {
        WorkBacklog backlog = backlog(queueId);
        return backlog == null ? 0 : backlog.bounds().room(run);
    }

    public void findDefaultDeadLettersBy(LongSupplier finder) {
        defaultDeadLetters = finder;
    }

    @Override
    public long defaultQueueId() {
        return defaultDeadLetters.getAsLong();
    }

    @Override
    public String name(long queueId) {
        Queue queue = queues.find(queueId);
        return queue == null ? "" : queue.definition().name();
    }

    @Override
    public void accept(long queueId, Run run) {
        touch(queues.get(queueId));
        Objects.requireNonNull(backlog(queueId)).adopt(run);
    }

    @Override
    public @Nullable DeadLetter describe(Run run) {
        DeadLetterOrigin origin = run.origin();
        WayBack from = origin == null ? null : WayBack.of(this, 0, run);
        return origin == null
                ? null
                : new DeadLetter(
                        name(origin.queueId()),
                        from == null ? "" : from.target().subscriptionName(),
                        origin.reason(),
                        origin.deliveries(),
                        origin.failures(),
                        origin.atMs());
    }

    @Override
    public int free(long toQueueId, Run run) {
        WayBack to = WayBack.of(this, toQueueId, run);
        return to == null ? -1 : to.target().fitting(run);
    }

    @Override
    public void takeBack(long toQueueId, Run run) {
        WayBack to = Objects.requireNonNull(WayBack.of(this, toQueueId, run));
        to.target().takeBack(run);
        touch(to.queue(), to.target().subscription());
    }

    /** The queue has to do something before the command is through. */
    public void touch(Queue queue) {
        touched.add(queue);
    }

    /** The same for a queue that exists. */
    public void touch(long queueId) {
        touch(queues.get(queueId));
    }

    /** The same, since the consumers of a subscription, their credit or what they have changed. */
    public void touch(Queue queue, Subscription subscription) {
        queue.touched(subscription);
        touched.add(queue);
    }

    /** The same, ahead of all that were touched so far. */
    public void touchFirst(Queue queue, Subscription subscription) {
        queue.touched(subscription);
        touched.addAndMoveToFirst(queue);
    }

    /** Queues that did not give out all that they can get their turn in the next {@link #dispatch}. */
    public void touchWaiting() {
        waiting.stream()
                .mapToLong(queue -> queue.definition().queueId())
                .sorted()
                .forEach(queueId -> touch(queues.get(queueId)));
    }

    /** Whether a further {@link #dispatch} would give out more, though nothing is due. */
    public boolean anyWaiting() {
        return !waiting.isEmpty();
    }

    /** Gives out what can be given out. @return the earliest time at which a touched queue has something to do */
    public long dispatch() {
        long dueMs = Run.NEVER;
        while (!touched.isEmpty()) {
            Queue queue = touched.removeFirst();
            if (!kept.isFrozen(queue.definition().queueId())) {
                queue.dispatch();
            }
            if (LocalQueueIds.isLocal(queue.definition().queueId())) {
                dispatchedLocals.add(queue);
            }
            dueMs = Math.min(dueMs, noteDue(queue));
            delays.removeIfDone(queue);
        }
        return Math.min(dueMs, Math.min(deduplication.nextDueMs(), policies.nextDueMs()));
    }

    /** After every change of a queue; {@link #dispatch} does it. */
    public long noteDue(Queue queue) {
        queue.changed();
        boolean exists = queues.find(queue.definition().queueId()) == queue;
        if (exists && kept.isFrozen(queue.definition().queueId())) {
            due.remove(queue.definition().queueId());
            waiting.remove(queue);
            kept.recount(queue);
            return Run.NEVER;
        }
        long dueMs = due.note(queue, exists);
        if (exists) {
            noteWaiting(queue);
        }
        return dueMs;
    }

    private void noteWaiting(Queue queue) {
        if (queue.hasWaiting()) {
            waiting.add(queue);
        } else if (!waiting.isEmpty()) {
            waiting.remove(queue);
        }
    }

    public long nextDueMs() {
        return Math.min(due.nextMs(), Math.min(deduplication.nextDueMs(), policies.nextDueMs()));
    }

    /** Looks at queues that are due only: a group may have thousands. */
    public void tick(WorkBudget budget) {
        LongArrayList ids = due.dueIds();
        // Where a tick cannot reach all, it begins anywhere, so that queues that are always due starve no others.
        int first = ids.size() < WorkBudget.MOST_VISITS
                ? 0
                : Math.floorMod(context.shard().index() * LARGE_PRIME, ids.size());
        for (int i = 0; i < ids.size() && budget.visit(); i++) {
            Queue queue = queues.get(ids.getLong((first + i) % ids.size()));
            queue.tick(budget);
            touch(queue);
        }
        deduplication.tick(budget);
    }

    /** For changes that no queue notes itself. */
    public void listAsChanged() {
        queues.all().forEach(Queue::changed);
    }

    /** All queues leave. */
    public Collection<Queue> removeAll() {
        List<Queue> all = List.copyOf(queues.all());
        all.forEach(this::remove);
        touched.clear();
        return all;
    }

    public void write(StateWriter out) {
        out.varint(deleted.size());
        deleted.forEach(out::varint);
        queues.write(out, (queue, to) -> {
            queue.definition().write(to);
            queue.write(to);
        });
        deduplication.write(out);
        if (out.has(FormatFeature.OUTBOXES)) {
            outboxes.write(out);
            inboxes.write(out);
            exchanges.write(out);
        }
        if (out.has(FormatFeature.POLICIES)) {
            policies.write(out);
        }
    }

    public void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            deleted.add(in.queueId(in.varint()));
        }
        for (int left = in.count(); left > 0; left--) {
            Queue queue = readQueue(in);
            add(queue);
            noteDue(queue);
        }
        deduplication.read(in);
        if (in.has(FormatFeature.OUTBOXES)) {
            outboxes.read(in);
            inboxes.read(in);
            exchanges.read(in);
        }
        if (in.has(FormatFeature.POLICIES)) {
            policies.read(in);
        }
    }

    public void verify() {
        deduplication.verify();
        outboxes.verify();
        policies.verify();
        exchanges.verify(queueId -> find(queueId) != null);
        for (Queue queue : queues.all()) {
            queue.verify();
            delays.verify(queue);
            if (kept.isFrozen(queue.definition().queueId())) {
                kept.verify(queue);
                continue;
            }
            Check.that(queue.hasWaiting() == waiting.contains(queue), "a queue that waits for its turn gets none");
            due.verify(queue);
        }
    }
}
