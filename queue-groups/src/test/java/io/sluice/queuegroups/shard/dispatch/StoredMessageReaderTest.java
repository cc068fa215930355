package io.sluice.queuegroups.shard.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.api.LogReader;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StoredMessageReaderTest {
    private static final long RELEASED = 2;

    private final TestDisk disk = new TestDisk(index -> index == RELEASED ? null : entry());

    private static ByteBuffer entry() {
        ByteBuffer message = MessageWriter.toBuffer(Message.of("stored"));
        var sections = List.of(new PublishCommand.Section(10, 1, message.remaining(), 0));
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1_000));
        writer.tryAdd(new PublishCommand(1, 1, false, sections, message).forGroup(7, 1));
        return writer.finish(0);
    }

    private static List<Wanted> entries(long tenantId, int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(index -> new Wanted(tenantId, index, 0, 1))
                .toList();
    }

    @Test
    void passesReleasedMessagesAsNullUntilTheReceiverHasEnough() {
        List<Boolean> held = new ArrayList<>();
        disk.await(reader ->
                reader.read(entries(7, 9), Mode.MEMORY_FIRST, (at, read) -> held.add(read != null) && at < 2));
        assertThat(held).containsExactly(true, false, true);
    }

    @Test
    void doesNotTakeAFailureForARelease() {
        TestDisk broken = new TestDisk(index -> {
            throw new IllegalArgumentException("planted");
        });
        assertThatThrownBy(() -> broken.await(reader -> reader.read(entries(7, 1), Mode.COUNTED, (at, read) -> true)))
                .hasMessage("planted");
    }

    @Test
    void aLongReadLetsAnotherTenantGoBetween() {
        List<Integer> order = new ArrayList<>();
        disk.await(reader -> reader.read(entries(7, 100), Mode.UNCOUNTED, (at, read) -> {
            if (at == 0) {
                reader.read(entries(8, 1), Mode.COUNTED, (first, other) -> order.add(-1));
            }
            return order.add(at);
        }));
        assertThat(order).hasSize(101);
        assertThat(order.indexOf(-1)).isBetween(1, StoredMessageReader.TURN_BYTES / BodyReaders.READ_BYTES);
    }

    @Test
    void aTenantThatReadsManySmallEntriesFromMemoryStaysLight() {
        LogReader memory = new LogReader() {
            @Override
            public ByteBuffer cached(long index) {
                return entry();
            }

            @Override
            public ByteBuffer read(long index) {
                return entry();
            }
        };
        HeavyTenants heavy = new HeavyTenants(new Contention(() -> 0));
        try (BodyReaders readers = new BodyReaders(1, heavy)) {
            var reader = new StoredMessageReader(new LoggedMessages(memory, tenantId -> null), readers);
            reader.read(entries(7, 500), Mode.COUNTED, (at, read) -> true).await();
            reader.read(entries(8, 20_000), Mode.COUNTED, (at, read) -> true).await();
        }
        assertThat(heavy.isHeavy(7)).isFalse();
        assertThat(heavy.isHeavy(8)).isTrue();
    }

    @Test
    void onlyCountedReadsMakeATenantHeavy() {
        HeavyTenants heavy = new HeavyTenants(new Contention(() -> 0));
        try (BodyReaders readers = new BodyReaders(1, heavy)) {
            var reader = new StoredMessageReader(new LoggedMessages(disk, tenantId -> null), readers);
            reader.read(entries(7, 5_000), Mode.UNCOUNTED, (at, read) -> true).await();
            reader.read(entries(8, 200), Mode.COUNTED, (at, read) -> true).await();
        }
        assertThat(heavy.isHeavy(7)).isFalse();
        assertThat(heavy.isHeavy(8)).isTrue();
    }
}
