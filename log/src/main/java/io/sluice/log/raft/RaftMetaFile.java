package io.sluice.log.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.sluice.log.segment.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Stores the term and the vote of a replica, and fsyncs them before they take effect.
 *
 * <p>It replaces JRaft's implementation, which bypasses the {@link io.sluice.log.spi.FileLayer}, and needlessly saves
 * again at shutdown.
 */
final class RaftMetaFile implements RaftMetaStorage {
    private final SmallFile file;
    private final FatalErrorReporter fatal;
    private boolean closed;
    private long term;
    private PeerId votedFor = PeerId.emptyPeer();

    RaftMetaFile(SmallFile file, FatalErrorReporter fatal) {
        this.file = file;
        this.fatal = fatal;
    }

    @Override
    public synchronized boolean init(RaftMetaStorageOptions options) {
        try {
            ByteBuffer saved = file.read();
            if (saved == null) {
                return true;
            }
            term = saved.getLong();
            return votedFor.parse(StandardCharsets.UTF_8.decode(saved).toString());
        } catch (IOException e) {
            fatal.report(e);
            return false;
        }
    }

    /** Refuses further saves. JRaft may still be serving a request for a vote, and grants no vote that is not saved. */
    @Override
    public synchronized void shutdown() {
        closed = true;
    }

    @Override
    public synchronized boolean setTerm(long newTerm) {
        return setTermAndVotedFor(newTerm, votedFor);
    }

    @Override
    public synchronized long getTerm() {
        return term;
    }

    @Override
    public synchronized boolean setVotedFor(PeerId peer) {
        return setTermAndVotedFor(term, peer);
    }

    @Override
    public synchronized PeerId getVotedFor() {
        return votedFor;
    }

    @Override
    public synchronized boolean setTermAndVotedFor(long newTerm, PeerId peer) {
        if (closed) {
            return false;
        }
        try {
            save(file, newTerm, peer);
        } catch (IOException e) {
            fatal.report(e);
            return false;
        }
        term = newTerm;
        votedFor = peer.copy();
        return true;
    }

    /** Writes the vote file of a replica that has never voted. */
    static void saveFirst(SmallFile file) throws IOException {
        saveUnvoted(file, 0);
    }

    static void saveUnvoted(SmallFile file, long term) throws IOException {
        save(file, term, PeerId.emptyPeer());
    }

    private static void save(SmallFile file, long term, PeerId peer) throws IOException {
        byte[] vote = peer.toString().getBytes(StandardCharsets.UTF_8);
        file.write(ByteBuffer.allocate(Long.BYTES + vote.length)
                .putLong(term)
                .put(vote)
                .flip());
    }
}
