package io.sluice.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.mixed.run.Finding;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class WaitingFaultsTest {
    private static boolean waits(Finding.Rule rule, String text) throws IOException {
        return new WaitingFaults().describe(new Finding(rule, text)).isPresent();
    }

    @Test
    void aKnownFaultExcusesNoSimilarOne() throws IOException {
        assertThat(waits(Finding.Rule.NODES, "a node logs ERROR: No message codec for type"))
                .isTrue();
        assertThat(waits(Finding.Rule.NODES, "a node logs ERROR: No handlers for address"))
                .isFalse();
        assertThat(waits(Finding.Rule.ORDER, "a node logs ERROR: No message codec for type"))
                .isFalse();
    }
}
