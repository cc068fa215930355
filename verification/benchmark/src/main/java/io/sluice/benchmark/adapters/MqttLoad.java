package io.sluice.benchmark.adapters;

import io.sluice.benchmark.drivers.MqttSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;

/** A publisher and a subscriber of one topic, with QoS 1. It fails if a message is lost, doubled or out of order. */
final class MqttLoad {
    private static final int PAYLOAD_BYTES = 256;
    private static final long PATIENCE_MS = 30_000;

    private final int window;
    private final byte[] packet;
    private final End publisher;
    private final End subscriber;
    private long sentCount;
    private long confirmedCount;
    private long receivedCount;

    private record End(MqttLoad pair, MqttSocket socket, SelectionKey key, ByteBuffer in, ByteBuffer out) {
        void flush() throws IOException {
            if (out.position() > 0) {
                socket.channel.write(out.flip());
                key.interestOps(SelectionKey.OP_READ | (out.hasRemaining() ? SelectionKey.OP_WRITE : 0));
                out.compact();
            }
        }
    }

    private MqttLoad(MqttSocket.Broker broker, String topic, int window, Selector selector) throws IOException {
        this.window = window;
        this.packet = new byte[7 + topic.length() + PAYLOAD_BYTES];
        MqttSocket.text(MqttSocket.header(ByteBuffer.wrap(packet), MqttSocket.PUBLISH, packet.length - 3), topic);
        this.subscriber = end(new MqttSocket(broker, topic), selector);
        this.publisher = end(new MqttSocket(broker, topic + "-out"), selector);
    }

    private End end(MqttSocket socket, Selector selector) throws IOException {
        socket.awaitAnswers();
        SelectionKey key = socket.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        End end = new End(
                this,
                socket,
                key,
                ByteBuffer.allocateDirect(window * packet.length),
                ByteBuffer.allocateDirect(window * packet.length));
        key.attach(end);
        return end;
    }

    /** Returns messages a second. @param window of each pair: messages that are not both confirmed and received */
    static double run(MqttSocket.Broker broker, int pairCount, int window, int seconds) throws IOException {
        List<MqttLoad> pairs = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < pairCount; i++) {
                pairs.add(new MqttLoad(broker, "bench/" + i, window, selector));
            }
            long startNs = System.nanoTime();
            for (MqttLoad pair : pairs) {
                pair.write(true);
            }
            while (pairs.stream().anyMatch(pair -> pair.openCount() > 0)) {
                if (selector.select(PATIENCE_MS) == 0) {
                    throw new IOException("messages are missing after " + PATIENCE_MS + " ms");
                }
                boolean more = System.nanoTime() - startNs < seconds * 1_000_000_000L;
                for (SelectionKey key : selector.selectedKeys()) {
                    End end = (End) key.attachment();
                    end.pair.read(end);
                    end.pair.write(more);
                }
                selector.selectedKeys().clear();
            }
            return 1e9 * pairs.stream().mapToLong(pair -> pair.receivedCount).sum() / (System.nanoTime() - startNs);
        } finally {
            for (MqttLoad pair : pairs) {
                pair.publisher.socket.close();
                pair.subscriber.socket.close();
            }
        }
    }

    private long openCount() {
        return sentCount - Math.min(confirmedCount, receivedCount);
    }

    private void write(boolean more) throws IOException {
        while (more && openCount() < window) {
            int payload = publisher.out.put(packet).position() - PAYLOAD_BYTES;
            publisher
                    .out
                    .putShort(payload - 2, (short) (1 + sentCount % 0xFFFF))
                    .putLong(payload, sentCount);
            sentCount++;
        }
        subscriber.flush();
        publisher.flush();
    }

    private void read(End end) throws IOException {
        if (end.socket.channel.read(end.in) < 0) {
            throw new IOException("the server closed a connection");
        }
        ByteBuffer in = end.in.flip();
        while (in.remaining() >= 4 && in.get(in.position()) == MqttSocket.PUBACK) {
            in.position(in.position() + 4);
            confirmedCount++;
        }
        while (in.remaining() >= packet.length) {
            int payload = in.position(in.position() + packet.length).position() - PAYLOAD_BYTES;
            if (in.getLong(payload) != receivedCount) {
                throw new IOException("message " + in.getLong(payload) + " came in place of " + receivedCount);
            }
            receivedCount++;
            MqttSocket.header(end.out, MqttSocket.PUBACK, 2).putShort(in.getShort(payload - 2));
        }
        in.compact();
    }
}
