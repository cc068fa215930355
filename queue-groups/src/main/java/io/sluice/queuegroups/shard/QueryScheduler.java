package io.sluice.queuegroups.shard;

import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.machine.ShardMachine;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Schedules queries on a shard's machine one at a time, so that an entry waits for at most one query.
 *
 * <p>A query's <em>subject</em> is the group or tenant that it concerns. Subjects are served in rotation. Under
 * {@link Contention}, a slow query is followed by a pause for all subjects that had a slow query within the last
 * second. The time is not charged to a tenant's commands, because the operator and the node send queries too.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class QueryScheduler {
    /**
     * The pause as a multiple of the query's duration. Slow queries then lock the machine for a quarter of the time.
     */
    private static final int PAUSE_FACTOR = 3;

    /** The sender's request has timed out long before. */
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final Contention contention;
    private final Function<Consumer<ShardMachine>, Future<?>> withMachine;
    private final BiConsumer<Long, Runnable> afterMs;

    /** The waiting queries of each subject. The subjects are in the order in which they will be served. */
    private final Map<Long, ArrayDeque<Question>> bySubject = new LinkedHashMap<>();

    private final Map<Long, Long> lastSlowNs = new HashMap<>();
    private boolean busy;
    private boolean paused;

    private record Question(Consumer<ShardMachine> task, Promise<Void> done, long sinceNs) {}

    /**
     * @param withMachine runs a task between two entries, on another thread
     * @param afterMs sets a timer
     */
    QueryScheduler(
            Contention contention,
            Function<Consumer<ShardMachine>, Future<?>> withMachine,
            BiConsumer<Long, Runnable> afterMs) {
        this.contention = contention;
        this.withMachine = withMachine;
        this.afterMs = afterMs;
    }

    <T> Future<T> ask(long subjectId, Function<ShardMachine, T> question) {
        AtomicReference<T> response = new AtomicReference<>();
        Promise<Void> done = Promise.promise();
        long nowNs = contention.nowNs();
        ArrayDeque<Question> waiting = bySubject.computeIfAbsent(subjectId, any -> new ArrayDeque<>());
        waiting.add(new Question(machine -> response.set(question.apply(machine)), done, nowNs));
        while (nowNs - waiting.getFirst().sinceNs > MAX_WAIT_NS) {
            waiting.removeFirst().done.fail("Too many queries wait for the queue group's shard. Retry later.");
        }
        pump();
        return done.future().map(ran -> response.get());
    }

    private void pump() {
        if (!busy) {
            long nowNs = contention.nowNs();
            lastSlowNs.values().removeIf(atNs -> nowNs - atNs > Contention.RECENT_NS);
            bySubject.keySet().stream()
                    .filter(subjectId -> !paused || !lastSlowNs.containsKey(subjectId))
                    .findFirst()
                    .ifPresent(this::run);
        }
    }

    private void run(long subjectId) {
        ArrayDeque<Question> waiting = Objects.requireNonNull(bySubject.remove(subjectId));
        Question question = waiting.removeFirst();
        if (!waiting.isEmpty()) {
            bySubject.put(subjectId, waiting);
        }
        busy = true;
        AtomicLong tookNs = new AtomicLong();
        Consumer<ShardMachine> timed = machine -> {
            long startNs = contention.nowNs();
            question.task.accept(machine);
            tookNs.set(contention.nowNs() - startNs);
        };
        withMachine.apply(timed).onComplete(result -> {
            busy = false;
            pauseIfSlow(subjectId, tookNs.get());
            pump();
            question.done.handle(result.mapEmpty());
        });
    }

    private void pauseIfSlow(long subjectId, long tookNs) {
        if (tookNs < Contention.SLOW_STEP_NS) {
            return;
        }
        lastSlowNs.put(subjectId, contention.nowNs());
        if (!paused && contention.isHigh()) {
            paused = true;
            long pauseNs = Math.min(PAUSE_FACTOR * tookNs, HeavyTenants.MAX_PAUSE_NS);
            afterMs.accept(TimeUnit.NANOSECONDS.toMillis(pauseNs), () -> {
                paused = false;
                pump();
            });
        }
    }
}
