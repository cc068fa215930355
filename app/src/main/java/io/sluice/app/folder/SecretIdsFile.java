package io.sluice.app.folder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ids of the keys of the cluster secret with which this node last entered its cluster.
 *
 * <p>Nodes recognise their cluster by these ids. With the stored ones, a node that has a new or a wrong secret still
 * reaches the control shard, which then accepts it or tells it what is wrong.
 */
public final class SecretIdsFile {
    private static final Logger LOG = LoggerFactory.getLogger(SecretIdsFile.class);
    private static final String NAME = "secret-ids";

    private SecretIdsFile() {}

    /** Returns the current ids, followed by the stored ones. */
    public static List<String> with(List<String> current, Path folder) throws IOException {
        return Stream.concat(current.stream(), read(folder).stream()).distinct().toList();
    }

    /** Call it when the cluster has accepted the current secret. A full disk must not stop the start. */
    public static void store(List<String> ids, Path folder) {
        try {
            if (!ids.equals(read(folder))) {
                DurableFile.write(folder.resolve(NAME), String.join("\n", ids) + "\n");
            }
        } catch (IOException e) {
            LOG.warn("{} was not written, and the next start tries again: {}", folder.resolve(NAME), e.toString());
        }
    }

    private static List<String> read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        List<String> lines = Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
        return lines.stream().filter(line -> line.matches("[0-9a-f]{16}")).toList();
    }
}
