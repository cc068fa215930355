package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.state.Snapshot;
import io.sluice.queuegroups.machine.store.IndexPages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Drives one machine with random commands from a seed, checks every effect against a {@link Model}, crashes and
 * restores it from snapshots of any age, and compares it with a replica that is restored at other times.
 */
final class Simulation {
    static final int MESSAGE_BYTES = 64;
    static final long TENANT = 7;
    static final long GROUP = 1;
    /** Stands between the commands of an entry: the refusal tells which command's effects follow. */
    private static final long MARKER = 1L << 40;

    private static final ShardCommand MARKER_COMMAND = new SetPrefetchCommand(1, 1).from(TENANT, GROUP, 0, MARKER);

    final Random random;
    final Model model;
    final MachineLimits limits;

    /** Of the queue that has a delay, from format version 2 on. */
    long delayMs;

    /** Of the queues that have a TTL now and then. */
    final Map<Long, Long> ttlsMs = new TreeMap<>(Map.of(15L, 300L, 16L, 300L, 31L, 400L));
    /** Entries that the machine says are alive; the others are gone from disk. */
    TreeMap<Long, ByteBuffer> bodies = new TreeMap<>();

    ShardMachine machine;
    long index;
    long nextId = 1;
    boolean consolidates;
    List<ByteBuffer> history = new ArrayList<>();
    private List<Snapshot> snapshots = new ArrayList<>();
    private ShardMachine replica;
    private Shard other;
    private final EndedLeases leases = new EndedLeases();
    private final EndedTimes times = new EndedTimes();
    private final UnsavedShares shares = new UnsavedShares();
    private List<Action> running = List.of();
    private int current;
    /** By the machine that told them: a group may go to another one and back. */
    private final Map<ShardMachine, ToldChanges> told = new IdentityHashMap<>();

    private final ByteBuffer scratch = ByteBuffer.allocate(1 << 20);

    /** The shard that does not have the group now. */
    private record Shard(
            ShardMachine machine,
            ShardMachine replica,
            long index,
            TreeMap<Long, ByteBuffer> bodies,
            List<ByteBuffer> history,
            List<Snapshot> snapshots) {}

    Simulation(long seed) {
        this.random = new Random(seed);
        boolean exactBytes = random.nextBoolean();
        this.limits = new MachineLimits(
                /* maxProducersPerGroup= */ 1_000,
                /* producerExpiryMs= */ 20_000,
                /* maxConsumersPerQueue= */ 1_000,
                random.nextInt(4) == 0 ? 8 : 65_536,
                random.nextInt(6) == 0 ? 12 : 100_000,
                random.nextInt(4) == 0 ? 2 : 10_000,
                /* maxProducerBytesPerTenant= */ 1 << 20,
                random.nextInt(3) == 0 ? 3 : 1_000,
                /* maxSubscriptionsPerTenant= */ 10_000,
                random.nextInt(4) == 0 ? 15 : 10_000);
        this.model = new Model(exactBytes, limits);
        this.machine = new ShardMachine(limits, source(history));
        this.replica = new ShardMachine(limits, source(history));
        List<ByteBuffer> otherHistory = new ArrayList<>();
        this.other = new Shard(
                new ShardMachine(limits, source(otherHistory)),
                new ShardMachine(limits, source(otherHistory)),
                0,
                new TreeMap<>(),
                otherHistory,
                new ArrayList<>());
        model.nowMs = 1_000_000;
        for (int shard = 0; shard < 2; shard++) {
            raw(limits.forShard());
            swap();
        }
        ShardCommand define = new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(TENANT, GROUP);
        step(List.of(new Action(define)));
    }

    private static IndexPages.Source source(List<ByteBuffer> entries) {
        return TestConsolidator.source(at -> entries.get((int) at - 1));
    }

    void consolidate() {
        new TestConsolidator(machine, bodies, command -> step(List.of(new Action(command)))).run(2);
    }

    /** Both shards go to the newest format version. */
    void raise() {
        for (int shard = 0; shard < 2; shard++) {
            raw(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
            swap();
        }
        ModelQueue delaying = model.queues.get(15L);
        delayMs = delaying == null ? 0 : delaying.options.get(QueueOption.DELAY_MS);
        model.version = FormatVersion.NEWEST;
        model.raisedMs = model.nowMs;
        ModelTopic.everyQueue(model).forEach(ModelQueue::orderUndelivered);
    }

    /** Waits until nothing is due: the model does not know which messages a higher TTL or delay would still reach. */
    void changeTimes() {
        long queueId = List.copyOf(ttlsMs.keySet()).get(random.nextInt(ttlsMs.size()));
        step(List.of(new Actions(this).tick()));
        settleTime();
        model.nowMs = machine.timeMs();
        delayMs = queueId == 15 ? random.nextInt(3) * 50L : delayMs;
        ttlsMs.put(queueId, List.of(0L, 50L, 300L, 5_000L).get(random.nextInt(4)));
        step(List.of(
                model.topics.containsKey(queueId)
                        ? new TopicActions(this).define(queueId)
                        : new Actions(this).define(queueId)));
        settleTime();
    }

    /** Whether outcomes are soon forgotten. */
    boolean forgetful() {
        return limits.maxRejectedRangesPerProducer() < 100;
    }

    /** Whether not every message's id may be remembered. */
    boolean fewIds() {
        return limits.maxDedupeIdsPerTenant() < 100;
    }

    boolean tightLoose() {
        return limits.maxUnsettledRunsPerQueue() < 100 || limits.maxUnsettledRunsPerTenant() < 100;
    }

    /** Grows with every entry, whatever shard the group is in. */
    long controlIndex() {
        return index + other.index;
    }

    /** What is done now is done to the other shard. */
    void swap() {
        Shard then = new Shard(machine, replica, index, bodies, history, snapshots);
        machine = other.machine;
        replica = other.replica;
        index = other.index;
        bodies = other.bodies;
        history = other.history;
        snapshots = other.snapshots;
        other = then;
    }

    /** Applies a command that is not in the model and answers its effects. */
    List<Effect> raw(ShardCommand command) {
        ShardEntryWriter writer = new ShardEntryWriter(scratch.clear());
        assertThat(writer.tryAdd(command)).isTrue();
        model.nowMs = Math.max(machine.timeMs(), model.nowMs);
        List<Effect> effects = new ArrayList<>();
        apply(writer.finish(model.nowMs), List.of(), (group, origin, effect) -> effects.add(effect));
        return effects;
    }

    private void apply(ByteBuffer filled, List<Long> relocatedTopicIds, Effects effects) {
        ByteBuffer entry = ByteBuffer.allocate(filled.remaining()).put(filled).flip();
        bodies.put(++index, entry);
        history.add(entry);
        shares.onLeader(machine, entry, relocatedTopicIds, () -> machine.apply(index, entry, effects));
        assertThat(machine.groups().quarantineCause(GROUP)).isNull();
        machine.verify();
        told.computeIfAbsent(machine, ToldChanges::new).verify(1 + (int) (index % 5));
        replica = shares.onReplica(replica, entry, source(history), () -> replicate(entry));
    }

    private void replicate(ByteBuffer entry) {
        Runnable replicate = () -> replica.apply(index, entry, Effects.DROP);
        if (index % 4 == 0) {
            // Of the replica, since a look at a queue would copy it and hide that a change does not.
            Harness.duringCapture(replica, replicate);
        } else {
            replicate.run();
        }
    }

    /** Applies the actions as one entry. */
    void step(List<Action> actions) {
        ShardEntryWriter writer = new ShardEntryWriter(scratch.clear());
        assertThat(writer.tryAdd(MARKER_COMMAND)).isTrue();
        for (Action action : actions) {
            assertThat(writer.tryAdd(action.command)).isTrue();
            assertThat(writer.tryAdd(MARKER_COMMAND)).isTrue();
        }
        // A new leader's clock may lag: machine time does not go back.
        long leaderMs = model.nowMs - random.nextInt(3);
        model.nowMs = Math.max(machine.timeMs(), leaderMs);
        running = actions;
        current = -1;
        ModelTopic.everyQueue(model).forEach(queue -> queue.timePassed(model.nowMs));
        List<Long> relocatedTopicIds = actions.stream()
                .map(action -> action.relocatedQueueId)
                .filter(model.topics::containsKey)
                .toList();
        apply(writer.finish(leaderMs), relocatedTopicIds, this::effect);
        ModelTopic.everyQueue(model).forEach(queue -> queue.timePassed(model.nowMs));
        assertThat(current).as("commands applied").isEqualTo(actions.size());
        checkStats();
    }

    private void effect(long groupId, long origin, Effect effect) {
        if (effect instanceof Effect.QueueDeleted || effect instanceof Effect.LanesWanted) {
            return;
        }
        if (effect.sender() == MARKER || effect instanceof Effect.Deliver) {
            followTime();
        }
        if (effect.sender() == MARKER) {
            if (current >= 0) {
                running.get(current).after.run();
            }
            current++;
            model.resent.clear();
            if (current < running.size()) {
                running.get(current).before.run();
            }
        } else if (effect instanceof Effect.Deliver deliver) {
            deliver(origin, deliver);
        } else if (effect instanceof ShardEvent.Received received) {
            pulls(origin, received).received(new ClientKey(origin, received.sender()), received);
        } else {
            running.get(current).effect.accept(origin, effect);
        }
    }

    private void deliver(long origin, Effect.Deliver deliver) {
        ClientKey client = new ClientKey(origin, deliver.sender());
        List<Long> ids = ids(deliver);
        if (model.consumers.containsKey(client)) {
            model.deliver(origin, deliver, ids);
        } else {
            pulls(origin, deliver).deliver(client, deliver, ids);
        }
        var consumer = model.consumers.get(client);
        ModelQueue queue = consumer == null ? pulls(origin, deliver).queue : consumer.queue;
        for (long id : ids) {
            assertThat(reason(deliver.failure()))
                    .as("reason of %s", deliver)
                    .isEqualTo((queue.subscription == null ? model.messages : queue.copies).get(id).reason);
        }
    }

    private String reason(@Nullable FailureRef ref) {
        if (ref == null) {
            return "";
        }
        assertThat(bodies).as("entries that are alive").containsKey(ref.index());
        return FailureReason.read(EntryMessages.of(bodies.get(ref.index())).slice(ref.ordinal(), 1), ref.atMs())
                .reason();
    }

    /** Of the queue that the client asked. */
    private ModelPulls pulls(long origin, Effect effect) {
        return ModelTopic.pulled(model).stream()
                .map(queue -> queue.pulls)
                .filter(pulls -> pulls.all.containsKey(new ClientKey(origin, effect.sender())))
                .findFirst()
                .orElseThrow(() -> new AssertionError("nobody asked for " + effect));
    }

    /** A tick goes from queue to queue by their ids: what comes back in one may find another one full. */
    private void followTime() {
        EndedTrials.follow(machine, model);
        for (ModelQueue queue : model.queues.values()) {
            leases.follow(machine, model, queue);
            times.follow(machine, model, queue);
            followDeadLetters(queue);
        }
        ModelTopic.pulled(model).stream()
                .filter(queue -> queue.subscription != null)
                .forEach(queue -> leases.follow(machine, model, queue));
    }

    private void followDeadLetters(ModelQueue queue) {
        QueueStats stats = machine.queues().stats(GROUP, queue.id);
        if (stats != null) {
            queue.retried(
                    model, stats.counters().deadLettered(), stats.counters().deadLettersRefused());
            RedriveStatus redrive = machine.queues().details(GROUP, queue.id).redrive();
            queue.redrive.follow(model, redrive == null ? 0 : redrive.moved());
        }
    }

    private List<Long> ids(Effect.Deliver deliver) {
        ByteBuffer entry = bodies.get(deliver.index());
        assertThat(entry)
                .as("entry %s of %s is not alive", deliver.index(), deliver)
                .isNotNull();
        ByteBuffer slice = EntryMessages.of(entry).slice(deliver.firstOrdinal(), deliver.count());
        List<Long> ids = new ArrayList<>();
        for (int at = 0; at < slice.limit(); at += 4 + slice.getInt(at)) {
            ids.add(Messages.id(slice, at));
        }
        return ids;
    }

    private void checkStats() {
        for (ModelQueue queue : model.queues.values()) {
            QueueStats stats = machine.queues().stats(GROUP, queue.id);
            assertThat(stats).as("queue %s", queue.id).isNotNull();
            assertThat(stats.unacked()).as("unacked of %s", queue.id).isEqualTo(queue.checkedOut);
            assertThat(stats.ready() + stats.delayed() + stats.unacked()).isLessThanOrEqualTo(queue.held());
            assertThat(stats.accepted())
                    .as("what came into %s left or is there", queue.id)
                    .isEqualTo(stats.left() + stats.ready() + stats.delayed() + stats.unacked());
            if (queue.bound() != Long.MAX_VALUE) {
                assertThat(stats.ready() + stats.delayed() + stats.unacked())
                        .as("held by %s", queue.id)
                        .isEqualTo(queue.held());
            }
            assertThat(stats.consumers()).isEqualTo((int) model.consumers.values().stream()
                    .filter(c -> c.queue == queue)
                    .count());
        }
        for (ModelTopic topic : model.topics.values()) {
            QueueStats stats = machine.queues().stats(GROUP, topic.id);
            assertThat(stats.unacked())
                    .isEqualTo(topic.subscriptions.values().stream()
                            .mapToLong(queue -> queue.checkedOut)
                            .sum());
            assertThat(stats.consumers()).isEqualTo((int) model.consumers.values().stream()
                    .filter(c -> c.queue.id == topic.id)
                    .count());
        }
    }

    /** What is referred to no more leaves the disk. */
    void forgetDeadEntries() {
        bodies.keySet().removeIf(i -> machine.ledgers().liveBytes(i, i) == 0);
    }

    /** The machine restarts from a snapshot of any age and the log after it, and must reach the same state. */
    void crash() {
        long hash = machine.stateHash();
        machine = recovered();
        machine.verify();
        assertThat(machine.stateHash()).as("state after a crash").isEqualTo(hash);
    }

    void restartReplica() {
        replica = recovered();
    }

    void snapshot() {
        snapshots.add(machine.capture());
        if (snapshots.size() > 3) {
            snapshots.remove(random.nextInt(3));
        }
    }

    private ShardMachine recovered() {
        ShardMachine fresh = new ShardMachine(limits, source(history));
        if (!snapshots.isEmpty() && random.nextInt(10) > 0) {
            Snapshot snapshot = snapshots.get(random.nextInt(snapshots.size()));
            fresh = ShardMachine.restore(Harness.join(snapshot), source(history));
        }
        while (fresh.appliedIndex() < index) {
            fresh = replayNext(fresh);
        }
        return fresh;
    }

    private ShardMachine replayNext(ShardMachine behind) {
        long next = behind.appliedIndex() + 1;
        ByteBuffer entry = history.get((int) next - 1);
        return shares.onReplica(behind, entry, source(history), () -> behind.apply(next, entry, Effects.DROP));
    }

    void compareReplica() {
        assertThat(replica.stateHash()).as("hash of the replica").isEqualTo(machine.stateHash());
    }

    /** Ticks until nothing is left to do now. */
    void settleTime() {
        List<ShardCommand> fanOuts = machine.fanOuts();
        for (int ticks = 0; machine.nextDueMs() <= model.nowMs || !fanOuts.isEmpty(); ticks++) {
            assertThat(ticks).as("ticks without an end").isLessThan(20_000);
            step(List.of(fanOuts.isEmpty() ? new Actions(this).tick() : new Action(fanOuts.get(0))));
            fanOuts = machine.fanOuts();
        }
        if (!tightLoose()) {
            model.checkNothingWaits();
        }
    }
}
