package io.sluice.benchmark.nodes;

import io.sluice.local.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What a running node takes of its machine, on Linux. Sizes are in MB of a million bytes. */
public record NodeFootprint(LocalNode node) {
    private static final double MB = 1e6;

    /** Collects all garbage first, which pauses the node. */
    public double liveHeapMb() throws IOException, InterruptedException {
        return Server.liveKb(node) * 1_024 / MB;
    }

    /** The node's heap must have been touched whole. @param heapBytes its size */
    public double nativeMb(long heapBytes) throws IOException {
        return (status("RssAnon") * 1_024 - heapBytes) / MB;
    }

    public long threadCount() throws IOException {
        return status("Threads");
    }

    private long status(String name) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + node.pid() + "/status")).stream()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    public long openFileCount() throws IOException {
        return list(Path.of("/proc/" + node.pid() + "/fd")).size();
    }

    public double diskMb() throws IOException {
        return Server.diskBytes(node.data()) / MB;
    }

    /** The newest state of each data shard. */
    public double snapshotMb() throws IOException {
        long sum = 0;
        for (Path log : list(node.data())) {
            long newestIndex = -1;
            long bytes = 0;
            boolean isShard = log.getFileName().toString().startsWith("shard-");
            for (Path snapshot : isShard ? list(log.resolve("snapshots")) : List.<Path>of()) {
                String digits = snapshot.getFileName().toString().replaceAll("\\D", "");
                if (!digits.isEmpty() && Long.parseLong(digits) > newestIndex) {
                    newestIndex = Long.parseLong(digits);
                    bytes = Server.diskBytes(snapshot.resolve("state"));
                }
            }
            sum += bytes;
        }
        return sum / MB;
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (NoSuchFileException gone) {
            return List.of();
        }
    }
}
