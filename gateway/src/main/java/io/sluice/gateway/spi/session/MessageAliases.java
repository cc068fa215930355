package io.sluice.gateway.spi.session;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.tenantmanager.api.Directory;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Gives the scheduled messages of one producer their <em>aliases</em>: positive numbers by which a subscription of a
 * stream can ack them, before or after they are due. Messages with the same due time get consecutive aliases.
 * <em>Confined to:</em> one thread.
 */
public final class MessageAliases {
    /** It starts at random, so that two producers are very unlikely to use the same one for the same minute. */
    private long nextSerial = ThreadLocalRandom.current().nextLong(1, 1L << (MessageAlias.SERIAL_BITS - 1));

    /** Returns the alias of the next message, or 0 while the cluster's format version has no aliases. */
    public long next(long dueMs, Directory directory) {
        return FormatFeature.ACKS_BY_OFFSET.isIn(directory.version()) ? MessageAlias.of(dueMs, nextSerial) : 0;
    }

    /**
     * Returns the message with an alias.
     *
     * @param message in wire form from position 0 to the limit. Its protocol must ignore a further field of protobuf at
     *     the end of its origin section
     * @param first the result of {@link #next} before the first message of the batch
     * @param index of the message in its batch
     */
    public ByteBuffer attach(ByteBuffer message, long first, int index) {
        nextSerial++;
        return first == 0 ? message : MessageAlias.attachTo(message, first + index);
    }
}
