package io.sluice.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.cli.terminal.PrintedMessages.Output;
import io.sluice.cli.terminal.PrintedMessages.Window;
import io.sluice.cli.terminal.StandardOutput.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PrintedMessagesTest {
    private static final int LINE_BYTES = 1_024;
    private static final int LINES_OF_64_KB = 64;

    private final List<Integer> acked = new ArrayList<>();
    private int printed;

    /** An output whose reader reads everything at once, until it ends. */
    private static final class Reader implements Output {
        private final Kind kind;
        private long writtenBytes;
        private boolean ended;

        Reader(Kind kind) {
            this.kind = kind;
        }

        @Override
        public Kind kind() {
            return kind;
        }

        @Override
        public void write(byte[] bytes) throws IOException {
            if (ended) {
                throw new IOException("Broken pipe");
            }
            writtenBytes += bytes.length;
        }

        @Override
        public long writtenBytes() {
            return writtenBytes;
        }

        @Override
        public int unreadBytes() {
            return 0;
        }

        @Override
        public boolean isAbandoned() {
            return ended;
        }
    }

    private record Most(int count, long bytes) implements Window {}

    private void print(PrintedMessages messages, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            int number = ++printed;
            messages.print(LINE_BYTES, new byte[LINE_BYTES], () -> acked.add(number));
        }
    }

    private static Integer[] upTo(int last) {
        return IntStream.rangeClosed(1, last).boxed().toArray(Integer[]::new);
    }

    @Test
    void aPipeHasTakenAMessageWhen64KilobytesMoreWereWritten() throws Exception {
        PrintedMessages messages = new PrintedMessages(new Reader(Kind.PIPE), new Most(10_000, 4 << 20));
        print(messages, LINES_OF_64_KB);
        assertThat(acked).isEmpty();
        print(messages, 1);
        assertThat(acked).containsExactly(1);
        print(messages, 9);
        assertThat(acked).containsExactly(upTo(10));
        messages.ackAll();
        assertThat(acked).containsExactly(upTo(LINES_OF_64_KB + 10));
    }

    @Test
    void ofFewerMessagesThanThatTheOlderHalfIsAckedWhenAllWereRead() throws Exception {
        PrintedMessages messages = new PrintedMessages(new Reader(Kind.PIPE), new Most(20, 4 << 20));
        print(messages, 19);
        assertThat(acked).isEmpty();
        print(messages, 1);
        assertThat(acked).containsExactly(upTo(10));
        print(messages, 10);
        assertThat(acked).containsExactly(upTo(20));
    }

    @Test
    void nothingIsAckedOnceTheReaderHasEnded() throws Exception {
        Reader head = new Reader(Kind.PIPE);
        PrintedMessages messages = new PrintedMessages(head, new Most(20, 4 << 20));
        print(messages, 19);
        head.ended = true;
        assertThatThrownBy(() -> print(messages, 1)).isInstanceOf(IOException.class);
        assertThat(acked).isEmpty();
    }

    @Test
    void aTerminalShowsWhatItIsGiven() throws Exception {
        print(new PrintedMessages(new Reader(Kind.TERMINAL), new Most(20, 4 << 20)), 3);
        assertThat(acked).containsExactly(1, 2, 3);
    }

    @Test
    void aPauseAcksAllOnlyWhileTheReaderIsThere() throws Exception {
        Reader reader = new Reader(Kind.PIPE);
        PrintedMessages messages = new PrintedMessages(reader, new Most(20, 4 << 20));
        print(messages, 3);
        assertThat(messages.ackAllIfRead()).isTrue();
        print(messages, 3);
        reader.ended = true;

        assertThat(messages.ackAllIfRead()).isFalse();
        assertThat(acked).containsExactly(1, 2, 3);
    }
}
