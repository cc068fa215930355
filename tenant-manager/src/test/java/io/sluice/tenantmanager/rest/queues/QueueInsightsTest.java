package io.sluice.tenantmanager.rest.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueuePast.Point;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueInsightsTest {
    @Test
    void sumsTheStepsThatAllPartitionsKnow() {
        QueuePast whole = new QueuePast(List.of(
                new Point(60_000, 60_000, 9, 9, 9, 9, 9),
                new Point(120_000, 60_000, 10, 1, 700, 120, 60),
                new Point(130_000, 10_000, 20, 2, 800, 10, 0)));
        QueuePast moved = new QueuePast(
                List.of(new Point(120_000, 30_000, 5, 3, 900, 90, 0), new Point(130_002, 10_002, 0, 0, 0, 0, 0)));

        assertThat(QueueInsights.points(List.of(whole, moved)).encode())
                .isEqualTo("[[120000,15,4,900,5.0,1.0],[130002,20,2,800,1.0,0.0]]");
    }
}
