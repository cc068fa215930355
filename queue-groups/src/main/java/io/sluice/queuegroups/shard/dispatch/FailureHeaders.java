package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the reasons of failures from the log, and adds them to copies of their messages, as headers. Stateless. */
final class FailureHeaders {
    private FailureHeaders() {}

    /** Completes on any thread. The result lacks the reasons whose entries the log has released meanwhile. */
    static Future<Map<FailureRef, LastFailure>> read(
            StoredMessageReader reader, long tenantId, Stream<FailureRef> refs, Mode mode) {
        List<FailureRef> sorted = refs.distinct()
                .sorted(Comparator.comparingLong(FailureRef::index))
                .toList();
        List<Wanted> wanted = sorted.stream()
                .map(ref -> new Wanted(tenantId, ref.index(), ref.ordinal(), 1))
                .toList();
        Map<FailureRef, LastFailure> found = new HashMap<>();
        return reader.read(wanted, mode, (at, message) -> {
                    if (message != null) {
                        found.put(
                                sorted.get(at),
                                FailureReason.read(message, sorted.get(at).atMs()));
                    }
                    return true;
                })
                .map(found);
    }

    /**
     * Returns a copy of the message with the failure's headers, which replace headers of the same names. Returns the
     * message itself if its headers would exceed the limits that clients check.
     *
     * @param message one validated message, which begins at position 0. Its body may be truncated
     */
    static ByteBuffer add(ByteBuffer message, LastFailure failure) {
        int flags = MessageFormat.flags(message, 0);
        int start = MessageFormat.headersPosition(message, 0);
        int end = (flags & MessageFormat.HAS_HEADERS) == 0 ? start : start + Integer.BYTES + message.getInt(start);
        Map<String, String> headers = new LinkedHashMap<>(MessageReader.headers(message, 0));
        headers.putAll(failure.headers());
        Message onlyHeaders = Message.of("").withHeaders(headers);
        MessageBounds bounds = (flags & MessageFormat.HAS_ORIGIN) == 0 ? MessageBounds.NARROW : MessageBounds.WIDE;
        if (MessageWriter.problem(onlyHeaders, bounds) != null) {
            return message;
        }
        ByteBuffer encoded = MessageWriter.toBuffer(onlyHeaders).position(MessageFormat.FIXED_BYTES);
        int moreBytes = encoded.remaining() - (end - start);
        return ByteBuffer.allocate(message.limit() + moreBytes)
                .put(message.slice(0, start))
                .put(encoded)
                .put(message.slice(end, message.limit() - end))
                .putInt(0, message.getInt(0) + moreBytes)
                .putShort(Integer.BYTES, (short) (flags | MessageFormat.HAS_HEADERS))
                .flip();
    }
}
