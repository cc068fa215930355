package io.sluice.tenantmanager.service.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.service.check.BacklogMergeCheck.Load;
import org.junit.jupiter.api.Test;

class BacklogMergeCheckTest {
    @Test
    void theMergesOfAChangeMustFitIntoTheTenantsRoomTogether() {
        Load load = new Load("", 0).plus("g/empty", 0).plus("g/a", 2_000_000).plus("g/b", 3_000_000);

        assertThat(BacklogMergeCheck.refusal(load, 5_000_000)).isEmpty();
        assertThat(BacklogMergeCheck.refusal(load, 4_000_000).orElseThrow().message())
                .contains("g/a", "5000 kB", "capacity for 4000 kB", "consume or purge");
    }

    @Test
    void aMergeThatCannotBeCountedPassesOnlyIfTheTenantsWholeStorageWouldFit() {
        Load load = new Load("g/a", 1_000).plusUncounted("g/b", 5_000).plusUncounted("g/c", 5_000);

        assertThat(BacklogMergeCheck.refusal(load, 6_000)).isEmpty();
        assertThat(BacklogMergeCheck.refusal(load, 5_999).orElseThrow().message())
                .contains("g/c", "does not respond", "try again");
    }

    @Test
    void aChangeThatLoadsNothingPassesBeyondTheLimit() {
        assertThat(BacklogMergeCheck.refusal(new Load("g/a", 0), -1)).isEmpty();
    }
}
