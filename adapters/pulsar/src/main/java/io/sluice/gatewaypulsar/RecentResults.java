package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Remembers the small results of one kind of task. So clients that reconnect, and those of further partitions, do not
 * repeat it. <em>Confined to:</em> one event loop.
 */
final class RecentResults<V> {
    private static final int MAX_COUNT = 2_000;

    /** After this time, for example, a schema that an operator has purged is stored again. */
    private static final int KEEP_MS = 600_000;

    private final Timers timers;
    private final Predicate<V> lasts;

    /** Oldest first. */
    private final Map<List<Object>, Result<V>> results = new LinkedHashMap<>();

    private record Result<V>(long sinceMs, Future<V> outcome) {}

    /** @param lasts whether a result is remembered. Any other is shared only while its task runs */
    RecentResults(Timers timers, Predicate<V> lasts) {
        this.timers = timers;
        this.lasts = lasts;
    }

    /**
     * Returns the outcome of a recent task that has not failed, or else of a new one.
     *
     * @param key has the id of a tenant or a queue; these are never reused, and are unique among all tenants
     */
    Future<V> get(List<Object> key, Supplier<Future<V>> task) {
        long nowMs = timers.nowMs();
        Iterator<Result<V>> oldest = results.values().iterator();
        while (oldest.hasNext() && (nowMs - oldest.next().sinceMs > KEEP_MS || results.size() >= MAX_COUNT)) {
            oldest.remove();
        }
        Result<V> known = results.get(key);
        if (known != null) {
            return known.outcome;
        }
        // A promise of its own keeps nothing of the task in memory.
        Promise<V> done = Promise.promise();
        Result<V> result = new Result<>(nowMs, done.future());
        results.put(key, result);
        Future.succeededFuture().compose(begun -> task.get()).onComplete(ended -> {
            if (ended.failed() || !lasts.test(ended.result())) {
                results.remove(key, result);
            }
            done.handle(ended);
        });
        return result.outcome;
    }
}
