package io.sluice.mixed.table;

import io.sluice.mixed.clients.Client;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A working consumer joins consumers that do not settle their messages. Only scenes draw it. */
final class TimeoutRows {
    /** An ack timeout that the consumers exceed, since they settle only when an operation says so. */
    static final int SHORT_TIMEOUT_MS = 200;

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration WORK_BETWEEN_CENSUSES = Duration.ofSeconds(1);

    private TimeoutRows() {}

    static List<Row> rows() {
        return List.of(new Row(
                "takeOver",
                0,
                Judge.Effect.TRAFFIC,
                dice -> JsonObject.of("protocol", dice.any("BINARY", "JSON", "AMQP_091"), "priority", -1),
                TimeoutRows::takeOver));
    }

    /** Acks all that it gets, until the messages of the other consumers have left the queue. */
    private static Result takeOver(Stage stage, Operation operation) throws Exception {
        Judge judge = stage.judge(operation);
        judge.conclude(operation.node());
        Set<String> bodies = stage.workers.values().stream()
                .filter(worker -> worker.origin.tenant() == operation.tenant()
                        && worker.origin.target().equals(operation.target()))
                .flatMap(Worker::pushedBodies)
                .collect(Collectors.toSet());
        if (bodies.isEmpty() || !judge.freesHungMessages(operation.target())) {
            return Result.doneIf(false);
        }
        Worker healthy = new Worker(stage, operation);
        try {
            long endNs = System.nanoTime() + PATIENCE.toNanos();
            while (judge.hasAny(operation.target(), bodies)) {
                if (System.nanoTime() > endNs) {
                    throw Finding.suspected(
                            Finding.Rule.TIMEOUTS, "hung consumers keep messages of " + operation.target());
                }
                // It would time out itself if it settled nothing for as long as a census takes.
                long workEndNs = System.nanoTime() + WORK_BETWEEN_CENSUSES.toNanos();
                while (healthy.take() > 0 ? System.nanoTime() < endNs : System.nanoTime() < workEndNs) {
                    healthy.settle(Client.Settlement.ACK, Client.PREFETCH);
                }
                judge.conclude(operation.node());
            }
        } finally {
            healthy.close(false);
        }
        return Result.doneIf(true);
    }
}
