package io.sluice.queuegroups.bus;

import io.sluice.config.FreeShare;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ReplyOutcome;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.Sharing;
import io.vertx.core.Context;
import io.vertx.core.eventbus.DeliveryOptions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends reply messages from one gateway loop to other loops, batched into one bus message for each target loop and
 * tenant.
 *
 * <p>The bus has no back-pressure, so each pair of loop and tenant has a window, which is its {@link FreeShare} of a
 * common limit. <em>Confined to:</em> the loop's context.
 */
final class ReplyOutbox {
    static final int WINDOW_BYTES = 4 << 20;
    static final int ALL_WINDOWS_BYTES = 4 * WINDOW_BYTES;
    /** Fits even if other windows have taken all. */
    private static final int MIN_BYTES = 16 << 10;

    private static final int REPLY_OVERHEAD_BYTES = 128;
    private static final long RECEIPT_TIMEOUT_MS = 5_000;

    private final Context context;
    private final DeliveryOptions options = BusCodecs.forEvents().setSendTimeout(RECEIPT_TIMEOUT_MS);
    private final Map<Way, Window> windows = new HashMap<>();
    private long freeBytes = ALL_WINDOWS_BYTES;

    private record Way(long origin, long tenantId) {}

    private static final class Window {
        final List<ShardEvent> gathered = new ArrayList<>();
        final List<Consumer<ReplyOutcome>> listeners = new ArrayList<>();
        long gatheredBytes;
        long untakenBytes;
    }

    ReplyOutbox(Context context) {
        this.context = context;
    }

    /** Returns false, and drops the reply, if its window is full. Otherwise its outcome follows. */
    boolean send(long origin, long tenantId, ShardEvent.Delivered reply, Consumer<ReplyOutcome> ended) {
        Way way = new Way(origin, tenantId);
        Window known = windows.get(way);
        long bufferedBytes = known == null ? 0 : known.untakenBytes + known.gatheredBytes;
        long bytes = (long) reply.messages().remaining() + REPLY_OVERHEAD_BYTES;
        // A reply that is larger than all windows travels alone.
        if (bufferedBytes >= WINDOW_BYTES
                || !windows.isEmpty() && bufferedBytes + bytes > FreeShare.limit(freeBytes, 1, MIN_BYTES)) {
            return false;
        }
        Window window = windows.computeIfAbsent(way, any -> new Window());
        if (window.gathered.isEmpty()) {
            context.runOnContext(now -> flush(way, window));
        }
        window.gathered.add(reply);
        window.listeners.add(ended);
        window.gatheredBytes += bytes;
        freeBytes -= bytes;
        return true;
    }

    private void flush(Way way, Window window) {
        // With term 0 and version 1, the batch says nothing about the shard that it names.
        EventBatch batch = new EventBatch(
                way.origin,
                /* shard= */ 0,
                /* term= */ 0,
                /* version= */ 1,
                Sharing.UNKNOWN,
                List.copyOf(window.gathered));
        long bytes = window.gatheredBytes;
        List<Consumer<ReplyOutcome>> listeners = List.copyOf(window.listeners);
        window.listeners.clear();
        window.gathered.clear();
        window.gatheredBytes = 0;
        window.untakenBytes += bytes;
        context.owner()
                .eventBus()
                .request(Origin.unpack(way.origin).address(), batch, options)
                .onComplete(taken -> {
                    window.untakenBytes -= bytes;
                    freeBytes += bytes;
                    if (window.untakenBytes + window.gatheredBytes == 0) {
                        windows.remove(way);
                    }
                    if (taken.succeeded()) {
                        tell(listeners, taken.result().body());
                    } else {
                        listeners.forEach(each -> each.accept(ReplyOutcome.UNKNOWN));
                    }
                });
    }

    private static void tell(List<Consumer<ReplyOutcome>> listeners, @Nullable Object receipt) {
        BitSet refused = receipt instanceof byte[] bits ? BitSet.valueOf(bits) : new BitSet(0);
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).accept(refused.get(i) ? ReplyOutcome.NO_ROOM : ReplyOutcome.TAKEN);
        }
    }

    /** Whether another loop's outbox has sent it. A shard's deliveries have a time. */
    static boolean hasReplies(EventBatch batch) {
        return batch.term() == 0
                && !batch.events().isEmpty()
                && batch.events().stream()
                        .allMatch(event -> event instanceof ShardEvent.Delivered each
                                && each.epoch() == 0
                                && each.timestampMs() == 0);
    }

    /**
     * Passes the replies to {@code taker}. Returns a bit for each refused reply, or null if none was refused. Nodes of
     * format 3 always respond with null.
     */
    static byte @Nullable [] receipt(EventBatch batch, Predicate<ShardEvent.Delivered> taker) {
        BitSet refused = new BitSet(0);
        for (int i = 0; i < batch.events().size(); i++) {
            refused.set(i, !taker.test((ShardEvent.Delivered) batch.events().get(i)));
        }
        return refused.isEmpty() ? null : refused.toByteArray();
    }
}
