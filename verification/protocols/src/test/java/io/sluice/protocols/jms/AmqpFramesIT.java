package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What no well-behaved client shows: exact bytes, tiny windows, and mistakes. */
@ExtendWith(SharedNodes.class)
class AmqpFramesIT {
    private static final HexFormat HEX = HexFormat.of();
    private static final String SASL = "414d515003010000";
    private static final String AMQP = "414d515000010000";

    /** A client with frames of 512 bytes and one session. */
    private static final class RawAmqp implements AutoCloseable {
        private final Socket socket;
        private final DataInputStream in;
        private String payload = "";

        RawAmqp(Account account) throws IOException {
            socket = new Socket(Account.HOST, account.port("amqp"));
            socket.setSoTimeout(30_000);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(socket.getInputStream());
        }

        /** Sends the whole handshake before it reads. */
        RawAmqp open(Account account) throws IOException {
            write(SASL);
            byte[] plain = ("\0" + account.name() + "\0" + account.key()).getBytes(StandardCharsets.UTF_8);
            frame(
                    1,
                    encode(
                            CodecFactory.getSaslEncoder(),
                            new SaslInit()
                                    .setMechanism(Symbol.valueOf("PLAIN"))
                                    .setInitialResponse(new Binary(plain))));
            write(AMQP);
            send(new Open().setContainerId("raw").setMaxFrameSize(512), "");
            send(new Begin().setNextOutgoingId(0).setIncomingWindow(0).setOutgoingWindow(100), "");
            in.readLong();
            in.skipNBytes(in.readInt() - 4);
            in.skipNBytes(in.readInt() - 4);
            in.readLong();
            await(Begin.class);
            return this;
        }

        void write(String hex) throws IOException {
            socket.getOutputStream().write(HEX.parseHex(hex));
        }

        void frame(int type, String body) throws IOException {
            write(HEX.toHexDigits(8 + body.length() / 2) + "020" + type + "0000" + body);
        }

        void send(Object performative, String rest) throws IOException {
            frame(0, encode(CodecFactory.getEncoder(), performative) + rest);
        }

        static String encode(Encoder encoder, Object value) {
            ProtonBuffer buffer = ProtonBufferAllocator.defaultAllocator().allocate();
            encoder.writeObject(buffer, encoder.newEncoderState(), value);
            return HEX.formatHex(ProtonBufferUtils.toByteArray(buffer));
        }

        <T> T await(Class<T> type) throws IOException {
            while (true) {
                int size = in.readInt();
                assertThat(size).isLessThanOrEqualTo(512);
                in.readInt();
                ProtonBuffer body = ProtonBufferAllocator.defaultAllocator().copy(in.readNBytes(size - 8));
                Object read = CodecFactory.getDecoder()
                        .readObject(body, CodecFactory.getDecoder().newDecoderState());
                if (type.isInstance(read)) {
                    payload = HEX.formatHex(ProtonBufferUtils.toByteArray(body));
                    return type.cast(read);
                }
                assertThat(read).isNotInstanceOf(Close.class);
            }
        }

        DeliveryState publish(Transfer transfer, String message) throws IOException {
            send(transfer, message);
            return await(Disposition.class).getState();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static Attach sender(int handle, Terminus target) {
        return new Attach()
                .setName("s" + handle)
                .setHandle(handle)
                .setRole(Role.SENDER)
                .setInitialDeliveryCount(0)
                .setTarget(target);
    }

    private static Attach receiver(int handle, Source source) {
        return new Attach()
                .setName("r" + handle)
                .setHandle(handle)
                .setRole(Role.RECEIVER)
                .setSource(source);
    }

    private static Transfer transfer(int id) {
        return new Transfer().setHandle(0).setDeliveryId(id).setDeliveryTag(new byte[] {(byte) id});
    }

    private static Flow window(int nextId, int frames) {
        return new Flow()
                .setNextIncomingId(nextId)
                .setIncomingWindow(frames)
                .setNextOutgoingId(0)
                .setOutgoingWindow(100);
    }

    @Test
    void sectionsComeBackByteForByteThroughAWindowOfOneFrame(Account account) throws Exception {
        String wideProperties = "005374d10000001300000002b100000001618100000000" + "00000001";
        List<String> messages = List.of(
                wideProperties + "005377b1000007d0" + "61".repeat(2000) + "005378c10100",
                "005375a00101005375a00102",
                "005376c0020140",
                "00537740",
                "005377005301a30178");
        try (RawAmqp client = new RawAmqp(account).open(account)) {
            client.send(sender(0, new Target().setAddress("/queues/g%2Fq")), "");
            client.send(receiver(1, new Source().setAddress("queue://g/q")), "");
            client.send(window(0, 0).setHandle(1).setDeliveryCount(0).setLinkCredit(10), "");
            int frames = 0;
            for (String message : messages) {
                assertThat(client.publish(transfer(messages.indexOf(message)), message))
                        .isInstanceOf(Accepted.class);
                StringBuilder received = new StringBuilder();
                boolean more = true;
                while (more) {
                    client.send(window(frames++, 1), "");
                    more = client.await(Transfer.class).getMore();
                    received.append(client.payload);
                }
                assertThat(received.toString()).startsWith("005370").endsWith(message);
            }
        }
    }

    @Test
    void theErrorOfARejectionIsTheReasonOfItsDeadLetter(Account account) throws Exception {
        account.admin(
                "PUT", "/groups/g", "{\"queues\":[{\"name\":\"dead\"},{\"name\":\"q\",\"deadLetterQueue\":\"dead\"}]}");
        try (RawAmqp client = new RawAmqp(account).open(account)) {
            client.send(sender(0, new Target().setAddress("queue://g/q")), "");
            assertThat(client.publish(transfer(0), "00537740")).isInstanceOf(Accepted.class);
            client.send(receiver(1, new Source().setAddress("queue://g/q")), "");
            client.send(window(0, 10).setHandle(1).setDeliveryCount(0).setLinkCredit(1), "");
            Rejected rejected = new Rejected(new ErrorCondition("amqp:invalid-field", "no total"));
            long id = client.await(Transfer.class).getDeliveryId();
            client.send(
                    new Disposition()
                            .setRole(Role.RECEIVER)
                            .setFirst(id)
                            .setSettled(true)
                            .setState(rejected),
                    "");

            client.send(receiver(2, new Source().setAddress("queue://g/dead")), "");
            client.send(window(1, 10).setHandle(2).setDeliveryCount(0).setLinkCredit(1), "");
            client.await(Transfer.class);
            assertThat(client.payload)
                    .contains(HEX.formatHex("amqp:invalid-field: no total".getBytes(StandardCharsets.UTF_8)))
                    .endsWith("00537740");
        }
    }

    @Test
    void refusesWhatIsLeftOutAndGoesOn(Account account) throws Exception {
        try (RawAmqp client = new RawAmqp(account).open(account)) {
            client.send(
                    sender(1, new Coordinator().setCapabilities(Symbol.valueOf("amqp:distributed-transactions"))), "");
            assertThat(client.await(Detach.class).getError().getCondition()).hasToString("amqp:not-implemented");
            client.send(receiver(2, new Source().setAddress("q").setFilter(Map.of(Symbol.valueOf("f"), "x"))), "");
            assertThat(client.await(Detach.class).getError().getCondition()).hasToString("amqp:not-implemented");
            client.send(sender(3, new Target().setAddress("$cbs")), "");
            assertThat(client.await(Detach.class).getError().getCondition()).hasToString("amqp:not-found");
            client.send(sender(0, new Target().setAddress("q")), "");
            assertThat(client.publish(transfer(0).setResume(true), "00537740"))
                    .asString()
                    .contains("amqp:not-implemented");
            assertThat(client.publish(transfer(1), "005375b07fffffff"))
                    .asString()
                    .contains("amqp:decode-error");
            client.send(transfer(2).setMore(true), "0053");
            client.send(transfer(2).setAborted(true), "");
            assertThat(client.publish(transfer(3), "00537740")).isInstanceOf(Accepted.class);
        }
    }

    @Test
    void malformedFrameClosesOnlyItsConnection(Account account) throws Exception {
        try (RawAmqp bystander = new RawAmqp(account).open(account)) {
            for (String body : List.of(
                    "ff",
                    "40",
                    "005312d07fffffff7fffffff",
                    "f0000000057fffffff40",
                    "005301".repeat(10_000),
                    "00".repeat(30_000))) {
                try (RawAmqp client = new RawAmqp(account).open(account)) {
                    client.frame(0, body);
                    assertThat(client.await(Close.class).getError().getCondition())
                            .hasToString("amqp:decode-error");
                }
            }
            try (RawAmqp client = new RawAmqp(account).open(account);
                    RawAmqp withoutSasl = new RawAmqp(account)) {
                client.write("7fffffff");
                assertThat(client.await(Close.class).getError().getCondition())
                        .hasToString("amqp:connection:framing-error");
                withoutSasl.write(AMQP);
                assertThat(HEX.formatHex(withoutSasl.in.readAllBytes())).isEqualTo(SASL);
            }
            bystander.send(new Close(), "");
            assertThat(bystander.await(Close.class).getError()).isNull();
        }
    }
}
