package io.sluice.queuegroups.shard.relocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.api.LogClock;
import io.sluice.log.api.SparseSegment;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.shard.dispatch.TestDisk;
import io.sluice.queuegroups.shard.memory.MemoryRoom;
import io.sluice.queuegroups.shard.memory.MemoryShardLog;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tenants publish and purge in a memory shard's log while it is compacted. A model knows which messages must be
 * readable.
 */
class MemoryShardLogSimulationTest {
    private static final int CAPACITY_BYTES = 4 << 20;
    private static final int LARGEST_BYTES = 60_000;
    private static final int TENANTS = 3;
    private static final long ORIGIN = new Origin(1, 1, 0).pack();

    private final ShardStateMachine machine =
            new ShardStateMachine(MachineLimits.DEFAULT, new LogClock("memory", () -> 1, () -> 0), () -> 0);
    private final MemoryShardLog log = new MemoryShardLog(
            "memory",
            machine,
            () -> true,
            (name, bug) -> {
                throw new AssertionError(bug);
            },
            15L << 32,
            CAPACITY_BYTES);
    private final MemoryRoom room = new MemoryRoom(log, machine);
    private final Map<Long, List<String>> model = new TreeMap<>();
    private final long[] sequences = new long[TENANTS + 1];
    private boolean losesRelocated;
    private int relocatedCount;
    private int refusedCount;

    static LongStream seeds() {
        return Seeds.from(1, 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsExactlyTheLiveMessagesWithinItsBound(long seed) throws IOException {
        run(new Random(seed));
        assertThat(relocatedCount).isPositive();
        assertThat(refusedCount).isPositive();

        List.copyOf(model.keySet()).forEach(this::purge);
        for (int i = 0; i < 5; i++) {
            log.age();
        }
        assertThat(log.heldBytes()).as("only the open block is left").isLessThan(256 << 10);
    }

    @Test
    void findsMessagesThatAreNotKeptAfterRelocation() {
        losesRelocated = true;
        assertThatThrownBy(() -> run(new Random(1))).hasMessageContaining("does not hold entry");
    }

    private void run(Random random) throws IOException {
        append(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        for (long id = 1; id <= TENANTS; id++) {
            append(new DefineGroupCommand(1, GroupForm.WORK, "t", "g").forGroup(id, id));
            append(new DefineQueueCommand(1, id, 0, "q", QueueOptions.DEFAULT).forGroup(id, id));
            append(new OpenProducerCommand("p", "key").from(id, id, ORIGIN, id));
        }
        for (int step = 0; step < 1_500; step++) {
            // Tenant 1 leaves small messages between the large ones of the others.
            int id = 1 + random.nextInt(TENANTS);
            if (id > 1 && random.nextInt(20) == 0) {
                purge(id);
            } else {
                publish(id, 1 + random.nextInt(id == 1 ? 20 : LARGEST_BYTES));
            }
            if (random.nextInt(10) == 0) {
                compact();
                compare();
            }
            if (random.nextInt(100) == 0) {
                log.age();
            }
            assertThat(log.heldBytes()).isLessThan(CAPACITY_BYTES + 2 * LARGEST_BYTES);
        }
    }

    private void publish(int id, int bodyBytes) {
        if (!room.admits(id, 0)) {
            assertThat(id).as("the tenant with little is never refused").isNotEqualTo(1);
            refusedCount++;
            return;
        }
        String key = id + "/" + ++sequences[id];
        ByteBuffer message =
                MessageWriter.toBuffer(Message.of(new byte[bodyBytes]).withKey(key));
        var section = new PublishCommand.Section(id, 1, message.remaining(), MessageFormat.HAS_KEY);
        append(new PublishCommand(1, sequences[id], false, List.of(section), message).from(id, id, ORIGIN, id));
        model.computeIfAbsent((long) id, any -> new ArrayList<>()).add(key);
    }

    private void purge(long id) {
        append(new PurgeQueueCommand(log.status().lastIndex(), id, false).forGroup(id, id));
        append(new TickCommand().forShard());
        model.remove(id);
    }

    private void compact() throws IOException {
        for (SparseSegment sparse : log.sparseSegments()) {
            RelocationReader reader = new RelocationReader(live(sparse.firstIndex(), sparse.lastIndex()), 256 << 10, 3);
            for (ShardCommand command : new TestDisk(log::read).await(reader::read)) {
                if (losesRelocated) {
                    machine.apply(log.status().lastIndex() + 1, entry(command));
                    return;
                }
                append(command);
                relocatedCount++;
            }
        }
    }

    private void compare() {
        List<String> found = new ArrayList<>();
        Map<Long, EntryMessages> entries = new TreeMap<>();
        for (LiveRun run : live(0, Long.MAX_VALUE)) {
            EntryMessages messages = entries.computeIfAbsent(
                    run.index(),
                    index -> EntryMessages.of(
                            Objects.requireNonNull(log.read(index), "the log does not hold entry " + index)));
            for (int i = 0; i < run.count(); i++) {
                found.add(MessageFormat.key(messages.slice(run.firstOrdinal() + i, 1), 0));
            }
        }
        assertThat(found.stream().sorted().toList())
                .isEqualTo(
                        model.values().stream().flatMap(List::stream).sorted().toList());
        machine.answer((now, effects) -> now.verify());
    }

    private List<LiveRun> live(long firstIndex, long lastIndex) {
        return machine.search(now -> now.groups().liveRuns(firstIndex, lastIndex, Long.MAX_VALUE));
    }

    private void append(ShardCommand command) {
        log.append(entry(command)).toCompletableFuture().join();
    }

    private static ByteBuffer entry(ShardCommand command) {
        ShardEntryWriter writer =
                new ShardEntryWriter(ByteBuffer.allocate(ShardEntry.HEADER_BYTES + command.sizeBytes()));
        writer.tryAdd(command);
        return writer.finish(1);
    }
}
