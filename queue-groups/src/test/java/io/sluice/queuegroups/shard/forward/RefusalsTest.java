package io.sluice.queuegroups.shard.forward;

import static io.sluice.queuegroups.api.ForwardProspect.State.FULL;
import static io.sluice.queuegroups.api.ForwardProspect.State.ROOM;
import static io.sluice.queuegroups.api.ForwardProspect.State.UNAVAILABLE;
import static io.sluice.queuegroups.api.ForwardProspect.State.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ForwardProspect;
import io.sluice.queuegroups.shard.forward.Refusals.Circumstances;
import org.junit.jupiter.api.Test;

class RefusalsTest {
    private static final long DAY_MS = 86_400_000;

    private final Refusals refusals = new Refusals();

    private static Circumstances in(ForwardProspect.State state, long changeCount) {
        return new Circumstances(0, new ForwardProspect(state, 1, changeCount), 5, 0);
    }

    @Test
    void theTargetIsAskedOnlyBetweenARefusalAndTheEndOfItsClaim() {
        refusals.attempted(null, 3, 300, 3, 0);
        assertThat(refusals.any()).isFalse();
        refusals.attempted(null, 3, 300, 2, 0);
        assertThat(refusals.any()).isTrue();
        refusals.attempted(in(ROOM, 1), 1, 100, 1, 0);
        assertThat(refusals.any()).isTrue();
        refusals.attempted(in(UNKNOWN, 2), 1, 100, 1, 0);
        assertThat(refusals.any()).isFalse();
    }

    @Test
    void aFullQueueIsTriedWhenItHasRoomOrAMinuteAfterAChange() {
        refusals.attempted(null, 1, 100, 0, 0);
        assertThat(refusals.allowsAttempt(in(FULL, 1), 20)).isFalse();
        assertThat(refusals.allowsAttempt(in(FULL, 1), DAY_MS)).isFalse();
        assertThat(refusals.allowsAttempt(in(UNAVAILABLE, 2), DAY_MS)).isFalse();
        assertThat(refusals.allowsAttempt(in(ROOM, 2), 40)).isTrue();
        assertThat(refusals.allowsAttempt(in(FULL, 2), Refusals.MAX_PAUSE_MS - 1))
                .isFalse();
        assertThat(refusals.allowsAttempt(in(FULL, 2), Refusals.MAX_PAUSE_MS)).isTrue();
    }

    @Test
    void anUnexplainedRefusalIsRepeatedOnlyAfterAChange() {
        refusals.attempted(in(UNKNOWN, 1), 4, 400, 0, 0);
        assertThat(refusals.allowsAttempt(in(UNKNOWN, 1), 20))
                .as("the first message alone")
                .isTrue();
        refusals.attempted(in(UNKNOWN, 1), 1, 100, 0, 20);
        assertThat(refusals.allowsAttempt(in(UNKNOWN, 1), DAY_MS)).isFalse();
        assertThat(refusals.allowsAttempt(in(UNKNOWN, 2), 40)).isTrue();
        assertThat(refusals.allowsAttempt(new Circumstances(0, in(UNKNOWN, 1).prospect(), 5, 1), 40))
                .as("the tenant's quota has changed")
                .isTrue();
    }

    @Test
    void aBusyTenantsLargeMessageIsRepeatedAtMostOnceAMinuteInTheEnd() {
        int attemptCount = 0;
        for (long second = 0; second < 3_600; second++) {
            if (refusals.allowsAttempt(in(UNKNOWN, second), second * 1_000)) {
                refusals.attempted(in(UNKNOWN, second), 1, 1 << 20, 0, second * 1_000);
                attemptCount++;
            }
        }
        assertThat(attemptCount).isBetween(60, 70);
    }
}
