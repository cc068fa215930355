package io.sluice.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.mixed.run.Finding;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class WaitingFaultsTest {
    private static final String ONE_FAULT = """
            # A comment.

            A stop logs that a message has no codec.
                ^NODES: a node logs (?s:.*)No message codec for type
            """;

    private static boolean waits(Finding.Rule rule, String text) {
        return new WaitingFaults(ONE_FAULT).describe(new Finding(rule, text)).isPresent();
    }

    @Test
    void aKnownFaultExcusesNoSimilarOne() {
        assertThat(waits(Finding.Rule.NODES, "a node logs ERROR: No message codec for type"))
                .isTrue();
        assertThat(waits(Finding.Rule.NODES, "a node logs ERROR: No handlers for address"))
                .isFalse();
        assertThat(waits(Finding.Rule.ORDER, "a node logs ERROR: No message codec for type"))
                .isFalse();
    }

    @Test
    void aMendedFaultIsNotExcused() throws IOException {
        Finding mended = new Finding(Finding.Rule.NODES, "a node logs ERROR: No message codec for type");

        assertThat(WaitingFaults.listed().describe(mended)).isEmpty();
    }
}
