package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogSeed;
import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.RecordType;
import io.sluice.log.segment.SegmentOptions;
import io.sluice.log.segment.SegmentStore;
import io.sluice.log.segment.SmallFile;
import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates a new Raft log with initial entries while no node runs, by writing the same entries into the directory of
 * each replica.
 *
 * <p>All entries have term 1, in which no leader is ever elected. The first entry names the members, because JRaft uses
 * the initial configuration in its options only for an empty log.
 */
public final class SeededLog implements LogSeed {
    private static final long TERM = 1;
    private static final int BATCH_BYTES = 4 << 20;

    private final FileLayer files = FileLayer.configured();
    private final List<Path> directories;
    private final List<SegmentStore> stores = new ArrayList<>();
    private final List<LogRecord> batch = new ArrayList<>();
    private long batchBytes;
    private long lastIndex;

    /** @param directories one for each replica; none of them may contain a log yet */
    public SeededLog(List<Path> directories, LogMembers members, int segmentBytes) throws IOException {
        this.directories = List.copyOf(directories);
        for (Path directory : directories) {
            // Background failures are ignored: if a spare segment cannot be prepared, the append that needs it fails.
            SegmentOptions options = new SegmentOptions(segmentBytes, /* spareSegments= */ 0, /* tailCacheBytes= */ 0);
            stores.add(SegmentStore.open(files, directory.resolve("segments"), options, failure -> {}));
        }
        Configuration founders = Peers.configuration(members);
        LogEntry first = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        first.setPeers(founders.listPeers());
        first.setLearners(founders.listLearners());
        batch.add(new LogRecord(++lastIndex, TERM, RecordType.CONFIGURATION, ConfigurationCodec.encode(first)));
    }

    @Override
    public long nextIndex() {
        return lastIndex + 1;
    }

    @Override
    public void append(ByteBuffer entry) throws IOException {
        batch.add(new LogRecord(++lastIndex, TERM, RecordType.DATA, entry));
        batchBytes += entry.remaining();
        if (batchBytes >= BATCH_BYTES) {
            flush();
        }
    }

    private void flush() throws IOException {
        for (SegmentStore store : stores) {
            store.append(batch);
        }
        batch.clear();
        batchBytes = 0;
    }

    @Override
    public void finish() throws IOException {
        flush();
        close();
        for (Path directory : directories) {
            makeMember(files, directory, TERM);
        }
    }

    static void makeMember(FileLayer files, Path directory, long term) throws IOException {
        RaftMetaFile.saveUnvoted(new SmallFile(files, directory.resolve("vote")), term);
        ReplicaFile replica = new ReplicaFile(files, directory);
        replica.write(ReplicaFile.Stage.MEMBER, ReplicaFile.FIRST_INCARNATION);
        replica.noteEntries();
    }

    @Override
    public void close() throws IOException {
        while (!stores.isEmpty()) {
            stores.remove(0).close();
        }
    }
}
