package io.sluice.log.raft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import io.sluice.log.api.LogStateMachine.LivePins;
import io.sluice.log.segment.LinkedSegment;
import io.sluice.log.segment.SegmentInfo;
import io.sluice.log.segment.SegmentStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The segment files that belong to one snapshot. The snapshot's state does not contain message bodies, but refers to
 * the log entries that do. So the segments with those entries are hard-linked into the snapshot's directory, and a
 * manifest lists the range of valid entries in each.
 *
 * <p>The manifest has a line for each file: first index, last index, live bytes, and generation (hexadecimal). The
 * generation is a random number that identifies the segment on every replica.
 */
final class PinnedSegments {
    static final String DIRECTORY = "segments";
    static final String MANIFEST = "segments.manifest";
    private static final int COLUMNS = 4;

    /** One segment, limited to its valid entries, and the live bytes in those entries. */
    private record Pinned(SegmentInfo segment, long liveBytes) {
        LinkedSegment linked() {
            return new LinkedSegment(segment.generation(), segment.firstIndex(), segment.lastIndex());
        }

        Pinned orLonger(Pinned other) {
            return other.segment.lastIndex() > segment.lastIndex() ? other : this;
        }
    }

    private final Collection<Pinned> pinned;

    private PinnedSegments(Collection<Pinned> pinned) {
        this.pinned = pinned;
    }

    /** Returns the segments that the state at an index refers to. Must be called on the apply thread. */
    static PinnedSegments at(long index, SegmentStore store, LivePins pins) {
        Map<Long, Pinned> byGeneration = new LinkedHashMap<>();
        for (SegmentInfo segment : store.upTo(index)) {
            long bytes = pins.liveBytes(segment.firstIndex(), segment.lastIndex());
            if (bytes > 0) {
                byGeneration.merge(segment.generation(), new Pinned(segment, bytes), Pinned::orLonger);
            }
        }
        return new PinnedSegments(byGeneration.values());
    }

    /** Writes the links and the manifest into a snapshot's directory, and fsyncs them. Returns their relative names. */
    List<String> write(SegmentStore store, Path snapshot) throws IOException {
        Path directory = Files.createDirectories(snapshot.resolve(DIRECTORY));
        List<String> names = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (Pinned one : pinned) {
            LinkedSegment linked = one.linked();
            store.link(one.segment().name(), directory.resolve(linked.fileName()));
            names.add(DIRECTORY + "/" + linked.fileName());
            lines.add(linked.firstIndex() + " " + linked.lastIndex() + " " + one.liveBytes() + " "
                    + Long.toHexString(linked.generation()));
        }
        Path manifest = Files.write(snapshot.resolve(MANIFEST), lines);
        SnapshotFiles.force(manifest);
        SnapshotFiles.force(directory);
        SnapshotFiles.force(snapshot);
        names.add(MANIFEST);
        return names;
    }

    /**
     * Returns JRaft's metadata for a file. A segment's name identifies its content, so the name serves as its checksum,
     * and a segment that the receiver already has is not sent again.
     */
    static LocalFileMeta metaOf(String file) {
        LocalFileMeta.Builder meta = LocalFileMeta.newBuilder();
        return file.startsWith(DIRECTORY + "/") ? meta.setChecksum(file).build() : meta.build();
    }

    /** Reads a snapshot's manifest. Returns null if the snapshot is from a release that did not link segments. */
    static @Nullable List<LinkedSegment> read(Path snapshot) throws IOException {
        Path manifest = snapshot.resolve(MANIFEST);
        if (!Files.exists(manifest)) {
            return null;
        }
        List<LinkedSegment> linked = new ArrayList<>();
        for (String line : Files.readAllLines(manifest)) {
            String[] columns = line.split(" ");
            if (columns.length < COLUMNS) {
                return null;
            }
            linked.add(new LinkedSegment(
                    Long.parseUnsignedLong(columns[3], 16), Long.parseLong(columns[0]), Long.parseLong(columns[1])));
        }
        return linked;
    }
}
