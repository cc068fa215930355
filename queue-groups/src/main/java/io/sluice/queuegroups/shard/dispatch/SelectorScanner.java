package io.sluice.queuegroups.shard.dispatch;

import io.sluice.config.HeapUse;
import io.sluice.log.api.DamagedLogException;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.machine.context.SelectorScanRequests;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.subscription.SelectorScanTask;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.xml.XmlMatcher;
import io.vertx.core.Context;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs selector scans. It reads messages ahead of subscriptions whose selectors the machine cannot evaluate, and
 * logs the matches as a {@code SelectorScanCommand}.
 *
 * <p>The tenant is charged twice: the work uses its slices of the {@link BodyReaders}, and the command waits in its
 * lane.
 *
 * <p><em>Invariants:</em> a tenant has at most one running batch. <em>Confined to:</em> the shard's context.
 */
public final class SelectorScanner {
    private static final Logger LOG = LoggerFactory.getLogger(SelectorScanner.class);
    private static final int MAX_CURSORS = 2_048;
    /** The matches of one cursor take at most this part of the heap that its tenant has left. */
    private static final int FEWEST_HEAP_SHARES = 256;

    /** The length of a slice. The slice ends after the message with which it exceeds this time. */
    private static final long TURN_NS = 1_000_000;

    /** The number of slices in a batch, which its match cursors share. Each cursor gets at least one. */
    private static final int BATCH_TURNS = 16;

    private static final long RETRY_MS = 250;

    private final Context context;
    private final ShardStateMachine machine;
    private final Reads reads;
    private final NodeStats stats;
    private final Consumer<Pending> propose;
    private final LongOpenHashSet underWay = new LongOpenHashSet();

    /** @param damaged told when the log is not what was written */
    public record Reads(StoredMessageReader reader, Consumer<DamagedLogException> damaged) {}

    public SelectorScanner(
            Context context, ShardStateMachine machine, Reads reads, NodeStats stats, Consumer<Pending> propose) {
        this.context = context;
        this.machine = machine;
        this.reads = reads;
        this.stats = stats;
        this.propose = propose;
    }

    /** After entries were applied. */
    public void screenIfDue() {
        for (long tenantId : machine.selectorFilterTenants()) {
            if (machine.term() != 0 && underWay.add(tenantId)) {
                new Batch(tenantId).submit();
            }
        }
    }

    /**
     * Scans for the match cursors of one tenant that were waiting when the batch began. Its slices run on reader
     * threads, one after the other.
     */
    private final class Batch {
        private final long tenantId;
        private final long changeCount = machine.changeCount();
        private final ArrayDeque<SelectorScanRequests.Address> left = new ArrayDeque<>();
        private @Nullable Examination current;
        private @Nullable XmlMatcher xml;
        private @Nullable EntryMessages entry;
        private long entryIndex;
        private final SelectorScanResponses responses = new SelectorScanResponses();
        private boolean joinsResponses;
        private int heapShares;
        private int turnsEach;
        private int turnsLeft;

        /**
         * The number of proposals without an outcome, plus one until the slices have ended. Confined to the shard's
         * context.
         */
        private int openCount = 1;

        private boolean failed;

        Batch(long tenantId) {
            this.tenantId = tenantId;
        }

        void submit() {
            reads.reader.inTurn(tenantId, 0, this::turn);
        }

        private void turn(LoggedMessages log) {
            try {
                work(log);
                if (machine.term() != 0 && !isThrough()) {
                    submit();
                } else {
                    context.runOnContext(now -> close(null));
                }
            } catch (DamagedLogException e) {
                reads.damaged.accept(e);
            } catch (IOException | RuntimeException e) {
                LOG.error(
                        "tenant {}: cannot evaluate a selector on entry {}; retrying. If this continues,"
                                + " check the disk, and report it with this log",
                        tenantId,
                        entryIndex,
                        e);
                context.runOnContext(now -> close(e));
            }
        }

        private void work(LoggedMessages log) throws IOException {
            if (turnsEach == 0) {
                left.addAll(machine.read(now -> now.selectorScans().rotateRequests(tenantId, MAX_CURSORS)));
                joinsResponses = FormatFeature.LARGE_SELECTORS.isIn(machine.machineVersion());
                heapShares = Math.max(FEWEST_HEAP_SHARES, left.size());
                turnsEach = Math.max(1, BATCH_TURNS / Math.max(1, left.size()));
            }
            long startNs = System.nanoTime();
            do {
                advance(log);
            } while (joinsResponses && !isThrough() && !responses.isFull() && System.nanoTime() - startNs < TURN_NS);
            if (!joinsResponses || isThrough() || responses.isFull() || responses.hasMatches()) {
                for (ShardCommand response : responses.take()) {
                    context.runOnContext(now -> {
                        openCount++;
                        propose.accept(new Pending(response, this::close));
                    });
                }
            }
        }

        private boolean isThrough() {
            return current == null && left.isEmpty();
        }

        private void advance(LoggedMessages log) throws IOException {
            if (current == null && !left.isEmpty()) {
                SelectorScanTask task =
                        machine.read(now -> now.selectorScans().taskOrRemoveRequest(left.removeFirst()));
                long roomBytes = stats.heap().roomBytes(tenantId, HeapUse.SUBSCRIPTIONS) / heapShares;
                current = task == null ? null : new Examination(task, this::xml, roomBytes, stats.heap());
                turnsLeft = turnsEach;
            }
            Examination examination = current;
            if (examination != null && (!examine(examination, log) || --turnsLeft == 0)) {
                current = null;
                stats.tenant(tenantId).undecided(examination.undecidedCount());
                responses.add(examination);
            }
        }

        /** Examines messages for one slice, and returns whether the examination can continue. */
        private boolean examine(Examination examination, LoggedMessages log) throws IOException {
            long startNs = System.nanoTime();
            long waitedBeforeNs = examination.waitedNs();
            long count = 0;
            long bytes = 0;
            boolean more = !examination.isDone();
            while (more && (count == 0 || System.nanoTime() - startNs < TURN_NS)) {
                if (examination.nextIndex() != entryIndex) {
                    entryIndex = examination.nextIndex();
                    entry = log.read(entryIndex);
                }
                // If the entry was released, its messages were removed, or the next task has their new location.
                EntryMessages messages = entry;
                if (messages != null) {
                    bytes += examination.step(messages);
                    count++;
                }
                more = messages != null && !examination.isDone();
            }
            long waitedNs = examination.waitedNs() - waitedBeforeNs;
            reads.reader.threads().charge(tenantId, bytes, System.nanoTime() - startNs - waitedNs);
            stats.tenant(tenantId).screened(count);
            return more;
        }

        private XmlMatcher xml() {
            if (xml == null) {
                xml = new XmlMatcher();
            }
            return xml;
        }

        private void close(@Nullable Throwable failure) {
            failed |= failure != null;
            if (--openCount == 0) {
                if (failed) {
                    context.owner().setTimer(RETRY_MS, fired -> end());
                } else {
                    end();
                }
            }
        }

        private void end() {
            underWay.remove(tenantId);
            // Without this check, the match cursors of a group that is frozen for a move would be scanned in a busy
            // loop.
            if (machine.changeCount() != changeCount) {
                screenIfDue();
            }
        }
    }
}
