package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MappedNames;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueDefinitionCodec;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.exchange.Exchanges;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The queues of one group by id and by name, the ids of its erased queues, and the parts that all queues share. Each
 * {@code GroupMachine} has one instance, through which its commands, ticks and queries reach the queues.
 */
public final class Queues {
    private final GroupContext context;
    private final StateMap<Queue> queues = new StateMap<>();
    /** The ids of erased queues. A late definition must not create such a queue again. */
    private final LongLinkedOpenHashSet erasedIds = new LongLinkedOpenHashSet(2);

    private final QueueScheduler scheduler;
    private final QueueIntake intake;
    private final DeadLetterPaths deadLetters;
    private final Deduplication deduplication;
    private final Outboxes outboxes;
    private final PartitionOutboxes partitions;
    private final RedriveOutboxes redriveOutboxes;
    private final Inboxes inboxes;
    private final RoomClaims claims;
    private final Exchanges exchanges;
    private final DelayQueues delays;
    private final DeferredMessages deferred;
    private final QueuePolicies policies;
    private final SoftDeletedQueues softDeleted;
    private final UncommittedRecords uncommitted = new UncommittedRecords(this);

    /**
     * The index of names. The control shard may define a name again before this shard has deleted the former queue. The
     * name then refers to the greater id.
     */
    private final TreeSet<NamedId> byName =
            new TreeSet<>(Comparator.comparing(NamedId::name).thenComparingLong(NamedId::queueId));

    private LongConsumer onRemoved = queueId -> {};

    /** Whether internal queues of a format before {@link FormatFeature#QUEUE_ROLES} may still lack their roles. */
    private boolean rolesMissing;

    private record NamedId(String name, long queueId) {}

    public Queues(GroupContext context, boolean isHomeGroup) {
        this.context = context;
        this.scheduler = new QueueScheduler(context, this, queues);
        this.intake = new QueueIntake(context, this);
        this.deadLetters = new DeadLetterPaths(context, this);
        this.inboxes = new Inboxes(context, this);
        this.claims = new RoomClaims(context, this);
        this.deduplication = new Deduplication(context);
        this.outboxes = new Outboxes(context);
        this.partitions = new PartitionOutboxes(context, this, outboxes, isHomeGroup);
        this.redriveOutboxes = new RedriveOutboxes(context, this, outboxes);
        this.delays = new DelayQueues(context, this);
        this.exchanges = new Exchanges(context.ledger(), this::idOf, delays, context.lastUseClock());
        this.policies = new QueuePolicies(context, this, exchanges.policies());
        this.deferred = new DeferredMessages(context, outboxes);
        this.softDeleted = new SoftDeletedQueues(context.ledger(), deferred);
        this.rolesMissing = !context.shard().has(FormatFeature.QUEUE_ROLES);
        whenRemoved(softDeleted::onErased);
        whenRemoved(uncommitted::remove);
        whenRemoved(policies::remove);
        whenRemoved(exchanges::unbindQueue);
    }

    /** Returns the queue, or null if it does not exist or is soft-deleted. */
    public @Nullable Queue find(long queueId) {
        return softDeleted.has(queueId) ? null : queues.find(queueId);
    }

    /** As {@link #find}, but also finds a soft-deleted queue, as {@link #all} and {@link #after} do. */
    public @Nullable Queue findEvenIfDeleted(long queueId) {
        return queues.find(queueId);
    }

    /**
     * Returns whether no queue has this id, and none was erased under it. A removed temporary queue leaves its id
     * unused.
     */
    public boolean isIdUnused(long queueId) {
        return queues.find(queueId) == null && !erasedIds.contains(queueId);
    }

    /**
     * Returns whether the caller must now give the queues of an earlier format their roles, and clears
     * {@link #rolesMissing} if so. It returns true at most once: after the format version has gained roles, and not
     * while the whole group is soft-deleted.
     */
    public boolean beginRoleUpgrade() {
        boolean due = rolesMissing && context.shard().has(FormatFeature.QUEUE_ROLES) && !softDeleted.isWholeGroup();
        rolesMissing &= !due;
        return due;
    }

    public RoomClaims claims() {
        return claims;
    }

    public UncommittedRecords uncommitted() {
        return uncommitted;
    }

    public SoftDeletedQueues softDeleted() {
        return softDeleted;
    }

    /**
     * Registers a queue under its id, and under its name unless it is soft-deleted. If the queue deduplicates, this
     * creates its {@link DuplicateFilter}. It also sets the usage of the queue's soft-deleted subscriptions aside.
     */
    public void add(Queue queue) {
        queues.put(queue.definition().queueId(), queue);
        indexByName(
                queue,
                softDeleted.has(queue.definition().queueId())
                        ? null
                        : queue.definition().name());
        deduplication.define(queue.definition());
        softDeleted.recountSubscriptions(queue);
    }

    /**
     * Changes the name under which the queue is found. Its definition is not changed.
     *
     * @param name null removes the queue from the index of names
     */
    public void indexByName(Queue queue, @Nullable String name) {
        byName.remove(new NamedId(queue.definition().name(), queue.definition().queueId()));
        if (name != null) {
            byName.add(new NamedId(name, queue.definition().queueId()));
        }
    }

    /** Returns the queue with this name or alias, or null if there is none or it is soft-deleted. */
    public @Nullable Queue findByName(String name) {
        return queues.find(idOf(name));
    }

    private long idOf(String name) {
        return idOfExact(MappedNames.queue(name));
    }

    /** Returns the id of the queue with exactly this name, or 0. It resolves no alias. */
    long idOfExact(String mapped) {
        NamedId found = byName.floor(new NamedId(mapped, Long.MAX_VALUE));
        return found != null && found.name.equals(mapped) ? found.queueId : 0;
    }

    /** Returns the queues whose names begin with the prefix, without the soft-deleted ones. */
    public List<Queue> withPrefix(String prefix) {
        return byName.subSet(new NamedId(prefix, 0), new NamedId(prefix + Character.MAX_VALUE, 0)).stream()
                .map(each -> queues.get(each.queueId))
                .toList();
    }

    /** Adds a listener that receives the id of each removed queue. The id of a temporary queue may be reused later. */
    public void whenRemoved(LongConsumer listener) {
        onRemoved = onRemoved.andThen(listener);
    }

    /** Returns {@link Queue#backlog}, or null if the queue does not exist, is soft-deleted or is no work queue. */
    public @Nullable WorkBacklog backlog(long queueId) {
        Queue queue = find(queueId);
        return queue == null ? null : queue.backlog();
    }

    public Collection<Queue> all() {
        return queues.all();
    }

    /** Returns all queues, also soft-deleted ones, without encoding any for a capture. They must not be modified. */
    public Collection<Queue> readOnly() {
        return queues.readOnly();
    }

    public boolean isEmpty() {
        return queues.isEmpty();
    }

    /** Returns the queue with the next greater id, or null. */
    public @Nullable Queue after(long queueId) {
        return queues.after(queueId);
    }

    public Deduplication deduplication() {
        return deduplication;
    }

    public QueueScheduler scheduler() {
        return scheduler;
    }

    public QueueIntake intake() {
        return intake;
    }

    public DeadLetterPaths deadLetters() {
        return deadLetters;
    }

    public Outboxes outboxes() {
        return outboxes;
    }

    public PartitionOutboxes partitions() {
        return partitions;
    }

    public RedriveOutboxes redriveOutboxes() {
        return redriveOutboxes;
    }

    public Inboxes inboxes() {
        return inboxes;
    }

    public DelayQueues delays() {
        return delays;
    }

    public DeferredMessages deferred() {
        return deferred;
    }

    public QueuePolicies policies() {
        return policies;
    }

    public Exchanges exchanges() {
        return exchanges;
    }

    private Queue create(QueueDefinition definition) {
        return switch (definition.form()) {
            case WORK -> new WorkQueue(context, definition, deadLetters);
            case STATE -> new StateQueue(context, definition, deadLetters);
            case TOPIC, STREAM -> new TopicQueue(context, definition, deadLetters);
        };
    }

    private Queue readQueue(StateReader in) {
        QueueDefinition definition = QueueDefinitionCodec.read(in);
        return switch (definition.form()) {
            case WORK -> WorkQueue.read(in, definition, context, deadLetters);
            case STATE -> StateQueue.read(in, definition, context, deadLetters);
            case TOPIC, STREAM -> TopicQueue.read(in, definition, context, deadLetters);
        };
    }

    /**
     * Creates or redefines a queue with the options of its policy, and touches it. It ignores a definition that is
     * older than the present one, or is for an erased queue. It also ignores a change of type in a format that cannot
     * convert queues, since the queue's snapshot would be unreadable. The control shard refuses such changes there.
     *
     * <p>A change of type converts the queue, and erases its soft-deleted subscriptions. {@link UncommittedRecords}
     * defers such a change while a stream has unfinished Kafka transactions.
     *
     * @param own the definition without the options of a policy
     * @param closing receives each subscription that ends or gets another mode, before its consumers are closed
     */
    public void define(QueueDefinition own, Consumer<Subscription> closing, PendingReleases releases) {
        Queue queue = queues.find(own.queueId());
        boolean changesForm = queue != null && queue.definition().form() != own.form();
        if (erasedIds.contains(own.queueId())
                || changesForm && !context.shard().has(FormatFeature.FORM_CHANGES)
                || queue != null && queue.definition().controlIndex() > own.controlIndex()
                || uncommitted.deferIfNeeded(own)) {
            return;
        }
        QueueDefinition definition = policies.applyPolicy(own).withMayOmitKeys(own.mayOmitKeys());
        if (queue == null) {
            Queue added = create(definition);
            added.redefine(definition.withCreatedSinceFormat4(context.shard().has(FormatFeature.SEPARATE_COPIES)));
            add(added);
            scheduler.touch(added);
        } else {
            boolean recent = queue.definition().createdSinceFormat4();
            deduplication.define(definition);
            claims.remove(definition.queueId());
            partitions.onRedefined(queue.definition(), definition);
            prepareModes(queue, definition, closing);
            if (changesForm) {
                softDeleted.eraseSubscriptions(queue, releases);
                scheduler.removeUnfinished(queue);
                scheduler.untouch(queue);
                queue = convert(queue, definition, closing, releases);
                queues.put(definition.queueId(), queue);
                // The consumers of a work queue have a named subscription only now.
                prepareModes(queue, definition, closing);
            }
            queue.redefine(
                    context.shard().has(FormatFeature.LIVE_OPTIONS)
                            ? definition
                                    .succeeding(queue.definition(), context.shard())
                                    .withCreatedSinceFormat4(recent)
                            : definition);
            balanceCounts(queue);
            scheduler.touch(queue);
        }
    }

    private static void prepareModes(Queue queue, QueueDefinition next, Consumer<Subscription> closing) {
        NamedSubscriptions named = queue.namedSubscriptions();
        if (named != null) {
            named.topicSubscriptions().modes().prepareFor(next, closing);
        }
    }

    /**
     * Corrects a work queue's counts of the messages that it has accepted and that have left it. Called after each
     * redefinition, purge and FORWARD, and after redriven messages were dropped on arrival, since these can leave the
     * counts inconsistent. See {@link QueueTotals#rebalanceCounters}.
     */
    public void balanceCounts(Queue queue) {
        if (context.shard().has(FormatFeature.FORM_CHANGES)) {
            queue.totals()
                    .rebalanceCounters(outboxes.waitingCount(queue.definition().queueId()));
        }
    }

    /** Returns the queue that has the new type, which may be the old object. It may start a refill. */
    private Queue convert(
            Queue old, QueueDefinition definition, Consumer<Subscription> closing, PendingReleases releases) {
        if (!old.definition().isState() && !definition.isState()) {
            return old.convertTo(definition, closing, releases);
        }
        Queue successor = create(definition);
        outboxes.refill(
                definition.queueId(), new FormConversion(context.ledger()).handOver(old, successor, closing, releases));
        return successor;
    }

    /**
     * Removes a queue, even a soft-deleted one, and stores its id as erased, even if no such queue exists yet. Does
     * nothing if the queue's definition is newer than the deletion. The caller must close the queue's consumers and
     * release its messages.
     *
     * @return the removed queue, or null if none was removed
     */
    @Nullable
    public Queue remove(long queueId, long controlIndex) {
        Queue queue = queues.find(queueId);
        if (queue != null && queue.definition().controlIndex() > controlIndex) {
            return null;
        }
        erasedIds.add(queueId);
        return queue == null ? null : remove(queue);
    }

    private Queue remove(Queue queue) {
        long queueId = queue.definition().queueId();
        scheduler.unschedule(queueId);
        deduplication.remove(queueId);
        claims.remove(queueId);
        inboxes.remove(queueId);
        inboxes.remove(queueId | OutboxId.WILLS);
        inboxes.remove(OutboxId.forRedrive(queueId, 0));
        inboxes.remove(OutboxId.forFirstPartition(queueId));
        queues.remove(queueId);
        indexByName(queue, null);
        onRemoved.accept(queueId);
        scheduler.removeUnfinished(queue);
        queue.markChanged();
        return queue;
    }

    /**
     * Removes a temporary queue or a delay queue, which must exist, with its bindings. Its id is not stored as erased,
     * since a later queue with the same name gets the same id. The caller must release the messages, or {@link #add}
     * the queue again under another id.
     */
    public Queue removeTemporary(long queueId) {
        Queue queue = queues.get(queueId);
        scheduler.untouch(queue);
        return remove(queue);
    }

    /**
     * Drops the queue's messages that are not checked out. That includes its scheduled messages, and those in this
     * group's outboxes that wait for the queue, for its other partitions, or for its dead-letter exchange. It does not
     * purge the other partitions.
     */
    public void purge(Queue queue, PendingReleases releases) {
        queue.totals().countDropped(partitions.drop(queue.definition(), releases), DropReason.PURGED);
        queue.totals().countDropped(deferred.purge(queue.definition().queueId(), releases), DropReason.PURGED);
        if (partitions.parksForAll(queue.definition())) {
            queue.totals().countDropped(outboxes.dropParked(queue.definition().queueId(), releases), DropReason.PURGED);
        }
        purgePartition(queue, releases);
    }

    /** As {@link #purge}, but keeps the messages in the outboxes for other partitions and in the redrive outboxes. */
    public void purgePartition(Queue queue, PendingReleases releases) {
        queue.purge(releases);
        queue.totals().countDropped(outboxes.dropDeadLetters(queue.definition(), releases), DropReason.PURGED);
        queue.totals().countDropped(outboxes.drop(queue.definition().queueId(), releases), DropReason.PURGED);
        queue.totals().countDropped(partitions.dropOwn(queue.definition(), releases), DropReason.PURGED);
        balanceCounts(queue);
        scheduler.touch(queue);
    }

    /** Removes the queue with the lowest id from a deleted group, which must still have one. */
    public Queue removeFirst() {
        return remove(Objects.requireNonNull(queues.after(null)));
    }

    /** Calls {@link Queue#markChanged} for all queues, after a change of the whole group such as a hold. */
    public void markAllChanged() {
        queues.all().forEach(Queue::markChanged);
    }

    /** Removes all queues, and returns them. The caller must release their messages. */
    public Collection<Queue> removeAll() {
        List<Queue> all = List.copyOf(queues.all());
        all.forEach(this::remove);
        scheduler.untouchAll();
        return all;
    }

    public void write(StateWriter out) {
        out.varint(erasedIds.size());
        erasedIds.forEach(out::varint);
        queues.write(out, (queue, to) -> {
            QueueDefinitionCodec.write(queue.definition(), to);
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
        if (out.has(FormatFeature.OUTBOX_TURNS)) {
            claims.write(out);
        }
        if (out.has(FormatFeature.QUEUE_ROLES)) {
            out.bool(rolesMissing);
        }
    }

    public void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            erasedIds.add(in.queueId(in.varint()));
        }
        for (int left = in.count(); left > 0; left--) {
            Queue queue = readQueue(in);
            add(queue);
            scheduler.reschedule(queue);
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
        if (in.has(FormatFeature.OUTBOX_TURNS)) {
            claims.read(in);
        }
        rolesMissing = !in.has(FormatFeature.QUEUE_ROLES) || in.bool();
    }

    public void verify() {
        deduplication.verify();
        outboxes.verify();
        deferred.verify(queueId -> queues.find(queueId) != null);
        policies.verify();
        exchanges.verify(queueId -> find(queueId) != null);
        for (Queue queue : queues.all()) {
            queue.verify();
            delays.verify(queue);
            if (softDeleted.isFrozen(queue.definition().queueId())) {
                softDeleted.verify(queue);
                continue;
            }
            scheduler.verify(queue);
        }
    }
}
