package io.sluice.gateway.read;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The {@link StreamReader} of one session. <em>Confined to:</em> the connection's event loop. */
public final class ReadSession implements StreamReader {
    /** The heap for each stream of an open request, including what its protocol stores. */
    private static final int STREAM_HEAP_BYTES = 400;

    /** The heap for each concurrent poll, in addition to its stream. */
    private static final int POLL_HEAP_BYTES = 1_200;

    private final ReadScope scope;
    private final StreamRotation rotation;
    private final ReadAhead ahead;
    private final Set<Promise<?>> open = new LinkedHashSet<>();

    private LongConsumer held = ms -> {};
    private boolean ended;

    public ReadSession(ReadScope scope) {
        this.scope = scope;
        this.rotation = new StreamRotation(scope, scope.heap());
        this.ahead = new ReadAhead(scope, rotation);
    }

    @Override
    public Future<Polled> poll(List<From> streams, int minBytes, int maxBytes, int waitMs, Supplier<Sink> sinks) {
        StreamPoll.Demand demand = new StreamPoll.Demand(minBytes, maxBytes, scope.nowMs() + waitMs, sinks, held);
        StreamPoll poll = new StreamPoll(scope, rotation, ahead, streams, demand);
        Future<Polled> polled = track(poll.result, streams.size());
        poll.begin();
        return polled;
    }

    @Override
    public Future<Polled> pollConcurrently(From stream, int waitMs, Supplier<Sink> sinks) {
        HeapCharge heap = scope.heap().part(POLL_HEAP_BYTES);
        StreamRotation turns = new StreamRotation(scope, heap);
        StreamPoll.Demand demand = new StreamPoll.Demand(1, stream.maxBytes(), scope.nowMs() + waitMs, sinks, held);
        StreamPoll poll = new StreamPoll(scope, turns, new ReadAhead(scope, turns), List.of(stream), demand);
        Future<Polled> polled = track(poll.result, 1).onComplete(done -> heap.close());
        poll.begin();
        return polled;
    }

    @Override
    public Future<Void> awaitCreation(QueueAddress stream, int waitMs) {
        Promise<Void> result = Promise.promise();
        StreamWatch.Key key = new StreamWatch.Key(
                scope.tenantId(),
                scope.shared(),
                stream,
                null,
                /* offset= */ 0,
                /* uncommitted= */ false,
                /* despitePause= */ false);
        StreamWaits.Waiter waiter =
                scope.waits().await(scope, List.of(key), scope.nowMs() + waitMs, woken -> result.tryComplete());
        return track(result, 1).onComplete(done -> waiter.cancel());
    }

    @Override
    public Future<OffsetInfo> peekOffsets(From stream) {
        PolledStream polled = new PolledStream(stream.ignoringPause());
        Promise<OffsetInfo> result = Promise.promise();
        Future<OffsetInfo> place = track(result, 1);
        Runnable done = () -> result.tryComplete(polled.place());
        new PollWatch(scope, List.of(polled), new PollWatch.Goal(1, scope.nowMs(), held), place, done).begin();
        return place;
    }

    @Override
    public void whenHeld(LongConsumer listener) {
        held = listener;
    }

    @Override
    public Future<List<OffsetInfo>> searchOffsets(List<Search> searches) {
        OffsetSearch search = new OffsetSearch(scope, searches);
        Future<List<OffsetInfo>> found = track(search.result, searches.size());
        search.step();
        return found;
    }

    private <T> Future<T> track(Promise<T> request, int streamCount) {
        HeapCharge charge = scope.heap().part((long) STREAM_HEAP_BYTES * streamCount);
        open.add(request);
        if (ended) {
            end();
        }
        return request.future().onComplete(done -> {
            open.remove(request);
            charge.close();
        });
    }

    /** Fails all open requests. */
    public void end() {
        ended = true;
        ahead.drop();
        List.copyOf(open).forEach(request -> request.tryFail(noSession()));
    }

    /** Returns a reader for a connection without a session, which fails each request. */
    public static StreamReader ended() {
        return new StreamReader() {
            @Override
            public Future<Polled> poll(
                    List<From> streams, int minBytes, int maxBytes, int waitMs, Supplier<Sink> sinks) {
                return Future.failedFuture(noSession());
            }

            @Override
            public Future<Polled> pollConcurrently(From stream, int waitMs, Supplier<Sink> sinks) {
                return Future.failedFuture(noSession());
            }

            @Override
            public Future<Void> awaitCreation(QueueAddress stream, int waitMs) {
                return Future.failedFuture(noSession());
            }

            @Override
            public Future<OffsetInfo> peekOffsets(From stream) {
                return Future.failedFuture(noSession());
            }

            @Override
            public void whenHeld(LongConsumer listener) {
                // No poll begins.
            }

            @Override
            public Future<List<OffsetInfo>> searchOffsets(List<Search> searches) {
                return Future.failedFuture(noSession());
            }
        };
    }

    private static Refusal noSession() {
        return new Refusal(ErrorCode.UNAVAILABLE, "the session has ended", 0);
    }
}
