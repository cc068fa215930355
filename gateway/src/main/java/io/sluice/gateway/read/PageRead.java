package io.sluice.gateway.read;

import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.StreamReader.Sink;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The second half of a poll, which fetches messages from the shards and feeds them to a sink. It reserves the memory
 * for both, and has a <em>turn</em>, which is a slot in the tenant's {@code ReadScheduler}. It may begin before the
 * poll that claims it, but decompresses no message until then.
 *
 * <p><em>Invariants:</em> the turn and the memory stay reserved until the shards and the worker are done, so a client
 * gains nothing by disconnecting. <em>Confined to:</em> one event loop.
 */
final class PageRead {
    /** The memory covers two copies: the messages, and the sink's output. */
    static final int COPIES = 2;

    /** How long messages that were read wait for the memory to decompress them. */
    private static final int ROOM_WAIT_MS = 2_000;

    /** The streams, in the order in which they are served. */
    final List<ReadPortion> portions = new ArrayList<>();

    final Sink sink;
    private final ReadScope scope;
    private final BufferAccount memory;
    private final InputScheduler.Share share;
    private final int weight;
    private final int maxBytes;
    private final Runnable resume = this::proceed;
    private @Nullable PageFeed feed;
    private @Nullable Listener listener;
    private long reservedBytes;
    /** How many responses of shards, or tasks of the worker, are outstanding. */
    private int awaitedCount;

    private boolean hasTurn;
    private boolean awaitedRoom;
    private boolean handedOver;
    private volatile boolean closed;

    /** Receives the read's outcome. Exactly one method is called, unless the read is closed first. */
    interface Listener {
        /** Called when the sink has all messages that it accepts, which may be none. */
        void fed(PageRead read);

        /** Called when there was no memory to decompress the first message. */
        void lackedRoom();

        void failed(Throwable cause);
    }

    /** @param maxBytes the poll's limit */
    PageRead(ReadScope scope, ReadPlan plan, int maxBytes, Sink sink) {
        this.scope = scope;
        this.sink = sink;
        this.memory = scope.peer().memory().unsent();
        this.share = scope.loop().inputScheduler().share(scope.peer().memory());
        this.weight = plan.weight();
        this.maxBytes = maxBytes;
        this.reservedBytes = COPIES * plan.maxBytes();
        plan.cursors.forEach((stream, cursor) -> portions.add(new ReadPortion(stream, cursor)));
    }

    /**
     * Sends the read to the shards.
     *
     * @param takenBytes how much of the read's memory the caller has already taken
     */
    void begin(StreamRead.Kind kind, long takenBytes) {
        memory.add(reservedBytes - takenBytes);
        beginTurn();
        Map<Integer, List<ReadPortion>> byShard =
                portions.stream().collect(Collectors.groupingBy(portion -> portion.queue.shard()));
        awaitedCount = byShard.size();
        byShard.forEach((shard, ofShard) -> {
            List<Cursor> cursors = ofShard.stream().map(each -> each.cursor).toList();
            StreamRead read = new StreamRead(
                    kind,
                    scope.tenantId(),
                    scope.origin(),
                    scope.reader(),
                    /* minBytes= */ 0,
                    /* waitMs= */ 0,
                    cursors);
            scope.ask(shard, read, parts -> arrived(ofShard, parts));
        });
    }

    /** Claims the messages for a poll that the scheduler has admitted. The listener may be called at once. */
    void claim(Listener claimant) {
        listener = claimant;
        beginTurn();
        proceed();
    }

    private void arrived(List<ReadPortion> ofShard, List<Part> parts) {
        for (int i = 0; i < parts.size(); i++) {
            ofShard.get(i).arrived(parts.get(i));
        }
        if (--awaitedCount == 0 && !closed) {
            feed = new PageFeed(portions, sink, maxBytes);
            feed.begin();
        }
        proceed();
    }

    private void proceed() {
        PageFeed open = feed;
        if (awaitedCount > 0) {
            return;
        }
        if (closed || open == null) {
            free();
        } else if (open.awaitsRoom() && (listener == null || !reserve(open))) {
            // The tenant's other reads go on meanwhile.
            endTurn();
        } else if (!open.isDone() && (listener == null || !open.isSmall())) {
            work(open);
        } else if (listener == null) {
            endTurn();
        } else if (share.admits()) {
            finishHere(open, listener);
        } else {
            share.continueLater(resume);
        }
    }

    private void work(PageFeed open) {
        awaitedCount++;
        scope.router().workers().work(scope.tenantId(), () -> {
            boolean more = false;
            try {
                more = !closed && open.step();
                return more;
            } finally {
                if (!more) {
                    scope.loop().execute(this::worked);
                }
            }
        });
    }

    private void worked() {
        awaitedCount--;
        proceed();
    }

    private void finishHere(PageFeed open, Listener claimant) {
        if (!open.isDone()) {
            boolean unused = open.step();
        }
        share.served(
                0,
                open.isDone() ? portions.stream().mapToInt(each -> each.bytes).sum() : 0);
        Throwable failure = open.failure();
        if (failure != null) {
            claimant.failed(failure);
        } else if (open.isDone()) {
            claimant.fed(this);
        } else {
            proceed();
        }
    }

    private boolean reserve(PageFeed open) {
        if (sink.reserve(open.firstGrownBytes(), open.laterGrownBytes(), resume)) {
            open.covered();
        } else if (!awaitedRoom) {
            awaitedRoom = true;
            scope.loop().timers().after(ROOM_WAIT_MS, this::giveUpRoom);
        }
        return !open.awaitsRoom();
    }

    private void giveUpRoom() {
        if (awaitedCount == 0 && listener != null && feed != null && feed.awaitsRoom()) {
            listener.lackedRoom();
        }
    }

    /** Closes the read, but leaves the sink to the caller. */
    void handOver() {
        handedOver = true;
        close();
    }

    void close() {
        closed = true;
        listener = null;
        proceed();
    }

    /** Releases the turn and the memory. It also drops the messages, because a timer may still refer to this object. */
    private void free() {
        if (!handedOver) {
            handedOver = true;
            sink.drop();
        }
        feed = null;
        portions.forEach(portion -> portion.pieces.clear());
        if (awaitedRoom) {
            Reservation.cancelOutput(scope.peer(), resume);
        }
        memory.release(reservedBytes);
        reservedBytes = 0;
        endTurn();
    }

    private void beginTurn() {
        if (!hasTurn) {
            hasTurn = true;
            scope.flow().reads.began(weight);
        }
    }

    private void endTurn() {
        if (hasTurn) {
            hasTurn = false;
            scope.flow().reads.ended(weight);
        }
    }
}
