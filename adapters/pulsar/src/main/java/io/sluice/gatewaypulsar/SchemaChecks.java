package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Schema;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the {@link SchemaComparison}s of one event loop on the node's thread for them, and remembers their results.
 *
 * <p><em>Invariants:</em> a tenant has one comparison under way, and pauses after it in proportion to its time. So
 * tenants take turns on that thread, and none keeps it busy. <em>Confined to:</em> the loop.
 */
final class SchemaChecks {
    private static final int MAX_WAITING = 32;
    private static final int PAUSE_FACTOR = 3;

    private final Executor checker;
    private final Timers timers;
    private final RecentResults<String> results;

    /** By tenant id. The first of a tenant is under way. */
    private final Map<Long, ArrayDeque<Check>> waiting = new HashMap<>();

    /** @param earlier a version, or 0 to check only the schema itself */
    private record Check(
            SchemaStore store, Schema schema, long earlier, SchemaStrategy strategy, Promise<String> problem) {}

    private record Outcome(String problem, long cpuNs) {}

    SchemaChecks(Executor checker, Timers timers) {
        this.checker = checker;
        this.timers = timers;
        this.results = new RecentResults<>(timers, any -> true);
    }

    /**
     * Completes with the reason why the schema is invalid or incompatible, or with an empty text. A version whose
     * definition is no longer stored binds nobody.
     *
     * @param history the topic's versions, oldest first
     */
    Future<String> problem(SchemaStore store, Schema schema, List<Long> history, SchemaStrategy strategy) {
        if (schema.sizeBytes() > SchemaComparison.MAX_BYTES) {
            return Future.succeededFuture(SchemaComparison.TOO_LARGE);
        }
        long version = schema.id();
        List<Long> compared = history.isEmpty()
                ? List.of(0L)
                : history.reversed().subList(0, strategy.isTransitive() ? history.size() : 1);
        Future<String> problem = Future.succeededFuture("");
        for (long earlier : compared) {
            problem = problem.compose(found ->
                    !found.isEmpty() || earlier == version || earlier == 0 && !schema.needsStorage()
                            ? Future.succeededFuture(found)
                            : results.get(
                                    List.of(store.client().tenantId(), version, earlier, strategy),
                                    () -> add(new Check(store, schema, earlier, strategy, Promise.promise()))));
        }
        return problem;
    }

    private Future<String> add(Check check) {
        long tenantId = check.store.client().tenantId();
        ArrayDeque<Check> checks = waiting.computeIfAbsent(tenantId, any -> new ArrayDeque<>(2));
        if (checks.size() >= MAX_WAITING) {
            throw new Declined(
                    ServerError.SERVICE_NOT_READY, "too many schemas of this tenant wait for their check: try again");
        }
        checks.add(check);
        if (checks.size() == 1) {
            runFirst(tenantId, checks);
        }
        return check.problem.future();
    }

    private void runFirst(long tenantId, ArrayDeque<Check> checks) {
        Check check = checks.element();
        Future<Optional<Schema>> earlier =
                check.earlier == 0 ? Future.succeededFuture(Optional.empty()) : check.store.find(check.earlier);
        earlier.compose(found -> compare(check, found)).onComplete(ended -> {
            long pauseMs = ended.succeeded() ? TimeUnit.NANOSECONDS.toMillis(PAUSE_FACTOR * ended.result().cpuNs) : 0;
            timers.after(pauseMs, () -> {
                checks.remove();
                if (checks.isEmpty()) {
                    waiting.remove(tenantId);
                } else {
                    runFirst(tenantId, checks);
                }
            });
            check.problem.handle(ended.map(outcome -> outcome.problem));
        });
    }

    private Future<Outcome> compare(Check check, Optional<Schema> earlier) {
        Promise<Outcome> outcome = Promise.promise();
        var unused = CompletableFuture.supplyAsync(
                        () -> {
                            SchemaComparison comparison = new SchemaComparison(check.strategy);
                            String problem = comparison.problem(check.schema, earlier.orElse(null));
                            return new Outcome(problem, comparison.cpuNs());
                        },
                        checker)
                .whenCompleteAsync(outcome::complete, check.store.client().loop().services::execute);
        return outcome.future();
    }
}
