package io.sluice.queuegroups.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.LogClock;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import org.junit.jupiter.api.Test;

/** A log may elect a leader before the other parts of its shard exist. */
final class AttachTest implements ShardStateMachine.EffectSink, ShardStateMachine.Leadership {
    private final ShardStateMachine machine =
            new ShardStateMachine(MachineLimits.DEFAULT, new LogClock("shard-0", () -> 0, () -> 0), () -> 0);
    private boolean leads;

    @Test
    void reportsALeadershipThatBeganEarlier() {
        machine.onLeading(3);
        machine.attach(this, this);
        assertThat(leads).isTrue();
    }

    @Test
    void doesNotReportALeadershipThatHasEnded() {
        machine.onLeading(3);
        machine.onFollowing("n2");
        machine.attach(this, this);
        assertThat(leads).isFalse();
    }

    @Override
    public void leading(ShardMachine now) {
        leads = true;
    }

    @Override
    public void following() {
        leads = false;
    }

    @Override
    public void emit(long groupId, long origin, Effect effect) {}

    @Override
    public void flush() {}
}
