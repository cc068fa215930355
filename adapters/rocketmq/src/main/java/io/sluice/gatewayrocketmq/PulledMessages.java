package io.sluice.gatewayrocketmq;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayrocketmq.wire.MessageCodec;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.gatewayrocketmq.wire.StoredForm;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.SelectorEvaluator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Filters the messages of one read, and passes those that match to a consumer. Whoever gets it from a poll must end its
 * {@link #room}. <em>Confined to:</em> one thread at a time.
 */
final class PulledMessages implements StreamReader.Sink {
    /** Limits the time of one read's SQL filter to a few milliseconds. */
    private static final int MAX_FILTER_STEPS = 1_000_000;

    /** Covers what compressed messages have grown to. */
    Reservation room = Reservation.NONE;

    /** Follows the last message that was taken or skipped. */
    long nextOffset = -1;

    final List<Pulled> found = new ArrayList<>();

    /** The found messages as a pull delivers them. It is empty without a codec. */
    byte[] encoded = new byte[0];

    private final Peer peer;
    private final Wanted wanted;
    private final MessageFilter filter;
    private final @Nullable MessageCodec codec;
    private long steps;

    /**
     * @param maxCount of matching messages
     * @param retries null unless a consumer pulls from a retry topic
     */
    record Wanted(
            Topic topic,
            int partition,
            int maxCount,
            @Nullable PausedRetries retries) {}

    record Pulled(RocketMessage message, MessageCodec.Place place) {}

    PulledMessages(Peer peer, Wanted wanted, MessageFilter filter, @Nullable MessageCodec codec) {
        this.peer = peer;
        this.wanted = wanted;
        this.filter = filter;
        this.codec = codec;
    }

    @Override
    public void expect(int bytes) {
        // The size is known only after the filter.
    }

    @Override
    public int take(From stream, long offset, long publishedMs, ByteBuffer messages) {
        int count = 0;
        for (int at = 0;
                at < messages.limit() && found.size() < wanted.maxCount && steps < MAX_FILTER_STEPS;
                at += MessageFormat.sizeBytes(messages, at)) {
            if (matches(messages, at, publishedMs)) {
                if ((wanted.retries != null && wanted.retries.stopsAt(messages, at))
                        || !room.covers(PlainBodies.decompressedBytes(messages, at))) {
                    break;
                }
                add(messages, at, offset - 1 + count, publishedMs);
            }
            nextOffset = offset + count++;
        }
        return count;
    }

    private boolean matches(ByteBuffer messages, int at, long publishedMs) {
        if (filter.selector().isAll()) {
            return filter.acceptsTagOf(messages, at);
        }
        SelectorEvaluator evaluator = new SelectorEvaluator(messages, at, publishedMs);
        boolean matches = evaluator.matches(filter.selector());
        steps += evaluator.steps();
        return matches;
    }

    private void add(ByteBuffer messages, int at, long offset, long publishedMs) {
        Topic topic = wanted.topic;
        long position = topic.position(wanted.partition, offset).number();
        found.add(new Pulled(
                StoredForm.read(messages, at, publishedMs, () -> MessageCodec.hex(topic.id(), position), room),
                new MessageCodec.Place(topic.name(), wanted.partition, offset, position, publishedMs)));
    }

    @Override
    public boolean reserve(long firstBytes, long laterBytes, Runnable retry) {
        Reservation first = Reservation.forOutput(peer, Math.max(1, firstBytes), retry);
        if (first == null) {
            return false;
        }
        room = first;
        long bytes = laterBytes;
        while (bytes > 0 && !room.extend(bytes)) {
            bytes /= 2;
        }
        return true;
    }

    @Override
    public void end() {
        MessageCodec encoder = codec;
        if (encoder != null && !found.isEmpty()) {
            ByteBuf out = Unpooled.buffer(found.stream()
                    .mapToInt(each -> each.message.body().length + 256)
                    .sum());
            for (Pulled each : found) {
                each.message.properties().putIfAbsent(MessageProperties.REGION, MessageProperties.DEFAULT_REGION);
                encoder.write(each.message, each.place, out);
            }
            encoded = ByteBufUtil.getBytes(out);
            found.clear();
        }
    }

    @Override
    public void drop() {
        room.close();
    }
}
