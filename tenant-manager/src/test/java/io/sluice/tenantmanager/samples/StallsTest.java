package io.sluice.tenantmanager.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.StuckQueues;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StallsTest {
    private static final LinkStatus LINK = new LinkStatus("billing", "shop:g/events", null, 6_000, "full", List.of());

    private static StuckQueues.Item queue(String tenant, String address, long ageMs) {
        return new StuckQueues.Item(tenant, address, "", StuckQueues.Cause.UNATTENDED, ageMs);
    }

    /** Returns what another node reads from the sample of a node with these queues and links. */
    private static Stalls sent(List<StuckQueues.Item> queues, long omittedCount, LinkStatus... links) {
        Stalls own = Stalls.of(new StuckQueues(queues, omittedCount), List.of(links));
        return Stalls.read(new JsonObject(own.addTo(new JsonObject()).encode()));
    }

    @Test
    void whatTwoNodesReportCountsOnce() {
        Stalls all = Stalls.merge(List.of(
                sent(List.of(queue("shop", "g/parted", 5), queue("shop", "g/own", 7)), 0, LINK),
                sent(List.of(queue("shop", "g/parted", 9)), 0, LINK),
                Stalls.read(new JsonObject())));

        assertThat(all.finding())
                .contains(Finding.of(
                        Finding.Kind.QUEUE_STUCK,
                        "2 queues are stuck, and 1 link is stalled",
                        "Check the consumers of g/parted of shop, g/own of shop."
                                + " Check the link shop:g/events of billing."));
    }

    @Test
    void oneTenantsQueuesHideNoOtherTenantAndTheListStaysShort() {
        List<StuckQueues.Item> many = IntStream.range(0, 200)
                .mapToObj(i -> queue("big", "g/q" + i, 1_000 + i))
                .toList();
        Stalls all = Stalls.merge(List.of(sent(many, 1_000), sent(List.of(queue("small", "g/q", 1)), 0)));

        assertThat(all.queues().named()).hasSize(Stalls.MAX_NAMED);
        assertThat(all.finding().orElseThrow().title()).isEqualTo("About 1,201 queues are stuck");
        assertThat(all.finding().orElseThrow().detail())
                .contains("g/q199 of big, g/q of small, g/q198 of big and 1,198 more");
    }

    @Test
    void aStalledLinkAloneIsAWarningAndNothingIsNone() {
        assertThat(sent(List.of(), 0, LINK).finding().orElseThrow().kind()).isEqualTo(Finding.Kind.LINK_STALLED);
        assertThat(Stalls.merge(List.of(sent(List.of(), 0))).finding()).isEmpty();
    }
}
