package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapAccountTest {
    private static final int STEP_BYTES = 2_000;
    private static final long NEIGHBOUR = 1_000;

    private final HeapAccount account = new HeapAccount(256 << 20);

    /** One step of each use that is allowed. */
    private boolean grow(long tenant) {
        long before = account.usedBytes();
        for (HeapUse use : HeapUse.values()) {
            account.charge(
                    tenant, use, use != HeapUse.BUFFERS && account.allows(tenant, use, STEP_BYTES) ? STEP_BYTES : 0);
        }
        return account.usedBytes() > before;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 200})
    void twoHundredGreedyTenantsLeaveRoomForANeighbour(int atOnce) {
        for (int first = 0; first < 200; first += atOnce) {
            for (boolean grew = true; grew; ) {
                grew = false;
                for (int tenant = first; tenant < first + atOnce; tenant++) {
                    grew |= grow(tenant);
                }
            }
        }
        assertThat(account.usedBytes()).isBetween(account.capacityBytes() / 2, account.capacityBytes() * 21 / 20);
        assertThat(account.allows(NEIGHBOUR, HeapUse.CLIENTS, 60_000)).isTrue();
        assertThat(account.allows(NEIGHBOUR, HeapUse.BACKLOG, 30_000)).isTrue();
    }

    @Test
    void aRefusalNamesTheOffsetsOrMessagesThatTakeTheHeapAndTheCommandThatDeletesThem() {
        account.charge(1, HeapUse.SUBSCRIPTIONS, account.capacityBytes());
        assertThat(account.deletionAdvice(1)).contains("offsets", "sluice presence delete");
        account.charge(2, HeapUse.BACKLOG, 1 << 20);
        assertThat(account.deletionAdvice(2)).contains("Messages", "sluice queue purge");
    }

    @Test
    void theLargestIsRefusedFirstAndOnlyWhatItHasMuchOf() {
        List<String> told = new ArrayList<>();
        account.onRefusal((use, tenant) -> told.add(tenant + " " + use.label()));
        account.charge(1, HeapUse.BACKLOG, 100 << 20);
        assertThat(account.refusal(1, HeapUse.BACKLOG, 0)).isNull();
        account.charge(2, HeapUse.BACKLOG, 10 << 20);

        assertThat(account.refusal(1, HeapUse.BACKLOG, 0)).contains("consume messages", "SLUICE_HEAP");
        assertThat(account.refusal(1, HeapUse.CLIENTS, 5 << 20))
                .as("its consumers")
                .isNull();
        assertThat(account.refusal(2, HeapUse.BACKLOG, 0)).isNull();
        assertThat(told).containsExactly("1 backlog");

        account.charge(2, HeapUse.BACKLOG, -(10 << 20));
        assertThat(account.allows(1, HeapUse.BACKLOG, 0)).isTrue();
        assertThat(account.tenants()).containsExactly(1L);
    }

    /** Returns how much the tenant could draw. */
    private long overdraw(long tenant, HeapUse use, OverdraftPurpose purpose) {
        long before = account.heldBytes(tenant);
        while (account.allowsWithOverdraft(tenant, use, STEP_BYTES, purpose)) {
            account.charge(tenant, use, STEP_BYTES);
        }
        return account.heldBytes(tenant) - before;
    }

    @Test
    void theOverdraftsOfTwoHundredTenantsAreLimitedTogether() {
        for (int tenant = 0; tenant < 200; tenant++) {
            for (boolean grew = true; grew; ) {
                grew = grow(tenant);
            }
            overdraw(tenant, HeapUse.SUBSCRIPTIONS, OverdraftPurpose.ACK);
        }
        assertThat(account.usedBytes()).isLessThan(account.capacityBytes() * 11 / 10);
        assertThat(account.allows(NEIGHBOUR, HeapUse.CLIENTS, 60_000)).isTrue();
    }

    @Test
    void allUsesShareOneOverdraftWhichOnlyGrowthUsesUp() {
        account.charge(1, HeapUse.SUBSCRIPTIONS, 200 << 20);
        account.charge(1, HeapUse.CLIENTS, 50 << 20);
        assertThat(overdraw(1, HeapUse.SUBSCRIPTIONS, OverdraftPurpose.CONTINUE))
                .isEqualTo(32_000);
        assertThat(overdraw(1, HeapUse.CLIENTS, OverdraftPurpose.CONTINUE)).isZero();
        assertThat(overdraw(1, HeapUse.CLIENTS, OverdraftPurpose.CONSUME)).isEqualTo(28_000);
        assertThat(overdraw(1, HeapUse.CLIENTS, OverdraftPurpose.ACK)).isEqualTo(6_000);
        account.charge(1, HeapUse.SUBSCRIPTIONS, -(1 << 20));
        assertThat(overdraw(1, HeapUse.SUBSCRIPTIONS, OverdraftPurpose.ACK)).isEqualTo(32_000);
    }

    @Test
    void theReserveForConsumersOutlastsAShareThatANeighbourLowers() {
        account.charge(1, HeapUse.SUBSCRIPTIONS, account.uncrowdedBytes());
        long drawnBytes = overdraw(1, HeapUse.SUBSCRIPTIONS, OverdraftPurpose.CONTINUE);
        account.charge(NEIGHBOUR, HeapUse.BACKLOG, account.capacityBytes() / 16);
        long sizeBytes = account.overdraftBytes();
        assertThat(sizeBytes).isLessThan(drawnBytes);

        assertThat(overdraw(1, HeapUse.SUBSCRIPTIONS, OverdraftPurpose.CONTINUE))
                .isZero();
        assertThat(overdraw(1, HeapUse.SUBSCRIPTIONS, OverdraftPurpose.CONSUME))
                .isBetween(sizeBytes / 4, sizeBytes * 2 / 5);
        assertThat(overdraw(1, HeapUse.SUBSCRIPTIONS, OverdraftPurpose.ACK)).isBetween(sizeBytes / 20, sizeBytes / 10);
    }

    @Test
    void storedDataBeyondTheCapacityCanBeConsumed() {
        account.charge(1, HeapUse.BACKLOG, 300 << 20);
        assertThat(account.allows(1, HeapUse.CLIENTS, 60_000)).isTrue();
        assertThat(account.allows(1, HeapUse.BACKLOG, 0)).isFalse();
    }
}
