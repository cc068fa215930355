package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.tenantmanager.rest.request.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * Filters one batch of a queue's messages by message key, header and text, for {@link MessageHandlers}. One HTTP
 * request examines one batch, which is called a <em>step</em> of the search. The client sends the cursor of the last
 * response with its next request, so the node stores nothing between two steps.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class MessageSearch {
    /**
     * The maximum number of messages that one step reads. They count as deliveries, so it is below the delivery burst
     * of the smallest plan.
     */
    static final int STEP_MESSAGES = 250;
    /**
     * Limits the size of one decompressed body. A step also ends once its decompressed bodies together reach this size.
     */
    static final int MAX_DECOMPRESSED_BYTES = 4 << 20;

    private static final int SHOWN_BODY_BYTES = 64 << 10;

    private final String key;
    private final String header;
    private final TextFinder text;
    private int examinedCount;
    private int unreadCount;
    private long decompressedBytes;

    /**
     * Creates a search. An empty condition matches every message.
     *
     * @param header {@code NAME} or {@code NAME=VALUE}
     */
    MessageSearch(String key, String header, String text) {
        this.key = key;
        this.header = header;
        this.text = new TextFinder(text);
    }

    /** Returns the request's search, or null if the request has no condition. */
    static @Nullable MessageSearch of(Request request) {
        String key = request.parameter("key", "");
        String header = request.parameter("header", "");
        String text = request.parameter("text", "");
        return (key + header + text).isEmpty() ? null : new MessageSearch(key, header, text);
    }

    /** Returns how many of these messages a step examines, even if it must decompress them all. */
    static int countForOneStep(List<ByteBuffer> messages) {
        int count = 0;
        for (long bytes = 0; count < messages.size() && bytes < MAX_DECOMPRESSED_BYTES; count++) {
            ByteBuffer message = messages.get(count);
            if ((MessageFormat.flags(message, 0) & MessageFormat.COMPRESSED_LZ4) != 0) {
                bytes += Math.max(0, MessageFormat.uncompressedBytes(message, 0));
            }
        }
        return count;
    }

    /** Returns the first matches, and the cursor of the next step. */
    PeekedMessages filter(PeekedMessages read, int maxCount) {
        List<InspectedMessage> found = new ArrayList<>();
        for (InspectedMessage message : read.messages()) {
            examinedCount++;
            if (matches(message.content())) {
                found.add(cut(message));
            }
            if (examinedCount < read.messages().size()
                    && (found.size() == maxCount || decompressedBytes >= MAX_DECOMPRESSED_BYTES)) {
                return new PeekedMessages(found, message.place());
            }
        }
        return new PeekedMessages(found, read.next());
    }

    /** Truncates the body to the length that a peek without a search shows. */
    private static InspectedMessage cut(InspectedMessage whole) {
        ByteBuffer content = whole.content();
        int end = Math.min(content.limit(), MessageFormat.bodyPosition(content, 0) + SHOWN_BODY_BYTES);
        return new InspectedMessage(
                whole.place(),
                whole.deliveries(),
                whole.failures(),
                whole.publishedMs(),
                whole.expiryMs(),
                whole.bytes(),
                whole.deadLetter(),
                content.slice(0, end));
    }

    private boolean matches(ByteBuffer message) {
        String ownKey = MessageFormat.key(message, 0);
        Map<String, String> headers = MessageReader.headers(message, 0);
        if (!(key.isEmpty() || key.equals(ownKey)) || !(header.isEmpty() || hasHeader(headers))) {
            return false;
        }
        Deferral deferral = Deferral.of(message, 0);
        if (text.isIn(ownKey)
                || (deferral != null && text.isIn(deferral.id()))
                || headers.entrySet().stream().anyMatch(each -> text.isIn(each.getKey() + "=" + each.getValue()))) {
            return true;
        }
        ByteBuffer body = uncompressedBody(message);
        unreadCount += body == null ? 1 : 0;
        return body != null && text.isIn(body);
    }

    private boolean hasHeader(Map<String, String> headers) {
        String[] parts = header.split("=", 2);
        return parts.length == 1 ? headers.containsKey(header) : parts[1].equals(headers.get(parts[0]));
    }

    /**
     * Returns the uncompressed body. Returns null if it is too large or damaged, or if the shard has sent only its
     * beginning, as it does until the cluster enables {@code BROKER_PROTOCOLS}.
     */
    private @Nullable ByteBuffer uncompressedBody(ByteBuffer message) {
        if (message.limit() < MessageFormat.sizeBytes(message, 0)) {
            return null;
        }
        if ((MessageFormat.flags(message, 0) & MessageFormat.COMPRESSED_LZ4) == 0) {
            return message.slice(MessageFormat.bodyPosition(message, 0), MessageReader.bodyBytes(message, 0));
        }
        int bytes = MessageFormat.uncompressedBytes(message, 0);
        if (bytes < 0 || bytes > MAX_DECOMPRESSED_BYTES) {
            return null;
        }
        decompressedBytes += bytes;
        try {
            return ByteBuffer.wrap(
                    LZ4Factory.safeInstance().safeDecompressor().decompress(MessageReader.body(message, 0), bytes));
        } catch (LZ4Exception | IndexOutOfBoundsException damaged) {
            return null;
        }
    }

    int examinedCount() {
        return examinedCount;
    }

    /** Returns the number of messages whose bodies could not be searched. */
    int unreadCount() {
        return unreadCount;
    }

    /** Returns the number of bytes that decompression has produced. */
    long decompressedBytes() {
        return decompressedBytes;
    }
}
