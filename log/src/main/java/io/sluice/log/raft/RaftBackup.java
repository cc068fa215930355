package io.sluice.log.raft;

import com.alipay.sofa.jraft.Node;
import io.sluice.log.api.LogBackup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Implements {@link LogBackup} for a {@link RaftLog}. */
final class RaftBackup implements LogBackup {
    private static final long SNAPSHOT_WAIT_S = 10;
    private static final long COMMIT_WAIT_S = 10;

    private final String cluster;
    private final RaftLog log;
    private final Node node;
    private final MachineAdapter machine;
    private final BackupFiles files;
    private volatile Cut cut = new Cut(0, 0, 0);

    private record Cut(long term, long snapshotIndex, long lastIndex) {}

    RaftBackup(String cluster, RaftLog log, Node node, MachineAdapter machine, BackupFiles files) {
        this.cluster = cluster;
        this.log = log;
        this.node = node;
        this.machine = machine;
        this.files = files;
    }

    @Override
    public CompletionStage<Void> prepare() {
        // An older snapshot will do where the disk is full or slow.
        return commitNothing()
                .thenCompose(index -> log.snapshot()
                        .toCompletableFuture()
                        .copy()
                        .orTimeout(SNAPSHOT_WAIT_S, TimeUnit.SECONDS)
                        .exceptionally(notTaken -> null));
    }

    private CompletableFuture<Long> commitNothing() {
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
        cut = new Cut(term, snapshotIndex, node.getLastCommittedIndex());
    }

    @Override
    public void resume() throws IOException {
        if (!machine.pause().end()) {
            throw new IOException("the other logs did not pause in time");
        }
    }

    @Override
    public Image keep() throws IOException {
        Cut at = cut;
        // A commit in the same term proves that no other leader confirmed anything before the pause ended.
        try {
            commitNothing().orTimeout(COMMIT_WAIT_S, TimeUnit.SECONDS).join();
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
