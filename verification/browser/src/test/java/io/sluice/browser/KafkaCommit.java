package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.local.LocalNode;
import io.sluice.testkit.Tenant;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;

/** Commits one offset over Kafka's protocol, which makes a consumer group, or leaves a transaction uncommitted. */
final class KafkaCommit {
    private KafkaCommit() {}

    /** For partition 0. Texts must be ASCII. */
    static void send(LocalNode node, Tenant tenant, String group, String topic, long offset) throws IOException {
        URI address = URI.create("tcp://" + node.address("kafka"));
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            logIn(socket, tenant);
            ByteBufOutputStream commit = request(8, 5);
            commit.writeUTF(group);
            commit.buffer().writeInt(-1).writeShort(0).writeInt(1); // no generation, no member, one topic
            commit.writeUTF(topic);
            commit.buffer().writeInt(1).writeInt(0).writeLong(offset).writeShort(0); // one partition, no metadata
            assertThat(exchange(socket, commit)).as("the error code").endsWith(0, 0);
        }
    }

    /** Opens a transaction in partition 0. Texts must be ASCII. */
    static void leaveOpen(LocalNode node, Tenant tenant, String id, String topic) throws IOException {
        URI address = URI.create("tcp://" + node.address("kafka"));
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            logIn(socket, tenant);
            ByteBufOutputStream init = request(22, 0);
            init.writeUTF(id);
            init.writeInt(600_000);
            ByteBufOutputStream add = request(24, 0);
            add.writeUTF(id);
            add.buffer().writeBytes(exchange(socket, init), 10, 10).writeInt(1); // producer id, epoch, one topic
            add.writeUTF(topic);
            add.buffer().writeInt(1).writeInt(0);
            assertThat(exchange(socket, add)).as("the error code").endsWith(0, 0);
        }
    }

    private static void logIn(Socket socket, Tenant tenant) throws IOException {
        socket.setSoTimeout(60_000);
        ByteBufOutputStream handshake = request(17, 1);
        handshake.writeUTF("PLAIN");
        exchange(socket, handshake);

        String token = "\0" + tenant.name() + "\0" + tenant.managingKey();
        ByteBufOutputStream login = request(36, 0);
        login.writeInt(token.length());
        login.writeBytes(token);
        exchange(socket, login);
    }

    private static ByteBufOutputStream request(int apiKey, int version) {
        return new ByteBufOutputStream(Unpooled.buffer()
                .writeInt(0)
                .writeShort(apiKey)
                .writeShort(version)
                .writeInt(1)
                .writeShort(0));
    }

    private static byte[] exchange(Socket socket, ByteBufOutputStream request) throws IOException {
        request.buffer().setInt(0, request.buffer().readableBytes() - Integer.BYTES);
        socket.getOutputStream().write(ByteBufUtil.getBytes(request.buffer()));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }
}
