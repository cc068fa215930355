package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sizes of the heap that the manual states follow from the default settings. */
class SizingDocumentTest {
    private static final long MB = 1 << 20;

    @TempDir
    Path dir;

    @Test
    void statesHowManyShardsFit() throws Exception {
        SluiceConfig config = defaults();
        int shards = config.mostShards(512 * MB);
        long stepMb = leastHeapMb(config, shards + 2) - leastHeapMb(config, shards + 1);

        assertThat(page("operations/sizing.md"))
                .contains("A heap of 512 MiB is enough for %d shards, and each further shard needs %d MiB more"
                        .formatted(shards, stepMb));
    }

    @Test
    void statesTheCapacityOfTheAccount() throws Exception {
        assertThat(page("reference/fairness.md"))
                .contains("With a heap of 512 MiB, the account has %d MiB"
                        .formatted(defaults().tenantHeapBytes(512 * MB) / MB));
    }

    private SluiceConfig defaults() throws ConfigException, IOException {
        Path file = Files.writeString(dir.resolve("sluice.yaml"), "");
        return new ConfigLoader()
                .load(file, Map.of(), List.of(), ProcessResources.ofHeap(512 * MB))
                .config();
    }

    private static long leastHeapMb(SluiceConfig config, int shards) {
        long mb = 512;
        while (config.mostShards(mb * MB) < shards) {
            mb++;
        }
        return mb;
    }

    private static String page(String name) throws IOException {
        return Files.readString(Path.of("..", "docs", name)).replaceAll("\\s+", " ");
    }
}
