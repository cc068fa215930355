package io.sluice.tenantmanager.service.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.DurablePage;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EraseChoiceTest {
    private static final long MB = 1 << 20;
    private static final long AMPLE = 1L << 40;

    private final List<DeletedItem> items = new ArrayList<>();

    /** Its id is its place in the list, and its grace period ends at 100 plus that. */
    private void add(long tenantId, long bytes, long heapBytes) {
        items.add(new DeletedItem(
                items.size(),
                tenantId,
                "q",
                List.of(),
                0,
                "",
                100L + items.size(),
                new KeptContents(Long.signum(bytes), bytes, heapBytes),
                null));
    }

    private List<Long> chosen(long nowMs, long heapBytes, boolean diskShort, long quota) {
        return EraseChoice.of(
                        items,
                        nowMs,
                        new EraseChoice.Capacity(heapBytes, AMPLE, diskShort, tenant -> quota, tenant -> tenant >= 100))
                .keySet()
                .stream()
                .map(DeletedItem::id)
                .toList();
    }

    @Test
    void withRoomOnlyTimeEndsTheGracePeriod() {
        add(1, MB, MB);
        add(1, MB, MB);
        assertThat(chosen(99, AMPLE, false, -1)).isEmpty();
        assertThat(chosen(100, AMPLE, false, -1)).containsExactly(0L);
    }

    @Test
    void aTenantKeepsItsQuotaBesideItsLargestItem() {
        add(2, 10 * MB, 1);
        for (int i = 0; i < 4; i++) {
            add(1, 10 * MB, 1);
        }
        assertThat(chosen(0, AMPLE, false, 10 * MB)).containsExactly(1L, 2L);
    }

    @Test
    void churnCostsNeitherANeighbourNorAFullQueue() {
        add(2, 0, 10);
        add(1, MB, 10);
        for (int i = 0; i < 4; i++) {
            add(1, 0, 10);
        }
        assertThat(chosen(0, 30, false, -1)).containsExactly(2L, 3L, 4L);
    }

    @Test
    void deletedTestTenantsGiveWayBeforeACustomerThatHasMore() {
        add(1, MB, 20);
        for (int i = 0; i < 4; i++) {
            add(100 + i, 0, 10 - i);
        }
        assertThat(chosen(0, 35, false, -1)).containsExactly(1L, 2L);
    }

    @Test
    void subscriptionsGiveWayBeforeAnOlderQueue() {
        add(1, 10 * MB, 1);
        var settings = new DurablePage.Durable("s", "#", "", 0, false);
        for (long id = 1; id <= 3; id++) {
            items.add(new DeletedItem(id, 1, "t", List.of(), 0, "", 100, new KeptContents(1, 10 * MB, 1), settings));
        }
        assertThat(chosen(0, AMPLE, false, 10 * MB)).containsExactly(1L, 2L);
    }

    @Test
    void aShortDiskSparesSmallItems() {
        add(1, MB, 1);
        add(1, 100 * MB, 1);
        assertThat(chosen(0, AMPLE, true, -1)).containsExactly(1L);
    }
}
