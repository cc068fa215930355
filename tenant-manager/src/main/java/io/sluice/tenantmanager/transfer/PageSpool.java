package io.sluice.tenantmanager.transfer;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the index pages of one imported queue group in a temporary file. An <em>index page</em> is an internal message
 * in which a shard keeps the locations of old messages, to save heap. In an archive, the pages come before the group's
 * state, which is validated against them, so {@link ArchivedGroups} must keep them until then. The pages contain no
 * bodies, message keys or headers, so none of those reach the file. <em>Confined to:</em> one thread.
 */
final class PageSpool implements Closeable {
    private final Map<Long, Span> spans = new HashMap<>();
    private @Nullable FileChannel file;

    private record Span(long offset, int sizeBytes) {}

    /**
     * Stores the messages that are index pages, and ignores the others.
     *
     * @param messages the messages of the ranges
     */
    void add(List<MessageRange> ranges, ByteBuffer messages) throws IOException {
        int at = 0;
        for (MessageRange range : ranges) {
            for (int i = 0; i < range.count(); i++) {
                int sizeBytes = MessageFormat.sizeBytes(messages, at);
                if (IndexPageCommand.pageIn(messages, at) != null) {
                    write(range.location() + i, messages.slice(at, sizeBytes));
                }
                at += sizeBytes;
            }
        }
    }

    private void write(long location, ByteBuffer page) throws IOException {
        try {
            if (file == null) {
                file = FileChannel.open(
                        Files.createTempFile("sluice-import", ".pages"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            spans.put(location, new Span(file.position(), page.remaining()));
            while (page.hasRemaining()) {
                file.write(page);
            }
        } catch (IOException e) {
            throw TransferRefused.unavailable("the node cannot write a temporary file (" + e.getMessage()
                    + "): give it a java.io.tmpdir with 10 free bytes for each message of the largest group");
        }
    }

    /** Returns the message of the index page that had this location in the source's log, or null. */
    @Nullable
    ByteBuffer read(long location) {
        Span span = spans.get(location);
        if (span == null || file == null) {
            return null;
        }
        ByteBuffer page = ByteBuffer.allocate(span.sizeBytes);
        try {
            while (page.hasRemaining()) {
                if (file.read(page, span.offset + page.position()) < 0) {
                    return null;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return page.flip();
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
