package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.protocol.Partitions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionHistoryTest {
    private static final int NEXT_OF_KEY = ProducerHistory.KEYS;
    private static final int COUNT = PartitionTraffic.FIRST_COUNT;
    private static final int OWN = Partitions.ofKey(ChaosBody.key(0), COUNT);

    private final List<Kind> found = new ArrayList<>();
    private final PartitionHistory work = new PartitionHistory("work", false, (kind, text) -> found.add(kind));
    private final PartitionHistory state = new PartitionHistory("state", true, (kind, text) -> found.add(kind));

    @Test
    void redeliveryIsNoViolationButACopyIs() {
        work.delivered(0, OWN, 1, COUNT);
        work.delivered(NEXT_OF_KEY, OWN, 1, COUNT);
        work.delivered(0, OWN, 2, COUNT);
        assertThat(found).isEmpty();
        work.delivered(0, OWN, 1, COUNT);
        assertThat(found).containsExactly(Kind.DOUBLED);
    }

    @Test
    void findsOvertakenMisplacedLostAndRefusedMessages() {
        work.confirmed(1);
        work.refused(0);
        work.delivered(NEXT_OF_KEY, OWN, 1, COUNT);
        work.delivered(0, OWN, 1, COUNT);
        work.delivered(2 * NEXT_OF_KEY, OWN + 1, 1, COUNT);
        work.judgeEnd();
        assertThat(found).containsExactly(Kind.REORDERED, Kind.WRONG_TENANT, Kind.LOST, Kind.INVENTED);
    }

    @Test
    void stateQueueMaySkipAllValuesButTheLast() {
        List.of(0, NEXT_OF_KEY, 2 * NEXT_OF_KEY).forEach(state::confirmed);
        state.delivered(NEXT_OF_KEY, OWN, 1, COUNT);
        assertThat(state.missing().stream()).containsExactly(2 * NEXT_OF_KEY);
    }
}
