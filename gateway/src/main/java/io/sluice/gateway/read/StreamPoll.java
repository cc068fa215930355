package io.sluice.gateway.read;

import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.StreamReader.Polled;
import io.sluice.gateway.spi.StreamReader.Sink;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One poll. It watches its streams, waits for the tenant's {@code ReadScheduler} and for memory, reads, and counts the
 * messages that it delivers.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class StreamPoll implements PageRead.Listener {
    /** A poll that has found messages waits at least this long for the scheduler, or it would never reach the front. */
    private static final int TURN_WAIT_MS = 500;
    /** An empty poll that ends sooner costs an operation. */
    private static final int FREE_AFTER_MS = 50;

    private static final int MAX_THROTTLE_MS = 1_000;
    /** Longer than the pause before the next attempt to get memory. */
    private static final int MEMORY_WAIT_MS = 20;

    private static final int SCARCE_BYTES = 16 << 10;

    final Promise<Polled> result = Promise.promise();
    private final ReadScope scope;
    private final StreamRotation rotation;
    private final ReadAhead ahead;
    private final List<PolledStream> streams = new ArrayList<>();
    private final Demand demand;
    private final BufferAccount memory;
    private final Runnable turn = this::takeTurn;
    private final MemoryWaiters.Waiter waiter = () -> {
        awaitTurn();
        return false;
    };
    private long beganMs;
    private long turnDeadlineMs;
    private @Nullable PageRead read;
    /** Whether the read began before this poll. The poll's own view of the offsets is then the newer one. */
    private boolean wasAhead;

    /** @param held see {@link io.sluice.gateway.spi.StreamReader#whenHeld} */
    record Demand(int minBytes, int maxBytes, long deadlineMs, Supplier<Sink> sinks, LongConsumer held) {}

    StreamPoll(ReadScope scope, StreamRotation rotation, ReadAhead ahead, List<From> wanted, Demand demand) {
        this.scope = scope;
        this.rotation = rotation;
        this.ahead = ahead;
        this.demand = demand;
        this.memory = scope.peer().memory().unsent();
        wanted.forEach(from -> streams.add(new PolledStream(from)));
        result.future().onComplete(ended -> release());
    }

    void begin() {
        beganMs = scope.nowMs();
        ahead.polled(streams, demand);
        watch();
    }

    private void watch() {
        PollWatch.Goal goal = new PollWatch.Goal(demand.minBytes, demand.deadlineMs, demand.held);
        new PollWatch(scope, streams, goal, result.future(), this::watched).begin();
    }

    private void watched() {
        if (PollWatch.readyBytes(streams) == 0) {
            finish(0);
            return;
        }
        turnDeadlineMs = Math.max(demand.deadlineMs, scope.nowMs() + TURN_WAIT_MS);
        scope.peer().memory().waiters().add(waiter);
        awaitTurn();
    }

    /** Waits for the scheduler. It is called repeatedly until the read begins or the poll ends. */
    private void awaitTurn() {
        if (scope.flow().deliverThrottle.paused()) {
            demand.held.accept(scope.flow().deliverThrottle.waitMs());
        }
        if (scope.nowMs() >= turnDeadlineMs) {
            finish((int) Math.min(MAX_THROTTLE_MS, scope.flow().deliverThrottle.waitMs()));
        } else if (scope.peer().writable()) {
            scope.flow().reads.await(rotation.ticket(), turn);
        }
    }

    private void takeTurn() {
        List<PolledStream> ready = rotation.order(streams);
        ready.forEach(stream -> stream.checkRules(scope));
        ready.removeIf(stream -> stream.pauseMs > 0);
        if (!ready.isEmpty()) {
            scope.flow().reads.forget(rotation.ticket());
            read(ready);
        } else if (PollWatch.readyBytes(streams) == 0) {
            // Others have used up the rule's rate. Streams without the rule must not wait for it.
            release();
            watch();
        }
    }

    private void read(List<PolledStream> ready) {
        Map<From, PolledStream> byFrom = new HashMap<>();
        ready.forEach(stream -> byFrom.put(stream.from, stream));
        PageRead early = ahead.take(byFrom, demand);
        PageRead begun = early == null ? beginRead(ready) : early;
        if (begun != null) {
            read = begun;
            wasAhead = early != null;
            memory.waitNoMore();
            scope.peer().memory().waiters().remove(waiter);
            scope.router().contention().recordRequest(scope.tenantId());
            begun.claim(this);
        }
    }

    /** Begins a read, or returns null if there is no memory for it. */
    private @Nullable PageRead beginRead(List<PolledStream> ready) {
        ReadPlan plan = new ReadPlan(scope, ready, Math.min(demand.maxBytes, ReadPlan.MAX_BYTES));
        long bytes = PageRead.COPIES * plan.maxBytes();
        if (memory.lacksCapacityFor(bytes)) {
            plan = new ReadPlan(scope, ready, Math.min(demand.maxBytes, SCARCE_BYTES));
        }
        // The memory for one copy is enough to be admitted, because the budget is only sure to fit the largest message
        // once.
        if (memory.mustDrainFor(plan.maxBytes()) || !memory.take(plan.maxBytes())) {
            demand.held.accept(MEMORY_WAIT_MS);
            return null;
        }
        PageRead begun = new PageRead(scope, plan, demand.maxBytes, demand.sinks.get());
        begun.begin(StreamRead.Kind.READ, plan.maxBytes());
        return begun;
    }

    @Override
    public void fed(PageRead done) {
        Map<From, ReadPortion> served = new HashMap<>();
        done.portions.forEach(portion -> served.put(portion.from, portion));
        long bytes = done.portions.stream().mapToLong(portion -> portion.bytes).sum();
        if (wasAhead && (bytes == 0 || streams.stream().anyMatch(each -> isStale(each, served.get(each.from))))) {
            release();
            watched();
            return;
        }
        List<PolledStream> next =
                streams.stream().map(each -> each.after(served.get(each.from))).toList();
        Map<From, PolledStream> byFrom = new HashMap<>();
        streams.forEach(stream -> byFrom.put(stream.from, stream));
        done.portions.forEach(portion -> count(Objects.requireNonNull(byFrom.get(portion.from)), portion));
        if (bytes == 0) {
            // Delay the empty response, because clients poll again at once, even if the messages still cannot be read.
            release();
            scope.loop().timers().after(ReadScope.RETRY_MS, () -> finish(0));
            return;
        }
        done.handOver();
        ahead.delivered(next, demand, bytes);
        if (!result.tryComplete(new Polled(places(), 0, done.sink))) {
            done.sink.drop();
        }
    }

    /** Returns whether this poll has found another first message than the read that began before it. */
    private static boolean isStale(PolledStream stream, @Nullable ReadPortion portion) {
        return portion != null && portion.count > 0 && portion.part.offset() != stream.part.offset();
    }

    private void count(PolledStream stream, ReadPortion portion) {
        boolean isNewer = portion.part.endOffset() > stream.part.endOffset()
                || portion.part.stableOffset() > stream.part.stableOffset();
        if (!wasAhead || portion.count > 0 && isNewer) {
            stream.part = portion.part;
        }
        if (portion.count > 0) {
            rotation.served(stream);
            SessionRules.take(stream.rules, portion.count, portion.bytes);
            if (scope.flow().gate.takeDeliver(portion.count, portion.bytes) instanceof Verdict.Paced throttled) {
                scope.flow().deliverThrottle.pause(throttled);
                // The client's next poll may come late, and would then miss a part of this pause.
                demand.held.accept(scope.flow().deliverThrottle.waitMs());
            }
            scope.delivered().accept(portion.count);
            scope.router().deliveries().add(scope.tenantId(), portion.count, portion.bytes);
            scope.recordUsage(stream.queue(), portion.count, portion.bytes);
        }
    }

    /** Responds without messages, so that the client polls again. */
    @Override
    public void lackedRoom() {
        release();
        finish(0);
    }

    @Override
    public void failed(Throwable cause) {
        result.tryFail(cause);
    }

    private List<OffsetInfo> places() {
        return streams.stream().map(PolledStream::place).toList();
    }

    /** Completes the poll without messages. */
    private void finish(int throttleMs) {
        ahead.drop();
        Runnable response = () -> result.tryComplete(new Polled(places(), throttleMs, null));
        if (scope.nowMs() - beganMs < FREE_AFTER_MS) {
            scope.flow().operations.charge(1);
            if (scope.flow().operations.holds(response)) {
                return;
            }
        }
        response.run();
    }

    private void release() {
        scope.flow().reads.forget(rotation.ticket());
        scope.peer().memory().waiters().remove(waiter);
        memory.waitNoMore();
        PageRead open = read;
        read = null;
        if (open != null) {
            open.close();
        }
    }
}
