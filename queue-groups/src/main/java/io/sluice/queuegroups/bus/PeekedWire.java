package io.sluice.queuegroups.bus;

import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.PeekedMessages;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages that somebody looks at, between nodes: {@code u8 version, u64 next, u32 count}, then of each what the record
 * has, in order, with the length before the content.
 */
final class PeekedWire implements LocalCodec.WireForm<PeekedMessages> {
    private static final byte VERSION = 1;

    @Override
    public void write(Buffer target, PeekedMessages peeked) {
        target.appendByte(VERSION).appendLong(peeked.next());
        target.appendInt(peeked.messages().size());
        for (InspectedMessage message : peeked.messages()) {
            target.appendLong(message.place()).appendInt(message.deliveries()).appendInt(message.failures());
            target.appendLong(message.publishedMs())
                    .appendLong(message.expiryMs())
                    .appendLong(message.bytes());
            DeadLetterWire.write(target, message.deadLetter());
            byte[] content = new byte[message.content().remaining()];
            message.content().duplicate().get(content);
            target.appendInt(content.length).appendBytes(content);
        }
    }

    @Override
    public PeekedMessages read(Buffer source, int position) {
        CommandWire.requireVersion(source.getByte(position), VERSION);
        List<InspectedMessage> messages = new ArrayList<>();
        int at = position + 13;
        for (int left = source.getInt(position + 9); left > 0; left--) {
            int letterBytes = DeadLetterWire.bytes(source, at + 40);
            int contentAt = at + 44 + letterBytes;
            int length = source.getInt(contentAt - 4);
            messages.add(new InspectedMessage(
                    source.getLong(at),
                    source.getInt(at + 8),
                    source.getInt(at + 12),
                    source.getLong(at + 16),
                    source.getLong(at + 24),
                    source.getLong(at + 32),
                    DeadLetterWire.read(source, at + 40),
                    ByteBuffer.wrap(source.getBytes(contentAt, contentAt + length))));
            at = contentAt + length;
        }
        return new PeekedMessages(messages, source.getLong(position + 1));
    }
}
