package io.sluice.log.raft;

import io.sluice.log.segment.SmallFile;
import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The file {@code replica} in a log's directory, with which a starting node detects that its replica has lost data. It
 * records the replica's stage of joining the Raft group, and whether it has ever stored entries. It also records the
 * <em>incarnation</em>, a number that distinguishes this replica from earlier ones on the same node.
 *
 * <p><em>Invariant:</em> the file {@code vote}, with Raft's term and vote, is on disk before this file allows the
 * replica to vote. So a voter's directory without a vote file has lost it.
 */
final class ReplicaFile {
    static final int FIRST_INCARNATION = 1;
    private static final byte FORMAT = 1;

    private final FileLayer files;
    private final Path directory;
    private final SmallFile file;
    /** The content of the file on disk. */
    private Replica replica = new Replica(Stage.NONE, 0);

    private boolean hasEntries;

    ReplicaFile(FileLayer files, Path directory) {
        this.files = files;
        this.directory = directory;
        this.file = new SmallFile(files, directory.resolve("replica"));
    }

    /** How far a replica has progressed in joining its group. */
    enum Stage {
        /** This node has no data of the log. */
        NONE,
        /** The replica is ready to form the group. It has never voted, and has never had an entry. */
        FORMING,
        /** The replica follows, or soon will. It votes only once the group has made it a voter. */
        JOINING,
        /** The replica took part in forming the group, or has finished joining it. */
        MEMBER
    }

    /** The stage and the incarnation that the file records. */
    record Replica(Stage stage, int incarnation) {}

    /** Returns the stage to report to other nodes. An unreadable file counts as an existing replica. */
    Stage stage() {
        try {
            ByteBuffer saved = file.read();
            if (saved == null) {
                return files.exists(vote()) ? Stage.MEMBER : Stage.NONE;
            }
            return decode(saved).stage();
        } catch (IOException unreadable) {
            return Stage.MEMBER;
        }
    }

    /**
     * Reads the file, and checks it against the directory's other files.
     *
     * @throws IOException if the replica has lost its vote file or its entries
     */
    synchronized Replica read() throws IOException {
        ByteBuffer saved = file.read();
        boolean hasVote = files.exists(vote());
        boolean hasSegments = !files.list(directory.resolve("segments")).isEmpty();
        if (saved == null) {
            if (hasVote) {
                // The directory was written by a release without incarnations.
                hasEntries = hasSegments;
                return write(Stage.MEMBER, FIRST_INCARNATION);
            }
            if (hasSegments) {
                throw lost("its files 'replica' and 'vote'");
            }
            return new Replica(Stage.NONE, 0);
        }
        replica = decode(saved);
        hasEntries = saved.get() == 1;
        if (replica.stage() != Stage.FORMING && !hasVote) {
            throw lost("its file 'vote'");
        }
        if (hasEntries && !hasSegments) {
            throw lost("all of its log in 'segments'");
        }
        return replica;
    }

    private Replica decode(ByteBuffer saved) throws IOException {
        byte format = saved.get();
        if (format != FORMAT) {
            throw new IOException(
                    directory + " was written by a newer release (replica file of format " + format + ")");
        }
        return new Replica(Stage.values()[saved.get()], saved.getInt());
    }

    private IOException lost(String what) {
        return new IOException("the replica in " + directory + " has lost " + what
                + ": it must not vote again under its old identity. Move the directory away and start with --replace");
    }

    /** Makes an empty directory a member under the first incarnation. */
    synchronized void createMember() throws IOException {
        if (read().stage() == Stage.NONE) {
            write(Stage.MEMBER, FIRST_INCARNATION);
        }
    }

    synchronized Replica write(Stage stage, int incarnation) throws IOException {
        files.createDirectories(directory);
        if (stage != Stage.FORMING && !files.exists(vote())) {
            RaftMetaFile.saveFirst(new SmallFile(files, vote()));
        }
        replica = new Replica(stage, incarnation);
        save();
        return replica;
    }

    /**
     * Records that the replica has stored entries. This happens before the first entry is acknowledged, so that a later
     * start can detect that all entries are lost.
     */
    synchronized void noteEntries() throws IOException {
        if (!hasEntries) {
            hasEntries = true;
            save();
        }
    }

    private void save() throws IOException {
        file.write(ByteBuffer.allocate(3 + Integer.BYTES)
                .put(FORMAT)
                .put((byte) replica.stage().ordinal())
                .putInt(replica.incarnation())
                .put((byte) (hasEntries ? 1 : 0))
                .flip());
    }

    private Path vote() {
        return directory.resolve("vote");
    }
}
