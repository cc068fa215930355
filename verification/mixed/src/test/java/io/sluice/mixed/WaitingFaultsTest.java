package io.sluice.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.mixed.run.Finding;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class WaitingFaultsTest {
    private static final String SHARED_KEY = "in amqp/a with %d partitions, the key key0 is with a consumer of JSON%s"
            + " (t#1 in partition 0) and with a consumer of HTTP (t#2 in partition 0)";

    private static boolean waits(int partitions, String circumstance) throws IOException {
        Finding finding = new Finding(Finding.Rule.ORDER, SHARED_KEY.formatted(partitions, circumstance));
        return new WaitingFaults().describe(finding).isPresent();
    }

    @Test
    void aKnownFaultExcusesNoSimilarOne() throws IOException {
        assertThat(waits(2, " after a reconnect")).isTrue();
        assertThat(waits(1, " after a reconnect")).isFalse();
        assertThat(waits(2, "")).isFalse();
    }
}
