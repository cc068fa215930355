package io.sluice.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
    @Test
    void limitsThatTakeTurnsAreEachNamedOnce() {
        StringWriter said = new StringWriter();
        ProgressLine line = new ProgressLine(new PrintWriter(said));

        for (String limit : List.of("messages", "bytes", "messages", "bytes")) {
            line.heldUpBy(limit);
            line.update(() -> limit, true);
        }

        assertThat(said.toString()).containsOnlyOnce("messages").containsOnlyOnce("bytes");
    }
}
