package io.sluice.app.folder;

import io.sluice.tenantmanager.spi.KeyUseStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file {@code key-use} of a data folder. Its first line names the start that wrote it, since an earlier release
 * may have run in between.
 *
 * @param start the boot number
 * @param isFirst whether this start has made the folder
 */
record KeyUseFile(Path folder, long start, boolean isFirst) implements KeyUseStore {
    private Path file() {
        return folder.resolve("key-use");
    }

    private static String head(long start) {
        return "format 5, start " + start;
    }

    @Override
    public Optional<List<String>> load() throws IOException {
        if (isFirst) {
            return Optional.of(List.of());
        }
        List<String> lines = Files.exists(file()) ? Files.readAllLines(file()) : List.of();
        return lines.size() > 1 && lines.get(0).equals(head(start - 1))
                ? Optional.of(lines.subList(1, lines.size()))
                : Optional.empty();
    }

    @Override
    public void save(List<String> lines) throws IOException {
        DurableFile.write(file(), head(start) + "\n" + String.join("\n", lines) + "\n");
    }
}
