package io.sluice.queuegroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The bytes that each format version brought, as lines of a name and hex digits in {@code releases/format-N}. A sample
 * keeps its bytes for ever; a new layout gets a new sample, and a line in a file of the new version. A subject may
 * have a file of its own: {@code commands-streams.hex} counts as part of {@code commands.hex}.
 */
public final class Golden {
    private Golden() {}

    /** Fails unless that version, or an earlier one, has pinned these bytes. */
    public static void assertPinned(String file, int version, Object name, byte[] bytes) {
        String line = name + " " + HexFormat.of().formatHex(bytes);
        assertThat(lines(file, version))
                .withFailMessage("no %s up to format-%d has the line%n%s", file, version, line)
                .contains(line);
    }

    /** As {@link #assertPinned(String, int, Object, byte[])}, in any version. */
    public static void assertPinned(String file, Object name, byte[] bytes) {
        assertPinned(file, FormatVersion.NEWEST, name, bytes);
    }

    private static List<String> lines(String file, int upToVersion) {
        List<String> lines = new ArrayList<>();
        try {
            for (int version = 1; version <= upToVersion; version++) {
                Path folder = Path.of("src/test/resources/releases/format-" + version);
                if (Files.exists(folder)) {
                    lines.addAll(lines(folder, file.replace(".", "{,-*}.")));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return lines;
    }

    private static List<String> lines(Path folder, String glob) throws IOException {
        List<String> lines = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, glob)) {
            for (Path file : files) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }
}
