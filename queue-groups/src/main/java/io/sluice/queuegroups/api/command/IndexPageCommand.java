package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.CommandType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the runs of consecutive messages of one message list as an index page in the log, so that the runs can leave
 * the heap.
 *
 * <p>Layout 6: {@code u64 queueId, u64 listId, u64 start, u64 end, u16 partRuns}, then one message without a body. Its
 * message key is the bytes {@code FF 49 44 58}, which are not valid UTF-8, followed by the page. Because the page is a
 * message, it is relocated, moved and exported like any other. Because it is in the key, it stays readable in an
 * encrypted entry.
 *
 * @param listId the id of a topic's message list; 0 for the ready messages of a work queue; from format
 *     version 7 on, {@link #listIdOfLane} for those of a lane
 * @param start the position of the first message
 * @param end the position after the last message
 * @param partRuns the number of runs in each part of the page but the last
 */
public record IndexPageCommand(long queueId, long listId, long start, long end, int partRuns, ByteBuffer message)
        implements Payload {
    public static final int MAX_RUNS = 8_192;
    public static final int MAX_PAGE_BYTES = 60_000;

    private static final int MAGIC = 0xFF494458;
    private static final int PAGE_AT = MessageFormat.FIXED_BYTES + Short.BYTES + Integer.BYTES;

    /** Returns the list id of a lane, which is negative. */
    public static long listIdOfLane(int laneId) {
        return -1L - laneId;
    }

    /**
     * Wraps an encoded page in a message.
     *
     * @param page at most {@link #MAX_PAGE_BYTES} long
     */
    public static ByteBuffer messageOf(byte[] page) {
        return ByteBuffer.allocate(PAGE_AT + page.length)
                .putInt(PAGE_AT + page.length - Integer.BYTES)
                .putShort((short) MessageFormat.HAS_KEY)
                .putInt(0)
                .putShort((short) (Integer.BYTES + page.length))
                .putInt(MAGIC)
                .put(page)
                .flip();
    }

    /**
     * Returns the encoded page in the message at the byte position {@code at}, or null if that message is not an index
     * page.
     */
    public static byte @Nullable [] pageIn(ByteBuffer messages, int at) {
        int pageBytes = messages.limit() - at < PAGE_AT ? -1 : MessageFormat.sizeBytes(messages, at) - PAGE_AT;
        if (pageBytes < 0
                || pageBytes > Math.min(MAX_PAGE_BYTES, messages.limit() - at - PAGE_AT)
                || MessageFormat.flags(messages, at) != MessageFormat.HAS_KEY
                || (messages.getShort(at + MessageFormat.FIXED_BYTES) & 0xFFFF) != Integer.BYTES + pageBytes
                || messages.getInt(at + PAGE_AT - Integer.BYTES) != MAGIC) {
            return null;
        }
        byte[] page = new byte[pageBytes];
        messages.get(at + PAGE_AT, page);
        return page;
    }

    public byte @Nullable [] page() {
        return pageIn(message, message.position());
    }

    @Override
    public CommandType type() {
        return CommandType.INDEX_PAGE;
    }

    @Override
    public int layout() {
        return FormatFeature.INDEX_PAGES.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i64(listId).i64(start).i64(end).u16(partRuns);
    }

    @Override
    public ByteBuffer rest() {
        return message;
    }

    public static IndexPageCommand read(PayloadReader in) {
        IndexPageCommand command = new IndexPageCommand(in.i64(), in.i64(), in.i64(), in.i64(), in.u16(), in.rest());
        if (command.partRuns == 0 || command.start < 0 || command.start >= command.end) {
            throw in.malformed("an index page has no runs");
        }
        return command;
    }
}
