package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Frames that no library sends. */
@ExtendWith(SharedNodes.class)
final class RabbitFramesIT {
    private static final Method PUBLISH = new AMQImpl.Basic.Publish(0, "", "q", false, false);
    private static final Method DECLARE = new AMQImpl.Queue.Declare(0, "q", false, true, false, false, false, null);

    /** A connection with the open channel 1. */
    private static final class Raw implements AutoCloseable {
        private final Socket socket;
        private final DataInputStream in;

        Raw(Account account, int heartbeatSeconds) throws IOException {
            socket = new Socket(Account.HOST, account.port("amqp"));
            socket.setSoTimeout(JavaRabbit.WAIT_MS);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(socket.getInputStream());
            hex("414d515000000901");
            await(AMQP.Connection.Start.class);
            send(
                    0,
                    new AMQImpl.Connection.StartOk(
                            Map.of(),
                            "PLAIN",
                            LongStringHelper.asLongString("\0" + account.name() + "/app\0" + account.key()),
                            "en_US"));
            await(AMQP.Connection.Tune.class);
            send(
                    0,
                    new AMQImpl.Connection.TuneOk(10, 4096, heartbeatSeconds),
                    new AMQImpl.Connection.Open("/", "", false));
            send(1, new AMQImpl.Channel.Open(""));
            await(AMQP.Channel.OpenOk.class);
        }

        void hex(String bytes) throws IOException {
            socket.getOutputStream().write(HexFormat.of().parseHex(bytes.replace(" ", "")));
        }

        void frame(int type, int channel, byte[] payload) throws IOException {
            hex("%02x %04x %08x %s ce"
                    .formatted(type, channel, payload.length, HexFormat.of().formatHex(payload)));
        }

        void send(int channel, Method... methods) throws IOException {
            for (Method method : methods) {
                frame(1, channel, method.toFrame(channel).getPayload());
            }
        }

        void beginMessage(int channel, long bodyBytes) throws IOException {
            send(channel, PUBLISH);
            frame(
                    2,
                    channel,
                    new AMQP.BasicProperties().toFrame(channel, bodyBytes).getPayload());
        }

        Method next() throws IOException {
            while (true) {
                int type = in.readByte();
                in.skipNBytes(2);
                byte[] payload = in.readNBytes(in.readInt() + 1);
                if (type == 1) {
                    return AMQImpl.readMethodFrom(new DataInputStream(new ByteArrayInputStream(payload)));
                }
            }
        }

        <T> T await(Class<T> type) throws IOException {
            Method method = next();
            return type.isInstance(method) ? type.cast(method) : await(type);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    void aMalformedFrameClosesItsConnectionWithAReason(Account account) throws IOException {
        Map<String, String> reasons = Map.of(
                "01 0001 ffffffff", "501 .*frame_max is 4096",
                "08 0000 00000000 00", "501 .*ends with.*",
                "09 0001 00000000 ce", "501 .*unknown frame type 9",
                "01 0001 00000004 00630063 ce", "501 .*unknown method.*",
                "01 0001 00000007 0032000a 0000 ff ce", "501 .*needs 255 bytes.*",
                "01 0002 00000004 005a000a ce", "504 .*channel.open.*",
                "03 0001 00000001 00 ce", "505 .*got content",
                "01 000b 00000005 0014000a 00 ce", "530 .*channel_max.*");
        for (Map.Entry<String, String> each : reasons.entrySet()) {
            try (Raw raw = new Raw(account, 0)) {
                raw.hex(each.getKey());
                AMQP.Connection.Close close = raw.await(AMQP.Connection.Close.class);
                assertThat(close.getReplyCode() + " " + close.getReplyText()).matches(each.getValue());
            }
        }
    }

    @Test
    void damagedMethodsNeverCauseAnInternalError(Account account) throws IOException {
        Map<String, Object> table = Map.of("x-expires", 60_000);
        List<Method> methods = List.of(
                new AMQImpl.Queue.Declare(0, "q", false, true, false, true, false, table),
                new AMQImpl.Exchange.Declare(0, "x", "topic", false, true, false, false, false, table),
                new AMQImpl.Queue.Bind(0, "q", "amq.match", "k", false, table),
                new AMQImpl.Basic.Consume(0, "q", "c", false, false, false, false, table),
                new AMQImpl.Basic.Get(0, "q", false),
                new AMQImpl.Basic.Nack(0, true, true));
        Random random = new Random(1);
        for (int i = 0; i < 60; i++) {
            byte[] payload = methods.get(i % methods.size()).toFrame(1).getPayload();
            payload[6 + random.nextInt(payload.length - 6)] = (byte) random.nextInt();
            try (Raw raw = new Raw(account, 0)) {
                raw.frame(1, 1, payload);
                raw.send(1, new AMQImpl.Tx.Select());
                assertThat(raw.next().toString()).doesNotContain("reply-code=541");
            }
        }
    }

    @Test
    void contentsOfChannelsInterleaveAndOutliveTheSocket(Account account) throws Exception {
        try (Raw raw = new Raw(account, 0);
                JavaRabbit rabbit = new JavaRabbit(account)) {
            raw.send(2, new AMQImpl.Channel.Open(""), DECLARE);
            raw.await(AMQP.Queue.DeclareOk.class);
            BlockingQueue<Delivery> deliveries = JavaRabbit.consume(rabbit.channel(), "q", true);
            raw.beginMessage(1, 2);
            raw.beginMessage(2, 2);
            for (int i = 0; i < 4; i++) {
                raw.frame(3, 1 + i % 2, new byte[] {(byte) ('a' + i)});
            }
            raw.socket.shutdownOutput();
            assertThat(JavaRabbit.text(JavaRabbit.next(deliveries))).isEqualTo("ac");
            assertThat(JavaRabbit.text(JavaRabbit.next(deliveries))).isEqualTo("bd");
        }
    }

    @Test
    void aClosingChannelDropsBodiesAndAcks(Account account) throws IOException {
        try (Raw raw = new Raw(account, 0)) {
            raw.beginMessage(1, Long.MAX_VALUE);
            assertThat(raw.await(AMQP.Channel.Close.class).getReplyCode()).isEqualTo(406);
            raw.frame(3, 1, new byte[100]);
            raw.send(1, new AMQImpl.Basic.Ack(5, false), new AMQImpl.Channel.CloseOk(), new AMQImpl.Channel.Open(""));
            assertThat(raw.next()).isInstanceOf(AMQP.Channel.OpenOk.class);
        }
    }

    @Test
    void aClientThatFallsSilentInAFrameGetsHeartbeatsAndThenAReason(Account account) throws IOException {
        // A stall within the handshake is a silence too, and ends the connection.
        try (Raw raw = Eventually.gets(() -> new Raw(account, 1))) {
            raw.hex("01 0001 00000100 0032");
            assertThat(raw.in.readLong()).isEqualTo(0x0800_0000_0000_00CEL);
            assertThat(raw.await(AMQP.Connection.Close.class).getReplyText()).contains("heartbeats");
        }
    }
}
