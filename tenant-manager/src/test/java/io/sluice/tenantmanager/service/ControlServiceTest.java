package io.sluice.tenantmanager.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class ControlServiceTest {
    private static final int WAIT_S = 60;
    private static final List<String> NODES = List.of("n1", "n2");

    @Test
    void waitsForOtherNodesToApplyTheChangeThatIsBeingApplied(Vertx vertx) throws Exception {
        CompletableFuture<Long> awaited = new CompletableFuture<>();
        vertx.eventBus().consumer("control@n2", any -> {});
        vertx.eventBus().<Long>consumer("control-applied@n2", asked -> awaited.complete(asked.body()));
        try (MemoryLogNode log = new MemoryLogNode();
                ControlService service = ControlService.open(AdminServer.environment(log, vertx), "n1", null)) {
            for (String node : NODES) {
                propose(
                        service,
                        new NodeCommand.EnterNode(node, FormatVersion.NEWEST, NODES, 1, 1, List.of("k1"), false));
            }
            // Told on the apply thread, in the middle of the entry.
            service.directory().onChange(change -> service.spread());

            long index = propose(
                    service,
                    new ControlCommand.PutTenant(
                            "acme",
                            null,
                            null,
                            LimitPatch.NOTHING,
                            null,
                            List.of(),
                            List.of(),
                            false,
                            1,
                            Bounds.FIRST_ACCOUNT,
                            null,
                            null));

            assertThat(awaited.get(WAIT_S, TimeUnit.SECONDS)).isEqualTo(index);
        }
    }

    private static long propose(ControlService service, ControlCommand command) throws Exception {
        ControlResult result = service.propose(command, "test", "").await(WAIT_S, TimeUnit.SECONDS);
        assertThat(result).isInstanceOf(ControlResult.Done.class);
        return ((ControlResult.Done) result).index();
    }
}
