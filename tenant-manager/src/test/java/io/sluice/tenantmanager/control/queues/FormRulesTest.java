package io.sluice.tenantmanager.control.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormRulesTest {
    @ParameterizedTest
    @CsvSource({"stream,0", "stream,70", "state,0", "state,70"})
    void aWorkQueueGetsItsOwnBoundBack(String form, long bound) {
        QueueOptions other =
                FormRules.changed(QueueOptions.DEFAULT.with(QueueOption.MAX_MESSAGES, bound), Map.of("form", form));
        assertThat(other.get(QueueOption.MAX_MESSAGES)).isPositive();
        assertThat(FormRules.changed(other, Map.of("form", "work")).get(QueueOption.MAX_MESSAGES))
                .isEqualTo(bound);
    }

    @ParameterizedTest
    @CsvSource({"0", "70"})
    void compactionLiftsOnlyTheDefaultBoundAndEndsWithTheForm(long bound) {
        QueueOptions stream =
                FormRules.changed(QueueOptions.DEFAULT.with(QueueOption.MAX_MESSAGES, bound), Map.of("form", "stream"));
        QueueOptions compacted = FormRules.changed(stream, Map.of("compact", true));
        assertThat(compacted.get(QueueOption.MAX_MESSAGES)).isEqualTo(bound);
        assertThat(FormRules.changed(compacted, Map.of("form", "topic")).get(QueueOption.COMPACT))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "maxAgeMs, 5, false",
        "maxAgeMs, 0, false",
        "maxBytes, 9, false",
        "maxMessages, 0, false",
        "keepUnacked, false, false",
        "form, topic, false",
        "form, stream, true",
        "keepUnacked, true, true",
        "partitions, 2, true"
    })
    void aRetentionThatSomebodySetsIsNotEvictedUnlessTheySaySo(String option, String value, boolean evicts) {
        Map<String, Object> standard = Map.of("form", "stream", "keepUnacked", true, "evictAcked", true, "maxAgeMs", 5);
        QueueOptions changed = FormRules.changed(QueueOptions.DEFAULT.with(standard), Map.of(option, value));

        assertThat(changed.get(QueueOption.EVICT_ACKED)).isEqualTo(evicts);
        assertThat(FormRules.changed(changed, standard).get(QueueOption.EVICT_ACKED))
                .isTrue();
    }
}
