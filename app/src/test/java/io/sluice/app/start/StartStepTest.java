package io.sluice.app.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Promise;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StartStepTest {
    private final Promise<String> step = Promise.promise();
    private final AtomicInteger samples = new AtomicInteger();

    @Test
    void waitsFarBeyondItsLimitWhileThereIsProgress() throws IOException {
        BooleanSupplier everyThird = () -> {
            if (samples.incrementAndGet() == 100) {
                step.complete("done");
            }
            return samples.get() % 3 == 0;
        };
        assertThat(StartStep.await("the step", step.future(), everyThird, 1, 3)).isEqualTo("done");
    }

    @Test
    void failsWhenNothingAdvances() {
        assertThatThrownBy(() -> StartStep.await("the step", step.future(), () -> samples.incrementAndGet() < 5, 1, 3))
                .hasMessageStartingWith("the step made no progress");
        assertThat(samples).hasValue(7);
    }

    @Test
    void failsInTheEndIfOtherWorkLooksLikeProgress() {
        BooleanSupplier always = StartStep.limit(() -> samples.incrementAndGet() > 0, 20);

        assertThatThrownBy(() -> StartStep.await("the step", step.future(), always, 1, 3))
                .hasMessageStartingWith("the step made no progress");
        assertThat(samples).hasValue(20);
    }

    @Test
    void aThreadThatComputesIsProgress() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        Thread worker = new Thread(() -> {
            while (!stop.get()) {
                Thread.onSpinWait();
            }
        });
        worker.start();
        StartProgress progress = new StartProgress();
        BooleanSupplier untilEnough = () -> {
            if (samples.incrementAndGet() == 100) {
                step.complete("done");
            }
            return progress.hasAdvanced();
        };
        try {
            assertThat(StartStep.await("the step", step.future(), untilEnough, 10, 50))
                    .isEqualTo("done");
        } finally {
            stop.set(true);
            worker.join();
        }
    }
}
