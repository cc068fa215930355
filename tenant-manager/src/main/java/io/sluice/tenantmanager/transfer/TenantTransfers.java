package io.sluice.tenantmanager.transfer;

import io.sluice.archive.ArchiveReader;
import io.sluice.archive.ArchiveWriter;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.tenants.StagedTenant;
import io.sluice.tenantmanager.lists.HeapList;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs the exports and imports of tenants that the admin API of this node receives, each on a thread of its own and at
 * most four at once. It also cancels unfinished imports, whose tenants would otherwise stay half created: those of this
 * node that no longer run, and those of any node after 24 hours. Safe for any thread.
 */
public final class TenantTransfers implements AutoCloseable {
    private static final int MAX_AT_ONCE = 4;
    private static final int RECORD_HEAP_SHARE = 16;
    private static final long MEMORY_POLL_MS = 500;
    private static final long MAX_MEMORY_WAIT_MS = TimeUnit.HOURS.toMillis(24);
    private static final long SWEEP_MS = 10_000;
    private static final long LONGEST_IMPORT_MS = TimeUnit.HOURS.toMillis(24);

    private final ControlService control;
    private final ChangeRequests changes;
    private final TenantManagerEnvironment parts;
    private final List<String> importing = new CopyOnWriteArrayList<>();
    private final Semaphore slots = new Semaphore(MAX_AT_ONCE);
    private final TransferQueue waitingExports = new TransferQueue(MEMORY_POLL_MS, MAX_MEMORY_WAIT_MS);
    private final TransferQueue waitingImports = new TransferQueue(MEMORY_POLL_MS, MAX_MEMORY_WAIT_MS);
    private final HeapList heap;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "sluice-transfer");
        thread.setDaemon(true);
        return thread;
    });
    private final long sweepTimer;

    public TenantTransfers(
            ControlService control, ChangeRequests changes, TenantManagerEnvironment parts, HeapList heap) {
        this.changes = changes;
        this.heap = heap;
        this.control = control;
        this.parts = parts;
        this.sweepTimer = parts.vertx().setPeriodic(SWEEP_MS, fired -> cancelAbandoned());
    }

    /**
     * Exports a tenant.
     *
     * @param target provides the output stream once the state is captured; the stream may block
     */
    public Future<TransferSummary> export(
            String name, Requester by, TransferClient client, Function<TransferSummary, OutputStream> target) {
        return start(() -> {
            Waits.done(step(new ControlCommand.Note("export tenant", name, ""), by));
            try (TenantExport export = new TenantExport(control.state(), parts.shards(), parts.heap())) {
                TenantManifest manifest = waitingExports.enter(client).awaitMemory(() -> export.capture(name));
                List<String> notes = new ArrayList<>();
                if (control.state().has(FormatFeature.SIZED_EXPORTS)) {
                    long heapBytes = Waits.on(
                            "the nodes", heap.maxHeldBytes(manifest.tenant().id()));
                    manifest = manifest.withHeap(heapBytes);
                    notes.addAll(
                            ImportMemory.notes(heapBytes, Runtime.getRuntime().maxMemory()));
                }
                if (!control.state().shares().of(manifest.tenant().id()).equals(TenantShares.NONE)) {
                    notes.add("the archive does not contain the tenant's offers and links: save them with `sluice"
                            + " export --definitions " + name
                            + "`, and recreate them with `sluice apply` after the import");
                }
                TransferSummary summary = manifest.summary(name, notes, null);
                export.write(manifest, new ArchiveWriter(target.apply(summary), control.nowMs()));
                return summary;
            }
        });
    }

    /**
     * Imports a tenant. Fails with {@link TransferRefused}, or with another IOException that says what is wrong with
     * the archive.
     */
    public Future<TransferSummary> importFrom(
            InputStream source, ImportOrder order, Requester by, TransferClient client) {
        return start(() -> {
            long maxBytes = Runtime.getRuntime().maxMemory();
            try (ImportMemory memory = new ImportMemory(maxBytes, parts.heap(), waitingImports.enter(client))) {
                ArchiveReader archive = new ArchiveReader(source, maxBytes / RECORD_HEAP_SHARE, memory);
                TenantImport work = new TenantImport(
                        control, parts.shards(), parts.cluster().self(), archive, order, memory);
                return order.dryRun() ? work.check() : run(work, by);
            }
        });
    }

    private TransferSummary run(TenantImport work, Requester by) throws IOException {
        importing.add(work.name());
        try {
            return work.run(command -> step(command, by));
        } finally {
            importing.remove(work.name());
            cancelAbandoned();
        }
    }

    private Future<ControlResult> step(ControlCommand command, Requester by) {
        return changes.perform(ChangeOrder.of(command), by, PerformOptions.STEP).map(ChangeRequests.Outcome::result);
    }

    private Future<TransferSummary> start(Waits.Attempt<TransferSummary> transfer) {
        if (!control.state().has(FormatFeature.TENANT_TRANSFER)) {
            return Future.failedFuture(new TransferRefused(new Refused(
                    ControlResult.Reason.CONFLICT,
                    "",
                    "export and import need format version " + FormatFeature.TENANT_TRANSFER.since() + ": "
                            + FormatVersion.REMEDY)));
        }
        if (!slots.tryAcquire()) {
            return Future.failedFuture(TransferRefused.unavailable(
                    "this node runs " + MAX_AT_ONCE + " exports and imports: wait for one to end"));
        }
        Promise<TransferSummary> outcome = Promise.promise();
        threads.execute(() -> {
            try {
                outcome.complete(transfer.run());
            } catch (IOException | RuntimeException e) {
                outcome.tryFail(e);
            }
        });
        return outcome.future().andThen(ended -> slots.release());
    }

    private void cancelAbandoned() {
        for (StagedTenant staged : control.state().imports()) {
            String name = staged.tenant().name();
            boolean ended = staged.node().equals(parts.cluster().self()) && !importing.contains(name);
            if (control.directory().isCaughtUp() && (ended || control.nowMs() - staged.sinceMs() > LONGEST_IMPORT_MS)) {
                control.proposeOwn(
                        new ImportStep.CancelImport(name, staged.tenant().id()));
            }
        }
    }

    @Override
    public void close() {
        parts.vertx().cancelTimer(sweepTimer);
        threads.shutdownNow();
    }
}
