package io.sluice.gatewayrocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.metrics.Event;
import io.sluice.tenantmanager.api.Limits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.jspecify.annotations.Nullable;

/** Three adapters over one shard. Their clients sign, write and parse with RocketMQ's own classes. */
final class RocketRig {
    static final String TOPIC = "t";
    static final String STREAM = FakeTenants.SIGNING_GROUP + "/" + TOPIC;

    static {
        // By default, RocketMQ's classes log into the home directory.
        System.setProperty(
                "rocketmq.log.root",
                Path.of("target", "rocketmq-client").toAbsolutePath().toString());
    }

    final AdapterRig node;

    /** Only the nodes 0 to 2 exist. */
    String coordinator = "1";

    long nowMs = AdapterRig.NOW_MS;

    private final Map<String, Function<Buffer, Future<Buffer>>> handlers = new HashMap<>();
    private final List<LoopProtocol> loops = new ArrayList<>();

    RocketRig(AdapterRig node) {
        this.node = node;
        node.admin.makeQueue(STREAM, Map.of("form", "stream", "partitions", 2L));
        for (String id : List.of("0", "1", "2")) {
            loops.add(new RocketProtocol(
                            List.of(new Endpoint.Tcp(0)), node.tenants, node.admin, new Cluster(id), () -> nowMs)
                    .open(node.loop));
        }
    }

    static RocketRig withPublishRate(Limits.Rate rate) {
        RocketRig rig = new RocketRig(new AdapterRig(true));
        rig.node.tenants.limitPublish(AdapterRig.ACME, rate);
        rig.node.tenants.rules(AdapterRig.ACME);
        return rig;
    }

    private final class Cluster implements RocketCluster {
        private final String self;

        Cluster(String self) {
            this.self = self;
        }

        @Override
        public String self() {
            return self;
        }

        @Override
        public String coordinator(int shard) {
            return coordinator;
        }

        @Override
        public String address(boolean tls) {
            return "127.0.0.1:9876";
        }

        @Override
        public Future<Buffer> ask(String to, Buffer request, int timeoutMs) {
            return handlers.getOrDefault(to, lost -> Promise.<Buffer>promise().future())
                    .apply(request);
        }

        @Override
        public void serve(Function<Buffer, Future<Buffer>> handler) {
            handlers.put(self, handler);
        }
    }

    Client connect(int nodeIndex) {
        return new Client(node.connect(loops.get(nodeIndex)));
    }

    String events() {
        return node.meters.events().find(null, any -> true, 1_000).stream()
                .map(Event::text)
                .toList()
                .toString();
    }

    static List<MessageExt> messages(RemotingCommand pulled) {
        assertThat(pulled.getCode()).as(pulled.getRemark()).isZero();
        return MessageDecoder.decodes(ByteBuffer.wrap(pulled.getBody()));
    }

    static List<String> texts(RemotingCommand pulled) {
        return messages(pulled).stream()
                .map(each -> new String(each.getBody(), UTF_8))
                .toList();
    }

    /** The client's end of a connection. Its consumer group is {@code g}. Fields are given as {@code name=value}. */
    final class Client {
        final AdapterRig.Socket socket;
        String key = AdapterRig.KEY;
        String secret = FakeTenants.SIGNING_SECRET;
        SerializeType encoding = SerializeType.JSON;
        boolean oneWay;
        int notifications;

        private final Map<Integer, RemotingCommand> responses = new HashMap<>();
        private int lastId;

        Client(AdapterRig.Socket socket) {
            this.socket = socket;
        }

        ByteBuf encode(int code, byte[] body, String... fields) {
            RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
            Stream.concat(Stream.of("topic=t", "queueId=0", "consumerGroup=g", "producerGroup=p"), Stream.of(fields))
                    .map(field -> field.split("=", 2))
                    .forEach(pair -> request.addExtField(pair[0], pair[1]));
            request.setOpaque(++lastId);
            request.setBody(body);
            request.setSerializeTypeCurrentRPC(encoding);
            if (oneWay) {
                request.markOnewayRPC();
            }
            new AclClientRPCHook(new SessionCredentials(key, secret)).doBeforeRequest("", request);
            return Unpooled.wrappedBuffer(request.encode());
        }

        /** Returns the request's id. */
        int begin(int code, String body, String... fields) {
            socket.send(encode(code, body.getBytes(UTF_8), fields));
            return lastId;
        }

        @Nullable
        RemotingCommand response(int id) {
            while (socket.in.isReadable()) {
                RemotingCommand next = decode(socket.in.readSlice(socket.in.readInt()));
                if (next.isResponseType()) {
                    responses.put(next.getOpaque(), next);
                } else if (next.getCode() == RequestCode.NOTIFY_CONSUMER_IDS_CHANGED) {
                    notifications++;
                }
            }
            return responses.get(id);
        }

        private static RemotingCommand decode(ByteBuf frame) {
            try {
                return RemotingCommand.decode(frame);
            } catch (RemotingCommandException e) {
                throw new AssertionError(e);
            }
        }

        RemotingCommand await(int id) {
            for (int step = 0; step < 400 && response(id) == null; step++) {
                node.passEverywhere(50);
            }
            return Objects.requireNonNull(response(id), "no response");
        }

        RemotingCommand ask(int code, String body, String... fields) {
            return await(begin(code, body, fields));
        }

        RemotingCommand send(String body, String... fields) {
            return ask(RequestCode.SEND_MESSAGE, body, fields);
        }

        int beginPull(long offset, String... fields) {
            Stream<String> usual =
                    Stream.of("queueOffset=" + offset, "maxMsgNums=32", "subVersion=7", "suspendTimeoutMillis=15000");
            return begin(
                    RequestCode.PULL_MESSAGE,
                    "",
                    Stream.concat(usual, Stream.of(fields)).toArray(String[]::new));
        }

        RemotingCommand pull(long offset, String... fields) {
            return await(beginPull(offset, fields));
        }

        void heartbeat(String client, String type, String expression) {
            JsonObject subscription =
                    JsonObject.of("topic", TOPIC, "expressionType", type, "subString", expression, "subVersion", 7);
            JsonObject consumer = JsonObject.of("groupName", "g", "subscriptionDataSet", JsonArray.of(subscription));
            String body = JsonObject.of("clientID", client, "consumerDataSet", JsonArray.of(consumer))
                    .encode();
            assertThat(ask(RequestCode.HEART_BEAT, body).getCode()).isZero();
        }
    }
}
