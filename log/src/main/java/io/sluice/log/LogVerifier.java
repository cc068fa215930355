package io.sluice.log;

import io.sluice.log.api.LogReport;
import io.sluice.log.raft.SnapshotFiles;
import io.sluice.log.segment.SegmentVerifier;
import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks the CRC of every record in a data directory, or in a copy of one. It changes no file. */
public final class LogVerifier {

    private LogVerifier() {}

    /**
     * Checks every log in the directory, and returns a report for each.
     *
     * @throws IOException if the directory cannot be read or contains no log
     */
    public static List<LogReport> verify(Path dataDir) throws IOException {
        List<LogReport> reports = new ArrayList<>();
        try (Stream<Path> children = Files.list(dataDir)) {
            for (Path log : children.sorted().toList()) {
                if (Files.isDirectory(log.resolve("segments"))) {
                    reports.add(new SegmentVerifier(FileLayer.disk(), log, SnapshotFiles.newestIndex(log)).verify());
                }
            }
        }
        if (reports.isEmpty()) {
            throw new IOException(dataDir + " contains no log: expected directories such as control/segments");
        }
        return reports;
    }
}
