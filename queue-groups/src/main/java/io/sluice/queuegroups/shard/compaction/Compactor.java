package io.sluice.queuegroups.shard.compaction;

import io.sluice.config.HeapUse;
import io.sluice.log.api.DamagedLogException;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.queue.topic.Compaction;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.dispatch.SelectorScanner;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the compaction rounds of a shard that this node leads. The tenant is charged for them: the work uses its slices
 * of the reader threads, each DROP waits in its lane, and the table of keys counts towards its heap.
 *
 * <p><em>Invariants:</em> a tenant has at most one running round. <em>Confined to:</em> the shard's context.
 */
public final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final long REST_MS = 3_000;
    private static final long MIN_TABLE_BYTES = 64 << 10;
    /**
     * The size limit of one round's key table, which is enough for 1.3 million new keys. More keys need more rounds.
     */
    private static final long MAX_TABLE_BYTES = 32 << 20;

    /** Runs are divided only while the tenant's backlog memory could grow by this part. */
    private static final int RESERVE_PART = 4;

    private final Context context;
    private final ShardStateMachine machine;
    private final SelectorScanner.Reads reads;
    private final NodeStats stats;
    private final Consumer<Pending> propose;
    private final LongSupplier clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<Long, Pass> passes = new ConcurrentHashMap<>();

    public Compactor(
            Context context,
            ShardStateMachine machine,
            SelectorScanner.Reads reads,
            NodeStats stats,
            Consumer<Pending> propose,
            LongSupplier clock) {
        this.context = context;
        this.machine = machine;
        this.reads = reads;
        this.stats = stats;
        this.propose = propose;
        this.clock = clock;
    }

    /** Called about once a second while the shard leads here. @param streams that have work, by tenant */
    public void step(Map<Long, Set<QueueId>> streams) {
        streams.forEach((tenantId, ids) -> {
            if (!passes.containsKey(tenantId)) {
                Pass pass = new Pass(tenantId, ids);
                passes.put(tenantId, pass);
                pass.proceed();
            }
        });
    }

    /** Releases the heap of rounds that may never continue. Safe for any thread. */
    public void close() {
        passes.values().forEach(Pass::close);
    }

    /** Looks once at each stream of a tenant. Its steps follow each other, on reader threads and the context. */
    private final class Pass {
        private final long tenantId;
        private final long term = machine.term();
        private final ArrayDeque<QueueId> left;
        private @Nullable CompactionRound round;
        private boolean isBehind;
        private long chargedBytes;
        private volatile boolean closed;

        Pass(long tenantId, Set<QueueId> streams) {
            this.tenantId = tenantId;
            this.left = new ArrayDeque<>(streams);
        }

        void proceed() {
            if (left.isEmpty() || closed || term == 0 || machine.term() != term) {
                round = null;
                close();
                context.owner().setTimer(isBehind ? 1 : REST_MS, fired -> passes.remove(tenantId));
                return;
            }
            reads.reader()
                    .compute(tenantId, this::read)
                    .compose(reading -> reading)
                    .onComplete(read -> context.runOnContext(now -> {
                        if (read.failed()) {
                            failed(read.cause());
                        } else {
                            read.result().ifPresentOrElse(this::log, this::nextStream);
                        }
                    }));
        }

        /** Runs one step in a slice of the tenant. The result is empty if there is nothing to do for this stream. */
        private Future<Optional<CompactionRound.Progress>> read() {
            CompactionRound current = round == null ? begin() : round;
            round = current;
            List<Run> runs = current == null ? null : machine.read(now -> current.next(stream(now)));
            if (current == null || runs == null) {
                return Future.succeededFuture(Optional.empty());
            }
            long heldBytes = stats.heap().heldBytes(tenantId, HeapUse.BACKLOG) - current.heapBytes();
            boolean mayGrow =
                    stats.heap().allows(tenantId, HeapUse.BACKLOG, heldBytes / RESERVE_PART - current.heapBytes());
            return current.read(runs, reads.reader(), mayGrow).map(Optional::of);
        }

        private @Nullable Compaction stream(ShardMachine now) {
            return now.selectorScans()
                    .compaction(left.getFirst().groupId(), left.getFirst().queueId());
        }

        private @Nullable CompactionRound begin() {
            Compaction.Plan plan = machine.read(now -> {
                Compaction stream = stream(now);
                return stream == null ? null : stream.plan(clock.getAsLong());
            });
            if (plan == null) {
                return null;
            }
            // The table must leave the tenant enough heap to publish.
            long tableBytes = MAX_TABLE_BYTES;
            while (tableBytes > MIN_TABLE_BYTES && !stats.heap().allows(tenantId, HeapUse.BACKLOG, 2 * tableBytes)) {
                tableBytes /= 2;
            }
            CompactionRound made =
                    new CompactionRound(tenantId, left.getFirst().queueId(), plan, random.nextLong(), tableBytes);
            charge(made.heapBytes());
            return made;
        }

        private void log(CompactionRound.Progress progress) {
            reads.reader().worked(tenantId, progress.workNs());
            stats.tenant(tenantId).compacted(0, progress.readBytes());
            DropCommand drop = progress.drop();
            if (drop == null) {
                proceed();
                return;
            }
            propose.accept(new Pending(drop.forGroup(tenantId, left.getFirst().groupId()), failure -> {
                stats.tenant(tenantId).compacted(failure == null ? progress.removedCount() : 0, 0);
                if (failure != null || progress.isLast()) {
                    nextStream();
                } else {
                    proceed();
                }
            }));
        }

        private void failed(Throwable failure) {
            if (failure instanceof DamagedLogException damage) {
                reads.damaged().accept(damage);
            } else if (!closed) {
                LOG.warn(
                        "queue {} could not be compacted, will try again: {}. If this continues, check the disk",
                        left.getFirst().queueId(),
                        failure.toString());
            }
            nextStream();
        }

        private void nextStream() {
            isBehind |= round != null && round.isPartial();
            round = null;
            charge(0);
            left.removeFirst();
            proceed();
        }

        private synchronized void charge(long bytes) {
            if (!closed) {
                stats.heap().charge(tenantId, HeapUse.BACKLOG, bytes - chargedBytes);
                chargedBytes = bytes;
            }
        }

        synchronized void close() {
            charge(0);
            closed = true;
        }
    }
}
