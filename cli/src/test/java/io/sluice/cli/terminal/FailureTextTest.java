package io.sluice.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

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
}
