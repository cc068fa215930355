package io.sluice.gatewayamqp.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gatewayamqp.message.SectionReader.Kind;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.gatewayamqp.wire.TypeCodec;
import java.util.Map;
import org.apache.qpid.protonj2.codec.EncodingCodes;

/** Adds application properties to an encoded message, without decoding the values of those that it has. Stateless. */
final class AddedProperties {
    private AddedProperties() {}

    /**
     * Returns the message with these properties, which replace others of the same names. Returns it unchanged if its
     * properties are malformed.
     *
     * @param message whole sections, from the start of its array
     */
    static ByteBuf add(ByteBuf message, Map<String, String> added, TypeCodec codec) {
        try {
            return splice(message, added, codec);
        } catch (AmqpFault malformed) {
            return message;
        }
    }

    private static ByteBuf splice(ByteBuf message, Map<String, String> added, TypeCodec codec) {
        SectionReader in = new SectionReader(message.array(), 0, message.writerIndex());
        Kind kind = in.next();
        while (kind != null && kind.compareTo(Kind.APPLICATION_PROPERTIES) < 0) {
            kind = in.next();
        }
        boolean exists = kind == Kind.APPLICATION_PROPERTIES;
        ByteBuf entries = Unpooled.buffer();
        int count = added.size();
        for (long left = exists ? in.enter() / 2 : 0; left > 0; left--) {
            int start = in.position();
            boolean replaced = in.simple() instanceof String name && added.containsKey(name);
            in.simple();
            if (!replaced) {
                entries.writeBytes(message, start, in.position() - start);
                count++;
            }
        }
        added.forEach((name, value) -> entries.writeBytes(codec.encode(name)).writeBytes(codec.encode(value)));
        ByteBuf head = Unpooled.buffer()
                .writeShort(EncodingCodes.SMALLULONG)
                .writeByte(Kind.APPLICATION_PROPERTIES.code())
                .writeByte(EncodingCodes.MAP32)
                .writeInt(Integer.BYTES + entries.readableBytes())
                .writeInt(2 * count);
        int rest = exists ? in.sectionEnd() : in.sectionStart();
        return Unpooled.wrappedBuffer(
                message.slice(0, in.sectionStart()), head, entries, message.slice(rest, message.writerIndex() - rest));
    }
}
