package io.sluice.tenantmanager.service;

import io.sluice.config.HeapAccount;
import io.sluice.log.api.LogClock;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.DefinitionHeap;
import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ClientMade;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.KeyRing;
import io.sluice.tenantmanager.directory.SigningSecrets;
import io.sluice.tenantmanager.directory.TenantDirectory;
import io.sluice.tenantmanager.service.reconcile.PartitionUpkeep;
import io.sluice.tenantmanager.service.reconcile.Reconciler;
import io.sluice.tenantmanager.service.reconcile.SiblingDefinitions;
import io.sluice.tenantmanager.service.upkeep.ItemEraser;
import io.sluice.tenantmanager.service.upkeep.SecretUpkeep;
import io.sluice.tenantmanager.service.upkeep.StorageKeyUpkeep;
import io.sluice.tenantmanager.service.upkeep.TenantPurger;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs this node's replica of the control shard. That shard is a Raft log, the <em>control log</em>, which stores the
 * cluster's metadata: tenants, plans, API keys and the definitions of queues. Messages are stored in the data shards.
 *
 * <p>This class opens the control log, appends commands to it and returns their results. While this node leads the
 * control shard, it also runs the background work, such as sending new definitions to the data shards.
 *
 * <p>Safe for any thread; futures complete on the caller's Vert.x context.
 */
public final class ControlService implements AutoCloseable {
    /** Name of the control shard's log. */
    public static final String LOG_NAME = "control";

    /** The time that the data shards get to count the heap of new definitions, before its reservation is released. */
    private static final long HEAP_RELEASE_DELAY_MS = 1_000;

    private static final long PROPOSE_TIMEOUT_MS = 10_000;

    private final Vertx vertx;
    private final LogClock clock;
    private final String node;
    private final DataShards shards;
    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);
    private final DefinitionHeap heap;
    private final HeapAccount account;
    private final SigningSecrets secrets;
    private final TenantDirectory directory;
    private final EntryCodec codec = new EntryCodec();
    private final AwaitedOutcomes outcomes =
            new AwaitedOutcomes(UUID.randomUUID().toString());
    private final TaskWaiters waiters;
    private final SiblingDefinitions definitions;
    private final Reconciler reconciler;
    private final PartitionUpkeep partitionUpkeep;
    private final SecretUpkeep upkeep;
    private final KeyRing storageKeys;
    private final StorageKeyUpkeep keyUpkeep;
    private final TenantPurger purger;
    private final ItemEraser eraser;
    private final Proposals proposals;
    private final LeaderWatch leaderWatch;
    private final ReplicatedLog log;
    private final Promise<Void> closed = Promise.promise();

    private ControlService(TenantManagerEnvironment parts, String node, @Nullable LogMembers members)
            throws IOException {
        this.vertx = parts.vertx();
        this.clock = new LogClock(LOG_NAME, parts.cluster()::nowMs, System::nanoTime);
        this.secrets = new SigningSecrets(parts.keys());
        this.directory = new TenantDirectory(state, secrets, this::nowMs);
        this.waiters = new TaskWaiters(state, directory);
        this.node = node;
        this.shards = parts.shards();
        this.heap = new DefinitionHeap(state, machine, parts.heap());
        this.account = parts.heap();
        ControlShard shard = new ControlShard(state, machine, directory, heap);
        LogNode logs = parts.logs();
        this.log = members == null ? logs.open(LOG_NAME, shard) : logs.open(LOG_NAME, members, shard);
        this.proposals = new Proposals(vertx, node, log);
        this.leaderWatch = new LeaderWatch(vertx, directory);
        this.definitions = new SiblingDefinitions(state, shards, this::nowMs);
        this.reconciler = new Reconciler(vertx, definitions, this::confirm, this::callOff);
        this.partitionUpkeep = new PartitionUpkeep(vertx, definitions);
        this.upkeep = new SecretUpkeep(vertx, state, secrets, this::nowMs, this::proposeOwn);
        this.purger = new TenantPurger(parts, node, state, heap, this::nowMs, this::proposeOwn);
        this.eraser = new ItemEraser(parts, state, this::nowMs, this::proposeOwn);
        this.storageKeys = new KeyRing(state, parts.keys());
        this.keyUpkeep = new StorageKeyUpkeep(vertx, state, storageKeys, this::proposeOwn);
        shard.listen(listener());
    }

    /** Opens the control log with this node as its only member. */
    public static ControlService open(TenantManagerEnvironment parts) throws IOException {
        return open(parts, "", null);
    }

    /**
     * Opens the control log and recovers its state. This blocks, so do not call it on an event loop.
     *
     * @param node the id of this node
     * @param members the members of the control shard when the cluster is formed, or null for this node alone
     */
    public static ControlService open(TenantManagerEnvironment parts, String node, @Nullable LogMembers members)
            throws IOException {
        return new ControlService(parts, node, members);
    }

    private ControlShard.Listener listener() {
        return new ControlShard.Listener() {
            @Override
            public void applied(String requestId, ControlMachine.Applied applied) {
                waiters.applied();
                outcomes.settle(requestId, applied.result());
                upkeep.changed();
                boolean placing = !state.placements().tasks().isEmpty();
                if (placing
                        || (applied.result() instanceof ControlResult.Done done
                                && !done.tasks().isEmpty())) {
                    reconciler.wake();
                }
                keyUpkeep.applied();
            }

            @Override
            public void restored() {
                waiters.applied();
            }

            @Override
            public void leading() {
                reconciler.lead(true);
                partitionUpkeep.lead(true);
                upkeep.lead(true);
                purger.lead(true);
                eraser.lead(true);
                keyUpkeep.lead(true);
            }

            @Override
            public void following() {
                reconciler.lead(false);
                partitionUpkeep.lead(false);
                upkeep.lead(false);
                purger.lead(false);
                eraser.lead(false);
                keyUpkeep.lead(false);
            }
        };
    }

    /**
     * Starts the {@link LeaderWatch}, which makes this node refuse new clients after five seconds without a leader.
     *
     * @param leaderHeard returns whether there is a leader now; it is polled twice a second
     * @param heardIndex returns the highest control index that any node has applied; see {@link ControlLag}
     */
    public void watchLeader(BooleanSupplier leaderHeard, LongSupplier heardIndex) {
        leaderWatch.start(leaderHeard, () -> log.status().appliedIndex(), heardIndex);
    }

    /**
     * Returns a lower limit for the age of this node's copy of the tenants and API keys, while {@link LeaderWatch}
     * finds the leader unreachable or changes missing. Otherwise returns 0.
     */
    public long staleMs() {
        return leaderWatch.staleMs();
    }

    public ReplicatedLog log() {
        return log;
    }

    public ControlState state() {
        return state;
    }

    public TenantDirectory directory() {
        return directory;
    }

    public TenantPurger purger() {
        return purger;
    }

    public SiblingDefinitions definitions() {
        return definitions;
    }

    public HeapAccount heap() {
        return account;
    }

    public ItemEraser eraser() {
        return eraser;
    }

    public KeyRing storageKeys() {
        return storageKeys;
    }

    public SigningSecrets secrets() {
        return secrets;
    }

    /** Returns the result that the command would have now, and changes nothing. */
    public ControlResult preview(ControlCommand command) {
        return preview(command, "");
    }

    /** Previews the command as a request of {@code who}. */
    public ControlResult preview(ControlCommand command, String who) {
        return preview(command, who, Set.of());
    }

    /**
     * Previews the command as if the offers and links in {@code unshared}, by which tenants share streams, were
     * removed.
     */
    public ControlResult preview(ControlCommand command, String who, Set<String> unshared) {
        ControlResult.Refused full = heap.growth(command).refused();
        return full != null ? full : machine.preview(command, ClientMade.of(command, state, shards), who, unshared);
    }

    /**
     * Proposes a command that the nodes issue by themselves. A user's request goes through {@code ChangeRequests}
     * instead.
     */
    public Future<ControlResult> proposeOwn(ControlCommand command) {
        return propose(command, AuditRecord.NODES, "");
    }

    /**
     * Appends the command to the control log, and completes with its result once this node has applied it. Fails with
     * {@link io.sluice.log.api.NotLeaderException} if the command was certainly not appended. Fails with
     * {@link LogUnavailableException}, or times out after ten seconds, if that is not known. Every command may be
     * retried.
     *
     * @param who the requester's name in the audit log
     * @param from the requester's remote address
     */
    public Future<ControlResult> propose(ControlCommand command, String who, String from) {
        ControlResult.Refused newer = machine.refuseNewer(command);
        if (newer != null) {
            return Future.succeededFuture(newer);
        }
        DefinitionHeap.Growth growth = heap.reserve(command);
        return growth.refused() != null
                ? Future.succeededFuture(growth.refused())
                : append(command, who, from).andThen(ended -> release(growth));
    }

    /** Calls {@code work} on a worker thread, and completes with the result of the future that it returns. */
    public <T> Future<T> runOnWorker(Supplier<Future<T>> work) {
        return vertx.executeBlocking(work::get, false).compose(begun -> begun);
    }

    private void release(DefinitionHeap.Growth growth) {
        heap.logged(growth);
        if (growth.shardBytes() > 0) {
            vertx.setTimer(HEAP_RELEASE_DELAY_MS, fired -> heap.counted(growth));
        }
    }

    private Future<ControlResult> append(ControlCommand command, String who, String from) {
        CompletableFuture<ControlResult> outcome = new CompletableFuture<>();
        String id = outcomes.open(outcome);
        send(id, command, who, from).onComplete(sent -> {
            if (sent.cause() instanceof IllegalArgumentException tooLarge) {
                outcomes.settle(id, tooLarge(tooLarge));
            } else if (sent.failed()) {
                outcomes.fail(id, sent.cause());
            }
        });
        // The future completes when this replica has applied the entry, so a later read on this node sees the change.
        return Future.fromCompletionStage(outcome, vertx.getOrCreateContext())
                .timeout(PROPOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .onFailure(failure -> outcomes.fail(id, failure));
    }

    private Future<Void> send(String id, ControlCommand command, String who, String from) {
        ControlEntry entry = new ControlEntry(nowMs(), who, from, id, command, ClientMade.of(command, state, shards));
        return proposals.propose(codec.encode(entry));
    }

    /**
     * Appends the command that registers a starting node, and retries without a time limit. Fails only when this
     * service closes.
     *
     * @param patienceMs the time after which the command is appended again
     * @param waiting receives the reason for the delay before each retry
     */
    public Future<ControlResult> proposeNodeEntry(
            NodeCommand.EnterNode command, long patienceMs, Consumer<String> waiting) {
        CompletableFuture<ControlResult> outcome = new CompletableFuture<>();
        String id = outcomes.open(outcome);
        new RepeatedProposal(vertx, log, () -> send(id, command, AuditRecord.NODES, ""), outcome, patienceMs, waiting)
                .attempt();
        closed.future().onSuccess(now -> outcomes.fail(id, new LogUnavailableException("the control log is closed")));
        return Future.fromCompletionStage(outcome, vertx.getOrCreateContext());
    }

    /**
     * Returns the current time by the control log's clock. If a wall clock was once ahead, this time keeps advancing
     * from there instead of waiting for the wall clock, because API keys would otherwise outlive their expiry.
     */
    public long nowMs() {
        clock.applied(state.timeMs());
        return clock.getAsLong();
    }

    private static ControlResult tooLarge(IllegalArgumentException cause) {
        return new ControlResult.Refused(
                ControlResult.Reason.INVALID,
                "",
                "the request does not fit into one log entry (" + cause.getMessage() + "): send it in several parts");
    }

    /**
     * Waits up to a second until the other nodes have applied the entries that this node has applied. Completes with
     * the nodes that have not confirmed that.
     */
    public Future<List<String>> awaitOtherNodes() {
        // Results are delivered while their entry is being applied, and the log counts it as applied only afterwards.
        long index = state.lastIndex();
        List<String> others = state.cluster().members().stream()
                .map(ClusterMap.Member::id)
                .filter(id -> !id.equals(node))
                .toList();
        return proposals.spread(index, others);
    }

    /**
     * Waits until the data shards have confirmed these {@link ShardTask}s. Completes with true once none of them is
     * pending, or with false after the timeout.
     */
    public Future<Boolean> awaitTasks(List<Long> tasks, long timeoutMs) {
        CompletableFuture<Void> waiter = waiters.await(tasks);
        return Future.fromCompletionStage(waiter, vertx.getOrCreateContext())
                .timeout(timeoutMs, TimeUnit.MILLISECONDS)
                .map(any -> true)
                .otherwise(false)
                .onSuccess(inTime -> {
                    if (!inTime) {
                        waiters.giveUp(waiter);
                    }
                });
    }

    private Future<Void> confirm(List<Long> tasks) {
        return proposeOwn(new ControlCommand.ConfirmTasks(tasks)).mapEmpty();
    }

    private Future<Void> callOff(ShardTask move, String why) {
        return proposeOwn(new ControlCommand.CallOffMove(move.id(), move.tenant(), move.group(), why))
                .mapEmpty();
    }

    @Override
    public void close() {
        closed.tryComplete();
        leaderWatch.close();
        reconciler.close();
        partitionUpkeep.lead(false);
        upkeep.close();
        keyUpkeep.lead(false);
        purger.close();
        eraser.close();
        proposals.close();
        log.close();
    }
}
