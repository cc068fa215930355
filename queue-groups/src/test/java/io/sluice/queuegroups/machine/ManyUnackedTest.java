package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.sluice.queuegroups.shard.leader.UnackedGrants;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer holds more runs than the machine's own bounds allow, and leaves with them. */
class ManyUnackedTest {
    private static final int BOUND = 1_000;
    private static final int COUNT = 5_000;
    private static final long QUEUE = 10;
    private static final QueueOptions BY_KEY = QueueOptions.DEFAULT.with(QueueOption.ORDER_BY_KEY, true);

    private final Harness h =
            new Harness(new MachineLimits(10, 60_000, 10, BOUND, BOUND, 10, 1 << 20, 1_000, 10_000, 1_000));
    private final Clients clients = new Clients(h);
    private final HeapAccount account = new HeapAccount(100 << 20);

    @BeforeEach
    void raiseVersion() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
    }

    /** Each message has a key of its own, so none shares a run with another. */
    private Taker consumerOfMany(QueueOptions options, SubscriptionSpec spec) {
        h.queue(QUEUE, options);
        Taker taker = clients.subscribe(QUEUE, COUNT + 1, spec);
        clients.send(
                QUEUE,
                ids().stream()
                        .map(id -> new Messages.Spec(id).withKey("k" + id))
                        .toList());
        return taker;
    }

    private Taker holderOfAll() {
        Taker taker = consumerOfMany(BY_KEY, SubscriptionSpec.NONE);
        lead(3);
        return taker;
    }

    private static List<Long> ids() {
        return LongStream.rangeClosed(1, COUNT).boxed().toList();
    }

    /** Does what the leader does every half second. */
    private void lead(int looks) {
        for (int i = 0; i < looks; i++) {
            new UnackedGrants(account).due(h.machine).forEach(grant -> clients.apply(grant.forShard()));
            clients.pass(250);
        }
    }

    private TenantLedger ledger() {
        return h.machine.ledgers().all().iterator().next();
    }

    @Test
    void thePrefetchFillsWhileTheHeapHasRoomAndTakesNothingFromOtherTenants() {
        account.charge(TENANT, HeapUse.UNACKED, account.shareBytes());
        Taker taker = consumerOfMany(BY_KEY, SubscriptionSpec.NONE);
        lead(2);
        assertThat(taker.ids()).hasSize(BOUND);

        account.charge(TENANT, HeapUse.UNACKED, -500_000);
        lead(1);
        assertThat(taker.ids()).as("half of the room").hasSize(BOUND + 500);
        account.charge(TENANT, HeapUse.UNACKED, -account.heldBytes(TENANT));
        h.restart();
        lead(3);
        assertThat(taker.ids()).isEqualTo(ids());
        assertThat(ledger().unsettledRunsOfShard()).isZero();
        assertThat(new UnackedGrants(account).due(h.machine)).isEmpty();

        clients.apply(h.settle(taker.sender, taker.consumerEpoch, 1, Harness.ack(1, COUNT)));
        lead(1);
        assertThat(ledger().grantedRuns()).isZero();
    }

    @Test
    void aConsumerAtTheLimitDoesNotBlockAnotherOfItsQueue() {
        Taker hung = consumerOfMany(BY_KEY, SubscriptionSpec.NONE);
        clients.pass(1);
        Taker working = clients.subscribe(QUEUE, 100);
        for (int tag = 1; tag <= 5; tag++) {
            assertThat(working.ids()).hasSize(tag);
            clients.apply(h.settle(working.sender, working.consumerEpoch, tag, Harness.ack(tag, tag)));
        }
        assertThat(hung.ids()).hasSize(BOUND);
    }

    @Test
    void theShareOfAnIdleConsumerDoesNotLiftTheLimitForTheOwnersOfKeys() {
        h.queue(QUEUE, BY_KEY);
        Taker hung = clients.subscribe(QUEUE, COUNT);
        // Two keys alternate, so no message shares a run with another.
        List<Messages.Spec> messages = ids().stream()
                .map(id -> new Messages.Spec(id).withKey("k" + id % 2))
                .toList();
        clients.send(QUEUE, messages);
        clients.pass(1);

        clients.subscribe(QUEUE, 100);
        clients.pass(1_000);
        assertThat(hung.ids()).hasSize(BOUND);
    }

    @Test
    void messagesThatWaitStayBoundedWithinAGrant() {
        Taker taker = holderOfAll();
        clients.apply(h.settle(taker.sender, taker.consumerEpoch, 1, Harness.requeue(1, BOUND, 60_000)));
        clients.send(QUEUE, Harness.plain(COUNT + 1, 1));
        assertThat(h.stats(QUEUE).ready()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfALostConsumerReturnInStepsAndNoneOvertakesThem(boolean moves) {
        Taker lost = holderOfAll();
        clients.apply(new DetachConsumerCommand(0, COUNT, true).from(TENANT, GROUP, Harness.ORIGIN, lost.sender));
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(COUNT - 1);
        Taker next = clients.subscribe(QUEUE, COUNT + 1);
        clients.send(QUEUE, Harness.plain(COUNT + 1, 1));
        clients.apply(new TickCommand().forShard());
        assertThat(h.stats(QUEUE).unacked()).isBetween(COUNT - 1_001L, COUNT - 2L);

        if (moves) {
            clients.move(1, FormatVersion.NEWEST);
        } else {
            h.restart();
        }
        clients.pass(1);
        lead(1);
        assertThat(next.ids()).startsWith(ids().toArray(Long[]::new)).hasSize(COUNT + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletionDuringTheReturnLeavesNothingUnacked(boolean kept) {
        holderOfAll().unsubscribe();
        long index = h.nextControlIndex();
        clients.apply((kept ? new SoftDeleteCommand(index, QUEUE) : new DeleteQueueCommand(index, QUEUE))
                .forGroup(TENANT, GROUP));
        assertThat(ledger().unacked()).isZero();
    }

    @Test
    void aDurableSubscriptionGetsAllBackToo() {
        SubscriptionSpec spec = new SubscriptionSpec("all", "", true);
        Taker first = consumerOfMany(BY_KEY.with(Map.of("form", "topic")), spec);
        for (int i = 0; i < 4; i++) {
            lead(1);
            clients.fanOut();
        }
        assertThat(first.ids()).hasSize(COUNT);
        first.unsubscribe();
        clients.apply(new TickCommand().forShard());
        h.restart();
        clients.pass(1);
        clients.fanOut();
        assertThat(ledger().unacked()).isZero();
        Taker next = clients.subscribe(QUEUE, COUNT, spec);
        clients.pass(1);
        clients.fanOut();
        assertThat(next.ids()).isEqualTo(ids());
    }
}
