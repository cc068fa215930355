package io.sluice.queuegroups.shard.relocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.shard.dispatch.TestDisk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RelocationReaderTest {

    private static List<ShardCommand> relocate(int version) {
        ByteBuffer message = MessageWriter.toBuffer(Message.of("shared"));
        List<PublishCommand.Section> sections = List.of(new PublishCommand.Section(10, 1, message.remaining(), 0));
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1_000));
        writer.tryAdd(new PublishCommand(1, 1, false, sections, message).forGroup(7, 1));
        ByteBuffer entry = writer.finish(0);
        List<LiveRun> runs = List.of(new LiveRun(7, 1, 10, 5, 0, 1, 16), new LiveRun(7, 1, 11, 5, 0, 1, 16));
        return new TestDisk(index -> entry).await(new RelocationReader(runs, 1_000, version)::read);
    }

    @Test
    void copiesASharedMessageOnceFromVersionThreeOn() {
        assertThat(relocate(2)).extracting(ShardCommand::layout).containsExactly(1, 1);
        assertThat(relocate(3))
                .map(command -> RelocateCommand.read(new PayloadReader(command)).otherQueueIds())
                .containsExactly(List.of(11L));
    }

    @Test
    void readsAnEntryOnceForAllTenantsAndKeepsTheOrderOfALine() {
        ByteBuffer three = ByteBuffer.allocate(100);
        List.of("a", "b", "c").forEach(body -> three.put(MessageWriter.toBuffer(Message.of(body))));
        var section = new PublishCommand.Section(10, 3, three.flip().remaining(), 0);
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1_000));
        writer.tryAdd(new PublishCommand(1, 1, false, List.of(section), three).forGroup(7, 1));
        ByteBuffer entry = writer.finish(0);
        List<LiveRun> runs = List.of(
                new LiveRun(7, 1, 10, 6, 0, 2, 22),
                new LiveRun(7, 1, 10, 5, 0, 2, 22),
                new LiveRun(7, 1, 10, 5, 1, 2, 22),
                new LiveRun(8, 2, 20, 6, 2, 1, 11));
        List<Long> reads = new CopyOnWriteArrayList<>();

        List<ShardCommand> commands = new TestDisk(index -> reads.add(index) ? entry : null)
                .await(RelocationReader.inOrder(runs, 1_000)::read);

        assertThat(reads).containsExactly(5L, 6L);
        assertThat(commands)
                .map(command -> RelocateCommand.read(new PayloadReader(command)).moves())
                .containsExactly(
                        List.of(new MessageRange(6, 0, 2), new MessageRange(5, 0, 2)),
                        List.of(new MessageRange(5, 1, 2)),
                        List.of(new MessageRange(6, 2, 1)));
    }
}
