package io.sluice.jet;

import com.hazelcast.jet.JetException;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.AbstractProcessor;
import com.hazelcast.jet.core.Watermark;
import io.sluice.client.Checkpoint;
import io.sluice.client.Transaction;
import io.sluice.protocol.MessageWriter;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Publishes records. Under {@code EXACTLY_ONCE} it saves them in a snapshot, and publishes them when that is complete.
 * A {@link Checkpoint} counts them, so whichever processor restores the snapshot publishes only the rest.
 */
final class PublishingProcessor extends AbstractProcessor {
    static final long MAX_HELD_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private static final int BATCH_BYTES = 512 << 10;
    private static final long CONFIRM_WAIT_MS = 60_000;

    private final MemberClient client;
    private final String queue;
    private final String positions;
    private final List<SluiceRecord> held = new ArrayList<>();

    /** Checkpoints of the run before, which the next complete snapshot no longer names. */
    private final List<String> retired = new ArrayList<>();

    private @Nullable Checkpoint checkpoint;
    private String checkpointId = "";
    private boolean exactlyOnce;
    private long heldBytes;
    private int coveredCount;

    /** @param publishedCount the value of the checkpoint before the first of these records */
    private record Unpublished(long publishedCount, List<SluiceRecord> records) implements Serializable {}

    PublishingProcessor(MemberClient client, String queue, String positions) {
        this.client = client;
        this.queue = queue;
        this.positions = positions;
    }

    @Override
    protected void init(Context context) {
        exactlyOnce = context.processingGuarantee() == ProcessingGuarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean isCooperative() {
        return false;
    }

    @Override
    protected boolean tryProcess(int ordinal, Object item) {
        SluiceRecord record = (SluiceRecord) item;
        String problem = MessageWriter.problem(record.message());
        if (problem != null) {
            throw new JetException("a record for " + queue + " cannot be published: " + problem);
        }
        held.add(record);
        heldBytes += record.heapBytes();
        if (exactlyOnce && heldBytes > MAX_HELD_BYTES) {
            throw new JetException("records for " + queue
                    + " fill an eighth of the heap before a snapshot: lower snapshotIntervalMillis, or raise the heap");
        }
        return true;
    }

    @Override
    public boolean tryProcess() {
        return exactlyOnce || complete();
    }

    @Override
    public boolean tryProcessWatermark(Watermark watermark) {
        return true;
    }

    @Override
    public boolean complete() {
        MemberClient.restartable(() -> release(held.size()));
        return true;
    }

    @Override
    public boolean saveToSnapshot() {
        if (!exactlyOnce) {
            return complete();
        }
        if (checkpoint == null && !held.isEmpty()) {
            MemberClient.restartable(() -> {
                checkpointId = Checkpoint.create(client.get(), positions, "jet");
                checkpoint = Checkpoint.open(client.get(), positions, checkpointId);
            });
        }
        return checkpoint == null
                || tryEmitToSnapshot(checkpointId, new Unpublished(count(checkpoint), new ArrayList<>(held)));
    }

    @Override
    public boolean snapshotCommitPrepare() {
        coveredCount = held.size();
        return true;
    }

    @Override
    public boolean snapshotCommitFinish(boolean success) {
        if (success) {
            MemberClient.restartable(() -> {
                release(coveredCount);
                while (!retired.isEmpty()) {
                    Checkpoint.delete(client.get(), positions, retired.remove(0));
                }
            });
        }
        return true;
    }

    @Override
    protected void restoreFromSnapshot(Object key, Object value) {
        Unpublished saved = (Unpublished) value;
        MemberClient.restartable(() -> finish((String) key, saved));
        retired.add((String) key);
    }

    /** Publishes those of the saved records that the checkpoint has not counted. */
    private void finish(String id, Unpublished saved) throws InterruptedException {
        List<SluiceRecord> records = saved.records();
        boolean gone = Checkpoint.createIfGone(client.get(), positions, id);
        try (Checkpoint old = Checkpoint.open(client.get(), positions, id)) {
            long lostCount = saved.publishedCount() - count(old);
            if (gone) {
                getLogger()
                        .warning(positions + " has lost checkpoint " + id + ". If Sluice was restored, " + queue
                                + " lacks at least " + lostCount + " records. After a purge, or from an old snapshot, "
                                + records.size() + " may be repeats");
            } else if (lostCount > 0) {
                getLogger()
                        .warning("Sluice went back in time, and " + queue + " lacks " + lostCount
                                + " records that are older than the job's snapshot");
            }
            if (lostCount > 0) {
                old.commit(client.get().transaction(), String.valueOf(saved.publishedCount()));
                old.await();
            }
            long done = Math.min(records.size(), count(old) - saved.publishedCount());
            publish(records.subList((int) done, records.size()), old);
        }
    }

    /** Publishes the oldest records that it holds. */
    private void release(int count) throws InterruptedException {
        List<SluiceRecord> oldest = held.subList(0, count);
        publish(oldest, checkpoint);
        heldBytes -= oldest.stream().mapToLong(SluiceRecord::heapBytes).sum();
        oldest.clear();
        coveredCount = 0;
    }

    private void publish(List<SluiceRecord> records, @Nullable Checkpoint counter) throws InterruptedException {
        int next = 0;
        while (next < records.size()) {
            Transaction transaction = client.get().transaction();
            int first = next;
            long bytes = 0;
            while (next < records.size() && next - first < Checkpoint.MAX_MESSAGES && bytes < BATCH_BYTES) {
                SluiceRecord record = records.get(next++);
                transaction.publish(queue, record.message());
                bytes += record.heapBytes();
            }
            if (counter == null) {
                client.get()
                        .orTimeoutUnlessHeld(transaction.commit(), CONFIRM_WAIT_MS)
                        .join();
            } else {
                counter.commit(transaction, String.valueOf(count(counter) + next - first));
                counter.await();
            }
        }
    }

    private static long count(Checkpoint counter) {
        return counter.value().isEmpty() ? 0 : Long.parseLong(counter.value());
    }

    @Override
    public void close() {
        client.close();
    }
}
