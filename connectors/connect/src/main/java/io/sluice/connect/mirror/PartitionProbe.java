package io.sluice.connect.mirror;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.run.QueueProbes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reads single messages of one partition, through subscriptions that end at once.
 *
 * @param address of only that partition
 */
record PartitionProbe(SluiceClient client, String address) {
    private static final long WAIT_MS = 30_000;

    /** Returns the offset of the last readable message, or 0. @param range as it was shown before this call */
    long lastReadable(StreamInfo.Range range) {
        long last = QueueProbes.extent(client, address).lastReadable();
        if (last != Long.MAX_VALUE) {
            return last;
        }
        return range.first() < range.stable() ? range.stable() - 1 : 0;
    }

    /** Returns the first message from that position on. The caller knows that there is one. */
    Delivery first(StartPosition from) {
        Delivery first = first(ConsumerOptions.DEFAULT.withStart(from), WAIT_MS);
        if (first == null) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, address + " does not deliver: resume it if it is paused");
        }
        return first;
    }

    /** Returns the first message that such a consumer gets within that time, or null. */
    @Nullable
    Delivery first(ConsumerOptions selection, long waitMs) {
        BlockingQueue<Delivery> arrivals = new ArrayBlockingQueue<>(1);
        ConsumerOptions options = selection.withPrefetch(1, 0).withCallbacksOnEventLoop(true);
        try (Consumer unused = client.consumer(address, options, arrivals::offer)) {
            return client.pollUnlessHeld(arrivals, waitMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SluiceException(ErrorCode.UNAVAILABLE, "interrupted");
        }
    }
}
