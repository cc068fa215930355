package io.sluice.queuegroups.shard.move;

import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads messages of a group from the log that it leaves. One thread at a time, which may block. */
final class MovingBodies {
    private final LoggedMessages reader;
    private long entryIndex = -1;
    private EntryMessages entry = EntryMessages.of(ByteBuffer.allocate(0));

    MovingBodies(LoggedMessages reader) {
        this.reader = reader;
    }

    /**
     * The messages in wire form, in this order.
     *
     * @throws IllegalArgumentException when they were released: nothing refers to them any more
     */
    ByteBuffer read(List<MessageRange> ranges) throws IOException {
        List<ByteBuffer> parts = new ArrayList<>(ranges.size());
        int bytes = 0;
        for (MessageRange range : ranges) {
            if (range.index() != entryIndex) {
                entry = reader.read(range.index());
                entryIndex = range.index();
            }
            ByteBuffer part = entry.slice(range.firstOrdinal(), range.count());
            parts.add(part);
            bytes += part.remaining();
        }
        ByteBuffer all = ByteBuffer.allocate(bytes);
        parts.forEach(all::put);
        return all.flip();
    }
}
