package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.api.command.TransactionParts.Pushed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * A worker acks inputs and publishes results to four groups, of which three move between two shards. The forwarder's
 * steps are lost, late, repeated or sent to the wrong shard, as after a change of leader. With an odd seed, the fourth
 * group or its queue is now and then deleted and undeleted.
 *
 * <p>The model: a queue delivers exactly the results of confirmed transactions, in order, and an input is used once.
 */
final class TransactionSimulation {

    enum Fault {
        NONE,
        ACK_WITHOUT_RESULTS,
        RESULTS_WITHOUT_ACK,
        REPEAT_NOT_SEEN,
        RELEASED_TOO_EARLY
    }

    /**
     * The queue of the inputs, in group 1, and its consumer. Groups 1 to 3 have a queue and a consumer of their number.
     */
    private static final long INPUT = 10;

    /** The group and the queue that are deleted. The queue gets its consumer at the end. */
    private static final long KEPT = 4;

    private static final long PRODUCER = 20;
    private static final int INPUT_COUNT = 40;

    private final Random random;
    private final Fault fault;
    private final TwoShards shards = new TwoShards(this::delivered);
    private final Map<Long, Reader> readers = new TreeMap<>();
    private final Set<Long> used = new HashSet<>();
    private final List<Runnable> network = new ArrayList<>();
    private final boolean deletes;
    private final int epoch;
    private long sequence = INPUT_COUNT;
    private long lastResult = 1_000;

    private static final class Reader {
        final TreeMap<Long, Long> held = new TreeMap<>();
        final List<Long> got = new ArrayList<>();
        final List<Long> expected = new ArrayList<>();
        long groupId;
        int epoch;
        long frames;
    }

    TransactionSimulation(long seed, Fault fault) {
        this.random = new Random(seed);
        this.fault = fault;
        this.deletes = seed % 2 != 0;
        if (deletes) {
            shards.raise(FormatFeature.KEPT_RESULTS.since());
        }
        shards.group(KEPT, 1);
        shards.queue(KEPT, KEPT, QueueOptions.DEFAULT);
        readers.put(KEPT, new Reader());
        for (long id = 1; id <= 3; id++) {
            shards.group(id, random.nextInt(2));
            subscribe(id, id, Harness.options(3 + random.nextInt(6), OverflowPolicy.REJECT, 5));
        }
        subscribe(GROUP, INPUT, QueueOptions.DEFAULT);
        epoch = shards.of(GROUP).openProducer(PRODUCER);
        shards.apply(Harness.publish(PRODUCER, epoch, 1, false, INPUT, Harness.plain(0, INPUT_COUNT)));
    }

    private void subscribe(long groupId, long queueId, QueueOptions options) {
        shards.queue(groupId, queueId, options);
        Reader reader = readers.computeIfAbsent(queueId, any -> new Reader());
        reader.groupId = groupId;
        ShardCommand subscribe = new SubscribeCommand(queueId, 5, 1 << 20).from(TENANT, groupId, ORIGIN, queueId);
        reader.epoch = only(shards.apply(subscribe), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
    }

    private void delivered(Harness shard, List<Harness.Sent> sent) {
        for (Effect.Deliver deliver : only(sent, Effect.Deliver.class)) {
            Reader reader = readers.get(deliver.sender());
            long tag = deliver.firstTag();
            for (long id : shard.ids(deliver)) {
                reader.held.put(tag++, id);
                reader.got.add(id);
            }
        }
    }

    void run() {
        for (int step = 0; used.size() < INPUT_COUNT; step++) {
            assertThat(step).as("steps until all inputs are used").isLessThan(2_000);
            step();
        }
        subscribe(KEPT, KEPT, QueueOptions.DEFAULT);
        while (!shards.outboxes().isEmpty() || readers.values().stream().anyMatch(reader -> !reader.held.isEmpty())) {
            assertThat(readers.get(INPUT).held).as("inputs that came again").isEmpty();
            shards.forward(5);
            LongStream.rangeClosed(1, KEPT).forEach(id -> settle(id, SettleCommand.Outcome.ACK));
        }
        for (long id = 1; id <= KEPT; id++) {
            assertThat(readers.get(id).got).as("results").isEqualTo(readers.get(id).expected);
        }
        assertThat(shards.liveBytes()).as("bytes that stay pinned").isZero();
    }

    private void step() {
        long groupId = 1L + random.nextInt(3);
        switch (random.nextInt(20)) {
            case 0 -> anyShard().restart();
            case 1 -> shards.relocate(anyShard());
            case 2 ->
                shards.move(groupId, () -> {
                    replay();
                    if (groupId != GROUP) {
                        transact();
                    }
                });
            case 3 -> settle(INPUT, SettleCommand.Outcome.RELEASE);
            case 4, 5, 6 -> settle(groupId, SettleCommand.Outcome.ACK);
            case 7, 8, 9 -> shards.outboxes().forEach(this::beginRound);
            case 10, 11, 12, 13 -> transact();
            case 14 -> deleteForAWhile();
            default -> replay();
        }
    }

    private void deleteForAWhile() {
        if (deletes) {
            shards.keep(KEPT, random.nextBoolean() ? KEPT : 0);
            replay();
            shards.forward(1 + random.nextInt(6));
            anyShard().restart();
            shards.relocate(anyShard());
            shards.undelete(KEPT, KEPT, QueueOptions.DEFAULT);
        }
    }

    private Harness anyShard() {
        return shards.shards.get(random.nextInt(2));
    }

    /** Delivers a message of the past, mostly a recent one. */
    private void replay() {
        if (!network.isEmpty()) {
            int among = random.nextInt(4) == 0 ? network.size() : Math.min(3, network.size());
            network.get(network.size() - 1 - random.nextInt(among)).run();
        }
    }

    private void beginRound(OutboxId id) {
        ForwardCommand read = shards.read(id, 1 + random.nextInt(6));
        network.add(() -> {
            long shift = fault == Fault.REPEAT_NOT_SEEN ? random.nextInt(2) : 0;
            ForwardCommand sent = new ForwardCommand(
                    read.queueId(), read.fromGroupId(), read.firstPosition() + shift, read.count(), read.messages());
            long end = shards.send(random.nextInt(5) == 0 ? anyShard() : shards.of(id.toGroupId()), id, sent)
                    .endPosition();
            long released = fault == Fault.RELEASED_TOO_EARLY ? read.firstPosition() + read.count() : end - shift;
            network.add(() -> shards.apply(new ForwardedCommand(id.toQueueId(), released).forGroup(TENANT, GROUP)));
        });
    }

    private void settle(long queueId, SettleCommand.Outcome outcome) {
        Reader reader = readers.get(queueId);
        if (!reader.held.isEmpty()) {
            var tags = new SettleCommand.Settlement(outcome, 0, reader.held.firstKey(), reader.held.lastKey());
            reader.held.clear();
            shards.apply(new SettleCommand(reader.epoch, ++reader.frames, 1, List.of(tags))
                    .from(TENANT, reader.groupId, ORIGIN, queueId));
        }
    }

    /** Some of these name tags that are stale or not given out yet, or an older epoch. */
    private void transact() {
        Reader worker = readers.get(INPUT);
        long first = Math.max(1, worker.got.size() - random.nextInt(7));
        first = worker.held.isEmpty() || random.nextInt(4) == 0 ? first : worker.held.firstKey();
        long last = first + random.nextInt(2);
        int consumerEpoch = worker.epoch - (random.nextInt(15) == 0 ? 1 : 0);
        boolean holds =
                consumerEpoch == worker.epoch && worker.held.containsKey(first) && worker.held.containsKey(last);
        List<Long> targets =
                random.longs(random.nextInt(4), 1, KEPT + 1).boxed().toList();
        ShardCommand command =
                command(new Pushed(GROUP, INPUT, consumerEpoch, Harness.ack(first, last)), targets, holds);
        List<Harness.Sent> sent = shards.apply(command);
        network.add(() -> shards.apply(command));
        if (only(sent, ShardEvent.Confirmed.class).isEmpty()) {
            assertThat(only(sent, ShardEvent.Rejected.class))
                    .extracting(ShardEvent.Rejected::code)
                    .containsExactly(holds ? ErrorCode.QUOTA_EXCEEDED : ErrorCode.CONFLICT);
            return;
        }
        assertThat(holds).as("a confirmed transaction had its inputs").isTrue();
        for (long tag = first; tag <= last; tag++) {
            assertThat(used.add(worker.held.remove(tag)))
                    .as("an input is used once")
                    .isTrue();
        }
        targets.forEach(queueId -> readers.get(queueId).expected.add(++lastResult));
    }

    private ShardCommand command(Pushed ack, List<Long> wanted, boolean holds) {
        boolean faulty = holds && sequence % 10 == 0;
        List<Long> targets = faulty && fault == Fault.ACK_WITHOUT_RESULTS ? List.of() : wanted;
        List<Pushed> acks = faulty && fault == Fault.RESULTS_WITHOUT_ACK ? List.of() : List.of(ack);
        List<PublishCommand.Section> sections = targets.stream()
                .map(id -> new PublishCommand.Section(id, 1, new Messages.Spec(0).sizeBytes(), 0))
                .toList();
        ByteBuffer results = Messages.encode(Harness.plain(lastResult + 1, targets.size()));
        return new PublishCommand(
                        epoch, ++sequence, true, sections, List.of(), results, new TransactionParts(targets, acks))
                .from(TENANT, GROUP, ORIGIN, PRODUCER);
    }
}
