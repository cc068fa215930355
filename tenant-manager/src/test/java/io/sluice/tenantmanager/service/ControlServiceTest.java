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
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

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
                propose(service, entry(node));
            }
            // Told on the apply thread, in the middle of the entry.
            service.directory().onChange(change -> service.awaitOtherNodes());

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

    @Test
    void aTaskIsNotConfirmedWhileItsConfirmationIsBeingApplied(Vertx vertx) throws Exception {
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        try (MemoryLogNode log = new MemoryLogNode();
                ControlService service = ControlService.open(AdminServer.environment(log, vertx))) {
            propose(service, tenant("acme"));
            service.directory().onChange(change -> {
                if (service.state().tasks().isEmpty()) {
                    applying.complete(null);
                    resume.join();
                }
            });
            try {
                var group = new ControlCommand.GroupSpec("g", null, List.of());
                var done = (ControlResult.Done)
                        service.propose(new ControlCommand.PutGroup("acme", group, false, 1), "test", "")
                                .await(WAIT_S, TimeUnit.SECONDS);
                applying.get(WAIT_S, TimeUnit.SECONDS);
                Future<Boolean> patient = service.awaitTasks(done.tasks(), WAIT_S * 1_000L);

                assertThat(service.awaitTasks(done.tasks(), 10).await(WAIT_S, TimeUnit.SECONDS))
                        .isFalse();
                resume.complete(null);
                assertThat(patient.await(WAIT_S, TimeUnit.SECONDS)).isTrue();
            } finally {
                resume.complete(null);
            }
        }
    }

    @Test
    void aSnapshotWithoutATaskEndsTheWaitForIt(Vertx vertx, @TempDir Path snapshot) throws Exception {
        try (MemoryLogNode log = new MemoryLogNode();
                ControlService service = ControlService.open(AdminServer.environment(log, vertx))) {
            propose(service, tenant("acme"));
            log.machine().capture().write(snapshot, bytes -> {});
            log.machine().onFollowing("n2");
            var group = new ControlCommand.GroupSpec("g", null, List.of());
            var done = (ControlResult.Done)
                    service.propose(new ControlCommand.PutGroup("acme", group, false, 1), "test", "")
                            .await(WAIT_S, TimeUnit.SECONDS);
            Future<Boolean> confirmed = service.awaitTasks(done.tasks(), WAIT_S * 1_000L);

            log.machine().restore(snapshot);

            assertThat(confirmed.await(WAIT_S, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** A replica that lags by more than the patience would never see the outcome of its newest attempt. */
    @Test
    void aNodeEntersWithItsFirstAttemptHoweverLateThatIsApplied(Vertx vertx) throws Exception {
        Semaphore tenantsToApply = new Semaphore(0);
        BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
        try (MemoryLogNode log = new MemoryLogNode();
                ControlService service = ControlService.open(AdminServer.environment(log, vertx), "n1", null)) {
            propose(service, entry("n1"));
            service.directory().onChange(change -> tenantsToApply.acquireUninterruptibly());
            try {
                service.propose(tenant("before"), "test", "");
                Future<ControlResult> entered = service.proposeNodeEntry(entry("n1"), 10, reasons::add);
                Future<ControlResult> behind = service.propose(tenant("behind"), "test", "");
                assertThat(reasons.poll(WAIT_S, TimeUnit.SECONDS)).contains("this node has applied entry");
                assertThat(reasons.poll(WAIT_S, TimeUnit.SECONDS)).isNotNull();
                assertThat(service.log().status().lastIndex())
                        .as("a second attempt")
                        .isGreaterThan(4);

                tenantsToApply.release();

                assertThat(entered.await(WAIT_S, TimeUnit.SECONDS)).isInstanceOf(ControlResult.Done.class);
                assertThat(behind.succeeded()).isFalse();
            } finally {
                tenantsToApply.release(1_000);
            }
        }
    }

    @Test
    void aNodeWaitsToEnterUntilTheLogTakesEntries(Vertx vertx) throws Exception {
        BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
        try (MemoryLogNode log = new MemoryLogNode();
                ControlService service = ControlService.open(AdminServer.environment(log, vertx), "n1", null)) {
            log.unavailable(true);
            Future<ControlResult> entered = service.proposeNodeEntry(entry("n1"), 600_000, reasons::add);
            assertThat(reasons.poll(WAIT_S, TimeUnit.SECONDS)).contains("the disk is away");

            log.unavailable(false);

            assertThat(entered.await(WAIT_S, TimeUnit.SECONDS)).isInstanceOf(ControlResult.Done.class);
        }
    }

    private static NodeCommand.EnterNode entry(String node) {
        return new NodeCommand.EnterNode(node, FormatVersion.NEWEST, NODES, 1, 1, List.of("k1"), false);
    }

    private static ControlCommand tenant(String name) {
        return new ControlCommand.PutTenant(
                name,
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
                null);
    }

    private static long propose(ControlService service, ControlCommand command) throws Exception {
        ControlResult result = service.propose(command, "test", "").await(WAIT_S, TimeUnit.SECONDS);
        assertThat(result).isInstanceOf(ControlResult.Done.class);
        return ((ControlResult.Done) result).index();
    }
}
