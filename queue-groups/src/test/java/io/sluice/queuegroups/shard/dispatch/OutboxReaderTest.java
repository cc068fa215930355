package io.sluice.queuegroups.shard.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.LogReader;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import it.unimi.dsi.fastutil.longs.LongList;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxReaderTest {
    private static final int PER_ENTRY = 4;
    private static final int MESSAGE_BYTES = message(1, 0).remaining();

    /** The messages alternate between the entries 2 and 1, as those of a consolidated topic do. */
    private static final List<MessageRange> RANGES = IntStream.range(0, 2 * PER_ENTRY)
            .mapToObj(i -> new MessageRange(2 - i % 2, i / 2, 1))
            .toList();

    private final List<Thread> scanningThreads = new CopyOnWriteArrayList<>();
    private final HeavyTenants heavy = new HeavyTenants(new Contention(() -> 0));

    private static ByteBuffer message(long index, int ordinal) {
        return MessageWriter.toBuffer(Message.of(index + "/" + ordinal));
    }

    private static ByteBuffer entry(long index) {
        ByteBuffer messages = ByteBuffer.allocate(PER_ENTRY * MESSAGE_BYTES);
        IntStream.range(0, PER_ENTRY).forEach(ordinal -> messages.put(message(index, ordinal)));
        var sections = List.of(new PublishCommand.Section(10, PER_ENTRY, messages.capacity(), 0));
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1_000));
        writer.tryAdd(new PublishCommand(1, 1, false, sections, messages.flip()).forGroup(7, 1));
        return writer.finish(0);
    }

    private ForwardCommand read(int maxBytes) {
        LogReader memory = new LogReader() {
            @Override
            public ByteBuffer cached(long index) {
                scanningThreads.add(Thread.currentThread());
                return entry(index);
            }

            @Override
            public ByteBuffer read(long index) {
                return entry(index);
            }
        };
        var head = new OutboxHead(
                new OutboxId(7, 1, 1, 10),
                0,
                RANGES,
                RANGES.size(),
                0,
                null,
                List.of(),
                Map.of(),
                LongList.of(new long[RANGES.size()]),
                0,
                "");
        try (BodyReaders readers = new BodyReaders(1, heavy)) {
            var reader = new StoredMessageReader(new LoggedMessages(memory, tenantId -> null), readers);
            return new OutboxReader(reader, maxBytes, () -> false).read(head).await();
        }
    }

    @Test
    void scansEachEntryOnceAndNotOnTheCallersThread() {
        read(1_000);
        assertThat(scanningThreads).hasSize(2).doesNotContain(Thread.currentThread());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 5, 8})
    void returnsTheFirstMessagesThatFitInTheOrderOfTheOutbox(int fittingCount) {
        int count = Math.max(1, fittingCount);
        ByteBuffer expected = ByteBuffer.allocate(count * MESSAGE_BYTES);
        RANGES.subList(0, count).forEach(range -> expected.put(message(range.index(), range.firstOrdinal())));
        ForwardCommand forward = read(fittingCount * MESSAGE_BYTES + 1);
        assertThat(forward.count()).isEqualTo(count);
        assertThat(forward.messages()).isEqualTo(expected.flip());
    }

    @Test
    void manySmallRoundsFromMemoryLeaveTheirTenantLight() {
        IntStream.range(0, 300).forEach(round -> read(1_000));
        assertThat(heavy.isHeavy(7)).isFalse();
    }
}
