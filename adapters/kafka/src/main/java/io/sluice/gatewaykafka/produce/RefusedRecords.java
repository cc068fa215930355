package io.sluice.gatewaykafka.produce;

import it.unimi.dsi.fastutil.longs.LongIterator;
import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Stores the hashes of the records that a client without idempotence must resend to a partition, in their original
 * order.
 *
 * <p>Such a client may begin to retry before it has read all refusals. It then leaves a gap, between its batches or
 * inside one, which only the records reveal. Records with equal bytes and timestamps count as one. All hashes are
 * dropped if there is no heap for them, or if the client appears to have stopped retrying.
 */
final class RefusedRecords {
    /** The extra waiting time for each refused batch, since a retry waits in the socket behind those batches. */
    private static final long PATIENCE_FOR_EACH_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MAX_PATIENCE_NS = TimeUnit.SECONDS.toNanos(20);

    private final ProducingClient owner;
    private final LongLinkedOpenHashSet owed = new LongLinkedOpenHashSet(0);
    private final LongOpenHashSet passed = new LongOpenHashSet(0);
    private int chargedCount;
    private long progressNs;
    private int refusedCount;

    /** A batch was skipped, and has no hashes. Only the order of those before it can be checked. */
    private boolean endsEarly;

    RefusedRecords(ProducingClient owner) {
        this.owner = owner;
    }

    boolean isEmpty() {
        return owed.isEmpty();
    }

    /**
     * Adds batches that were accepted first and refused later. They are older than all records that are expected
     * already.
     */
    void addFirst(List<PendingBatch> batches) {
        progressNs = owner.nowNs();
        passed.clear();
        passed.trim();
        for (int i = batches.size() - 1; i >= 0; i--) {
            long[] hashes = hashesOrForget(batches.get(i));
            for (int j = hashes.length - 1; j >= 0; j--) {
                owed.addAndMoveToFirst(hashes[j]);
            }
            if (isEmpty()) {
                return;
            }
        }
    }

    /** Adds a batch that is refused on arrival. */
    void addLast(PendingBatch batch) {
        endsEarly |= batch.isCut();
        addLast(endsEarly ? new long[0] : hashesOrForget(batch));
    }

    private void addLast(long[] hashes) {
        refusedCount++;
        for (long hash : hashes) {
            if (!endsEarly && !passed.contains(hash)) {
                owed.add(hash);
            }
        }
    }

    /**
     * Returns whether the batch may be sent: it leaves no gap, or the wait for the missing records is over. Otherwise
     * it must be refused.
     */
    boolean admits(PendingBatch batch) {
        long[] hashes = hashesOrForget(batch);
        long patienceNs = Math.min(MAX_PATIENCE_NS, RetryBarrier.RETRY_NS + PATIENCE_FOR_EACH_NS * refusedCount);
        if (take(hashes)) {
            progressNs = owner.nowNs();
            if (isEmpty()) {
                forget();
            }
        } else if (owner.nowNs() - progressNs > patienceNs) {
            forget();
        } else {
            addLast(hashes);
            return false;
        }
        return true;
    }

    private boolean take(long[] hashes) {
        LongOpenHashSet taken = new LongOpenHashSet();
        LongIterator expected = owed.iterator();
        for (long hash : hashes) {
            if (expected.hasNext() && !passed.contains(hash) && taken.add(hash) && expected.nextLong() != hash) {
                return false;
            }
        }
        owed.removeAll(taken);
        passed.addAll(taken);
        return true;
    }

    private long[] hashesOrForget(PendingBatch batch) {
        long[] hashes = owner.hashes(batch);
        int count = owed.size() + passed.size() + hashes.length;
        if (hashes.length == 0 || !owner.chargeHashes(count - chargedCount)) {
            forget();
            return new long[0];
        }
        chargedCount = count;
        return hashes;
    }

    void forget() {
        owed.clear();
        owed.trim();
        passed.clear();
        passed.trim();
        owner.chargeHashes(-chargedCount);
        chargedCount = 0;
        endsEarly = false;
    }
}
