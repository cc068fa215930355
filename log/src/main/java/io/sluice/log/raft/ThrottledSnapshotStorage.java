package io.sluice.log.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.google.protobuf.Message;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's snapshot storage, extended for a follower that downloads the leader's snapshot. JRaft calls such a download a
 * <em>copy</em>. This class throttles the copy, and resumes an interrupted one where that is safe.
 *
 * <p>An interrupted copy stays in the temporary directory. Its files are not sent again if their checksums match those
 * in the leader's snapshot. Only segments have checksums. After a power failure, a file that JRaft has listed as copied
 * may be missing. The whole directory is then deleted at the start.
 */
final class ThrottledSnapshotStorage extends LocalSnapshotStorage {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottledSnapshotStorage.class);

    private final Path temporary;
    private final RaftOptions options;
    private final SnapshotThrottle receiving;
    private volatile Status newestCopy = Status.OK();
    private volatile @Nullable TrimmingClient newestClient;

    ThrottledSnapshotStorage(String directory, RaftOptions options, SnapshotThrottle receiving) {
        super(directory, null, options);
        this.temporary = Path.of(directory, "temp");
        this.options = options;
        this.receiving = receiving;
    }

    @Override
    public boolean init(Void none) {
        try {
            if (Files.exists(temporary) && !isComplete()) {
                FileUtils.forceDelete(temporary.toFile());
            }
        } catch (IOException e) {
            LOG.error(
                    "cannot delete the incomplete snapshot {}, so the log does not open. Check the disk and"
                            + " the directory's permissions",
                    temporary,
                    e);
            return false;
        }
        return super.init(none);
    }

    private boolean isComplete() throws IOException {
        File table = temporary.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toFile();
        LocalSnapshotMetaTable listed = new LocalSnapshotMetaTable(options);
        return table.exists()
                && listed.loadFromFile(table.getPath())
                && listed.listFiles().stream().allMatch(name -> Files.isRegularFile(temporary.resolve(name)));
    }

    @Override
    @SuppressWarnings("NullAway")
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        if (fromEmpty) {
            return super.create(true);
        }
        LocalSnapshotWriter writer = new CopyWriter(newestCopy, newestClient);
        try {
            // JRaft's copier expects this directory to exist: it links the segments that this replica already has
            // there.
            Files.createDirectories(temporary.resolve(PinnedSegments.DIRECTORY));
        } catch (IOException e) {
            LOG.error(
                    "cannot create the snapshot directory {}. Check the disk's free space and the"
                            + " directory's permissions",
                    temporary,
                    e);
            return null;
        }
        return writer.init(null) ? writer : null;
    }

    /**
     * Starts a copy, or returns null so that JRaft refuses this one snapshot. After an exception, JRaft would refuse
     * all later snapshots too.
     */
    @Override
    @SuppressWarnings("NullAway")
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copy) {
        LocalSnapshotCopier copier = new Copier();
        TrimmingClient client = new TrimmingClient(copy.getRaftClientService());
        copy.setRaftClientService(client);
        copier.setStorage(this);
        copier.setSnapshotThrottle(receiving);
        if (!copier.init(uri, copy)) {
            LOG.warn(
                    "a snapshot cannot be copied from {}; the leader will offer it again. If this continues,"
                            + " check the network between the two nodes",
                    uri);
            return null;
        }
        newestCopy = copier;
        newestClient = client;
        copier.start();
        return copier;
    }

    /** Lets a copy fail without harm to this replica, unless its own disk is the cause. */
    private final class Copier extends LocalSnapshotCopier {
        /**
         * Replaces an EIO of the leader's disk with another code, because JRaft stops a replica whose copy fails with
         * EIO. Only the text shows whose disk has failed.
         */
        @Override
        public void setError(int code, String format, Object... arguments) {
            boolean isLeaders = code == RaftError.EIO.getNumber() && format.startsWith("Fail to read from path=");
            super.setError(isLeaders ? RaftError.EHOSTDOWN.getNumber() : code, format, arguments);
        }

        @Override
        public void close() throws IOException {
            if (!isOk()) {
                LOG.warn(
                        "the copy of the leader's snapshot into {} ended early: {}. The leader will offer"
                                + " it again. If this continues, check the network and the disks of both nodes",
                        temporary,
                        getErrorMsg());
            }
            super.close();
        }

        /**
         * Turns an exception into an error status. Otherwise JRaft would never end the copy, and would refuse every
         * later snapshot.
         */
        @Override
        public void join() throws InterruptedException {
            try {
                super.join();
            } catch (IllegalStateException e) {
                setError(RaftError.EINTERNAL, "%s", e.getMessage());
            }
        }
    }

    /**
     * Ends a copy at its first failure. JRaft's copier would try each remaining file for seconds, list it as complete
     * although it failed too, and at last delete all that it has copied.
     */
    private final class CopyWriter extends LocalSnapshotWriter {
        private final Status copy;
        private final @Nullable TrimmingClient client;

        CopyWriter(Status copy, @Nullable TrimmingClient client) {
            super(temporary.toString(), ThrottledSnapshotStorage.this, options);
            this.copy = copy;
            this.client = client;
        }

        /** Returns a copy of the names, because the copier removes files while it iterates over them. */
        @Override
        public Set<String> listFiles() {
            return Set.copyOf(super.listFiles());
        }

        /**
         * Returns metadata for every file once the copy has failed, which makes the copier skip the remaining files.
         */
        @Override
        public @Nullable Message getFileMeta(String name) {
            Message listed = super.getFileMeta(name);
            return listed != null || copy.isOk() ? listed : LocalFileMeta.getDefaultInstance();
        }

        /** Omits a file whose copy was cancelled, but returns true, because JRaft treats false as a broken disk. */
        @Override
        public boolean addFile(String name, Message meta) {
            try {
                if (client != null && copy.isOk()) {
                    client.complete(temporary, name);
                }
            } catch (IOException e) {
                LOG.warn(
                        "cannot complete {} in {}: {}. The copy of the leader's snapshot fails: check this"
                                + " node's disk",
                        name,
                        temporary,
                        e.toString());
                return !copy.isOk();
            }
            return !copy.isOk() || super.addFile(name, meta);
        }

        /** Keeps the files of a failed copy for the next one, unless the disk may be full. */
        @Override
        public void close() throws IOException {
            close(!copy.isOk() && copy.getRaftError() != RaftError.EIO);
        }
    }
}
