package io.sluice.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.PublishRejectedException;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FailureTextTest {
    @Test
    void aCauseWithoutWordsDoesNotHideTheExplanation() {
        Exception explained = new IOException("node n1 is silent", new TimeoutException());
        assertThat(FailureText.describe(new CompletionException(explained))).isEqualTo("node n1 is silent");
        assertThat(FailureText.describe(new IOException("failed", new ConnectException())))
                .startsWith("cannot connect");
    }

    @Test
    void theCodeOfARefusalComesLast() {
        assertThat(FailureText.describe(new CompletionException(new SluiceException(ErrorCode.BAD_FRAME, "a\nb"))))
                .isEqualTo("a (BAD_FRAME)");
        assertThat(FailureText.describe(new PublishRejectedException(ErrorCode.UNAVAILABLE, "no leader", 0)))
                .isEqualTo("no leader");
    }

    @Test
    void aTextThatOnlyLooksLikeARefusalStaysAsItIs() {
        assertThat(FailureText.describe(new CliException("INTERNAL: no such file")))
                .isEqualTo("INTERNAL: no such file");
    }
}
