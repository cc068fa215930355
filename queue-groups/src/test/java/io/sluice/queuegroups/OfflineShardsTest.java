package io.sluice.queuegroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.OfflineLog;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.shard.seal.EntrySealer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class OfflineShardsTest {
    private static final long ORIGIN = 1L << 48;

    private final ListLog log = new ListLog(new ArrayList<>());

    private record ListLog(List<ByteBuffer> entries) implements OfflineLog {
        @Override
        public long lastIndex() {
            return entries.size();
        }

        @Override
        public long lastTerm() {
            return 1;
        }

        @Override
        public ByteBuffer entry(long index) {
            return entries.get((int) index - 1).duplicate();
        }

        @Override
        public void replay(LogStateMachine machine) {
            for (long index = 1; index <= lastIndex(); index++) {
                machine.apply(index, entry(index));
            }
        }

        @Override
        public void writeReplicas(LogStateMachine machine, long index, LogMembers members, List<Path> folders) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private void append(boolean encrypted, ShardCommand command) {
        EntrySealer sealer =
                new EntrySealer(() -> encrypted, id -> new SecretKeySpec(new byte[32], "HmacSHA256"), () -> 1);
        sealer.begin();
        assertThat(sealer.admits(command)).isTrue();
        ByteBuffer target = ByteBuffer.allocate(4096);
        ShardEntryWriter writer = new ShardEntryWriter(target);
        assertThat(writer.tryAdd(command)).isTrue();
        writer.finish(1);
        log.entries().add(sealer.seal(target));
    }

    private static ShardCommand publish(long sequence, long queueId) {
        ByteBuffer message = MessageWriter.toBuffer(Message.of("body"));
        var section = new PublishCommand.Section(queueId, 1, message.remaining(), 0);
        return new PublishCommand(1, sequence, false, List.of(section), message).from(1, 5, ORIGIN, 1);
    }

    @Test
    void namesOnlyTheQueuesThatNeedAStorageKey() throws IOException {
        append(false, new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(1, 5));
        long queueId = 10;
        for (String name : List.of("plain", "mixed", "empty")) {
            append(false, new DefineQueueCommand(queueId, queueId, 0, name, QueueOptions.DEFAULT).forGroup(1, 5));
            queueId++;
        }
        append(false, new OpenProducerCommand("p", "key").from(1, 5, ORIGIN, 1));
        append(false, publish(1, 10));
        append(false, publish(2, 11));
        append(true, publish(3, 11));
        OfflineShards shards = new OfflineShards(1);
        log.replay(shards.machine(0));

        assertThat(shards.encryptedQueues(shards.align().get(0), log)).containsExactly("orders/mixed");
    }
}
