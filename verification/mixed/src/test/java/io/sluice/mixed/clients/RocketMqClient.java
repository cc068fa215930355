package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** RocketMQ's protocol with JSON headers, request by request, without the retries and timers of its Java client. */
public final class RocketMqClient implements Client {
    private static final int SEND_MESSAGE = 10;
    private static final int PULL_MESSAGE = 11;
    private static final int UPDATE_CONSUMER_OFFSET = 15;
    private static final int CREATE_TOPIC = 17;
    private static final int GET_ROUTE = 105;
    private static final int SUCCESS = 0;
    private static final int RESPONSE_FLAG = 1;
    private static final int PULL_HAS_FILTER = 4;
    /** Where the length of the body stands in a stored message with IPv4 addresses. */
    private static final int BODY_LENGTH_INDEX = 84;

    private static final int QUEUE_OFFSET_INDEX = 20;
    private static final String GROUP = "readers";

    private final Door door;
    private final Socket socket;
    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private String topic = "";
    private long[] offsets = {};
    private int lastId;

    private record Response(JsonObject header, ByteBuffer body) {
        boolean succeeded() {
            return header.getInteger("code") == SUCCESS;
        }

        @Nullable
        String field(String name) {
            return header.getJsonObject("extFields", new JsonObject()).getString(name);
        }
    }

    RocketMqClient(Door door) throws IOException {
        this.door = door;
        socket = new Socket(
                door.address("rocketmq").getHost(), door.address("rocketmq").getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
    }

    private Response ask(int code, Map<String, ?> fields, String body) throws Exception {
        byte[] content = body.getBytes(UTF_8);
        byte[] header = JsonObject.of("code", code, "language", "JAVA", "opaque", ++lastId, "flag", 0)
                .put("extFields", signed(fields, content))
                .encode()
                .getBytes(UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(2 * Integer.BYTES + header.length + content.length);
        socket.getOutputStream()
                .write(frame.putInt(frame.capacity() - Integer.BYTES)
                        .putInt(header.length)
                        .put(header)
                        .put(content)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            int frameBytes = in.readInt();
            int headerBytes = in.readInt();
            JsonObject head = new JsonObject(new String(in.readNBytes(headerBytes), UTF_8));
            ByteBuffer rest = ByteBuffer.wrap(in.readNBytes(frameBytes - Integer.BYTES - headerBytes));
            if ((head.getInteger("flag") & RESPONSE_FLAG) != 0) {
                if (head.getInteger("opaque") != lastId) {
                    throw new Finding(Finding.Rule.NODES, "request " + lastId + " of RocketMQ gets " + head);
                }
                return new Response(head, rest);
            }
        }
    }

    private Map<String, String> signed(Map<String, ?> fields, byte[] body) throws GeneralSecurityException {
        Map<String, String> sorted =
                new TreeMap<>(Map.of("AccessKey", door.login().accessKeyId()));
        fields.forEach((name, value) -> sorted.put(name, value.toString()));
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(door.login().secret().getBytes(UTF_8), "HmacSHA1"));
        mac.update(String.join("", sorted.values()).getBytes(UTF_8));
        sorted.put("Signature", Base64.getEncoder().encodeToString(mac.doFinal(body)));
        return sorted;
    }

    /** Asks for a topic's route, which may create the topic. Returns 0 if there is none. */
    public int queueCount(Target target) throws Exception {
        Response route = ask(GET_ROUTE, Map.of("topic", target.queue()), "");
        return route.succeeded()
                ? new JsonObject(UTF_8.decode(route.body).toString())
                        .getJsonArray("queueDatas")
                        .getJsonObject(0)
                        .getInteger("readQueueNums")
                : 0;
    }

    /** Creates a topic, or adds queues. It never lowers their number, which would move keys unnoticed. */
    public boolean createTopic(Target target, int minCount) throws Exception {
        int count = Math.max(minCount, existingQueueCount(target));
        return ask(CREATE_TOPIC, Map.of("topic", target.queue(), "readQueueNums", count, "writeQueueNums", count), "")
                .succeeded();
    }

    /** Traffic must not create queues, and a key reaches only the group for which it signs. */
    private int existingQueueCount(Target target) throws Exception {
        String path = "/v1/tenants/" + door.login().tenant() + target.path();
        return target.group().equals(SqsHttpClient.HOME)
                        && door.nodes().insist(door.node(), "GET", path, null).ok()
                ? queueCount(target)
                : 0;
    }

    @Override
    public boolean publish(Target target, String key, String body) throws Exception {
        int count = existingQueueCount(target);
        if (count == 0) {
            return false;
        }
        Map<String, Object> fields = Map.of(
                "producerGroup",
                "writers",
                "topic",
                target.queue(),
                "defaultTopic",
                "TBW102",
                "defaultTopicQueueNums",
                4,
                "queueId",
                KafkaClient.partitionOf(key, count),
                "sysFlag",
                0,
                "bornTimestamp",
                System.currentTimeMillis(),
                "flag",
                0,
                "properties",
                "KEYS\1" + key + "\2TAGS\1mixed\2");
        return ask(SEND_MESSAGE, fields, body).succeeded();
    }

    @Override
    public void subscribe(Target target, String subscription) throws Exception {
        topic = target.queue();
        offsets = new long[existingQueueCount(target)];
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws Exception {
        for (int queueId = 0; queueId < offsets.length && deliveries.isEmpty(); queueId++) {
            // The first pull may only learn where the retained messages begin.
            if (pull(queueId) && deliveries.isEmpty()) {
                pull(queueId);
            }
        }
        return deliveries.poll();
    }

    /** Returns whether the offset has moved. */
    private boolean pull(int queueId) throws Exception {
        long offset = offsets[queueId];
        Map<String, Object> fields = new HashMap<>(position(queueId, 0));
        fields.putAll(Map.of("queueOffset", offset, "maxMsgNums", PREFETCH, "sysFlag", PULL_HAS_FILTER));
        fields.putAll(Map.of("suspendTimeoutMillis", 0, "subscription", "*", "subVersion", 0, "expressionType", "TAG"));
        Response pulled = ask(PULL_MESSAGE, fields, "");
        offsets[queueId] = Long.parseLong(Objects.requireNonNullElse(pulled.field("nextBeginOffset"), "" + offset));
        ByteBuffer stored = pulled.body;
        for (int start = 0; start < stored.limit(); start += stored.getInt(start)) {
            long next = stored.getLong(start + QUEUE_OFFSET_INDEX) + 1;
            ByteBuffer body =
                    stored.slice(start + BODY_LENGTH_INDEX + Integer.BYTES, stored.getInt(start + BODY_LENGTH_INDEX));
            deliveries.add(new Delivery(
                    UTF_8.decode(body).toString(),
                    "",
                    how -> ask(UPDATE_CONSUMER_OFFSET, position(queueId, next), "")));
        }
        return offsets[queueId] != offset;
    }

    private Map<String, Object> position(int queueId, long commitOffset) {
        return Map.of("consumerGroup", GROUP, "topic", topic, "queueId", queueId, "commitOffset", commitOffset);
    }

    @Override
    public boolean acks() {
        return false;
    }

    @Override
    public void close(boolean abruptly) throws IOException {
        socket.close();
    }
}
