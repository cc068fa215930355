package io.sluice.queuegroups.machine;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import java.nio.ByteBuffer;
import java.util.List;

/** A shard in which each queue has a message, and a consumer that holds it . Queues are numbered from 1. */
final class ManyQueues {
    final Harness h = Harness.empty();

    ManyQueues(int groups, int queuesOfEach) {
        for (long group = 1; group <= groups; group++) {
            h.applyUnverified(
                    new DefineGroupCommand(1, GroupForm.WORK, "acme", "g" + group).forGroup(group, group),
                    new OpenProducerCommand("p", "key").from(group, group, Harness.ORIGIN, 0));
            for (int i = 1; i <= queuesOfEach; i++) {
                long queue = (group - 1) * queuesOfEach + i;
                h.applyUnverified(
                        new DefineQueueCommand(1, queue, 0, "q" + i, QueueOptions.DEFAULT).forGroup(group, group),
                        publish(group, queue, i));

                h.applyUnverified(new SubscribeCommand(queue, 1, 1 << 20).from(group, group, Harness.ORIGIN, queue));
                h.log.clear();
            }
        }
    }

    /** Each group is the only one of the tenant with the same id. */
    static ShardCommand publish(long group, long queue, long sequence) {
        ByteBuffer bytes = Messages.encode(Harness.plain(sequence, 1));
        return new PublishCommand(
                        1, sequence, false, List.of(new PublishCommand.Section(queue, 1, bytes.remaining(), 0)), bytes)
                .from(group, group, Harness.ORIGIN, 0);
    }

    /** @return whether another one is due */
    boolean tick() {
        h.applyUnverified(new TickCommand().forShard());
        return h.machine.nextDueMs() <= h.nowMs;
    }
}
