package io.sluice.queuegroups.shard.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailureHeadersTest {
    private static final LastFailure FAILURE = new LastFailure("no\r\n\tstock\u202e\ud800", 1_000, "worker");

    private static ByteBuffer add(Message message) {
        ByteBuffer copy = FailureHeaders.add(MessageWriter.toBuffer(message), FAILURE);
        assertThat(new MessageValidator(1 << 20).check(copy, 0, copy.limit(), 1).ok())
                .isTrue();
        return copy;
    }

    @Test
    void onlyTheHeadersChangeAndTheReasonIsOneLine() {
        Message plain = Message.of("body").withKey("k").withTtlMs(5).withPriority(7);
        Map<String, String> added = new LinkedHashMap<>();
        added.put("sluice-failure-reason", "no stock");
        added.put("sluice-failure-time", "1970-01-01T00:00:01Z");
        added.put("sluice-failure-consumer", "worker");

        assertThat(add(plain)).isEqualTo(MessageWriter.toBuffer(plain.withHeaders(added)));
        assertThat(add(plain.withHeader("sluice-failure-reason", "forged"))).isEqualTo(add(plain));
        assertThat(LastFailure.of(add(plain.withHeader("own", "1")), 0)).isEqualTo(FAILURE);
    }

    @Test
    void aMessageWithoutRoomForTheHeadersStaysValid() {
        Message full = Message.of("body");
        for (int i = 0; i < MessageValidator.MAX_HEADERS - 2; i++) {
            full = full.withHeader("h" + i, "");
        }
        assertThat(add(full)).isEqualTo(MessageWriter.toBuffer(full));
    }
}
