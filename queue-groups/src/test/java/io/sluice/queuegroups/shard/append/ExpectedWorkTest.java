package io.sluice.queuegroups.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpectedWorkTest extends FairQueueFixture {
    /** Subscribing and leaving in a loop: a hundred bytes each, a thousand messages given out and taken back. */
    @Test
    void commandsThatMakeMuchWorkFillAnEntryAndUseUpTheirTenantsShare() {
        for (int i = 0; i < 2_000; i++) {
            add(1, i, 60, CommandType.SUBSCRIBE);
            add(2, i, 960, CommandType.PUBLISH);
        }
        queue.applied(1, 1_000);

        List<ShardCommand> taken = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            List<ShardCommand> entry = entry();
            assertThat(entry).filteredOn(c -> c.tenantId() == 1).hasSizeLessThanOrEqualTo(4);
            taken.addAll(entry);
        }
        long subscribes = taken.stream().filter(c -> c.tenantId() == 1).count();
        long publishes = taken.size() - subscribes;
        assertThat(subscribes * 1_000.0 * ExpectedWork.RUN_BYTES / (publishes * 1_064))
                .isBetween(0.7, 1.4);
    }

    /** A few bytes may ack or return everything that a consumer has. */
    @Test
    void aSettlementCostsAsMuchAsTheMessagesThatItNames() {
        queue.applied(1, 1_000);
        assertThat(queue.entryBytes(settle(1_000_000))).isGreaterThan(1_000 * ExpectedWork.RUN_BYTES);
        assertThat(queue.entryBytes(settle(1))).isLessThan(4 * ExpectedWork.RUN_BYTES);
    }

    private static ShardCommand settle(int tags) {
        List<Settlement> acks = List.of(new Settlement(Outcome.ACK, 0, 1, tags));
        return new SettleCommand(1, 1, 1, acks).from(1, 1, 1, 1);
    }

    @Test
    void lightCommandsAfterAHeavyOneAreSoonTakenByTheHundredAgain() {
        queue.applied(1, 1_000);
        for (int i = 0; i < 100; i++) {
            queue.applied(1, 1);
        }
        for (int i = 0; i < 1_000; i++) {
            add(1, i, 60, CommandType.SUBSCRIBE);
        }

        assertThat(entry()).hasSizeGreaterThan(500);
    }

    @Test
    void allPublishesOfAnEntryPayForRecentSelectorsOfTheirTenantUntilTheseFade() {
        ExpectedWork expected = new ExpectedWork();
        PublishCommand payload = new PublishCommand(1, 1, false, List.of(), ByteBuffer.allocate(0));
        ShardCommand publish = payload.forGroup(1, 1);
        expected.routed(1, 10_000);
        expected.fadeRouting();
        expected.taken(publish);
        assertThat(expected.bytes(publish)).isEqualTo(5_000);
        assertThat(expected.bytes(payload.forGroup(2, 2))).isZero();
        for (int entry = 0; entry < 30; entry++) {
            expected.taken(publish);
            expected.fadeRouting();
        }
        assertThat(expected.bytes(publish)).isZero();
    }
}
