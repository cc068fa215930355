package io.sluice.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.HexFormat;

/** A client of MQTT 3.1.1 that costs so little that the server is what is measured. */
final class MqttSocket implements AutoCloseable {
    static final int PUBLISH = 0x32;
    static final int PUBACK = 0x40;
    private static final int KEEP_ALIVE_SECONDS = 600;
    private static final byte[] ACCEPTED = {0x20, 2, 0, 0, (byte) 0x90, 3, 0, 1, 1};

    final SocketChannel channel;

    /** A server, and how to log in there. */
    record Broker(int port, String user, String password) {}

    /** Logs in, and subscribes with QoS 1 to the topic that is its id. {@link #awaitAnswers} must follow. */
    MqttSocket(Broker broker, String id) throws IOException {
        channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", broker.port));
        channel.socket().setTcpNoDelay(true);
        channel.socket().setSoTimeout(60_000);
        ByteBuffer out = ByteBuffer.allocate(512);
        header(out, 0x10, 16 + id.length() + broker.user.length() + broker.password.length());
        text(out, "MQTT").put((byte) 4).put((byte) 0xC2).putShort((short) KEEP_ALIVE_SECONDS);
        text(text(text(out, id), broker.user), broker.password);
        text(header(out, 0x82, 5 + id.length()).putShort((short) 1), id).put((byte) 1);
        channel.write(out.flip());
    }

    void awaitAnswers() throws IOException {
        byte[] answers = channel.socket().getInputStream().readNBytes(ACCEPTED.length);
        if (!Arrays.equals(answers, ACCEPTED)) {
            throw new IOException(
                    "CONNECT or SUBSCRIBE was refused: " + HexFormat.of().formatHex(answers));
        }
    }

    /** @param length below 16,384 */
    static ByteBuffer header(ByteBuffer out, int type, int length) {
        out.put((byte) type);
        return length < 128
                ? out.put((byte) length)
                : out.put((byte) (length | 0x80)).put((byte) (length >> 7));
    }

    static ByteBuffer text(ByteBuffer out, String ascii) {
        return out.putShort((short) ascii.length()).put(ascii.getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
