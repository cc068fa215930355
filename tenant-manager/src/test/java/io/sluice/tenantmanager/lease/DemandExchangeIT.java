package io.sluice.tenantmanager.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.Limits.Rate;
import io.sluice.tenantmanager.fakes.CountingMeters;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class DemandExchangeIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final SimulatedGrid grid = new SimulatedGrid();

    private LeasedTokenSource source() {
        return new LeasedTokenSource(grid.new Side(), grid.background(), System::nanoTime, new CountingMeters());
    }

    /** The third node has no receiver, as one of format 5. */
    @Test
    void twoNodesDivideTheirTwoThirdsByDemand() throws Exception {
        LeasedTokenSource busy = source();
        LeasedTokenSource idle = source();
        busy.open(1, "publish", new Rate(1, 1_000)).take(1_000);
        Vertx vertx = Vertx.vertx();
        try {
            DemandExchange one = new DemandExchange(vertx, "n1", () -> NODES, busy);
            DemandExchange two = new DemandExchange(vertx, "n2", () -> NODES, idle);
            CompletableFuture<Double> sum = new CompletableFuture<>();
            vertx.setPeriodic(20, tick -> {
                if (shareOf(busy) > 0.6 && shareOf(idle) < 0.06) {
                    sum.complete(shareOf(busy) + shareOf(idle));
                }
            });

            assertThat(sum.get()).isBetween(0.66, 0.67);
            one.close();
            two.close();
        } finally {
            vertx.close().await();
        }
    }

    private static double shareOf(LeasedTokenSource node) {
        return node.demands().shareOf("1/publish", true, NODES.size());
    }
}
