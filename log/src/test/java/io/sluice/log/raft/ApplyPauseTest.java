package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testsupport.Eventually;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ApplyPauseTest {
    @Test
    void holdsTheApplyThreadUntilItsEnd() throws InterruptedException {
        ApplyPause pause = new ApplyPause(Duration.ofHours(1));
        pause.begin();
        Thread applier = new Thread(pause::pass);
        applier.start();
        Eventually.holds(() -> !applier.isAlive() || applier.getState() == Thread.State.TIMED_WAITING);

        assertThat(applier.isAlive()).isTrue();
        assertThat(pause.end()).isTrue();
        applier.join();
    }

    @Test
    void expiresAndThenSaysThatAnEntryPassed() {
        ApplyPause pause = new ApplyPause(Duration.ofMillis(1));
        pause.begin();
        pause.pass();

        assertThat(pause.end()).isFalse();
    }
}
