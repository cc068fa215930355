package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Vertx;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A producer that publishes at a steady rate for the whole run, on a thread of its own. When its publisher was ended it
 * goes on with another.
 */
final class Feeder implements ChaosProducer {
    private static final int TURN_MS = 20;
    private static final int BODY_BYTES = 200;
    private static final int OUTCOME_WAIT_MS = 90_000;

    private final Stage stage;
    private final Vertx vertx;
    private final Where where;
    private final Turnout.Role role;
    private final double perTurn;
    private volatile boolean stopping;
    private volatile boolean refusedForGood;
    private volatile boolean goingHome;

    /**
     * What a producer publishes to, and through which node.
     *
     * @param number of the producer, among all
     * @param name of the queue in its group
     * @param subscription of a consumer of a topic; else empty
     */
    record Where(int number, String tenant, String key, String group, String name, String subscription, int node) {
        Where(int number, String tenant, String key, String group, int node) {
            this(number, tenant, key, group, Admin.QUEUE, "", node);
        }

        String queue() {
            return group + "/" + name;
        }

        /** What a consumer gets its messages from; each has to give out all that its producers publish. */
        List<String> sources() {
            return isTopic() ? Admin.SUBSCRIPTIONS.stream().map(this::source).toList() : List.of(queue());
        }

        /** The one of this consumer. */
        String source() {
            return isTopic() ? source(subscription) : queue();
        }

        private String source(String ofSubscription) {
            return queue() + " " + ofSubscription;
        }

        boolean isTopic() {
            return group.equals(Admin.TOPIC);
        }

        /** The same through another node. */
        Where at(int otherNode) {
            return new Where(number, tenant, key, group, name, subscription, otherNode);
        }

        Where with(String chosen) {
            return new Where(number, tenant, key, group, name, chosen, node);
        }

        boolean byKey() {
            return group.equals(Admin.KEYED);
        }

        /** Whether its consumers publish something with their acks. Nobody reads the results of small tenants. */
        boolean hasResults() {
            return queue().equals(Admin.PLAIN + "/" + Admin.QUEUE) && Workload.TENANTS.contains(tenant);
        }

        /** Whether something comes all the time, in any order. */
        boolean isSteady() {
            return !byKey() && !queue().equals(Admin.RESULTS);
        }
    }

    Feeder(Stage stage, Vertx vertx, Where where, Turnout.Role role, double perSecond) {
        this.stage = stage;
        this.vertx = vertx;
        this.where = where;
        this.role = role;
        this.perTurn = perSecond * TURN_MS / 1_000;
    }

    @Override
    public void stop() {
        stopping = true;
    }

    @Override
    public void goHome() {
        goingHome = true;
    }

    @Override
    public void run() {
        for (int publisher = 0; !stopping; publisher++) {
            ProducerHistory lane = stage.judge().lane(where.tenant(), where.sources(), where.byKey());
            PublisherOptions options = PublisherOptions.DEFAULT
                    .withProducerName("chaos-" + where.number() + "-" + publisher)
                    .withWindow(4_096, 4 << 20)
                    .withRetryThrottled(false);
            try (SluiceClient client = stage.connect(vertx, where.tenant(), where.key(), where.node());
                    Publisher open = client.publisher(where.group(), options)) {
                refusedForGood = false;
                goingHome = false;
                feed(open, lane);
            } catch (SluiceException e) {
                pause(500);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void feed(Publisher publisher, ProducerHistory lane) throws InterruptedException {
        double due = 0;
        while (!stopping && !refusedForGood && !goingHome) {
            for (due += perTurn; due >= 1 && !refusedForGood; due--) {
                publish(publisher, lane);
            }
            if (role == Turnout.Role.SMALL_TENANT) {
                // A recovery waits for every producer, and this one is slow already.
                Thread.sleep(TURN_MS);
            } else {
                stage.pace().pause(TURN_MS);
            }
        }
        if ((stopping || goingHome) && !awaitOutcomes(publisher)) {
            stage.judge()
                    .violation(
                            Kind.STUCK,
                            "producer " + where + " (" + lane + ") had no outcome for all its messages "
                                    + OUTCOME_WAIT_MS / 1_000 + " s after a fault");
        }
    }

    /** The next fault may begin meanwhile. Time without a majority does not count. */
    private boolean awaitOutcomes(Publisher publisher) throws InterruptedException {
        Patience patience = stage.watch().patience();
        long sinceUs = patience.nowUs();
        while (!publisher.awaitOutcomes(1_000)) {
            if (patience.waitedUs(sinceUs) > OUTCOME_WAIT_MS * 1_000L) {
                return false;
            }
        }
        return true;
    }

    private void publish(Publisher publisher, ProducerHistory lane) {
        int number = stage.judge().published(lane);
        publisher.publish(
                where.name(),
                ChaosBody.message(lane.id(), number, BODY_BYTES),
                (sequence, rejection) -> outcome(lane, number, sequence, rejection));
    }

    private void outcome(
            ProducerHistory lane, int number, long sequence, @Nullable PublishRejectedException rejection) {
        if (rejection == null) {
            stage.judge().confirmed(lane, number);
            stage.confirmed(where, role);
        } else if (sequence > 0
                && (rejection.code() == ErrorCode.UNAVAILABLE || rejection.code() == ErrorCode.INTERNAL)) {
            stage.judge().unknown(lane, number);
        } else {
            stage.judge().refused(lane, number, rejection.code().wire());
            refusedForGood |= sequence == 0;
        }
    }

    private static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
