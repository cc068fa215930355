package io.sluice.queuegroups.shard.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.shard.append.Pending;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReconciliationTest {
    private static final List<ShardCommand> DIFFERENCE = List.of(new TickCommand().forShard());

    private final FakeLeader leader = new FakeLeader();
    private final ArrayDeque<Promise<List<ShardCommand>>> lookups = new ArrayDeque<>();
    private long nowMs;
    private final Reconciliation<List<ShardCommand>> reconciliation =
            new Reconciliation<>("test", leader, () -> nowMs, () -> Future.future(lookups::add), found -> found);

    @BeforeEach
    void startRound() {
        reconciliation.request();
    }

    private void assertRoundAtNextPoll() {
        assertThat(lookups).isEmpty();
        assertThat(leader.proposals).isEmpty();
        reconciliation.poll();
        assertThat(lookups).hasSize(1);
    }

    @Test
    void looksOnceInAPeriodAndProposesNothingIfNothingDiffers() {
        lookups.remove().complete(List.of());
        nowMs += Reconciliation.PERIOD_MS - 1;
        reconciliation.poll();
        nowMs++;
        assertRoundAtNextPoll();
    }

    @Test
    void retriesAfterAFailedLookup() {
        lookups.remove().fail("planted");
        assertRoundAtNextPoll();
    }

    @Test
    void retriesAfterAFailedProposal() {
        lookups.remove().complete(DIFFERENCE);
        leader.proposals.remove().done().done(new IllegalStateException("planted"));
        assertRoundAtNextPoll();
    }

    @Test
    void retriesWhenTheLeaderLeadsAgainInTheSameTerm() {
        leader.leads = false;
        lookups.remove().complete(DIFFERENCE);
        reconciliation.poll();
        leader.leads = true;
        assertRoundAtNextPoll();
    }

    @Test
    void repeatsALookupOfAnEarlierTerm() {
        leader.term++;
        lookups.remove().complete(DIFFERENCE);
        assertThat(leader.proposals).isEmpty();
        assertThat(lookups).hasSize(1);
    }

    @Test
    void doesNotRepeatAProposalThatIsUnderWay() {
        reconciliation.propose(DIFFERENCE.get(0));
        lookups.remove().complete(DIFFERENCE);
        reconciliation.request();
        assertThat(lookups).isEmpty();

        leader.proposals.remove().done().done(null);
        assertThat(leader.proposals).isEmpty();
        assertThat(lookups).hasSize(1);
    }

    private static final class FakeLeader implements Reconciliation.Leader {
        final ArrayDeque<Pending> proposals = new ArrayDeque<>();
        boolean leads = true;
        long term = 1;

        @Override
        public boolean leads() {
            return leads;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public void propose(Pending pending) {
            proposals.add(pending);
        }
    }
}
