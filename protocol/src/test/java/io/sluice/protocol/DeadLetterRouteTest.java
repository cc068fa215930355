package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeadLetterRouteTest {
    private static final byte[] METADATA = new Routing("orders", List.of("cc"), false).toBytes();
    private static final Message MESSAGE = Message.of("body")
            .withKey("k")
            .withHeader("h", "v")
            .withTtlMs(7)
            .withDelayMs(3)
            .withPriority(2)
            .withOrigin(new OriginSection(OriginSection.AMQP_091, METADATA));

    @Test
    void aRetryLoopCountsItsRoundsAndKeepsTheRestOfTheMessage() {
        ByteBuffer copy = MessageWriter.toBuffer(MESSAGE);
        for (int round = 1; round <= 3; round++) {
            copy = new DeadLetterRoute("work", "retry", "").copy(copy, DeadLetterReason.DISCARDED, round);
            copy = new DeadLetterRoute("wait", "amq.default", "work").copy(copy, DeadLetterReason.EXPIRED, round);
        }
        MessageHistory history = MessageHistory.of(copy, 0);
        assertThat(new MessageValidator(1024).checkOne(copy, 0, copy.limit())).isNull();
        assertThat(history.first())
                .isEqualTo(new MessageHistory.Death(
                        "work", DeadLetterReason.DISCARDED, 3, 1, "orders", List.of("k", "cc"), 7));
        assertThat(history.cycle()).containsExactly("wait");
        assertThat(history.routing()).isEqualTo(Routing.to(""));
        assertThat(MessageReader.origin(copy, 0).metadata()).isEqualTo(METADATA);
        assertThat(MessageReader.headers(copy, 0)).isEqualTo(MESSAGE.headers());
        assertThat(MessageFormat.key(copy, 0)).isEqualTo("work");
        assertThat(MessageFormat.priority(copy, 0)).isEqualTo(2);
        assertThat(MessageFormat.ttlMs(copy, 0) + MessageFormat.delayMs(copy, 0, 0))
                .isZero();
    }

    @Test
    void aFullHistoryKeepsItsEarliestRecord() {
        ByteBuffer copy = MessageWriter.toBuffer(Message.of("body"));
        for (int i = 0; i < 70; i++) {
            copy = new DeadLetterRoute("q" + i, "x", "").copy(copy, DeadLetterReason.DISCARDED, i);
        }
        assertThat(MessageHistory.of(copy, 0).deaths()).hasSize(MessageHistory.MAX_DEATHS);
        assertThat(MessageHistory.of(copy, 0).first().queue()).isEqualTo("q0");
        assertThat(MessageReader.origin(copy, 0)).isNull();
    }

    @Test
    void aForgedHistoryStillGivesAValidCopy() {
        DeadLetterRoute route = new DeadLetterRoute("q", "x", "");
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            ByteBuffer forged = route.copy(MessageWriter.toBuffer(MESSAGE), DeadLetterReason.EXPIRED, 1);
            int at = MessageFormat.originPosition(forged, 0);
            forged.put(at + 5 + random.nextInt(forged.getInt(at) - 1), (byte) random.nextInt());
            ByteBuffer copy = route.copy(forged, DeadLetterReason.EXPIRED, 2);
            assertThat(new MessageValidator(1024).checkOne(copy, 0, copy.limit()))
                    .isNull();
            assertThat(MessageHistory.of(copy, 0).routing().exchange()).isEqualTo("x");
        }
    }
}
