package io.sluice.benchmark.chaos;

import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.vertx.core.Vertx;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Messages that are published before the first fault, and consumed after the last one. */
final class InitialBacklog {
    private static final int BODY_BYTES = 200;
    private static final int WAIT_MS = 300_000;

    private final Stage stage;
    private final Vertx vertx;
    private final Feeder.Where where;

    InitialBacklog(Stage stage, Vertx vertx, Feeder.Where where) {
        this.stage = stage;
        this.vertx = vertx;
        this.where = where;
    }

    /** Returns when all are stored. */
    void publish(int count) throws IOException {
        if (count == 0) {
            return;
        }
        ProducerHistory lane = stage.judge().lane(where.tenant(), where.sources(), where.byKey());
        try (SluiceClient client =
                        Insistence.on(() -> stage.connect(vertx, where.tenant(), where.key(), where.node()));
                Publisher publisher = Insistence.on(() -> client.publisher(where.group(), PublisherOptions.DEFAULT))) {
            for (int i = 0; i < count; i++) {
                int number = stage.judge().published(lane);
                publisher.publish(
                        where.name(),
                        ChaosBody.message(lane.id(), number, BODY_BYTES),
                        (sequence, rejection) -> outcome(lane, number, rejection));
            }
            if (!publisher.awaitOutcomes(WAIT_MS)) {
                throw new IOException(
                        "a backlog of " + count + " messages was not stored in " + WAIT_MS / 1_000 + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private void outcome(ProducerHistory lane, int number, @Nullable PublishRejectedException rejection) {
        if (rejection == null) {
            stage.judge().confirmed(lane, number);
            stage.watch().turnout().count(Turnout.Role.BACKLOG);
        } else {
            stage.judge().unknown(lane, number);
        }
    }
}
