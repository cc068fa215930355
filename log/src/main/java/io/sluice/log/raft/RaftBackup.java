package io.sluice.log.raft;

import com.alipay.sofa.jraft.Node;
import io.sluice.log.api.LogBackup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Takes a backup of one Raft log on its leader, in the steps that {@link LogBackup} describes.
 *
 * <p>{@link #pause} stops the applying of entries, and fixes the last entry of the backup. While all logs are paused,
 * none of them confirms anything, so their backups are consistent with each other. {@link #linkFiles} then commits an
 * empty entry to verify that this replica still leads, and hard-links the snapshot and the segments
 * ({@link BackupFiles}).
 */
final class RaftBackup implements LogBackup {
    private static final long SNAPSHOT_WAIT_S = 10;
    private static final long COMMIT_WAIT_S = 10;

    private final String cluster;
    private final RaftLog log;
    private final Node node;
    private final MachineAdapter machine;
    private final BackupFiles files;
    private volatile EndPoint endPoint = new EndPoint(0, 0, 0);

    /** The leader's term, the newest snapshot and the last committed entry at the time of the pause. */
    private record EndPoint(long term, long snapshotIndex, long lastIndex) {}

    RaftBackup(String cluster, RaftLog log, Node node, MachineAdapter machine, BackupFiles files) {
        this.cluster = cluster;
        this.log = log;
        this.node = node;
        this.machine = machine;
        this.files = files;
    }

    @Override
    public CompletionStage<Void> prepare() {
        // A snapshot that fails or takes too long is ignored: the backup then uses the previous snapshot.
        return commitEmptyEntry()
                .thenCompose(index -> log.snapshot()
                        .toCompletableFuture()
                        .copy()
                        .orTimeout(SNAPSHOT_WAIT_S, TimeUnit.SECONDS)
                        .exceptionally(notTaken -> null));
    }

    private CompletableFuture<Long> commitEmptyEntry() {
        return log.append(ByteBuffer.allocate(0)).toCompletableFuture();
    }

    @Override
    public void pause() throws IOException {
        long term = machine.leadingTerm();
        if (term == 0) {
            throw new IOException("the leader has changed");
        }
        long snapshotIndex = log.status().snapshotIndex();
        machine.pause().begin();
        endPoint = new EndPoint(term, snapshotIndex, node.getLastCommittedIndex());
    }

    @Override
    public void resume() throws IOException {
        if (!machine.pause().end()) {
            throw new IOException("the other logs did not pause in time");
        }
    }

    @Override
    public Image linkFiles() throws IOException {
        EndPoint at = endPoint;
        // A commit in the same term proves that no other leader confirmed anything before the pause ended.
        try {
            commitEmptyEntry().orTimeout(COMMIT_WAIT_S, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new IOException("the leader reaches no majority", e);
        }
        if (machine.leadingTerm() != at.term()) {
            throw new IOException("the leader has changed");
        }
        return new Image(
                cluster, at.term(), at.snapshotIndex(), at.lastIndex(), files.link(at.snapshotIndex(), at.lastIndex()));
    }

    @Override
    public String checksum(String file) throws IOException {
        return files.checksum(file);
    }

    @Override
    public byte[] read(String file, long offsetBytes, int maxBytes) throws IOException {
        return files.read(file, offsetBytes, maxBytes);
    }

    @Override
    public void release() throws IOException {
        files.release();
    }
}
