package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs many independent searches for the use of queues and other items, four at a time and within a time limit. Each
 * search queries shards or nodes, and returns {@link UseFinding}s. Safe for any thread.
 */
final class Searches {
    static final String NO_RESPONSE = "a shard or node did not respond in time, so the use is not known";

    /** No further search begins after this time, so that the request ends before its client's timeout. */
    private static final long MAX_MS = 10_000;

    /** The concurrency is low, because a shard applies no log entries while it serves a query. */
    private static final int MAX_CONCURRENT_SEARCHES = 4;

    private final List<Search> searches;
    private final AtomicReferenceArray<List<UseFinding>> results;
    private final AtomicInteger nextIndex = new AtomicInteger();
    private final long startedNs = System.nanoTime();

    /** @param otherwise the findings if the search fails, or does not begin in time */
    record Search(ShardUseSearch.SearchStep step, Supplier<List<UseFinding>> otherwise) {}

    private Searches(List<Search> searches) {
        this.searches = searches;
        this.results = new AtomicReferenceArray<>(searches.size());
    }

    /** Returns the findings in the order of the searches. The future never fails. */
    static Future<List<UseFinding>> all(List<Search> searches) {
        Searches run = new Searches(searches);
        List<Future<Void>> workers = Stream.generate(() -> Future.<Void>future(run::proceed))
                .limit(MAX_CONCURRENT_SEARCHES)
                .toList();
        return Future.all(workers)
                .map(done -> IntStream.range(0, searches.size())
                        .mapToObj(run.results::get)
                        .flatMap(List::stream)
                        .toList());
    }

    /** Joins the findings of searches that have begun. */
    static Future<List<UseFinding>> join(List<Future<List<UseFinding>>> begun) {
        return Future.all(begun)
                .map(done ->
                        begun.stream().flatMap(each -> each.result().stream()).toList());
    }

    /**
     * Runs the remaining searches one after the other, and then completes the promise. It uses a loop for searches that
     * complete at once, since a chain of thousands of futures would overflow the stack.
     */
    private void proceed(Promise<Void> finished) {
        while (true) {
            int index = nextIndex.getAndIncrement();
            if (index >= searches.size()) {
                finished.complete();
                return;
            }
            Future<List<UseFinding>> found = begin(searches.get(index));
            if (!found.isComplete()) {
                found.onComplete(done -> {
                    store(index, found);
                    proceed(finished);
                });
                return;
            }
            store(index, found);
        }
    }

    private Future<List<UseFinding>> begin(Search search) {
        return System.nanoTime() - startedNs > TimeUnit.MILLISECONDS.toNanos(MAX_MS)
                ? Future.failedFuture(NO_RESPONSE)
                : Future.succeededFuture().compose(any -> search.step.get());
    }

    private void store(int index, Future<List<UseFinding>> found) {
        results.set(
                index,
                found.succeeded()
                        ? found.result()
                        : searches.get(index).otherwise.get());
    }
}
