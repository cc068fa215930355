package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.sluice.log.api.ReplicatedLog.WriteListener;
import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.RecordType;
import io.sluice.log.segment.SegmentStore;
import io.sluice.metrics.Meters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores JRaft's log entries in a {@link SegmentStore}. JRaft sees only the range of indexes that Raft still needs.
 * When JRaft truncates old entries after a snapshot, only the start of that range moves. The entries stay on disk as
 * long as the state machine refers to their messages.
 *
 * <p>Any failure ends the node: after a failed write or fsync the content of the disk is unknown, and an entry that
 * cannot be read cannot be applied. <em>Confined to:</em> JRaft's log thread for changes. Any thread may read.
 */
final class SegmentLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentLogStorage.class);
    private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /**
     * The fsyncs of an append that starts a segment: of the previous segment, the new header, the directory and the
     * entries. The duration of such an append is divided by this number, so that it is comparable with the others.
     */
    private static final int FSYNCS_AT_SEGMENT_START = 4;

    private final SegmentStore store;
    private final RepairingReader repairs;
    private final FatalErrorReporter fatal;
    private final Owner owner;
    private final Meters.Timer appends;
    private final AtomicLong writingNs = new AtomicLong();
    private volatile WriteListener listener = (tookNs, bytes) -> {};

    /** The callbacks to the log that owns this storage. */
    interface Owner {
        /**
         * Returns the index up to which the store's entries are known to be committed. These are the entries that were
         * applied from this replica's log, or that came with an installed snapshot.
         */
        long appliedEntryIndex();

        /** Called after entries are on disk, before their append returns. */
        void appended() throws IOException;

        void truncatedPrefix();
    }

    /** @param appends times each write with its fsync */
    SegmentLogStorage(
            SegmentStore store, RepairingReader repairs, FatalErrorReporter fatal, Owner owner, Meters.Timer appends) {
        this.store = store;
        this.repairs = repairs;
        this.fatal = fatal;
        this.owner = owner;
        this.appends = appends;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        ConfigurationManager configurations = options.getConfigurationManager();
        for (long index : store.configurations()) {
            LogEntry entry = getEntry(index);
            if (entry == null) {
                return false;
            }
            configurations.add(configuration(entry));
        }
        return true;
    }

    private static ConfigurationEntry configuration(LogEntry entry) {
        ConfigurationEntry configuration = new ConfigurationEntry();
        configuration.setId(new LogId(entry.getId().getIndex(), entry.getId().getTerm()));
        configuration.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
        List<PeerId> old = entry.getOldPeers();
        if (old != null) {
            configuration.setOldConf(new Configuration(old, entry.getOldLearners()));
        }
        return configuration;
    }

    @Override
    public void shutdown() {
        // The store outlives JRaft: its owner closes it.
    }

    @Override
    public long getFirstLogIndex() {
        return store.firstIndex();
    }

    @Override
    public long getLastLogIndex() {
        return store.lastIndex();
    }

    @Override
    @SuppressWarnings("NullAway")
    public @Nullable LogEntry getEntry(long index) {
        if (index < store.firstIndex() || index > store.lastIndex()) {
            return null;
        }
        try {
            LogRecord record = repairs.entry(store, () -> store.readForward(index));
            return record == null ? null : entry(record);
        } catch (IOException | RuntimeException e) {
            fatal.report(e);
            return null;
        }
    }

    private static LogEntry entry(LogRecord record) {
        LogEntry entry = new LogEntry(type(record.type()));
        entry.setId(new LogId(record.index(), record.term()));
        if (record.type() == RecordType.CONFIGURATION) {
            ConfigurationCodec.decode(record.body(), entry);
        } else {
            entry.setData(record.body().duplicate());
        }
        return entry;
    }

    private static EntryType type(RecordType type) {
        return switch (type) {
            case DATA -> EntryType.ENTRY_TYPE_DATA;
            case NO_OP -> EntryType.ENTRY_TYPE_NO_OP;
            case CONFIGURATION -> EntryType.ENTRY_TYPE_CONFIGURATION;
            default -> throw new IllegalStateException(type + " is no entry");
        };
    }

    @Override
    @SuppressWarnings({"deprecation", "InlineMeSuggester"})
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        List<LogRecord> records = new ArrayList<>(entries.size());
        long bytes = 0;
        for (LogEntry entry : entries) {
            LogRecord record = record(entry);
            records.add(record);
            bytes += record.body().remaining();
        }
        long sequence = store.nextSequence();
        long startNs = System.nanoTime();
        boolean appended = change(() -> {
            store.append(records);
            owner.appended();
        });
        long tookNs = System.nanoTime() - startNs;
        appends.record(tookNs);
        long countedNs = store.nextSequence() == sequence ? tookNs : tookNs / FSYNCS_AT_SEGMENT_START;
        writingNs.addAndGet(countedNs);
        listener.written(countedNs, bytes);
        return appended ? records.size() : 0;
    }

    long writingNs() {
        return writingNs.get();
    }

    void onWrite(WriteListener newListener) {
        listener = newListener;
    }

    private static LogRecord record(LogEntry entry) {
        LogId id = entry.getId();
        return switch (entry.getType()) {
            case ENTRY_TYPE_CONFIGURATION ->
                new LogRecord(id.getIndex(), id.getTerm(), RecordType.CONFIGURATION, ConfigurationCodec.encode(entry));
            case ENTRY_TYPE_DATA ->
                new LogRecord(
                        id.getIndex(),
                        id.getTerm(),
                        RecordType.DATA,
                        entry.getData().slice());
            default -> new LogRecord(id.getIndex(), id.getTerm(), RecordType.NO_OP, NO_BODY);
        };
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        boolean moved = change(() -> store.truncatePrefix(firstIndexKept));
        owner.truncatedPrefix();
        return moved;
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return change(() -> store.truncateSuffix(lastIndexKept));
    }

    @Override
    public boolean reset(long nextLogIndex) {
        LOG.warn(
                "the log is reset to continue at entry {} after a snapshot from the leader. This is normal"
                        + " for a replica that is new or was far behind",
                nextLogIndex);
        boolean moved = change(() -> store.reset(nextLogIndex, owner.appliedEntryIndex()));
        owner.truncatedPrefix();
        return moved;
    }

    private boolean change(Change change) {
        try {
            change.run();
            return true;
        } catch (IOException | RuntimeException e) {
            fatal.report(e);
            return false;
        }
    }

    /** An operation that changes the store. */
    private interface Change {
        void run() throws IOException;
    }
}
