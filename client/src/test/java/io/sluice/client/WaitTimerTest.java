package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.WaitTimer.Awaited;
import org.junit.jupiter.api.Test;

/** Waits of 30 s. */
class WaitTimerTest {
    private static final String PUBLISH = "publish.messagesPerSecond";

    private long nowMs = -5_000;
    private long progressMs = Long.MIN_VALUE;
    private final WaitTimer waitTimer = new WaitTimer(() -> nowMs * 1_000_000);
    private final WaitTimer.Wait wait = waitTimer.begin(30_000, Awaited.RESPONSE, () -> progressMs);

    private void assertEndsAfter(WaitTimer.Wait which, long ms) {
        nowMs += ms - 1;
        assertThat(which.stepMs()).isOne();
        nowMs++;
        assertThat(which.stepMs()).isZero();
    }

    @Test
    void beginsAgainWithProgress() {
        nowMs += 20_000;
        progressMs = nowMs;
        assertEndsAfter(wait, 30_000);
    }

    @Test
    void beginsAgainAtTheEndOfAHoldAndNamesIt() {
        nowMs += 29_000;
        waitTimer.held(PUBLISH, "queue:g/q", 0);
        assertThat(waitTimer.explain(1)).endsWith("the limit publish.messagesPerSecond of the queue g/q");
        assertEndsAfter(wait, 32_000);
        assertThat(waitTimer.explain(1_000)).isEmpty();
    }

    @Test
    void endsAfterAnHourWithoutProgress() {
        waitTimer.held(PUBLISH, "tenant", 86_400_000);
        assertEndsAfter(wait, WaitTimer.MAX_HOLD_MS + 30_000);
    }

    @Test
    void aHandlerIsExcusedOnlyWhileAPublishHasNoOutcome() {
        WaitTimer.Wait handler = waitTimer.begin(30_000, Awaited.HANDLER);
        waitTimer.held(PUBLISH, "tenant", 86_400_000);
        waitTimer.pendingChanged(0, 1);
        nowMs += 40_000;
        assertThat(handler.stepMs()).isPositive();
        waitTimer.pendingChanged(1, 0);
        assertEndsAfter(handler, 30_000);
    }

    @Test
    void aHandlerHasTenTimeoutsAtMost() {
        WaitTimer.Wait handler = waitTimer.begin(30_000, Awaited.HANDLER);
        waitTimer.held(PUBLISH, "tenant", 86_400_000);
        waitTimer.pendingChanged(0, 1);
        assertEndsAfter(handler, 300_000);
    }

    @Test
    void aHoldEndsWithItsConnection() {
        waitTimer.held(PUBLISH, "tenant", 600_000);
        nowMs += 40_000;
        waitTimer.disconnected();
        assertEndsAfter(wait, 30_000);
    }

    @Test
    void aRateOfDeliveriesHoldsOnlyWaitsForDeliveries() {
        WaitTimer.Wait delivery = waitTimer.begin(30_000, Awaited.DELIVERY);
        waitTimer.held("deliver.messagesPerSecond", "tenant", 8_000);
        assertEndsAfter(wait, 30_000);
        assertEndsAfter(delivery, 10_000);
    }

    @Test
    void onlyARefusalThatNamesARateIsAHold() {
        waitTimer.refused("the node is short of disk", 60_000);
        assertThat(waitTimer.isHeld()).isFalse();
        waitTimer.refused("limit 'operations.perSecond' of tenant 't' is 1 (burst 1): try again in 8000 ms", 8_000);
        assertEndsAfter(wait, 40_000);
    }
}
