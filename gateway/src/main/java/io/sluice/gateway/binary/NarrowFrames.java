package io.sluice.gateway.binary;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.NarrowMessages;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.frame.Browsed;
import io.sluice.protocol.frame.Declared;
import io.sluice.protocol.frame.DeferredListed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Replied;
import java.util.List;
import java.util.Map;

/** Narrows the messages and queue options in frames for a client without {@link Features#WIDE_MESSAGES}. */
final class NarrowFrames {
    private NarrowFrames() {}

    static Frame of(Frame frame) {
        if (frame instanceof Deliver run) {
            return new Deliver(
                    run.handle(),
                    run.firstTag(),
                    run.count(),
                    run.deliveryCount(),
                    run.timestampMs(),
                    run.settledFrames(),
                    run.deadLetter(),
                    NarrowMessages.of(run.messages()),
                    run.firstOffset(),
                    run.failureCount(),
                    run.partition(),
                    run.partitionTag());
        } else if (frame instanceof Received received) {
            return new Received(received.requestId(), of(received.items()), received.partition());
        } else if (frame instanceof Browsed browsed) {
            return new Browsed(browsed.requestId(), browsed.next(), of(browsed.items()));
        } else if (frame instanceof DeferredListed page) {
            return new DeferredListed(
                    page.requestId(),
                    page.next(),
                    page.items().stream().map(NarrowFrames::of).toList());
        } else if (frame instanceof Replied reply) {
            return new Replied(reply.number(), NarrowMessages.of(reply.messages()));
        } else if (frame instanceof Declared queue) {
            return new Declared(
                    queue.requestId(),
                    queue.created(),
                    queue.local(),
                    queue.messages(),
                    queue.consumers(),
                    of(queue.spec()));
        }
        return frame;
    }

    /** A client of format 3 cannot decode a frame with an option that it does not know. */
    private static LocalQueueSpec of(LocalQueueSpec spec) {
        Map<String, Object> known = spec.options().toMap();
        known.keySet().removeIf(label -> FormatFeature.WIDE_MESSAGES.isIn(QueueOptions.since(List.of(label))));
        return new LocalQueueSpec(
                spec.exclusive(), spec.autoDelete(), spec.idleMs(), QueueOptions.DEFAULT.with(known), spec.note());
    }

    private static List<Received.Item> of(List<Received.Item> items) {
        return items.stream()
                .map(item -> new Received.Item(
                        item.receipt(),
                        item.deliveryCount(),
                        item.publishedMs(),
                        item.firstDeliveredMs(),
                        item.deadLetter(),
                        NarrowMessages.of(item.message()),
                        item.offset(),
                        item.failureCount()))
                .toList();
    }

    private static DeferredListed.Item of(DeferredListed.Item it) {
        return new DeferredListed.Item(
                it.queue(), it.storedMs(), it.dueMs(), it.checkCount(), it.parked(), NarrowMessages.of(it.message()));
    }
}
