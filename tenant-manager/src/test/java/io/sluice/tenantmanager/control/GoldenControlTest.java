package io.sluice.tenantmanager.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A control log of each format version, and the snapshot that its release took after it, keep their bytes. */
class GoldenControlTest {
    private static final String SNAPSHOT = "control.snapshot";

    private final EntryCodec codec = new EntryCodec();

    @TempDir
    Path folder;

    static Stream<Path> logs() {
        // The newest version gets its log with its first new entry, or when it is released.
        Stream<Path> releases = IntStream.rangeClosed(1, FormatVersion.NEWEST)
                .filter(version -> version < FormatVersion.NEWEST || Files.exists(release(version)))
                .mapToObj(GoldenControlTest::release);
        return Stream.concat(
                releases,
                Stream.of(new File("src/test/resources/golden").listFiles(File::isDirectory))
                        .map(File::toPath)
                        .sorted());
    }

    private static Path release(int version) {
        return Path.of("src/test/resources/releases/format-" + version);
    }

    private List<ControlEntry> entries(Path log) throws IOException {
        List<ControlEntry> entries = new ArrayList<>();
        for (String line : Files.readAllLines(log.resolve("control.jsonl"))) {
            ControlEntry entry = codec.decode(UTF_8.encode(line));
            assertThat(UTF_8.decode(codec.encode(entry)).toString()).isEqualTo(line);
            entries.add(entry);
        }
        return entries;
    }

    private void writeSnapshotAfter(Path log) throws IOException {
        ControlState state = new ControlState();
        ControlMachine machine = new ControlMachine(state);
        long index = 0;
        for (ControlEntry entry : entries(log)) {
            machine.apply(++index, entry);
        }
        new SnapshotFile().capture(state).write(folder);
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "records only when asked")
    void recordsTheSnapshotOfThisRelease() throws IOException {
        Path log = release(Integer.getInteger("sluice.release"));
        writeSnapshotAfter(log);
        Files.copy(folder.resolve(SNAPSHOT), log.resolve(SNAPSHOT));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void theLogLeadsToTheSnapshotOfItsRelease(Path log) throws IOException {
        writeSnapshotAfter(log);
        assertThat(folder.resolve(SNAPSHOT)).hasSameBinaryContentAs(log.resolve(SNAPSHOT));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void theSnapshotOfAReleaseIsWrittenAgainAsItWas(Path log) throws IOException {
        ControlState state = new ControlState();
        new SnapshotFile().restore(state, log);
        assertThat(state.tenants()).isNotEmpty();
        new SnapshotFile().capture(state).write(folder);
        assertThat(folder.resolve(SNAPSHOT)).hasSameBinaryContentAs(log.resolve(SNAPSHOT));
    }

    @Test
    void everyTypeOfEntryIsInSomeLog() throws IOException {
        Set<EntryCodec.Type> seen = new HashSet<>();
        for (Path log : logs().toList()) {
            entries(log).forEach(entry -> seen.add(EntryCodec.Type.of(entry.command())));
        }
        assertThat(seen).contains(EntryCodec.Type.values());
    }
}
