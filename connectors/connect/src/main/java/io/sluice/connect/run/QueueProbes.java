package io.sluice.connect.run;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.StreamExtent;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Finds mistakes in queues and permissions, without taking or storing a message. */
public final class QueueProbes {
    private QueueProbes() {}

    /** A subscription that ends with its consumer, and whose filter matches no key in use. */
    static ConsumerOptions idle(String name) {
        return ConsumerOptions.DEFAULT
                .withPrefetch(1, 1_024)
                .withSubscription(name)
                .withFilter("sluice-connect.nothing");
    }

    private static ConsumerOptions probe() {
        return idle("check-" + UUID.randomUUID());
    }

    /** A key that may only publish cannot find out, and passes. */
    public static void requireQueue(SluiceClient client, String queue) {
        SluiceException refusal = refusal(client, queue, probe());
        if (refusal != null && refusal.code() == ErrorCode.NOT_FOUND) {
            throw new ConnectorProblem("there is no queue " + queue + ": create it with `sluice queue put`");
        }
    }

    /** A work queue passes, since it refuses every probe. */
    public static void requireUndivided(SluiceClient client, String queue) {
        if (refusal(client, Partitions.queue(queue, 1), probe()) == null) {
            throw divided(queue);
        }
    }

    public static ConnectorProblem divided(String queue) {
        return new ConnectorProblem(queue
                + " has partitions, but a connector keeps one position, in one shard: use a queue without partitions");
    }

    /** Only a stream can seek. */
    public static void requireStream(SluiceClient client, String queue) {
        SluiceException refusal = refusal(client, queue, probe().withSeek(StartPosition.LATEST));
        if (refusal != null) {
            throw new ConnectorProblem(queue + " cannot be read as a stream; if it has another queue"
                    + " type, name that type in the sink's setting form ("
                    + refusal.getMessage() + ")");
        }
    }

    /** A stream lets a subscription seek up to its next offset, whichever messages it still has. */
    public static boolean canSeek(SluiceClient client, String queue, long offset) {
        SluiceException refusal = refusal(client, queue, probe().withSeek(StartPosition.offset(offset)));
        if (refusal != null && refusal.code() != ErrorCode.FORBIDDEN) {
            throw refusal;
        }
        return refusal == null;
    }

    public static StreamExtent extent(SluiceClient client, String queue) {
        return StreamExtent.parse(String.valueOf(refusal(client, queue, probe().withSeek(StreamExtent.PROBE))));
    }

    /** Throws the refusal of a consumer with this prefetch. @param queue a state queue */
    public static void requirePrefetch(SluiceClient client, String queue, int count) {
        client.consumer(queue, probe().withPrefetch(count, 1_024), Delivery::ack)
                .close();
    }

    /** In another form, a consumer without a subscription would miss all that comes while it is away. */
    public static void requireWork(SluiceClient client, String queue) {
        if (refusal(client, queue, probe()) == null) {
            throw new ConnectorProblem(queue + " is not a work queue: name its queue type in the sink's setting form");
        }
    }

    /** Only a state queue takes a subscription, but none with a selector. */
    public static boolean isState(SluiceClient client, String queue) {
        return refusal(client, queue, probe()) == null
                && refusal(client, queue, probe().withWhere("nothing = 1")) != null;
    }

    static void requirePositions(SluiceClient client, String queue) {
        if (!isState(client, queue)) {
            SluiceException refusal = refusal(client, queue, probe());
            throw new ConnectorProblem("positions need a state queue that the API key may consume. Check the"
                    + " connector's queue group and its setting positions; if nothing else uses that queue:"
                    + " `sluice queue put " + queue
                    + " --set form=state`" + (refusal == null ? "" : " (" + refusal.getMessage() + ")"));
        }
        requireUndivided(client, queue);
        String group = QueueAddress.of(queue).group();
        try (Publisher unused = client.publisher(group)) {
            if (client.durability(group) == Durability.MEMORY) {
                throw new ConnectorProblem(
                        "queue group " + group + " is in memory and can lose positions: use a queue group on disk");
            }
        }
    }

    private static @Nullable SluiceException refusal(SluiceClient client, String queue, ConsumerOptions options) {
        try {
            client.consumer(queue, options, Delivery::ack).close();
            return null;
        } catch (SluiceException e) {
            if (e.code().retryable() || e.code() == ErrorCode.QUOTA_EXCEEDED) {
                throw e;
            }
            return e;
        }
    }
}
