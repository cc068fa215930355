package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.testsupport.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.DynamicTest;

/**
 * One scenario's view of a {@code kill -9} that several scenarios share, since a restart costs more than most of them.
 *
 * <p>Each scenario has a thread, but only one runs at a time before the kill. In the order of their list, each runs
 * until it calls {@link #awaitTurn} or {@link #kill}. In the same order, those that await their turn then run until
 * they call {@link #kill}. The node dies, and all continue at once. So the scenario whose kill must come at an exact
 * moment is the last of the list.
 *
 * <p>Confined to: the thread of its scenario.
 */
public final class SharedKill {
    /** The shard whose leader or follower dies. */
    static final int SHARD = 0;

    private static final String FIRST_GROUP = "first";
    private static final int MAX_ROUNDS = 3;
    private static final AtomicInteger ROUND_COUNT = new AtomicInteger();

    private final Round round;
    private final BlockingQueue<Stop> stops = new LinkedBlockingQueue<>();
    private final Semaphore resumed = new Semaphore(0);
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final Thread thread;

    /** A test that calls {@link #kill} once. */
    public interface Scenario {
        void run(SharedKill shared) throws Exception;
    }

    private enum Stop {
        TURN,
        KILL,
        END
    }

    private SharedKill(Round round, Scenario scenario) {
        this.round = round;
        this.thread = new Thread(() -> run(scenario), scenario.getClass().getSimpleName());
        thread.setDaemon(true);
    }

    /** Runs the scenarios around a kill of their leader, and returns the outcome of each. */
    static List<DynamicTest> ofLeader(Account any, Supplier<List<Scenario>> scenarios) throws Exception {
        return play(any, 0, scenarios);
    }

    /** The same for a node that does not lead their shard. */
    static List<DynamicTest> ofFollower(Account any, Supplier<List<Scenario>> scenarios) throws Exception {
        return play(any, 1, scenarios);
    }

    /** A round is repeated if an election during its set-up has changed the victim's role. All its outcomes count. */
    private static List<DynamicTest> play(Account any, int placesAfterLeader, Supplier<List<Scenario>> scenarios)
            throws Exception {
        List<DynamicTest> outcomes = new ArrayList<>();
        for (int count = 0; count < MAX_ROUNDS; count++) {
            Round round = new Round(any, placesAfterLeader);
            outcomes.addAll(round.run(scenarios.get()));
            if (round.victimLed == (placesAfterLeader == 0)) {
                return outcomes;
            }
            any.restore();
        }
        throw new AssertionError("the leader has changed before the kill in each of " + MAX_ROUNDS + " rounds");
    }

    /** A new tenant whose groups are created in the shard that loses its leader or follower. */
    public Account newAccount() {
        return round.newAccount(SHARD);
    }

    Account newAccountInOtherShard() {
        return round.newAccount(1 - SHARD);
    }

    /** The index of the node that dies. */
    public int victim() {
        return round.victim;
    }

    /** Returns when all scenarios are set up. The last scenario of the list may then take only short steps. */
    public void awaitTurn() throws InterruptedException {
        pause(Stop.TURN);
    }

    /** Returns when the node is dead. */
    public void kill() throws InterruptedException {
        pause(Stop.KILL);
    }

    private void pause(Stop stop) throws InterruptedException {
        stops.add(stop);
        resumed.acquire();
    }

    private void run(Scenario scenario) {
        try {
            scenario.run(this);
            failure.complete(null);
        } catch (Throwable e) {
            failure.complete(e);
        } finally {
            stops.add(Stop.END);
        }
    }

    private DynamicTest outcome() {
        return DynamicTest.dynamicTest(thread.getName(), () -> {
            if (failure.get() != null) {
                throw failure.get();
            }
        });
    }

    /** The scenarios of one kill. */
    private static final class Round {
        private final LocalCluster cluster;
        private final String tenantPrefix;
        private final AtomicInteger tenantCount = new AtomicInteger();
        private final List<Account> accounts = new CopyOnWriteArrayList<>();
        private final Account inShard;
        private final int victim;
        private boolean victimLed;

        Round(Account any, int placesAfterLeader) {
            cluster = any.cluster();
            tenantPrefix = any.name() + "-" + ROUND_COUNT.incrementAndGet() + "-";
            inShard = newAccount(SHARD);
            victim = (inShard.leaderOf(FIRST_GROUP) + placesAfterLeader) % cluster.size();
        }

        /** New tenants get the shards in turn, and further groups follow a tenant's first one. */
        Account newAccount(int shard) {
            return Eventually.gets(() -> {
                Account account = new Account(cluster, tenantPrefix + tenantCount.incrementAndGet());
                accounts.add(account);
                account.admin("PUT", "/groups/" + FIRST_GROUP, "{}");
                return account.admin("GET", "/groups/" + FIRST_GROUP, "").getInteger("shard") == shard ? account : null;
            });
        }

        List<DynamicTest> run(List<Scenario> scenarios) throws InterruptedException {
            List<SharedKill> all = new ArrayList<>();
            List<SharedKill> awaitingTurn = new ArrayList<>();
            try {
                for (Scenario scenario : scenarios) {
                    SharedKill each = new SharedKill(this, scenario);
                    all.add(each);
                    each.thread.start();
                    if (each.stops.take() == Stop.TURN) {
                        awaitingTurn.add(each);
                    }
                }
                assertThat(awaitingTurn).as("scenarios that await their turn").isNotEmpty();
                for (SharedKill each : awaitingTurn) {
                    // A request after the last scenario's steps would delay a kill that must come at an exact moment.
                    victimLed = inShard.leaderOf(FIRST_GROUP) == victim;
                    each.resumed.release();
                    each.stops.take();
                }
                cluster.kill(victim);
                all.forEach(each -> each.resumed.release());
                for (SharedKill each : all) {
                    each.thread.join();
                }
                return all.stream().map(SharedKill::outcome).toList();
            } finally {
                all.forEach(each -> each.thread.interrupt());
                accounts.forEach(Account::close);
            }
        }
    }
}
