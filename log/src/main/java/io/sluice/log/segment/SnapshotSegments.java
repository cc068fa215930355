package io.sluice.log.segment;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages the segment files that a {@link SegmentStore} shares with its snapshots through hard links. It finds the
 * files that no snapshot links any more, so that they can be reused. It also <em>installs</em> the segments of a
 * snapshot that the store lacks, by linking them into the store's directory. An installed segment is valid within the
 * range in its name.
 *
 * <p><b>Why a linked file is never altered.</b> A link shares the file's bytes, so nothing may be written to a file
 * that a snapshot links. A segment is linked only after it is sealed, which ends its appends. The only other writer is
 * a new segment that reuses a file from the {@link SegmentPool}. A file enters the pool only when no directory below
 * {@code snapshots} links it, the file system reports no other link, and the reads through former links have ended
 * ({@link ReleasedFiles}). That check runs after the segment was closed for good, and {@link Segment#linkTo} refuses
 * such a segment, so no link can appear later.
 *
 * <p>The directories themselves record what is linked, so a restart has nothing to rebuild. A link is named by the
 * segment's <em>generation</em>, a random number that is never used twice. A crash can undo the deletion of a link to a
 * file that has been reused since. That is harmless: such a link belongs to a backup, or to a snapshot older than the
 * newest one, whose name was durable before the file was given up. Startup deletes both kinds without reading them.
 */
final class SnapshotSegments {
    static final String DIRECTORY = "segments";
    private final FileLayer files;
    private final Path directory;
    private final Path snapshots;
    private final SegmentList segments;

    SnapshotSegments(FileLayer files, Path directory, SegmentList segments) {
        this.files = files;
        this.directory = directory;
        this.snapshots = directory.resolveSibling("snapshots");
        this.segments = segments;
    }

    /** Returns the generations that no segment, backup or snapshot links. Unfinished snapshots count too. */
    List<Long> unlinked(Collection<Long> generations) throws IOException {
        if (generations.isEmpty()) {
            return List.of();
        }
        List<String> directories = files.list(snapshots);
        // Check the directories first, because a file that is being installed becomes a segment before it loses its
        // link.
        List<Long> unlinked = generations.stream()
                .filter(generation ->
                        directories.stream().noneMatch(snapshotDirectory -> links(snapshotDirectory, generation)))
                .filter(generation -> !segments.containsGeneration(generation))
                .toList();
        // A snapshot that was finished meanwhile has its links under another name.
        return directories.containsAll(files.list(snapshots)) ? unlinked : List.of();
    }

    private boolean links(String snapshotDirectory, long generation) {
        return files.exists(
                snapshots.resolve(snapshotDirectory).resolve(DIRECTORY).resolve(LinkedSegment.fileName(generation)));
    }

    /** Makes the newest snapshot's name durable, so that a crash can bring back only older snapshots. */
    void forceSnapshotNames() throws IOException {
        if (files.exists(snapshots)) {
            files.forceDirectory(snapshots);
        }
    }

    /** Loads the segments that earlier snapshots have installed. */
    void recover() throws IOException {
        for (String name : names(files, directory)) {
            segments.install(open(files, segments.open, directory.resolve(name)));
        }
    }

    static List<String> names(FileLayer files, Path directory) throws IOException {
        return files.list(directory).stream()
                .filter(name -> InstalledName.parse(name) != null)
                .sorted()
                .toList();
    }

    /** Installs those segments of a snapshot that the store lacks. They are durable when this returns. */
    void adopt(List<LinkedSegment> linked, Path snapshotDirectory) throws IOException {
        Map<Long, List<Segment>> byGeneration =
                segments.all().stream().collect(Collectors.groupingBy(segment -> segment.header.generation()));
        boolean added = false;
        for (LinkedSegment segment : linked) {
            if (!isStored(segment, byGeneration.getOrDefault(segment.generation(), List.of()))) {
                adopt(segment, snapshotDirectory.resolve(segment.fileName()));
                added = true;
            }
        }
        if (added) {
            files.forceDirectory(directory);
        }
    }

    private static boolean isStored(LinkedSegment wanted, List<Segment> ofItsGeneration) {
        for (Segment segment : ofItsGeneration) {
            OffsetIndex offsets = segment.offsets();
            if (offsets.contains(wanted.firstIndex()) && offsets.contains(wanted.lastIndex())) {
                segment.setDead(false);
                return true;
            }
        }
        return false;
    }

    private void adopt(LinkedSegment segment, Path source) throws IOException {
        try (LogFile file = files.open(source, true)) {
            file.force();
            SegmentScanner.Result found = new SegmentScanner(file, SegmentHeader.read(file, source)).scan();
            if (!found.sealed()) {
                throw new DamagedLogException(
                        source.toString(), found.endOffset(), "a record of the snapshot is missing or corrupt");
            }
        }
        Path path = directory.resolve(InstalledName.of(segment));
        files.link(source, path);
        segments.install(open(files, segments.open, path));
    }

    /**
     * Reads the content summary of a sealed segment, or returns null if it has no seal. A crash can lose the trailer
     * alone, and the seal is then found by a scan each time.
     */
    private static @Nullable SegmentContent content(LogFile file, SegmentHeader header) throws IOException {
        SegmentContent content = SegmentTrailer.read(file, header);
        if (content != null) {
            return content;
        }
        SegmentScanner.Result found = new SegmentScanner(file, header).scan();
        return found.sealed() ? found.content() : null;
    }

    static Segment open(FileLayer files, OpenSegments openSegments, Path path) throws IOException {
        LogFile file = files.open(path, false);
        try {
            LinkedSegment bounds = InstalledName.parse(String.valueOf(path.getFileName()));
            SegmentHeader header = SegmentHeader.read(file, path);
            SegmentContent content = content(file, header);
            if (bounds == null || content == null || header.generation() != bounds.generation()) {
                throw new DamagedLogException(path.toString(), 0, "it is not the sealed segment of its name");
            }
            content.offsets.cut(bounds.lastIndex());
            if (!content.offsets.contains(bounds.firstIndex()) || !content.offsets.contains(bounds.lastIndex())) {
                throw new DamagedLogException(path.toString(), 0, "it lacks the entries that its name lists");
            }
            Segment segment = new Segment(files, openSegments, path, header, file, content);
            segment.setSealed();
            return segment;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }
}
