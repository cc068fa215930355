package io.sluice.cli.messages;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StoredMessagesTest {
    private static String describe(long skipped, long... numbers) {
        StoredMessages stored = new StoredMessages(skipped);
        LongStream.of(numbers).forEach(stored::add);
        return stored.describe();
    }

    @Test
    void saysWhereToGoOn() {
        assertThat(describe(0)).isEqualTo("nothing is stored");
        assertThat(describe(0, 2, 1, 3)).isEqualTo("the first 3 are stored; --skip 3 continues from there");
        assertThat(describe(7, 8, 9)).isEqualTo("messages 8-9 are stored; --skip 9 continues from there");
    }

    @Test
    void namesEachMessageWhereSomeAreMissing() {
        assertThat(describe(0, 1, 2, 4, 6, 7)).isEqualTo("5 are stored: messages 1-2, 4, 6-7");
        assertThat(describe(0, 2)).isEqualTo("1 are stored: messages 2");
    }
}
