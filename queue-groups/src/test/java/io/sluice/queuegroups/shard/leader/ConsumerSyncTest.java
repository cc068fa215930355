package io.sluice.queuegroups.shard.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.shard.stats.ShardStats.TrackedConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsumerSyncTest {
    private final ConsumerSync sync = new ConsumerSync();

    private static TrackedConsumer tracked(long sender, long lastTag, long settled) {
        return new TrackedConsumer(7, new ShardEvent.ConsumerState(sender, 1, lastTag, settled, 10, 1000, true));
    }

    @Test
    void aConsumerThatMovesIsNotToldOf() {
        for (int i = 1; i <= 10; i++) {
            sync.look(Map.of(5L, List.of(tracked(1, i, 0))));
            assertThat(sync.round()).isEmpty();
        }
        for (int i = 1; i <= 10; i++) {
            sync.look(Map.of(5L, List.of(tracked(1, 10, i))));
            assertThat(sync.round()).isEmpty();
        }
    }

    @Test
    void aConsumerThatStandsStillIsToldOfEverMoreRarelyAndNeverForgotten() {
        sync.look(Map.of(5L, List.of(tracked(1, 4, 0))));
        List<Integer> told = new ArrayList<>();
        for (int round = 0; round <= 48; round++) {
            if (!sync.round().isEmpty()) {
                told.add(round);
            }
        }
        assertThat(told).containsExactly(1, 2, 4, 8, 16, 32, 48);
    }

    @Test
    void lookAtOneQueueLeavesTheConsumersOfOthersAsTheyAre() {
        sync.look(Map.of(5L, List.of(tracked(1, 4, 0)), 6L, List.of(tracked(2, 4, 0))));
        sync.round();
        sync.look(Map.of(6L, List.of()));
        assertThat(sync.round()).containsExactly(tracked(1, 4, 0));
        assertThat(sync.all()).containsExactly(tracked(1, 4, 0));
    }

    @Test
    void oneThatHasNothingCheckedOutAnyMoreIsForgotten() {
        sync.look(Map.of(5L, List.of(tracked(1, 4, 0), tracked(2, 4, 0))));
        sync.round();
        sync.look(Map.of(5L, List.of(tracked(2, 4, 0))));
        assertThat(sync.round()).containsExactly(tracked(2, 4, 0));
    }
}
