package io.sluice.gateway.read;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The reads by offset of one session. <em>Confined to:</em> the connection's event loop. */
public final class ReadSession implements StreamReader {
    /** For each stream of an open request, with what its protocol keeps. */
    private static final int STREAM_HEAP_BYTES = 400;

    private final ReadScope scope;
    private final StreamRotation rotation;
    private final ReadAhead ahead;
    private final Set<Promise<?>> open = new LinkedHashSet<>();

    private LongConsumer held = ms -> {};
    private boolean ended;

    public ReadSession(ReadScope scope) {
        this.scope = scope;
        this.rotation = new StreamRotation(scope);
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
    public void whenHeld(LongConsumer listener) {
        held = listener;
    }

    @Override
    public Future<List<Place>> find(List<Search> searches) {
        OffsetSearch search = new OffsetSearch(scope, searches);
        Future<List<Place>> found = track(search.result, searches.size());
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

    /** Fails what is open. */
    public void end() {
        ended = true;
        ahead.drop();
        List.copyOf(open).forEach(request -> request.tryFail(noSession()));
    }

    /** For a connection without a session. */
    public static StreamReader ended() {
        return new StreamReader() {
            @Override
            public Future<Polled> poll(
                    List<From> streams, int minBytes, int maxBytes, int waitMs, Supplier<Sink> sinks) {
                return Future.failedFuture(noSession());
            }

            @Override
            public void whenHeld(LongConsumer listener) {
                // No poll begins.
            }

            @Override
            public Future<List<Place>> find(List<Search> searches) {
                return Future.failedFuture(noSession());
            }
        };
    }

    private static Refusal noSession() {
        return new Refusal(ErrorCode.UNAVAILABLE, "the session has ended", 0);
    }
}
