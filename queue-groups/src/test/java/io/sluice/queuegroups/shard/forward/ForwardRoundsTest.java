package io.sluice.queuegroups.shard.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.ShardNumbers;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardRoundsTest {
    private final List<Integer> asked = new ArrayList<>();

    private Future<Long> deletedIn(int last) {
        return ForwardRounds.firstAnswer(2, shard -> {
            asked.add(shard);
            return shard == last
                    ? Future.succeededFuture(ForwardedCommand.TARGET_DELETED)
                    : Future.failedFuture("no such group");
        });
    }

    @Test
    void aGroupThatWasDeletedInMemoryIsFound() {
        assertThat(deletedIn(ShardNumbers.twin(1)).result()).isEqualTo(ForwardedCommand.TARGET_DELETED);
    }

    @Test
    void aGroupThatWasDeletedOnDiskStartsNoTwin() {
        assertThat(deletedIn(1).result()).isEqualTo(ForwardedCommand.TARGET_DELETED);
        assertThat(asked).containsExactly(0, 1);
    }
}
