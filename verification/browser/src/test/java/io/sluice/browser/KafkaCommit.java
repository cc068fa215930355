package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.local.LocalNode;
import io.sluice.testkit.Tenant;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Uses Kafka's protocol to commit one offset, to join a consumer group, or to leave a transaction uncommitted. */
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

    /** Joins an empty classic group for ten minutes, with the partitions 0 and 2. Texts must be ASCII. */
    static void join(LocalNode node, Tenant tenant, String group, String instanceId, String topic) throws IOException {
        URI address = URI.create("tcp://" + node.address("kafka"));
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            logIn(socket, tenant);
            ByteBufOutputStream join = request(11, 5);
            join.writeUTF(group);
            join.buffer().writeInt(600_000).writeInt(600_000).writeShort(0); // the timeouts, no member id
            join.writeUTF(instanceId);
            join.writeUTF("consumer");
            join.writeInt(1);
            join.writeUTF("range");
            join.writeInt(0);
            DataInputStream joined = new DataInputStream(new ByteArrayInputStream(exchange(socket, join)));
            joined.skipNBytes(10); // correlation id, throttle time, error code
            int generation = joined.readInt();
            assertThat(joined.readUTF()).isEqualTo("range");
            String memberId = joined.readUTF();

            ByteBufOutputStream sync = request(14, 3);
            sync.writeUTF(group);
            sync.writeInt(generation);
            sync.writeUTF(memberId);
            sync.writeUTF(instanceId);
            sync.writeInt(1);
            sync.writeUTF(memberId);
            sync.buffer().writeInt(24 + topic.length()).writeShort(0).writeInt(1); // size, version, one topic
            sync.writeUTF(topic);
            sync.buffer().writeInt(2).writeInt(0).writeInt(2).writeInt(-1); // two partitions, no user data
            exchange(socket, sync);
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
            byte[] idAndEpoch = Arrays.copyOfRange(exchange(socket, init), 10, 20);
            ByteBufOutputStream add = request(24, 0);
            add.writeUTF(id);
            add.buffer().writeBytes(idAndEpoch).writeInt(1); // one topic
            add.writeUTF(topic);
            add.buffer().writeInt(1).writeInt(0);
            assertThat(exchange(socket, add)).as("the error code").endsWith(0, 0);
            ByteBufOutputStream produce = request(0, 3);
            produce.writeUTF(id);
            produce.buffer().writeShort(-1).writeInt(60_000).writeInt(1); // acks, timeout, one topic
            produce.writeUTF(topic);
            ByteBuf batch = transactedBatch(idAndEpoch);
            produce.buffer()
                    .writeInt(1)
                    .writeInt(0)
                    .writeInt(batch.readableBytes())
                    .writeBytes(batch);
            exchange(socket, produce);
        }
    }

    /** It has one empty record. */
    private static ByteBuf transactedBatch(byte[] idAndEpoch) {
        long nowMs = System.currentTimeMillis();
        ByteBuf checked =
                Unpooled.buffer().writeShort(0x10).writeInt(0).writeLong(nowMs).writeLong(nowMs);
        checked.writeBytes(idAndEpoch).writeInt(0).writeInt(1).writeBytes(new byte[] {12, 0, 0, 0, 1, 0, 0});
        CRC32C checksum = new CRC32C();
        checksum.update(checked.nioBuffer());
        ByteBuf head = Unpooled.buffer()
                .writeLong(0)
                .writeInt(9 + checked.readableBytes())
                .writeInt(-1);
        return head.writeByte(2).writeInt((int) checksum.getValue()).writeBytes(checked);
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
