package io.sluice.gateway.read;

import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.memory.MemoryAccount;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.spi.Backlog;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gateway.spi.StreamReader.Polled;
import io.sluice.gateway.spi.StreamReader.Sink;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One poll: watches its streams, waits for its turn and for memory, reads, and hands the messages to the sink.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class StreamPoll {
    /** A poll that has found messages waits at least so long for its turn, or it would never reach the front. */
    private static final int TURN_WAIT_MS = 500;
    /** An empty poll that ends sooner costs an operation. */
    private static final int FREE_AFTER_MS = 50;

    /** How long messages that were read wait for memory to grow in. */
    private static final int ROOM_WAIT_MS = 2_000;

    private static final int MOST_THROTTLE_MS = 1_000;
    private static final int SCARCE_BYTES = 16 << 10;
    /** The messages, and what the sink makes of them. */
    private static final int COPIES = 2;

    final Promise<Polled> result = Promise.promise();
    private final ReadScope scope;
    private final StreamRotation rotation;
    private final List<PolledStream> streams = new ArrayList<>();
    private final Demand demand;
    private final Sink sink;
    private final MemoryAccount memory;
    private final Backlog.Share share;
    private final Runnable turn = this::takeTurn;
    private final Runnable resume = this::handOver;
    private final MemoryWaiters.Waiter waiter = () -> {
        awaitTurn();
        return false;
    };
    private final ArrayDeque<PolledStream> toHandOver = new ArrayDeque<>();
    private long beganMs;
    private long turnDeadlineMs;
    private long heldBytes;
    private int weight;
    private int openCount;
    private int nextPiece;
    private boolean delivered;
    private boolean awaitedRoom;

    record Demand(int minBytes, int maxBytes, long deadlineMs) {}

    StreamPoll(ReadScope scope, StreamRotation rotation, List<From> wanted, Demand demand, Sink sink) {
        this.scope = scope;
        this.rotation = rotation;
        this.demand = demand;
        this.sink = sink;
        this.memory = scope.peer().memory().unsent();
        this.share = scope.loop().backlog().share(scope.peer().memory());
        wanted.forEach(from -> streams.add(new PolledStream(streams.size(), from)));
        result.future().onComplete(ended -> release());
    }

    void begin() {
        beganMs = scope.nowMs();
        watch();
    }

    private void watch() {
        new PollWatch(scope, streams, demand.minBytes, demand.deadlineMs, result.future(), this::watched).ask();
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

    /** Repeated until the read begins or the poll ends. */
    private void awaitTurn() {
        if (scope.nowMs() >= turnDeadlineMs) {
            finish((int) Math.min(MOST_THROTTLE_MS, scope.flow().deliverPace.waitMs()));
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
        ReadPlan plan = new ReadPlan(scope, ready, demand.maxBytes);
        if (memory.isShortOf(COPIES * plan.maxBytes()) || memory.lacksHeapFor(COPIES * plan.maxBytes())) {
            plan = new ReadPlan(scope, ready, Math.min(demand.maxBytes, SCARCE_BYTES));
        }
        // One copy is enough to be admitted: the budget is sure to hold the largest message only once.
        if (memory.mustDrainFor(plan.maxBytes()) || !memory.take(plan.maxBytes())) {
            return;
        }
        heldBytes = COPIES * plan.maxBytes();
        memory.add(heldBytes - plan.maxBytes());
        scope.peer().memory().waiters().remove(waiter);
        weight = plan.weight();
        scope.flow().reads.began(weight);
        scope.router().contention().requested(scope.tenantId());
        send(plan);
    }

    private void send(ReadPlan plan) {
        toHandOver.addAll(plan.cursors.keySet());
        Map<Integer, List<PolledStream>> byShard = toHandOver.stream()
                .collect(Collectors.groupingBy(stream -> stream.queue().shard()));
        openCount = byShard.size();
        byShard.forEach((shard, ofShard) -> {
            List<Cursor> cursors = ofShard.stream().map(plan.cursors::get).toList();
            StreamRead read = new StreamRead(
                    StreamRead.Kind.READ, scope.tenantId(), scope.origin(), scope.reader(), 0, 0, cursors);
            scope.ask(shard, read, parts -> arrived(ofShard, parts));
        });
    }

    private void arrived(List<PolledStream> ofShard, List<Part> parts) {
        for (int i = 0; i < parts.size(); i++) {
            ofShard.get(i).part = parts.get(i);
        }
        if (--openCount > 0) {
            return;
        }
        if (result.future().isComplete()) {
            release();
        } else {
            sink.expect(toHandOver.stream()
                    .flatMap(stream -> stream.part.pieces().stream())
                    .mapToInt(piece -> piece.messages().remaining())
                    .sum());
            handOver();
        }
    }

    private void handOver() {
        while (!toHandOver.isEmpty()) {
            PolledStream stream = toHandOver.getFirst();
            List<StreamPage.Piece> pieces = stream.part.pieces();
            // Memory comes first: the turn at the node's loan would pass while this waits for the event loop.
            if (!delivered
                    && nextPiece < pieces.size()
                    && !sink.hasRoomFor(pieces.get(nextPiece).messages(), resume)) {
                awaitRoom();
                return;
            }
            if (!share.admits()) {
                share.goOnLater(resume);
                return;
            }
            try {
                if (nextPiece == pieces.size() || !handOver(stream, pieces.get(nextPiece++))) {
                    stream.part = stream.part.with(List.of());
                    toHandOver.removeFirst();
                    nextPiece = 0;
                }
            } catch (RuntimeException bug) {
                result.tryFail(bug);
                return;
            }
        }
        if (delivered) {
            finish(0);
        } else {
            // Clients ask again at once, also if the messages still cannot be read.
            release();
            scope.loop().timers().after(ReadScope.RETRY_MS, () -> finish(0));
        }
    }

    /**
     * The tenant's other reads go on meanwhile. Without room in time the answer is empty, and the client asks again.
     */
    private void awaitRoom() {
        endTurn();
        if (!awaitedRoom) {
            awaitedRoom = true;
            scope.loop().timers().after(ROOM_WAIT_MS, () -> {
                if (!delivered && !toHandOver.isEmpty()) {
                    release();
                    finish(0);
                }
            });
        }
    }

    /** Returns whether the sink took all. */
    private boolean handOver(PolledStream stream, StreamPage.Piece piece) {
        int count = sink.take(stream.number, piece.offset(), piece.publishedMs(), piece.messages());
        int bytes = count == piece.count() ? piece.messages().remaining() : bytesOf(piece.messages(), count);
        share.served(0, bytes);
        if (count > 0) {
            delivered = true;
            rotation.served(stream);
            SessionRules.take(stream.rules, count, bytes);
            if (scope.flow().gate.takeDeliver(count, bytes) instanceof Verdict.Paced paced) {
                scope.flow().deliverPace.pause(paced);
            }
            scope.delivered().accept(count);
            scope.usage().add(scope.tenantId(), stream.queue(), count, bytes);
        }
        return count == piece.count();
    }

    private static int bytesOf(ByteBuffer messages, int count) {
        int bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += MessageFormat.sizeBytes(messages, bytes);
        }
        return bytes;
    }

    private void finish(int throttleMs) {
        Runnable answer = () -> result.tryComplete(
                new Polled(streams.stream().map(PolledStream::place).toList(), throttleMs));
        if (!delivered && scope.nowMs() - beganMs < FREE_AFTER_MS) {
            scope.flow().operations.charge(1);
            if (scope.flow().operations.holds(answer)) {
                return;
            }
        }
        answer.run();
    }

    /** The turn lasts until the shards have answered, so a client gains nothing by hanging up. */
    private void release() {
        scope.flow().reads.forget(rotation.ticket());
        scope.peer().memory().waiters().remove(waiter);
        toHandOver.clear();
        memory.waitNoMore();
        memory.give(heldBytes);
        heldBytes = 0;
        if (awaitedRoom) {
            Reservation.cancelOutput(scope.peer(), resume);
            streams.forEach(stream -> stream.part = stream.part.with(List.of()));
        }
        endTurn();
    }

    private void endTurn() {
        if (openCount == 0 && weight > 0) {
            int ended = weight;
            weight = 0;
            scope.flow().reads.ended(ended);
        }
    }
}
