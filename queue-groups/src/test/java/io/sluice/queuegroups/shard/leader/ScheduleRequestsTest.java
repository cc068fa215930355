package io.sluice.queuegroups.shard.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Repetition;
import io.sluice.queuegroups.api.Effect.SchedulesDue;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.Recurrence;
import io.sluice.queuegroups.shard.leader.ScheduleRequests.Request;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScheduleRequestsTest {
    private static final Recurrence HOURLY = new Recurrence(Repetition.every(Duration.ofHours(1)), 0);
    private static final long TOO_OLD_NANOS = ScheduleRequests.MAX_AGE.toNanos() + 1;

    private final ScheduleRequests requests = new ScheduleRequests();

    private static Request request(long hash, long receivedNanos) {
        return new Request(new QueueId(1, 2), new SchedulesDue.Due(hash, 1, HOURLY, 0, true, 10), 0, receivedNanos);
    }

    @Test
    void onlyARequestThatTheMachineRepeatsKeepsWaitingAlsoAtTheLimit() {
        IntStream.range(0, ScheduleRequests.MAX_COUNT).forEach(hash -> requests.add(request(hash, 0)));
        requests.add(request(7, TOO_OLD_NANOS));

        assertThat(requests.first(TOO_OLD_NANOS)).isEqualTo(request(7, TOO_OLD_NANOS));
        requests.removeFirst();
        assertThat(requests.first(TOO_OLD_NANOS)).isNull();
    }

    @Test
    void aRepeatedRequestKeepsItsPlace() {
        requests.add(request(1, 0));
        requests.add(request(2, 0));
        requests.add(request(1, 5));

        assertThat(requests.first(5)).isEqualTo(request(1, 5));
    }
}
