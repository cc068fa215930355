package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionsTest {
    /** The hashes are those of Kafka's Java client. */
    @ParameterizedTest
    @CsvSource({"21, -973932308", "foobar, -790332482", "a-little-bit-long-string, -985981536", "abc, 479470107"})
    void aKeyHasThePartitionThatKafkaGivesIt(String key, int hash) {
        assertThat(Partitions.ofKey(key, 251)).isEqualTo((hash & Integer.MAX_VALUE) % 251);
    }

    @ParameterizedTest
    @CsvSource({"a~0, 0", "a~255, 255", "a~256, -1", "a~01, -1", "a~, -1", "a~-1, -1", "a~1~2, -1"})
    void eachPartitionHasOneSpelling(String group, int partition) {
        assertThat(Partitions.numberIn(group)).isEqualTo(partition);
        assertThat(QueueAddress.problem(group + "/q") == null).isEqualTo(partition >= 0);
    }
}
