package io.sluice.gatewaykafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.brokers.FixedCluster;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.relay.LossyBus;
import io.sluice.gatewaykafka.spi.NodeBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.metrics.Event;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.spi.NodeConsumerGroups;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/** The adapter on an {@link AdapterRig}. Its clients write and parse with the message classes of kafka-clients. */
public final class KafkaRig {
    public final AdapterRig node;
    public final FixedCluster cluster;
    public final NodeConsumerGroups consumerGroups;
    private final KafkaLoop loop;

    public KafkaRig() {
        this(new AdapterRig());
    }

    public KafkaRig(AdapterRig node) {
        this(node, new FixedCluster(), new LossyBus().of(1));
    }

    /** One of several adapters over the same shard. */
    public KafkaRig(AdapterRig node, FixedCluster cluster, NodeBus bus) {
        this.node = node;
        this.cluster = cluster;
        KafkaProtocol protocol =
                new KafkaProtocol(List.of(), node.tenants, node.admin, cluster, bus, () -> AdapterRig.NOW_MS);
        this.consumerGroups = protocol.consumerGroups();
        this.loop = (KafkaLoop) protocol.open(node.loop);
    }

    /** All that are served. */
    public static List<Integer> versions(KafkaApi api) {
        return IntStream.rangeClosed(api.minVersion, api.maxVersion).boxed().toList();
    }

    /** The id of that stream as a topic. */
    public static Uuid id(QueueView stream) {
        return new Uuid(0x536c_7569_6365_0000L, stream.lastingId());
    }

    /** Replaces a handler. */
    public void handle(KafkaApi api, KafkaHandler handler) {
        loop.handlers.put(api, handler);
    }

    Map<KafkaApi, KafkaHandler> handlers() {
        return Map.copyOf(loop.handlers);
    }

    /** The texts of all events, also those of no tenant. */
    public String events() {
        return node.meters.events().find(null, any -> true, 1_000).stream()
                .map(Event::text)
                .toList()
                .toString();
    }

    public Client connect() {
        return new Client();
    }

    /** With a key of {@code acme} that may do everything. */
    public Client logIn() {
        return logIn("acme", AdapterRig.KEY);
    }

    public Client logIn(String user, String key) {
        Client client = connect();
        assertThat(client.authenticate(user, key).errorMessage()).isNull();
        return client;
    }

    /** The client's end of a connection. */
    public final class Client {
        public final AdapterRig.Socket socket = node.connect(loop);
        public String clientId = "test";
        private final ArrayDeque<RequestHeaderData> open = new ArrayDeque<>();
        private int lastId;

        public SaslAuthenticateResponseData authenticate(String user, String key) {
            ask(new SaslHandshakeRequestData().setMechanism("PLAIN"), SaslHandshakeResponseData.class);
            return ask(
                    new SaslAuthenticateRequestData().setAuthBytes(("\0" + user + "\0" + key).getBytes(UTF_8)),
                    SaslAuthenticateResponseData.class);
        }

        /** In the newest version that is served. */
        public <T> T ask(ApiMessage request, Class<T> response) {
            send(request);
            return answer(response);
        }

        public <T> T ask(ApiMessage request, int version, Class<T> response) {
            send(request, version);
            return answer(response);
        }

        public void send(ApiMessage request) {
            send(request, Objects.requireNonNull(KafkaApi.find(request.apiKey())).maxVersion);
        }

        /** Five milliseconds pass. */
        public void send(ApiMessage request, int version) {
            socket.send(encode(request, version));
        }

        /** The bytes of a request, whose answer is expected from now on. */
        public ByteBuf encode(ApiMessage request, int version) {
            RequestHeaderData header = new RequestHeaderData()
                    .setRequestApiKey(request.apiKey())
                    .setRequestApiVersion((short) version)
                    .setCorrelationId(++lastId)
                    .setClientId(clientId);
            ByteBuf bytes = Unpooled.buffer()
                    .writeInt(0)
                    .writeBytes(MessageUtil.toByteBufferAccessor(
                                    header, ApiKeys.forId(request.apiKey()).requestHeaderVersion((short) version))
                            .buffer())
                    .writeBytes(MessageUtil.toByteBufferAccessor(request, (short) version)
                            .buffer());
            if (!(request instanceof ProduceRequestData produce && produce.acks() == 0)) {
                open.add(header);
            }
            return bytes.setInt(0, bytes.readableBytes() - Integer.BYTES);
        }

        public boolean hasAnswer() {
            return socket.in.isReadable();
        }

        /** The next answer. It must be for the oldest open request, and have no byte too many. */
        public <T> T answer(Class<T> type) {
            assertThat(hasAnswer()).as("an answer has come").isTrue();
            RequestHeaderData asked = open.remove();
            ApiMessageType api = ApiMessageType.fromApiKey(asked.requestApiKey());
            ByteBufferAccessor in = new ByteBufferAccessor(
                    ByteBuffer.wrap(ByteBufUtil.getBytes(socket.in.readSlice(socket.in.readInt()))));
            assertThat(new ResponseHeaderData(in, api.responseHeaderVersion(asked.requestApiVersion())).correlationId())
                    .isEqualTo(asked.correlationId());
            ApiMessage response = api.newResponse();
            response.read(in, asked.requestApiVersion());
            assertThat(in.remaining()).as("bytes after %s", response).isZero();
            return type.cast(response);
        }

        /** Lets the time pass that the node waits before it closes. */
        public boolean isClosed() {
            node.time.pass(400);
            return socket.isClosedByNode();
        }
    }
}
