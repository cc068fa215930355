package io.sluice.gateway.shards;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RetransmissionQueueTest {
    private final RetransmissionQueue overdue = new RetransmissionQueue();
    private int asked;

    private void waiting(Runnable task) {
        Route route = new Route(1, "orders", 7, 0);
        RetransmissionTimer.Requester asker = new RetransmissionTimer.Requester() {
            @Override
            public Route route() {
                return route;
            }

            @Override
            public boolean awaitsResponse() {
                return true;
            }

            @Override
            public void retransmit() {
                task.run();
            }

            @Override
            public void leaderChanged() {
                task.run();
            }
        };
        new RetransmissionTimer(overdue, asker, 1).requested();
    }

    private static void broken() {
        throw new IllegalStateException("a bug");
    }

    @Test
    void aBugInTheServiceOfOneClientKeepsNobodyElseFromAskingAgain() {
        waiting(RetransmissionQueueTest::broken);
        waiting(() -> asked++);
        overdue.sweep();
        overdue.sweep();
        assertThat(asked).isEqualTo(1);
        overdue.leaderChanged(0);
        assertThat(asked).isEqualTo(2);
        overdue.moved(7);
        assertThat(asked).isEqualTo(3);
        assertThat(overdue.size()).isEqualTo(2);
    }
}
