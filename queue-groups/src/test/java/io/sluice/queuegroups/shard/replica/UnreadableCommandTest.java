package io.sluice.queuegroups.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.api.LogClock;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.machine.CommandCheck;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A logged command that cannot be read stops the replica, and a leader's check keeps such commands out of the log. */
class UnreadableCommandTest {
    private static final ShardCommand DEFINE =
            new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(1, 7);
    private static final ShardCommand SUBSCRIBE =
            new SubscribeCommand(1, 2, 3, new SubscriptionSpec("", "", false), "key").from(1, 7, 3, 4);

    private final ShardStateMachine replica =
            new ShardStateMachine(MachineLimits.DEFAULT, new LogClock("shard-0", () -> 0, () -> 0), () -> 0);

    private static ShardCommand subscribe(int flags, int moreBytes) {
        ByteBuffer head = ByteBuffer.allocate(SUBSCRIBE.head().remaining() + 1);
        head.put(SUBSCRIBE.head().duplicate())
                .limit(head.position() + moreBytes)
                .rewind();
        return new ShardCommand(SUBSCRIBE.type(), 1, flags, 1, 7, 3, 4, head, SUBSCRIBE.tail());
    }

    private static ByteBuffer entry(ShardCommand... commands) {
        ByteBuffer entry = ByteBuffer.allocate(1_000);
        entry.put((byte) 1).put((byte) 1).putLong(1).putInt(commands.length);
        List.of(commands).forEach(command -> command.writeTo(entry));
        return entry.flip();
    }

    @Test
    void aCommandOfAnotherLengthStopsTheReplicaAndNamesItsPlace() {
        assertThat(CommandCheck.problem(subscribe(0, 0))).isNull();
        assertThat(CommandCheck.problem(subscribe(0, 1))).isEqualTo("SUBSCRIBE: 1 bytes too many");
        assertThat(CommandCheck.problem(subscribe(0, -1))).isEqualTo("SUBSCRIBE: the payload ends early");

        assertThatThrownBy(() -> replica.apply(5, entry(DEFINE, subscribe(0, -1))))
                .hasMessageContainingAll("entry 5", "command 2", "queue group 7", "SUBSCRIBE: the payload ends early");
    }

    @Test
    void anUnknownFlagStopsTheReplica() {
        assertThat(CommandCheck.problem(subscribe(4, 0))).contains("flags 4");
        assertThatThrownBy(() -> replica.apply(5, entry(DEFINE, subscribe(4, 0))))
                .hasMessageContainingAll("entry 5", "flags 4", "upgrade this node");
    }

    @Test
    void anEntryThatIsCutOffStopsTheReplica() {
        ByteBuffer entry = entry(DEFINE, SUBSCRIBE);
        assertThatThrownBy(() -> replica.apply(5, entry.limit(entry.limit() - 1)))
                .hasMessageContainingAll("entry 5", "command 2 is cut off");
    }

    @Test
    void aPublishWhoseMessagesDoNotAddUpDoesNotPass() {
        List<PublishCommand.Section> sections = List.of(new PublishCommand.Section(3, 2, 40, 0));
        ShardCommand publish = new PublishCommand(1, 1, false, sections, ByteBuffer.allocate(40)).from(1, 7, 3, 4);
        assertThat(CommandCheck.problem(publish)).isEqualTo("PUBLISH: its messages do not add up");
    }
}
