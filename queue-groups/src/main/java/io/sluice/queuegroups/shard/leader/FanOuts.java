package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.util.function.Consumer;

/**
 * Proposes FAN_OUT for groups whose topics have more to give out than one command may. It waits in its tenant's lane
 * like a client's command, so the tenant pays for its fan-out.
 *
 * <p><em>Invariants:</em> one is under way for a group at most. <em>Confined to:</em> the shard's context.
 */
final class FanOuts {
    private final ShardStateMachine machine;
    private final Consumer<Pending> propose;
    private final LongOpenHashSet underWay = new LongOpenHashSet();

    FanOuts(ShardStateMachine machine, Consumer<Pending> propose) {
        this.machine = machine;
        this.propose = propose;
    }

    void proposeIfDue() {
        for (ShardCommand command : machine.fanOuts()) {
            if (underWay.add(command.groupId())) {
                propose.accept(new Pending(command, failure -> underWay.remove(command.groupId())));
            }
        }
    }
}
