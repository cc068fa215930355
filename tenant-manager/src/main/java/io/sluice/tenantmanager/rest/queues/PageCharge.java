package io.sluice.tenantmanager.rest.queues;

import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.tenantmanager.spi.BodyMemory;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reserves a tenant's memory for one page of messages that {@link MessageHandlers} serves. The page goes through up to
 * three steps: reading, searching, and encoding as JSON. Before each step, the reservation is replaced by one for that
 * step's bytes. If the tenant's memory limit refuses it, the request drops what it has read and waits in the
 * {@link PageLoan}. Safe for any thread.
 */
final class PageCharge {
    /** A page ends after 1 MB. Its last partition may add another 1 MB and one message. */
    private static final long READ_BYTES = 3 << 20;

    /** The copies of a message's content: a string or its base64 encoding, and the response. */
    private static final int TEXT_COPIES = 3;

    /** The bytes that JSON's escape of a control character adds. */
    private static final int ESCAPE_BYTES = 5;

    /** The bytes that JSON adds to a UTF-8 character of four bytes, which may become two escapes. */
    private static final int PAIR_BYTES = 8;

    private static final int FIRST_OF_FOUR = 0xF0;
    private static final int ENVELOPE_BYTES = 1_024;

    private final BodyMemory memory;
    private final long tenantId;
    private final int weight;
    private @Nullable Runnable release;
    private long refusedBytes;

    /** The bytes that {@link #reserveRefused} has reserved. They suffice for all steps up to the refused one. */
    private long reservedBytes;

    PageCharge(BodyMemory memory, long tenantId, int weight) {
        this.memory = memory;
        this.tenantId = tenantId;
        this.weight = weight;
    }

    /**
     * Returns an instance for the request that has the {@link PageLoan}, and so may exceed the memory limit. It
     * reserves nothing, and never refuses.
     */
    static PageCharge onLoan() {
        return new PageCharge((tenantId, weight, bytes) -> () -> {}, /* tenantId= */ 0, /* weight= */ 1);
    }

    /** Reserves the memory for reading a page. Returns false if it is not available. */
    boolean reserveForRead() {
        return reserve(READ_BYTES);
    }

    /**
     * Reserves the amount that was refused last, so that a new attempt gets further. Returns false if it is not
     * available.
     */
    synchronized boolean reserveRefused() {
        long bytes = Math.max(READ_BYTES, refusedBytes);
        reservedBytes = reserve(bytes) ? bytes : 0;
        return reservedBytes > 0;
    }

    /**
     * Returns the messages to show, and reserves the memory for their JSON. Returns null if it is not available.
     *
     * @param search null to show all messages
     */
    @Nullable
    PeekedMessages select(PeekedMessages read, @Nullable MessageSearch search, int maxCount) {
        long readBytes = read.messages().stream()
                .mapToLong(message -> message.content().remaining())
                .sum();
        if (readBytes == 0 && search == null) {
            return read;
        }
        if (search != null && !reserve(readBytes + MessageSearch.MAX_DECOMPRESSED_BYTES)) {
            return null;
        }
        PeekedMessages shown = search == null ? read : search.filter(read, maxCount);
        long textBytes =
                shown.messages().stream().mapToLong(PageCharge::textBytes).sum();
        return reserve(readBytes + textBytes) ? shown : null;
    }

    private static long textBytes(InspectedMessage message) {
        ByteBuffer content = message.content();
        long bytes = ENVELOPE_BYTES + (long) TEXT_COPIES * content.remaining();
        for (int at = content.position(); at < content.limit(); at++) {
            int each = content.get(at) & 0xFF;
            if (each < ' ') {
                bytes += ESCAPE_BYTES;
            } else if (each >= FIRST_OF_FOUR) {
                bytes += PAIR_BYTES;
            }
        }
        return bytes;
    }

    /** Replaces the current reservation with one of this size, unless {@link #reserveRefused} has reserved enough. */
    private synchronized boolean reserve(long bytes) {
        if (release != null && bytes <= reservedBytes) {
            return true;
        }
        close();
        release = memory.take(tenantId, weight, bytes);
        refusedBytes = release == null ? bytes : refusedBytes;
        return release != null;
    }

    synchronized void close() {
        reservedBytes = 0;
        if (release != null) {
            release.run();
            release = null;
        }
    }
}
