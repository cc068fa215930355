package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueOptionsTest {
    private static final QueueOptions SOME = QueueOptions.DEFAULT
            .with(QueueOption.MAX_MESSAGES, 5L)
            .with(QueueOption.OVERFLOW, OverflowPolicy.DEAD_LETTER)
            .with(QueueOption.DEAD_LETTER_QUEUE, "dead");

    @Test
    void goesThroughJsonAndTheLog() {
        assertThat(SOME.toMap())
                .isEqualTo(Map.of("maxMessages", 5L, "overflow", "dead-letter", "deadLetterQueue", "dead"));
        assertThat(QueueOptions.DEFAULT.with(SOME.toMap())).isEqualTo(SOME);
        assertThat(QueueOptions.ofBytes(SOME.toBytes())).isEqualTo(SOME);
    }

    @Test
    void keepsOnlyWhatDiffersFromTheDefaults() {
        QueueOptions back = SOME.with(Map.of("maxMessages", 0, "overflow", "reject", "deadLetterQueue", ""));
        assertThat(back).isEqualTo(QueueOptions.DEFAULT);
        assertThat(back.toBytes()).isEmpty();
        assertThat(back.get(QueueOption.MAX_DELIVERIES)).isEqualTo(20);
    }

    @Test
    void refusesWhatItDoesNotKnow() {
        for (Map<String, Object> wrong : List.<Map<String, Object>>of(
                Map.of("shade", 1), Map.of("overflow", "explode"), Map.of("orderByKey", 1), Map.of("ttlMs", "long"))) {
            assertThatThrownBy(() -> QueueOptions.DEFAULT.with(wrong)).isInstanceOf(IllegalArgumentException.class);
        }
        byte[] bytes = SOME.toBytes();
        for (int i = 0; i < 3; i++) {
            byte[] damaged = bytes.clone();
            damaged[i] = 77;
            assertThatThrownBy(() -> QueueOptions.ofBytes(damaged)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void noFurtherOptionImitatesAnotherBrokerOrFormat() {
        assertThat(QueueOption.COMPATIBILITY.stream().map(QueueOption::label).sorted())
                .containsExactly(
                        ("absentSessions bounds fifoRule maxBytesOf outcomeRule poison priorityFor priorityRule"
                                        + " refusal stickyKeys suspectRule ttlRule")
                                .split(" "));
        assertThat(QueueOption.ALL)
                .as("a new option must be useful in its own right, see CONTRIBUTING.md; if it is, count it here")
                .hasSize(50);
    }

    @Test
    void allOptionsAreListedByAscendingTag() throws IllegalAccessException {
        List<Object> constants = new ArrayList<>();
        for (Field field : QueueOption.class.getFields()) {
            if (field.getType() == QueueOption.class) {
                constants.add(field.get(null));
            }
        }
        assertThat(QueueOption.ALL).isEqualTo(constants);
        assertThat(QueueOption.ALL.stream().map(QueueOption::tag)).isSorted().doesNotHaveDuplicates();
    }
}
