package io.sluice.app.offline;

import io.sluice.app.folder.ClusterSecret;
import io.sluice.app.folder.DataFolder;
import io.sluice.app.folder.DurableFile;
import io.sluice.app.start.StartRefused;
import io.sluice.config.TextFiles;
import io.sluice.log.LogNodes;
import io.sluice.log.LogVerifier;
import io.sluice.log.api.LogReport;
import io.sluice.log.api.OfflineLog;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/** {@code sluice recover}: makes data folders from the stopped survivors of a cluster that has lost its majority. */
public record RecoverCommand(RebuildOptions options) {
    /** Prints progress to {@code err}, and to {@code out} what may be lost and how to start the result. */
    public void run(PrintStream out, PrintStream err) throws StartRefused {
        try {
            String cluster = checkSurvivors();
            out.println(
                    new NewFolder(options.to(), options.from()).fill(scratch -> recover(cluster, scratch, out, err)));
        } catch (IOException | UncheckedIOException e) {
            throw NewFolder.refusal(e);
        }
    }

    /** Returns the name of their cluster. */
    private String checkSurvivors() throws IOException, StartRefused {
        SortedSet<String> clusters = new TreeSet<>();
        for (Path folder : options.from()) {
            clusters.add(DataFolder.clusterOfStopped(folder));
            for (LogReport report : LogVerifier.verify(folder)) {
                if (!report.isSound()) {
                    throw new StartRefused(folder.resolve(report.name()) + " is damaged: "
                            + report.damage().get(0)
                            + "; restore a backup, or move that directory away to recover without it");
                }
            }
        }
        if (clusters.size() > 1) {
            throw new StartRefused("the directories belong to different clusters " + clusters
                    + ": name the directories of one cluster");
        }
        return clusters.first();
    }

    private String recover(String cluster, Path scratch, PrintStream out, PrintStream err)
            throws IOException, StartRefused {
        Path first = options.from().get(0);
        try (ClusterRebuild rebuild = new ClusterRebuild(options, first.resolve(ClusterSecret.FILE), err)) {
            rebuild.load(name -> newest(name, scratch), "from survivors");
            out.println("The lost nodes may have confirmed more than the survivors have stored. This may be lost:");
            rebuild.align().forEach(loss -> out.println("  " + loss));
            rebuild.branchOff();
            out.print(rebuild.settleExpiry());
            if (!options.has("--accept-loss")) {
                throw new StartRefused(
                        "nothing was changed: if the other nodes are permanently lost, add --accept-loss");
            }
            Path token = first.resolve(ClusterRebuild.TOKEN);
            if (Files.exists(token)) {
                DurableFile.write(options.to().resolve(ClusterRebuild.TOKEN), TextFiles.read(token));
            }
            return rebuild.write(cluster);
        }
    }

    /** The replica that would win an election; an empty log if there is none. */
    private OfflineLog newest(String name, Path scratch) throws IOException {
        Comparator<OfflineLog> order =
                Comparator.comparingLong(OfflineLog::lastTerm).thenComparingLong(OfflineLog::lastIndex);
        OfflineLog best = LogNodes.openImage(
                Files.createTempDirectory(scratch, name), /* snapshotIndex= */ 0, /* lastIndex= */ 0, /* term= */ 0);
        for (Path survivor : options.from()) {
            if (Files.isDirectory(survivor.resolve(name).resolve("segments"))) {
                OfflineLog log = LogNodes.copyReplica(survivor.resolve(name), Files.createTempDirectory(scratch, name));
                if (order.compare(log, best) > 0) {
                    best.close();
                    best = log;
                } else {
                    log.close();
                }
            }
        }
        return best;
    }
}
