package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class InsistenceTest {
    private int attempts;

    private int failTwice() throws IOException {
        return switch (++attempts) {
            case 1 -> throw new IOException("no leader");
            case 2 -> throw new SluiceException(ErrorCode.UNAVAILABLE, "no response");
            default -> attempts;
        };
    }

    @Test
    void outlastsFailuresThatPass() throws IOException {
        int result = Insistence.on(this::failTwice);
        assertThat(result).isEqualTo(3);
    }

    @Test
    void reportsTheLastFailureWhenTheTimeIsOver() {
        assertThatIOException()
                .isThrownBy(() -> Insistence.on(this::failTwice, Duration.ZERO))
                .withMessageContaining("no leader");
    }
}
