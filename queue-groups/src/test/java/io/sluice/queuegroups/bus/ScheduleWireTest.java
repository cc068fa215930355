package io.sluice.queuegroups.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.Sharing;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduleWireTest {
    private static final DeferredPage.Cursor CURSOR = new DeferredPage.Cursor(0, 4);

    @Test
    void aQueryKeepsItsBytes() {
        ShardAsk sent =
                new ShardAsk.Asking(ShardQuestion.SCHEDULES, new SchedulePage.Query(1, 2, 3, CURSOR, 5, "a", true));
        assertThat(WireTest.roundTrip(new AskWire(), sent)).isEqualTo(sent);
    }

    @Test
    void aPageKeepsItsBytes() {
        var page = new SchedulePage(
                List.of(new SchedulePage.Item(1, true, 2, 3, 4, 5, 6, ByteBuffer.allocate(2))), CURSOR);
        assertThat(WireTest.roundTrip(WireTest.registered("sluice.schedule-page"), page))
                .isEqualTo(page);
    }

    @Test
    void theOutcomeOfAReplacementKeepsItsBytes() {
        var sent = new EventBatch(1, 2, 3, 7, Sharing.UNKNOWN, List.of(new ShardEvent.Scheduled(4, 5, true)));
        assertThat(WireTest.roundTrip(new EventWire(), sent)).isEqualTo(sent);
    }
}
