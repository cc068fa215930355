package io.sluice.gateway.share;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.Routing;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * Overwrites the addresses, logins and client ids that adapters store with a message, before a link copies it to
 * another tenant. The reader's binary clients get the origin section as it is, so no adapter could hide them later.
 * Each layout is part of the format, and its adapter describes it. Sizes and checksums stay the same. Stateless.
 */
final class SenderEraser {
    /** The unique keys begin with the producer's IP address and process id. A copy gets an id from its position. */
    private static final Set<String> ROCKETMQ_PROPERTIES =
            Set.of("UNIQ_KEY", "ORIGIN_MESSAGE_ID", "PGROUP", "INSTANCE_ID");

    /** RocketMQ's clients and proxies add these, and the adapter stores them like the application's properties. */
    private static final List<String> ROCKETMQ_HEADERS = List.of("__transactionId__", "__BORNHOST", "REPLY_TO_CLIENT");

    private static final int ROCKETMQ_HOST_LENGTH_AT = 16;
    private static final char ROCKETMQ_AFTER_NAME = 1;
    private static final char ROCKETMQ_AFTER_VALUE = 2;

    private static final int SQS_SENDER_AT = 24;
    private static final int AMQP_1_SECTIONS_LENGTH_AT = 18;

    /** The flags of the properties of AMQP 0-9-1, which follow each other from the highest bit down. */
    private static final int RABBIT_FIRST = 0x8000;

    private static final int RABBIT_HEADERS = 0x2000;
    private static final int RABBIT_OCTETS = 0x1800;
    private static final int RABBIT_TIMESTAMP = 0x40;
    private static final int RABBIT_USER_ID = 0x10;

    /** Replaces each byte of a text that a consumer may still be shown. */
    private static final char MASK = '*';

    private SenderEraser() {}

    /** Changes the validated messages in the buffer, which must be the caller's own copy. */
    static void erase(ByteBuffer messages) {
        for (int at = messages.position(); at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
            OriginSection origin = MessageReader.origin(messages, at);
            if (origin == null) {
                continue;
            }
            // The metadata end the section, also behind the history of a dead letter.
            int section = MessageFormat.originPosition(messages, at);
            int end = section + Integer.BYTES + messages.getInt(section);
            int bytes = origin.metadata().length;
            erase(origin.protocol(), Unpooled.wrappedBuffer(messages.slice(end - bytes, bytes)));
            if (origin.protocol() == OriginSection.ROCKETMQ) {
                eraseHeaders(messages, at);
            }
        }
    }

    private static void erase(int protocol, ByteBuf metadata) {
        try {
            switch (protocol) {
                case OriginSection.ROCKETMQ -> eraseRocketMq(metadata);
                // The adapter omits a SenderId that is no valid text.
                case OriginSection.SQS ->
                    fill(metadata.skipBytes(SQS_SENDER_AT).readSlice(metadata.readUnsignedShort()), '\0');
                case OriginSection.MQTT -> metadata.setLong(1, 0);
                case OriginSection.AMQP_091 -> eraseRabbitUser(metadata);
                case OriginSection.AMQP_1 -> eraseAmqpUser(metadata.setLong(Long.BYTES, 0));
                // Kafka's records name no sender. A Pulsar producer's name is random, or the application's own.
                default -> {}
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            // An application has written the section itself, so it has nothing that an adapter has added.
        }
    }

    private static void eraseRocketMq(ByteBuf in) {
        fill(in.skipBytes(ROCKETMQ_HOST_LENGTH_AT).readSlice(in.readUnsignedByte()), '\0');
        while (in.isReadable()) {
            int bytes = in.bytesBefore((byte) ROCKETMQ_AFTER_VALUE);
            ByteBuf property = in.readSlice(bytes < 0 ? in.readableBytes() : bytes + 1);
            int nameBytes = property.bytesBefore((byte) ROCKETMQ_AFTER_NAME);
            if (nameBytes > 0 && ROCKETMQ_PROPERTIES.contains(property.toString(0, nameBytes, ISO_8859_1))) {
                // The adapter skips empty properties.
                fill(property, ROCKETMQ_AFTER_VALUE);
            }
        }
    }

    private static void eraseHeaders(ByteBuffer messages, int at) {
        for (String name : ROCKETMQ_HEADERS) {
            int value = MessageFormat.headerPosition(messages, at, name.getBytes(ISO_8859_1));
            if (value >= 0) {
                fill(Unpooled.wrappedBuffer(messages.slice(value + Integer.BYTES, messages.getInt(value))), MASK);
            }
        }
    }

    private static void eraseRabbitUser(ByteBuf in) {
        Routing.read(in);
        int flags = in.readUnsignedShort();
        for (int flag = RABBIT_FIRST; flag > RABBIT_USER_ID; flag >>= 1) {
            if ((flags & flag) != 0) {
                in.skipBytes(
                        switch (flag) {
                            case RABBIT_HEADERS -> in.readInt();
                            case RABBIT_TIMESTAMP -> Long.BYTES;
                            default -> (flag & RABBIT_OCTETS) != 0 ? 1 : in.readUnsignedByte();
                        });
            }
        }
        if ((flags & RABBIT_USER_ID) != 0) {
            fill(in.readSlice(in.readUnsignedByte()), MASK);
        }
    }

    /** The properties are the only list before the body. Their second field is the user id. */
    private static void eraseAmqpUser(ByteBuf metadata) {
        ByteBuf in = metadata.skipBytes(AMQP_1_SECTIONS_LENGTH_AT).readSlice(metadata.readInt());
        while (in.isReadable()) {
            int code = in.skipBytes(1).readUnsignedByte();
            amqpContent(in, code);
            code = in.readUnsignedByte();
            ByteBuf section = amqpContent(in, code);
            if (code == 0xC0 || code == 0xD0) {
                section.skipBytes(code == 0xC0 ? 1 : Integer.BYTES);
                amqpContent(section, section.readUnsignedByte());
                code = section.readUnsignedByte();
                if (code == 0xA0 || code == 0xB0) {
                    fill(amqpContent(section, code), MASK);
                }
                return;
            }
        }
    }

    /** Reads the value behind a format code of AMQP 1.0, whose upper half gives its width. */
    private static ByteBuf amqpContent(ByteBuf in, int code) {
        return in.readSlice(
                switch (code >> 4) {
                    case 0x4 -> 0;
                    case 0x5, 0x6, 0x7, 0x8, 0x9 -> 1 << ((code >> 4) - 0x5);
                    case 0xA, 0xC, 0xE -> in.readUnsignedByte();
                    case 0xB, 0xD, 0xF -> in.readInt();
                    default -> throw new IllegalArgumentException("a value has the unexpected format code " + code);
                });
    }

    private static void fill(ByteBuf bytes, char with) {
        for (int at = 0; at < bytes.capacity(); at++) {
            bytes.setByte(at, with);
        }
    }
}
