package io.sluice.benchmark.drivers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** A client of MQTT 3.1.1 that costs so little that the server is what is measured. */
public final class MqttSocket implements AutoCloseable {
    public static final int PUBLISH = 0x32;
    public static final int PUBACK = 0x40;
    private static final int KEEP_ALIVE_SECONDS = 600;
    private static final int CONNACK = 0x20_02_00_00;

    public final SocketChannel channel;
    private final byte[] accepted;

    /** A server, and how to log in there. */
    public record Broker(int port, String user, String password) {}

    /** Logs in, and subscribes with QoS 1 to the topic that is its id. {@link #awaitAnswers} must follow. */
    public MqttSocket(Broker broker, String id) throws IOException {
        this(broker, id, false, List.of(id));
    }

    /** @param kept whether the new session outlives the connection @param filters at most 125 */
    public MqttSocket(Broker broker, String id, boolean kept, List<String> filters) throws IOException {
        int filterBytes =
                filters.stream().mapToInt(filter -> 3 + filter.length()).sum();
        ByteBuffer answers = ByteBuffer.allocate(8 + filters.size()).putInt(CONNACK);
        header(answers, 0x90, 2 + filters.size()).putShort((short) 1);
        filters.forEach(filter -> answers.put((byte) 1));
        accepted = answers.array();
        channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", broker.port));
        channel.socket().setTcpNoDelay(true);
        channel.socket().setSoTimeout(60_000);
        ByteBuffer out = ByteBuffer.allocate(512 + filterBytes);
        header(out, 0x10, 16 + id.length() + broker.user.length() + broker.password.length());
        text(out, "MQTT").put((byte) 4).put((byte) (kept ? 0xC0 : 0xC2)).putShort((short) KEEP_ALIVE_SECONDS);
        text(text(text(out, id), broker.user), broker.password);
        header(out, 0x82, 2 + filterBytes).putShort((short) 1);
        filters.forEach(filter -> text(out, filter).put((byte) 1));
        channel.write(out.flip());
    }

    public void awaitAnswers() throws IOException {
        byte[] answers = channel.socket().getInputStream().readNBytes(accepted.length);
        if (!Arrays.equals(answers, accepted)) {
            throw new IOException(
                    "CONNECT or SUBSCRIBE was refused: " + HexFormat.of().formatHex(answers));
        }
    }

    /** @param length below 16,384 */
    public static ByteBuffer header(ByteBuffer out, int type, int length) {
        out.put((byte) type);
        return length < 128
                ? out.put((byte) length)
                : out.put((byte) (length | 0x80)).put((byte) (length >> 7));
    }

    public static ByteBuffer text(ByteBuffer out, String ascii) {
        return out.putShort((short) ascii.length()).put(ascii.getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
