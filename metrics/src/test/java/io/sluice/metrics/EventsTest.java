package io.sluice.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.metrics.Event.Kind;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EventsTest {
    private final AtomicLong clockMs = new AtomicLong(1_000_000);
    private final Events events = new Events(clockMs::get);

    private boolean dropped(String tenant, String queue) {
        return events.happened(Kind.MESSAGES_DROPPED, tenant, queue, queue + " drops messages", 2);
    }

    private List<Event> all() {
        return events.find(null, any -> true, 10_000);
    }

    @Test
    void whatGoesOnIsOneEventUntilItHasStoppedForAMinute() {
        for (int second = 0; second < 600; second++) {
            assertThat(dropped("acme", "orders/created")).isEqualTo(second == 0);
            clockMs.addAndGet(1_000);
        }
        assertThat(all()).singleElement().satisfies(event -> {
            assertThat(event.count()).isEqualTo(1_200);
            assertThat(event.lastMs() - event.beganMs()).isEqualTo(599_000);
        });
        clockMs.addAndGet(Events.QUIET_MS);
        assertThat(dropped("acme", "orders/created")).isTrue();
        assertThat(all()).hasSize(2);
    }

    @Test
    void theLogNamesOnlyAFewOfThousandsThatBeginAtOnce() {
        int named = 0;
        for (int queue = 0; queue < 10_000; queue++) {
            named += dropped("acme", "orders/" + queue) ? 1 : 0;
        }
        assertThat(named).isEqualTo(Events.MAX_LINES_PER_SECOND);
    }

    @Test
    void aTenantDisplacesItsOwnEventsOnly() {
        dropped("beta", "orders/created");
        events.happened(Kind.NODE_LOST, "n2", "n2 does not answer");
        for (int queue = 0; queue < 10_000; queue++) {
            dropped("acme", "orders/" + queue);
        }
        assertThat(events.find("acme", any -> true, 10_000)).hasSize(Events.MOST_OF_ONE);
        assertThat(events.find("beta", any -> true, 10)).hasSize(1);
        assertThat(events.find("", any -> true, 10)).hasSize(1);
    }

    @Test
    void allTenantsTogetherDisplaceNothingOfTheNode() {
        events.happened(Kind.NODE_LOST, "n2", "n2 does not answer");
        for (int tenant = 0; tenant < 5_000; tenant++) {
            dropped("t" + tenant, "orders/created");
        }
        assertThat(all()).hasSizeLessThanOrEqualTo(Events.MOST).anyMatch(event -> event.kind() == Kind.NODE_LOST);
    }

    @Test
    void whatWasSeenLastComesFirstAndADeletedTenantLeavesNothing() {
        dropped("acme", "orders/created");
        clockMs.addAndGet(1);
        dropped("beta", "orders/created");
        clockMs.addAndGet(1);
        dropped("acme", "orders/created");
        assertThat(all()).extracting(Event::tenant).containsExactly("acme", "beta");
        events.forget("acme");
        assertThat(all()).extracting(Event::tenant).containsExactly("beta");
    }
}
