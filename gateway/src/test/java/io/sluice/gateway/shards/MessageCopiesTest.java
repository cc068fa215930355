package io.sluice.gateway.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class MessageCopiesTest {
    private final ByteBuffer read = ByteBuffer.allocate(64 << 10).putInt(1000, 7);

    @Test
    void smallMessageDoesNotKeepAllThatWasReadWithIt() {
        ByteBuffer message = read.slice(1000, 100);
        ByteBuffer held = MessageCopies.of(message);
        assertThat(held).isEqualTo(message);
        assertThat(held.capacity()).isEqualTo(100);
        assertThat(held.arrayOffset()).as("a buffer of its own").isZero();
    }

    @Test
    void messagesThatAreMostOfWhatWasReadAreNotCopied() {
        ByteBuffer messages = read.slice(1000, 60_000);
        assertThat(MessageCopies.of(messages)).isSameAs(messages);
    }
}
