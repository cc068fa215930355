package io.sluice.gateway.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.InputScheduler;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class WakeQueueTest {
    private final ArrayDeque<Runnable> laterTurns = new ArrayDeque<>();
    private int admittedCount;
    private int chargedCount;
    private int wokenCount;
    private boolean empty;

    private final WakeQueue queue = new WakeQueue(new CountedShare(), () -> empty = true);

    private final class CountedShare implements InputScheduler.Share {
        @Override
        public boolean admits() {
            return admittedCount-- > 0;
        }

        @Override
        public void admitAnyway() {}

        @Override
        public boolean hasTime() {
            return admittedCount > 0;
        }

        @Override
        public void served(int frameCount, int bytes) {
            chargedCount += frameCount;
        }

        @Override
        public void continueLater(Runnable part) {
            laterTurns.add(part);
        }
    }

    @Test
    void wakesOneReaderAtOnceAndTheOthersInTheTenantsTurns() {
        for (int i = 0; i < 10; i++) {
            queue.add(() -> wokenCount++);
        }
        queue.start();
        queue.start();
        assertThat(wokenCount).isEqualTo(1);
        admittedCount = 4;
        laterTurns.remove().run();
        assertThat(wokenCount).isEqualTo(5);
        assertThat(empty).isFalse();
        admittedCount = 100;
        laterTurns.remove().run();
        assertThat(wokenCount).isEqualTo(10).isEqualTo(chargedCount);
        assertThat(empty).isTrue();
        assertThat(laterTurns).isEmpty();
    }
}
