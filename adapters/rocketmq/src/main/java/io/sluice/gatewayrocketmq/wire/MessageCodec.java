package io.sluice.gatewayrocketmq.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.util.NetUtil;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32;

/**
 * Encodes the messages that one broker address delivers, and their ids. Immutable.
 *
 * @param storeHost the broker's IPv4 address and port. Otherwise 0, because some clients connect to it
 */
public record MessageCodec(long storeHost) {
    private static final int MAGIC = 0xDAA320A7;

    /** Announces two bytes for the length of the topic. Clients know it from version 5.1 on. */
    private static final int LONG_TOPIC_MAGIC = 0xDAA320AB;

    /** The zlib stream of no bytes. Java 4 drops a whole pull if one of its messages has an empty body. */
    private static final byte[] EMPTY_ZLIB = {0x78, (byte) 0x9C, 3, 0, 0, 0, 0, 1};

    private static final int COMPRESSED = 1;
    private static final int BORN_HOST_V6 = 0x10;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /**
     * The place of a delivered message.
     *
     * @param position see {@link Position}; for a half message, its id
     */
    public record Place(String topic, int partition, long offset, long position, long storedMs) {}

    /** @param address {@code host:port} */
    public static MessageCodec at(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, Math.max(0, colon));
        if (!NetUtil.isValidIpV4Address(host)) {
            return new MessageCodec(0);
        }
        long ip = ByteBuffer.wrap(NetUtil.createByteArrayFromIpAddressString(host))
                .getInt();
        return new MessageCodec((ip << Integer.SIZE) | (Integer.parseInt(address.substring(colon + 1)) & 0xFFFF));
    }

    /** Returns the {@code msgId} of a send's response, from which clients parse the position. */
    public String id(long position) {
        return hex(storeHost, position);
    }

    /** Returns 32 digits, as RocketMQ's ids have. */
    public static String hex(long first, long second) {
        return HEX.toHexDigits(first) + HEX.toHexDigits(second);
    }

    public void write(RocketMessage message, Place place, ByteBuf out) {
        byte[] topic = place.topic.getBytes(UTF_8);
        byte[] properties = MessageProperties.encode(message.properties());
        boolean longTopic = topic.length > Byte.MAX_VALUE;
        boolean isEmpty = message.body().length == 0;
        byte[] body = isEmpty ? EMPTY_ZLIB : message.body();
        CRC32 crc = new CRC32();
        crc.update(body);
        int start = out.writerIndex();
        out.writeInt(0)
                .writeInt(longTopic ? LONG_TOPIC_MAGIC : MAGIC)
                .writeInt((int) crc.getValue() & Integer.MAX_VALUE);
        out.writeInt(place.partition)
                .writeInt(message.flag())
                .writeLong(place.offset)
                .writeLong(place.position);
        out.writeInt((message.bornHost().length > Integer.BYTES ? BORN_HOST_V6 : 0) | (isEmpty ? COMPRESSED : 0));
        // The producer's port is not stored.
        out.writeLong(message.bornMs()).writeBytes(message.bornHost()).writeInt(0);
        out.writeLong(place.storedMs).writeLong(storeHost);
        // The offset of a half message follows, which no client reads.
        out.writeInt(message.reconsumeTimes()).writeLong(0);
        out.writeInt(body.length).writeBytes(body);
        if (longTopic) {
            out.writeByte(0);
        }
        out.writeByte(topic.length).writeBytes(topic);
        out.writeShort(properties.length).writeBytes(properties);
        out.setInt(start, out.writerIndex() - start);
    }
}
