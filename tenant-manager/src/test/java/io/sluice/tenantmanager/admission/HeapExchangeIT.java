package io.sluice.tenantmanager.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HeapExchangeIT {
    private final HeapAccount leader = new HeapAccount(1 << 30);
    private final HeapAccount follower = new HeapAccount(100 << 20);

    @Test
    void aLeaderRefusesWhatItsFollowerHasNoRoomForWhileItHearsSo() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            HeapExchange one = new HeapExchange(vertx, "n1", () -> List.of("n1", "n2"), leader);
            HeapExchange two = new HeapExchange(vertx, "n2", () -> List.of("n1", "n2"), follower);
            follower.charge(7, HeapUse.BACKLOG, 50 << 20);
            follower.charge(8, HeapUse.BACKLOG, 1 << 20);
            awaitAllowed(false);
            assertThat(leader.allows(7, HeapUse.CLIENTS, 0)).isTrue();
            assertThat(leader.allows(8, HeapUse.BACKLOG, 0)).isTrue();
            assertThat(leader.excessBytes())
                    .isEqualTo(follower.ownExcessBytes())
                    .isPositive();
            two.close();
            awaitAllowed(true);
            Eventually.passes(() -> assertThat(leader.excessBytes()).isZero());
            one.close();
        } finally {
            vertx.close().await();
        }
    }

    private void awaitAllowed(boolean allowed) {
        Eventually.passes(() -> assertThat(leader.allows(7, HeapUse.BACKLOG, 0)).isEqualTo(allowed));
    }
}
