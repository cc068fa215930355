package io.sluice.queuegroups.machine;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PublishCommand.Section;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.group.QueueSearch;
import io.sluice.queuegroups.machine.state.Snapshot;
import io.sluice.queuegroups.machine.state.StateCapture;
import io.sluice.queuegroups.machine.store.IndexPages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** One machine with its own log and clock, and group 1 of tenant 7. Verifies the machine after every entry. */
final class Harness {
    static final long TENANT = 7;
    static final long GROUP = 1;
    static final long ORIGIN = new Origin(1, 1, 0).pack();

    /** Gets each harness that a thread creates, before its first entry. {@link ScenarioLogs} records through it. */
    static final ThreadLocal<Consumer<Harness>> OBSERVER = ThreadLocal.withInitial(() -> created -> {});

    record Sent(long origin, Effect effect) {}

    final TreeMap<Long, ByteBuffer> log = new TreeMap<>();
    final MachineLimits limits;
    ShardMachine machine;
    long index;
    /** Has the log of this machine, once it has taken the machine over. */
    Harness owner = this;

    Consumer<Effect> listener = effect -> {};
    long nowMs = 1_000_000;
    private long controlIndex = 1;
    private final ByteBuffer scratch = ByteBuffer.allocate(1 << 20);

    Harness() {
        this(MachineLimits.DEFAULT);
    }

    /** Without the group. */
    static Harness empty() {
        return new Harness(MachineLimits.DEFAULT, false);
    }

    Harness(MachineLimits limits) {
        this(limits, true);
    }

    private Harness(MachineLimits limits, boolean withGroup) {
        this.limits = limits;
        this.machine = new ShardMachine(limits, source());
        OBSERVER.get().accept(this);
        if (withGroup) {
            defineGroup();
        }
    }

    private void defineGroup() {
        apply(new DefineGroupCommand(controlIndex++, GroupForm.WORK, "acme", "orders").forGroup(TENANT, GROUP));
    }

    /** Applies the commands as one entry and returns what came of them. */
    List<Sent> apply(ShardCommand... commands) {
        List<Sent> effects = new ArrayList<>();
        duringCapture(machine, () -> effects.addAll(applyUnverified(commands)));
        machine.verify();
        return effects;
    }

    /** A capture that is under way must not see the change. */
    static void duringCapture(ShardMachine machine, Runnable change) {
        long before = machine.stateHash();
        StateCapture capture = machine.beginHash();
        change.run();
        if (capture.finish() != before) {
            throw new AssertionError("a change got into a capture that began before it");
        }
    }

    static <T> T found(QueueSearch<T> search) {
        return search.step() ? found(search) : search.found();
    }

    /** For a state so large that verifying it takes long. */
    List<Sent> applyUnverified(ShardCommand... commands) {
        ShardEntryWriter writer = new ShardEntryWriter(scratch.clear());
        for (ShardCommand command : commands) {
            if (!writer.tryAdd(command)) {
                throw new IllegalStateException("entry too large");
            }
        }
        ByteBuffer entry = writer.finish(nowMs);
        return applyUnverified(ByteBuffer.allocate(entry.remaining()).put(entry).flip());
    }

    List<Sent> applyEntry(ByteBuffer entry) {
        List<Sent> effects = applyUnverified(entry);
        machine.verify();
        return effects;
    }

    private List<Sent> applyUnverified(ByteBuffer entry) {
        List<Sent> effects = new ArrayList<>();
        log.put(++index, entry);
        machine.apply(index, entry, (group, origin, effect) -> effects.add(new Sent(origin, effect)));
        effects.forEach(sent -> listener.accept(sent.effect()));
        return effects;
    }

    /** Only the effects, of the type. */
    static <T extends Effect> List<T> only(List<Sent> sent, Class<T> type) {
        return sent.stream()
                .map(Sent::effect)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** The numbers in the delivered messages, in order. */
    List<Long> ids(List<Sent> sent) {
        List<Long> ids = new ArrayList<>();
        for (Effect.Deliver deliver : only(sent, Effect.Deliver.class)) {
            ids.addAll(ids(deliver));
        }
        return ids;
    }

    List<Long> ids(Effect.Deliver deliver) {
        List<Long> ids = new ArrayList<>();
        EntryMessages messages = EntryMessages.of(log.get(deliver.index()));
        ByteBuffer slice = messages.slice(deliver.firstOrdinal(), deliver.count());
        for (int at = 0; at < slice.limit(); at += 4 + slice.getInt(at)) {
            ids.add(Messages.id(slice, at));
        }
        return ids;
    }

    List<Sent> queue(long queueId, QueueOptions options) {
        return queue(queueId, options, 0);
    }

    List<Sent> queue(long queueId, QueueOptions options, long deadLetterQueueId) {
        return apply(new DefineQueueCommand(controlIndex++, queueId, deadLetterQueueId, "q" + queueId, options)
                .forGroup(TENANT, GROUP));
    }

    /** Defines it with the flag that a leader adds. */
    List<Sent> queueAsLeader(long queueId, QueueOptions options, long deadLetterQueueId) {
        return apply(new DefineQueueCommand(controlIndex++, queueId, deadLetterQueueId, "q" + queueId, options)
                .forGroup(TENANT, GROUP)
                .losslessIn(machine.machineVersion()));
    }

    long nextControlIndex() {
        return controlIndex++;
    }

    int openProducer(long sender) {
        List<Sent> sent = apply(new OpenProducerCommand("p" + sender, "key").from(TENANT, GROUP, ORIGIN, sender));
        return only(sent, ShardEvent.ProducerOpened.class).get(0).epoch();
    }

    static ShardCommand publish(
            long sender, int epoch, long firstSequence, boolean atomic, long queueId, List<Messages.Spec> messages) {
        int flags = messages.stream().mapToInt(Messages.Spec::flags).reduce(0, (a, b) -> a | b);
        ByteBuffer bytes = Messages.encode(messages);
        Section section = new Section(queueId, messages.size(), bytes.remaining(), flags);
        return new PublishCommand(epoch, firstSequence, atomic, List.of(section), bytes)
                .from(TENANT, GROUP, ORIGIN, sender);
    }

    static List<Messages.Spec> plain(long firstId, int count) {
        return LongStream.range(firstId, firstId + count)
                .mapToObj(Messages.Spec::new)
                .toList();
    }

    ShardCommand subscribe(long sender, long queueId, int prefetchCount) {
        return new SubscribeCommand(queueId, prefetchCount, 1 << 20).from(TENANT, GROUP, ORIGIN, sender);
    }

    ShardCommand subscribe(long sender, long queueId, int prefetchCount, SubscriptionSpec subscription) {
        return new SubscribeCommand(queueId, prefetchCount, 1 << 20, subscription, "key")
                .from(TENANT, GROUP, ORIGIN, sender);
    }

    ShardCommand settle(long sender, int epoch, long sequence, Settlement... settlements) {
        return new SettleCommand(epoch, sequence, 1, List.of(settlements)).from(TENANT, GROUP, ORIGIN, sender);
    }

    static Settlement ack(long firstTag, long lastTag) {
        return new Settlement(Outcome.ACK, 0, firstTag, lastTag);
    }

    static Settlement requeue(long firstTag, long lastTag, long delayMs) {
        return new Settlement(Outcome.REQUEUE, delayMs, firstTag, lastTag);
    }

    static Settlement requeue(long firstTag, long lastTag, ReturnReason reason) {
        return new Settlement(Outcome.REQUEUE, reason, 0, firstTag, lastTag);
    }

    static Settlement release(long firstTag, long lastTag) {
        return new Settlement(Outcome.RELEASE, 0, firstTag, lastTag);
    }

    static Settlement discard(long firstTag, long lastTag) {
        return new Settlement(Outcome.DISCARD, 0, firstTag, lastTag);
    }

    List<Sent> tick(long advanceMs) {
        nowMs += advanceMs;
        return apply(new TickCommand().forShard());
    }

    QueueStats stats(long queueId) {
        return machine.queues().stats(GROUP, queueId);
    }

    /** Replaces the machine by one restored from its snapshot. */
    void restart() {
        machine = restored();
        machine.verify();
    }

    ShardMachine restored() {
        return ShardMachine.restore(join(machine.capture()), source());
    }

    IndexPages.Source source() {
        return TestConsolidator.source(at -> owner.log.get(at));
    }

    static ByteBuffer join(Snapshot snapshot) {
        ByteBuffer all = ByteBuffer.allocate((int) snapshot.sizeBytes());
        snapshot.parts().forEach(all::put);
        return all.flip();
    }

    static QueueOptions options(long maxMessages, OverflowPolicy overflow, int maxDeliveries) {
        return QueueOptions.DEFAULT
                .with(QueueOption.MAX_MESSAGES, (long) maxMessages)
                .with(QueueOption.OVERFLOW, overflow)
                .with(QueueOption.MAX_DELIVERIES, (long) maxDeliveries);
    }
}
