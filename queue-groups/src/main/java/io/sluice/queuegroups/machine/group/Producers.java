package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.SequenceStep;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.IdleProducers;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the producers of one group, indexed by name and by connection. It applies OPEN_PRODUCER and CLOSE_PRODUCER,
 * and {@link PublishCommands} finds its producers here. It enforces the group's maximum number of producers, and the
 * tenant's limit on their heap in this shard. Restored and moved producers bypass both.
 *
 * <p>A producer that no connection has open is <em>idle</em>, and expires after a period of machine time. If a new
 * producer needs the capacity, the one that has been idle for longest is evicted earlier, even from another group of
 * the tenant. The leader also evicts idle producers when a node's heap is short. The name of an expired producer starts
 * over. An evicted producer leaves its last sequence number in {@link EvictionRecords} and continues after it, but its
 * outcomes are lost. An open producer is never evicted, because its client would then find a gap in its sequence
 * numbers.
 *
 * <p>The <em>batch histories</em> of Kafka's producers are separate state; see {@link ProducerSequences}.
 *
 * <p><em>Invariants:</em> {@code idle} contains exactly the producers without an owner. The tenant's ledger includes
 * the size of all producers.
 */
final class Producers implements IdleProducers {
    private static final int LONG_IDLE_MS = 60_000;

    final ProducerSequences sequences;
    final EvictionRecords evicted;

    private final GroupContext context;
    private final Map<String, Producer> byName = new LinkedHashMap<>();
    /** The producers by their current owner, and by the previous owner that it has fenced. */
    private final Map<ClientKey, Producer> byClient = new LinkedHashMap<>();

    private final TreeSet<Producer> idle = new TreeSet<>(Producer.LONGEST_IDLE_FIRST);
    private final BooleanSupplier isStopped;

    /**
     * Creates an instance without producers.
     *
     * @param isStopped whether the group is held or quarantined, so that no producer may be evicted
     * @param markChanged reports the group as changed, since a command for another group can evict from it
     */
    Producers(GroupContext context, BooleanSupplier isStopped, Runnable markChanged) {
        this.context = context;
        this.isStopped = isStopped;
        this.sequences = new ProducerSequences(context, isStopped, markChanged);
        this.evicted = new EvictionRecords(context, () -> context.limits().producerExpiryMs(), markChanged);
    }

    /** Returns the producer of which the client is the owner or the fenced previous owner, or null if there is none. */
    @Nullable
    Producer find(ClientKey client) {
        return byClient.get(client);
    }

    @Nullable
    Producer named(String name) {
        return byName.get(name);
    }

    /** Returns why a batch from that origin cannot take the step, or null if it can. */
    @Nullable
    String conflict(SequenceStep step, long origin) {
        Producer producer = byName.get(step.producer());
        ClientKey owner = producer == null ? null : producer.owner();
        if (producer == null
                || owner == null
                || owner.origin() != origin
                || producer.epoch() != step.epoch()
                || producer.hasOpenOutcomes()) {
            return "producer " + step.producer() + " is not open for this client: open it again";
        }
        return producer.lastSequence() == step.expected()
                ? null
                : "producer " + step.producer() + " has another sequence number by now: open it again";
    }

    /** Takes a step without a {@link #conflict}, after its batch was stored. */
    void take(SequenceStep step) {
        Objects.requireNonNull(byName.get(step.producer())).continueAfter(step.next());
    }

    /**
     * Sends the client the outcome of a range of sequence numbers. Those whose messages have not reached their
     * partitions yet are reported as being forwarded instead.
     */
    void sendOutcomes(ClientKey client, Producer producer, long first, long last, RangeEvent outcome) {
        long from = first;
        while (from <= last) {
            long to = producer.endOfForwardingRange(from, last);
            RangeEvent event = producer.isForwarding(from) ? ShardEvent.Forwarding::new : outcome;
            context.emit(client, event.of(client.sender(), from, to));
            from = to + 1;
        }
    }

    /** Creates the event for a range of sequence numbers. */
    interface RangeEvent {
        ShardEvent of(long sender, long firstSequence, long lastSequence);
    }

    /**
     * Opens the producer for the client with a new epoch, which fences the previous owner. If the client is already the
     * owner, it gets the same response again. The client is refused if the producer belongs to another API key, if its
     * sender number has another producer open, or if a new producer exceeds a limit. But if the command states that the
     * other API key was deleted, the client's API key takes the producer over.
     *
     * <p>If the tenant is over its heap limit, a new producer needs {@link #evictHistories} or else
     * {@link #evictLongIdle} to succeed. After that, {@link #ensureCapacity} enforces the limits on producers, and may
     * evict a producer however briefly it has been idle.
     *
     * @param epochs supplies the new epoch
     */
    void open(CommandReader command, IntSupplier epochs) {
        ClientKey client = ClientKey.of(command);
        OpenProducerCommand open = OpenProducerCommand.read(command.payload());
        String name = open.name();
        String keyName = open.keyName();
        Producer existing = byName.get(name);
        Producer owned = byClient.get(client);
        if (owned != null && owned != existing && client.equals(owned.owner())) {
            refuse(client, ErrorCode.ALREADY_EXISTS, "this producer number is open under another name");
        } else if (existing != null && !List.of(keyName, open.deletedKeyName()).contains(existing.keyName())) {
            context.emit(client, new ShardEvent.ProducerOwned(client.sender(), existing.keyName()));
        } else if (existing == null && context.shard().isOverLimit() && !evictHistories() && !evictLongIdle()) {
            refuse(client, ErrorCode.QUOTA_EXCEEDED, StateHeap.refusal("close producers or use their names again"));
        } else if (existing == null && !ensureCapacity()) {
            refuse(client, ErrorCode.QUOTA_EXCEEDED, limitMessage());
        } else {
            if (owned != null && owned != existing) {
                owned.clearFencedOwner();
                byClient.remove(client);
            }
            Producer producer = existing == null ? add(create(name, keyName)) : existing;
            resize(producer, () -> producer.setKeyName(keyName));
            // A repeated request means that the response was lost, or that the request arrived twice. A new epoch would
            // then fence the messages that the client is already publishing.
            boolean repeated = client.equals(producer.owner());
            assignOwner(producer, client, repeated ? producer.epoch() : epochs.getAsInt());
        }
    }

    private Producer create(String name, String keyName) {
        Producer producer = new Producer(name, keyName);
        if (!name.startsWith(OpenProducerCommand.ANONYMOUS)) {
            evicted.take(identity(name)).ifPresent(producer::continueAfter);
        }
        return producer;
    }

    private static byte[] identity(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    private void refuse(ClientKey client, ErrorCode code, String message) {
        context.fail(client, CommandType.OPEN_PRODUCER, code, message);
    }

    /** Adds a producer without an owner, regardless of any limit. Returns false if its name is in use. */
    boolean restore(Producer producer) {
        return !byName.containsKey(producer.name()) && idle.add(add(producer));
    }

    private Producer add(Producer producer) {
        byName.put(producer.name(), producer);
        context.ledger().idleProducers().put(context.groupId(), this);
        context.ledger().addProducerBytes(producer.heapBytes());
        return producer;
    }

    private void resize(Producer producer, Runnable change) {
        long before = producer.heapBytes();
        change.run();
        context.ledger().addProducerBytes(producer.heapBytes() - before);
    }

    /**
     * Records sequence numbers as rejected, without sending an event. While the tenant's producers are at their limit,
     * or the tenant has used up its overdraft, a new range displaces the oldest one. The producer's state then does not
     * grow, except by its first range.
     */
    void reject(Producer producer, long first, long last, ErrorCode code) {
        int max = isTenantAtLimit() || !context.shard().hasOverdraft()
                ? 1
                : context.limits().maxRejectedRangesPerProducer();
        resize(producer, () -> producer.reject(first, last, code, max));
    }

    /** Makes the client the owner of the producer, and notifies both the new and the previous owner. */
    private void assignOwner(Producer producer, ClientKey client, int epoch) {
        ClientKey previousOwner = producer.owner();
        if (producer.fencedOwner() != null) {
            byClient.remove(producer.fencedOwner());
        }
        idle.remove(producer);
        producer.open(client, epoch, context.nowMs());
        byClient.put(client, producer);
        if (previousOwner != null && !previousOwner.equals(client)) {
            context.emit(previousOwner, new ShardEvent.ProducerFenced(previousOwner.sender(), epoch));
        }
        context.emit(client, new ShardEvent.ProducerOpened(client.sender(), epoch, producer.lastSequence()));
    }

    /**
     * Closes the client's producer, and responds even if there is none. For a fenced previous owner, only the record of
     * that client is removed.
     *
     * @param forget whether to remove the producer's state too, because no client will reopen it. A producer that fails
     *     {@link Producer#isWorthKeeping} is removed in any case
     */
    void close(ClientKey client, boolean forget) {
        Producer producer = byClient.get(client);
        context.emit(client, new ShardEvent.ProducerLeft(client.sender()));
        if (producer == null) {
            return;
        }
        if (!client.equals(producer.owner())) {
            byClient.remove(client);
            producer.clearFencedOwner();
        } else if (forget) {
            remove(producer);
        } else {
            disown(producer);
        }
    }

    /**
     * Closes the producers of lost clients without an event. The clients may reopen them over another connection, but a
     * producer that fails {@link Producer#isWorthKeeping} is removed.
     */
    void closeLost(Predicate<ClientKey> lost) {
        for (Producer producer : List.copyOf(byName.values())) {
            if (producer.owner() != null && lost.test(producer.owner())) {
                disown(producer);
            } else if (producer.fencedOwner() != null && lost.test(producer.fencedOwner())) {
                byClient.remove(producer.fencedOwner());
                producer.clearFencedOwner();
            }
        }
    }

    /**
     * Sends every owner an error that makes it retry its publishes, which may have been dropped while the group was
     * held for a move.
     */
    void requestRetry() {
        String owned = "the queue group was held for a move; retry";
        for (Producer producer : byName.values()) {
            ClientKey owner = producer.owner();
            if (owner != null) {
                context.fail(owner, CommandType.PUBLISH, ErrorCode.UNAVAILABLE, owned);
            }
        }
    }

    private void disown(Producer producer) {
        if (producer.isWorthKeeping()) {
            removeClients(producer);
            producer.disown(context.nowMs());
            idle.add(producer);
        } else {
            remove(producer);
        }
    }

    private void removeClients(Producer producer) {
        if (producer.owner() != null) {
            byClient.remove(producer.owner());
        }
        if (producer.fencedOwner() != null) {
            byClient.remove(producer.fencedOwner());
        }
    }

    private void remove(Producer producer) {
        removeClients(producer);
        idle.remove(producer);
        byName.remove(producer.name());
        context.ledger().addProducerBytes(-producer.heapBytes());
        if (byName.isEmpty()) {
            context.ledger().idleProducers().remove(context.groupId());
        }
    }

    /** Removes all producers and batch histories, when the group is deleted or has moved. */
    void clear() {
        sequences.clear();
        evicted.clear();
        List.copyOf(byName.values()).forEach(this::remove);
    }

    private boolean isTenantAtLimit() {
        return context.ledger().producerBytes() >= context.limits().maxProducerBytesPerTenant();
    }

    /**
     * Returns whether one more producer may be added. At a limit, it first evicts the producer that has been idle for
     * longest: from this group if the group is full, and otherwise from any group of the tenant.
     */
    private boolean ensureCapacity() {
        boolean groupIsFull = byName.size() >= context.limits().maxProducersPerGroup();
        if (!groupIsFull && !isTenantAtLimit()) {
            return true;
        }
        IdleProducers from = groupIsFull ? this : longestIdle();
        return from.evictLongestIdle();
    }

    /**
     * Evicts batch histories to free heap for one producer, and returns whether it evicted enough. One history is
     * enough while the tenant has overdraft left, and three are needed once that is used up. It may evict some and
     * still return false.
     */
    private boolean evictHistories() {
        int missingCount = context.shard().hasOverdraft() ? 1 : 3;
        while (missingCount > 0 && sequences.evictOne()) {
            missingCount--;
        }
        return missingCount == 0;
    }

    /**
     * Evicts the tenant's longest-idle producer, unless it became idle so recently that its client may be reconnecting.
     * Returns whether it evicted one.
     */
    private boolean evictLongIdle() {
        IdleProducers from = longestIdle();
        return from.oldestUseMs() <= context.nowMs() - LONG_IDLE_MS && from.evictLongestIdle();
    }

    /**
     * Returns the producers of the tenant's group that has the longest-idle producer, or this object if none is idle.
     */
    private IdleProducers longestIdle() {
        return IdleProducers.withLongestIdle(
                this, context.ledger().idleProducers().values());
    }

    @Override
    public LongStream useTimesMs() {
        return idle.stream().mapToLong(Producer::lastUsedMs);
    }

    @Override
    public int bytesEach() {
        return Producer.BASE_BYTES;
    }

    @Override
    public int idleCount() {
        return idle.size();
    }

    @Override
    public long oldestUseMs() {
        return idle.isEmpty() || isStopped.getAsBoolean()
                ? Run.NEVER
                : idle.first().lastUsedMs();
    }

    @Override
    public boolean evictLongestIdle() {
        if (idle.isEmpty()) {
            return false;
        }
        context.beforeChange();
        Producer oldest = idle.first();
        evicted.add(identity(oldest.name()), oldest.lastSequence(), oldest.lastUsedMs());
        remove(oldest);
        return true;
    }

    private String limitMessage() {
        String limit = isTenantAtLimit()
                ? "the tenant's producers have reached their limit of "
                        + context.limits().maxProducerBytesPerTenant() + " bytes (groups.maxProducerBytesPerTenant)"
                : "the queue group has reached its limit of " + byName.size()
                        + " producers (groups.maxProducersPerGroup)";
        return limit + " and all of them are open: close some";
    }

    /** Removes expired batch histories and idle producers. */
    void tick(WorkBudget budget) {
        sequences.tick(budget);
        evicted.tick(budget);
        while (idleDueMs() <= context.nowMs() && budget.take(1)) {
            context.beforeChange();
            remove(idle.first());
        }
    }

    long nextDueMs() {
        return Math.min(Math.min(idleDueMs(), evicted.nextDueMs()), sequences.nextDueMs());
    }

    private long idleDueMs() {
        return idle.isEmpty()
                ? Run.NEVER
                : idle.first().lastUsedMs() + context.limits().producerExpiryMs();
    }

    int size() {
        return byName.size();
    }

    void forEachOwnerOrigin(LongConsumer visitor) {
        for (Producer producer : byName.values()) {
            if (producer.owner() != null) {
                visitor.accept(producer.owner().origin());
            }
        }
    }

    /** Adds the producers and batch histories to a ledger whose counts were reset. */
    void addToLedger() {
        sequences.addToLedger();
        context.ledger().addProducerBytes(heapBytes());
        if (!byName.isEmpty()) {
            context.ledger().idleProducers().put(context.groupId(), this);
        }
    }

    long heapBytes() {
        return byName.values().stream().mapToLong(Producer::heapBytes).sum();
    }

    void verify() {
        sequences.verify();
        int clients = 0;
        int withoutOwner = 0;
        for (Producer producer : byName.values()) {
            producer.verify();
            clients +=
                    verifyRegistered(producer, producer.owner()) + verifyRegistered(producer, producer.fencedOwner());
            withoutOwner += producer.owner() == null ? 1 : 0;
            Check.that(idle.contains(producer) == (producer.owner() == null), "an idle producer never expires");
        }
        Check.same(clients, byClient.size(), "connections of producers");
        Check.same(withoutOwner, idle.size(), "producers that are to expire");
    }

    private int verifyRegistered(Producer producer, @Nullable ClientKey client) {
        Check.that(client == null || byClient.get(client) == producer, "a producer's connection is not registered");
        return client == null ? 0 : 1;
    }

    void write(StateWriter out) {
        sequences.write(out);
        out.varint(byName.size());
        byName.values().forEach(producer -> producer.write(out));
    }

    /**
     * Reads the producers, and adds them to the ledger.
     *
     * @param hasBatchHistories whether batch histories precede them
     */
    void read(StateReader in, boolean hasBatchHistories) {
        if (hasBatchHistories) {
            sequences.read(in);
        }
        for (int left = in.count(); left > 0; left--) {
            Producer producer = add(Producer.read(in));
            if (producer.owner() == null) {
                idle.add(producer);
            } else {
                byClient.put(producer.owner(), producer);
            }
            if (producer.fencedOwner() != null) {
                byClient.put(producer.fencedOwner(), producer);
            }
        }
    }
}
