package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeferralTest {
    private static final MessageValidator VALIDATOR = new MessageValidator(1 << 16);
    private static final Deferral DEFERRAL =
            Deferral.prepared("größe/1 %", "shop", 6_000).inPartition(3);
    private static final Message MESSAGE = Message.of("body")
            .withKey("k")
            .withHeader("h", "v")
            .withTtlMs(5)
            .withOrigin(new OriginSection(9, new byte[] {1, 2}));

    private static String problem(ByteBuffer message, boolean deferrable) {
        return VALIDATOR.check(message, 0, message.remaining(), 1, deferrable).problem();
    }

    @Test
    void aMessageIsTheSameAfterItsDeferralIsRemoved() {
        ByteBuffer plain = MessageWriter.toBuffer(MESSAGE);
        ByteBuffer deferred = DEFERRAL.attachTo(plain);
        assertThat(problem(deferred, true)).isNull();
        assertThat(Deferral.of(deferred, 0)).isEqualTo(DEFERRAL);
        assertThat(Deferral.of(plain, 0)).isNull();
        assertThat(Deferral.removeFrom(deferred)).isEqualTo(plain);
    }

    @Test
    void onlyAPlainPublishMayHaveOne() {
        ByteBuffer deferred = DEFERRAL.attachTo(MessageWriter.toBuffer(MESSAGE));
        assertThat(problem(deferred, false)).contains("needs a plain publish");
        assertThat(VALIDATOR.checkOne(deferred, 0, deferred.limit())).contains("needs a plain publish");
    }

    @Test
    void badValuesAreNamed() {
        assertThat(Deferral.atTime("a", 1_800_000_000L).problem()).contains("not seconds");
        assertThat(Deferral.afterDelay("a", -1).problem()).contains("the delay is -1");
        assertThat(Deferral.afterDelay("", 1).problem()).contains("the id has 0 bytes");
        assertThat(Deferral.afterDelay("ä".repeat(128), 1).problem()).contains("the id has 256 bytes");
        assertThat(Deferral.afterDelay("a\n", 1).problem()).contains("control character");
        assertThat(Deferral.prepared("a", "", 1).problem()).contains("the owner has 0 bytes");
        assertThat(Deferral.afterDelay("a".repeat(255), 0).problem()).isNull();
    }

    @Test
    void aDamagedMessageIsRefusedOrReadable() {
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            ByteBuffer message = DEFERRAL.attachTo(MessageWriter.toBuffer(MESSAGE));
            message.put(random.nextInt(message.limit()), (byte) random.nextInt());
            if (problem(message, true) != null) {
                refused++;
            } else if (Deferral.isIn(message, 0)) {
                assertThat(Deferral.of(message, 0).problem()).isNull();
                assertThat(problem(Deferral.removeFrom(message), false)).isNull();
            }
        }
        assertThat(refused).isBetween(10_000, 19_000);
    }

    @Test
    void anOccurrenceHasTheMessageAndTwoMoreHeaders() {
        var section = new ScheduleSection(new Repetition(0, "0 9 * * *", "Europe/Berlin", 0));
        Deferral deferral = Deferral.afterDelay("ä".repeat(127), 0);
        for (Message message : List.of(Message.of("x"), MESSAGE.withHeaders(Map.of("a", "b")))) {
            ByteBuffer plain = MessageWriter.toBuffer(message);
            ByteBuffer stored = section.attachTo(plain, deferral);
            assertThat(problem(stored, true)).isNull();
            assertThat(problem(stored, false)).contains("needs a plain publish");
            assertThat(ScheduleSection.of(stored, 0)).isEqualTo(section);
            assertThat(ScheduleSection.released(stored, 1_800_000_000_123L))
                    .isEqualTo(MessageWriter.toBuffer(message.withHeader("sluice-schedule", deferral.id())
                            .withHeader("sluice-due-time", "2027-01-15T08:00:00.123Z")));
            assertThat(ScheduleSection.released(ScheduleSection.ONCE.attachTo(plain, deferral), 1))
                    .isEqualTo(plain);
        }
    }

    @Test
    void aDamagedScheduleIsRefusedOrGivesAValidOccurrence() {
        Random random = new Random(2);
        var section = new ScheduleSection(new Repetition(0, "0 9 * * *", "UTC", 0));
        for (int i = 0; i < 20_000; i++) {
            ByteBuffer message = section.attachTo(MessageWriter.toBuffer(MESSAGE), Deferral.afterDelay("a", 0));
            message.put(random.nextInt(message.limit()), (byte) random.nextInt());
            if (problem(message, true) == null) {
                assertThat(problem(ScheduleSection.released(message, 1), false)).isNull();
            }
        }
        Message taken = Message.of("x").withHeader(Repetition.DUE_HEADER, "now");
        assertThat(problem(section.attachTo(MessageWriter.toBuffer(taken), Deferral.afterDelay("a", 0)), true))
                .contains("remove them from the message");
    }
}
