package io.sluice.testsupport.transcripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The current transcript of another broker, with which a test compares Sluice's.
 *
 * <p><i>Confined to:</i> the test's thread.
 */
public final class Recording {
    private final RecordedPeer peer;
    private final Path file;
    private final Path sluiceFile;
    private final Transcript theirs;

    Recording(RecordedPeer peer, Path file, Path sluiceFile, Transcript theirs) {
        this.peer = peer;
        this.file = file;
        this.sluiceFile = sluiceFile;
        this.theirs = theirs;
    }

    /** The other broker's lines, of all scripts. */
    public List<String> lines() {
        return theirs.lines();
    }

    /** Fails unless each script has run to its end on Sluice, and has noted the same lines. */
    public void assertMatches(Transcript ours) throws IOException {
        assertMatches(ours, Map.of());
    }

    /** @param differences for a line of the other broker, the line that Sluice must have in its place */
    public void assertMatches(Transcript ours, Map<String, String> differences) throws IOException {
        peer.write(sluiceFile, ours);
        assertThat(ours.scripts()).as("the scripts of %s", file).isNotEmpty().isEqualTo(theirs.scripts());
        assertAll(
                "Sluice's " + sluiceFile + " differs from " + file,
                ours.scripts().stream().map(script -> () -> compare(script, ours, differences)));
    }

    /** A failure comes after the lines, since the first wrong line often explains it. */
    private void compare(String script, Transcript ours, Map<String, String> differences) {
        List<String> expected = theirs.lines(script);
        List<String> actual = ours.lines(script);
        for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
            assertThat(actual.get(i))
                    .as("line %d of the script %s", i + 1, script)
                    .isEqualTo(differences.getOrDefault(expected.get(i), expected.get(i)));
        }
        Throwable failure = ours.failures().get(script);
        if (failure != null) {
            throw new AssertionError(
                    "the script %s fails after line %d: %s".formatted(script, actual.size(), failure), failure);
        }
        assertThat(actual.size())
                .as("the number of lines of the script %s", script)
                .isPositive()
                .isEqualTo(expected.size());
    }
}
