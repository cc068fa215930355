package io.sluice.gatewayrocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.NetUtil;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AppendLanes;
import io.sluice.gateway.spi.session.Decompressor.Codec;
import io.sluice.gateway.spi.session.DeferredPublisher;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.MessageCodec;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.gatewayrocketmq.wire.SendRequest;
import io.sluice.gatewayrocketmq.wire.StoredForm;
import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the sends and recalls of one connection. A plain message is appended to its partition. A delayed or half
 * message is published with a {@link Deferral}, under a random id: a client's unique key stays the same when its
 * application sends one object twice. Methods throw {@link Declined}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class Sends {
    /** What a retry adds beside the name of the first topic: two properties, and the delay. */
    private static final int RETRY_ROOM_BYTES = 256;

    private static final int COMPRESSED = 1;
    private static final int CODEC_SHIFT = 8;

    private final RocketLink link;
    private final Topics topics;
    private final Groups groups;
    private final Transactions transactions;
    private final QueueCounts counts;
    private final MessageCodec codec;
    private final AppendLanes lanes;
    private final SocketWait socketWait;
    private final DeferredPublisher deferred;
    private final byte[] bornHost;

    Sends(
            RocketLink link,
            Topics topics,
            Groups groups,
            Transactions transactions,
            QueueCounts counts,
            MessageCodec codec) {
        this.link = link;
        this.topics = topics;
        this.groups = groups;
        this.transactions = transactions;
        this.counts = counts;
        this.codec = codec;
        this.socketWait = new SocketWait(link.loop::nowMs);
        this.lanes = new AppendLanes(link.gateway, this::pauseInput);
        this.deferred = new DeferredPublisher(link.gateway, socketWait::inputWasPaused);
        this.bornHost = Objects.requireNonNullElse(
                NetUtil.createByteArrayFromIpAddressString(link.wire.remoteHost()), new byte[Integer.BYTES]);
    }

    private static Declined tooLarge(int maxBytes) {
        return Declined.illegal("the message exceeds " + maxBytes
                + " bytes: send less, or raise the tenant's messageBytes and gateway.maxFrameBytes");
    }

    /** Stops or resumes reading, because of the messages that wait. Further sends then wait in the socket. */
    void pauseInput(boolean paused) {
        socketWait.inputWasPaused();
        link.input.pause(paused);
    }

    Future<Response> send(SendRequest request) {
        return Future.succeededFuture()
                .compose(begun -> {
                    topics.requirePublish(request.topic());
                    if (socketWait.isTooLong(request.bornMs())
                            && (lanes.isThrottled() || deferred.isThrottled())
                            && !request.command().isOneWay()) {
                        throw Declined.of(ErrorCode.THROTTLED, AppendLanes.OVER_RATE);
                    }
                    // A retried message may be stored compressed.
                    int maxBytes = Topics.isRetry(request.topic())
                            ? link.gateway.maxPublishBytes()
                            : link.core.maxMessageBytes();
                    return plain(request.command().body(), request.systemFlag(), maxBytes);
                })
                .map(body -> messages(request, body))
                .onFailure(cause -> link.core.countRejected(rejectionOf(cause), 1))
                .compose(OneShot.of(messages -> send(request, messages)));
    }

    private Future<byte[]> plain(byte[] body, int systemFlag, int maxBytes) {
        if ((systemFlag & COMPRESSED) == 0) {
            return Future.succeededFuture(body);
        }
        Codec codec = switch ((systemFlag >> CODEC_SHIFT) & 7) {
            case 0, 3 -> Codec.ZLIB;
            case 1 -> Codec.LZ4;
            case 2 -> Codec.ZSTD;
            default -> throw Declined.illegal("the compression is unknown: use zlib, LZ4 or zstd");
        };
        return link.loop
                .bodies
                .plain(link, codec, body, maxBytes)
                .recover(cause -> Future.failedFuture(
                        cause instanceof Refusal refusal
                                ? refusal.code == ErrorCode.TOO_LARGE
                                        ? tooLarge(maxBytes)
                                        : Declined.illegal(refusal.reason)
                                : cause));
    }

    private static ErrorCode rejectionOf(Throwable cause) {
        return switch (cause instanceof Declined declined ? declined.code : ResponseCode.SYSTEM_ERROR) {
            case NO_PERMISSION -> ErrorCode.FORBIDDEN;
            case SYSTEM_BUSY -> ErrorCode.THROTTLED;
            default -> ErrorCode.BAD_FRAME;
        };
    }

    private List<RocketMessage> messages(SendRequest request, byte[] body) {
        List<RocketMessage> messages = request.messages(body, bornHost);
        if (request.isBatch()
                && (Topics.isRetry(request.topic()) || messages.stream().anyMatch(this::waits))) {
            throw Declined.illegal("a batch cannot have delayed, transactional or retried messages: send them singly");
        } else if (messages.get(0).properties().containsKey(MessageProperties.REPLY_TO)
                && !Topics.isRetry(request.topic())) {
            throw new Declined(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    "Sluice does not serve request and reply: send the reply to a topic of its own");
        }
        return messages;
    }

    private Future<Response> send(SendRequest request, List<RocketMessage> messages) {
        String name = request.topic();
        String producerGroup = Topics.valid("producer group's name", request.producerGroup());
        Target target = new Target(request.partition(), request.command().isOneWay(), producerGroup);
        Future<String> chosen = Topics.isRetry(name)
                ? retryTarget(name, messages.get(0), request.maxRetries())
                : Future.succeededFuture(name);
        int queueCount = request.queuesOfNewTopic(Topics.NEW_PARTITIONS);
        Future<Topic> found = chosen.compose(each -> topics.targetOf(messages.get(0), each))
                .compose(topic -> counts.forSend(topic, queueCount));
        if (!found.failed()) {
            groups.settings.checkSend(request, messages, found.result());
        }
        return holding(messages, found)
                .compose(OneShot.of(
                        topic -> store(topic, target, messages, !topic.name().equals(name))));
    }

    /** @param partition negative for any */
    private record Target(int partition, boolean oneWay, String producerGroup) {}

    /** Charges messages while they wait for their topic. Without room for more, no further request is read. */
    <T> Future<T> holding(List<RocketMessage> messages, Future<T> wait) {
        if (wait.isComplete()) {
            return wait;
        }
        long bytes = messages.stream()
                .mapToLong(each -> each.body().length + Command.heapBytes(each.properties()))
                .sum();
        if (!link.wire.inflow().hasRoomFor(bytes)) {
            link.input.pause(true);
            wait.onComplete(ended -> link.input.pause(false));
        }
        link.wire.inflow().charge(bytes);
        return wait.andThen(ended -> link.wire.inflow().charge(-bytes));
    }

    private boolean waits(RocketMessage message) {
        return Delays.isHalf(message)
                || Delays.schedule(message, "", link.loop.node.nowMs().getAsLong()) != null;
    }

    /** A consumer sends to its retry topic if a send-back has failed. An ordered one does so when it gives up. */
    private Future<String> retryTarget(String retryTopic, RocketMessage message, int maxRetries) {
        String group = retryTopic.substring(Topics.RETRY_PREFIX.length());
        message.properties().remove(MessageProperties.HALF_MESSAGE);
        Future<Boolean> isDead =
                message.reconsumeTimes() > maxRetries || !topics.permissions().mayConsumeIn(topics.home)
                        ? Future.succeededFuture(message.reconsumeTimes() > maxRetries)
                        : groups.channel(group).hasLocks(Groups.WAIT_MS);
        return isDead.map(dead -> {
            String name = dead ? Topics.DEAD_LETTER_PREFIX + group : retryTopic;
            topics.requirePublish(name);
            return name;
        });
    }

    private Future<Response> store(Topic topic, Target target, List<RocketMessage> messages, boolean isDead) {
        // The producer's route may be older than a lower number of queues.
        int partition = target.partition < 0 || isDead
                ? ThreadLocalRandom.current().nextInt(topic.writeQueues())
                : topic.existing(target.partition) % topic.writeQueues();
        RocketMessage first = messages.get(0);
        Map<String, String> fields = new HashMap<>();
        fields.put("queueId", Integer.toString(partition));
        fields.put("transactionId", first.property(MessageProperties.UNIQUE_KEY));
        if (!isDead && waits(first)) {
            return defer(topic, partition, first, target, fields).map(done -> Response.of(fields));
        }
        int count = messages.size();
        return append(topic, partition, messages, target.oneWay).map(offset -> {
            StringJoiner ids = new StringJoiner(",");
            for (int i = 0; i < count; i++) {
                ids.add(codec.id(topic.position(partition, offset + i).number()));
            }
            fields.put("msgId", ids.toString());
            fields.put("queueOffset", Long.toString(offset));
            return Response.of(fields);
        });
    }

    /** Completes with the offset of the first message, from 0. */
    Future<Long> append(Topic topic, int partition, List<RocketMessage> messages, boolean oneWay) {
        QueueAddress address = topic.address(partition);
        List<ByteBuffer> stored = messages.stream()
                .map(each -> storedForm(topic, each, null, messages.size()))
                .toList();
        long bytes = stored.stream().mapToLong(ByteBuffer::remaining).sum();
        if (bytes > link.gateway.maxPublishBytes()) {
            link.core.countRejected(ErrorCode.TOO_LARGE, stored.size());
            throw Declined.illegal(
                    "the batch exceeds " + link.gateway.maxPublishBytes() + " bytes: send smaller batches");
        }
        ByteBuffer all = stored.get(0);
        if (stored.size() > 1) {
            all = ByteBuffer.allocate((int) bytes);
            stored.forEach(all::put);
            all.flip();
        }
        return lanes.append(address, stored.size(), all, oneWay).map(offset -> offset - 1);
    }

    /**
     * A first send leaves room for what its retry adds. A retried message may be of another protocol, or older than the
     * quota, so it is compressed if it does not fit otherwise.
     *
     * @param count how many messages a refusal concerns
     */
    private ByteBuffer storedForm(Topic topic, RocketMessage message, @Nullable Deferral deferral, int count) {
        boolean isRetried = Topics.isForFailures(topic.name())
                && !message.property(MessageProperties.RETRY_TOPIC).isEmpty();
        int maxBytes = link.core.maxMessageBytes()
                - (isRetried ? 0 : RETRY_ROOM_BYTES + topic.name().length());
        Function<Message, ByteBuffer> encoder = plain ->
                deferral == null ? MessageWriter.toBuffer(plain) : deferral.attachTo(MessageWriter.toBuffer(plain));
        Message plain = StoredForm.toMessage(message);
        ByteBuffer stored = encoder.apply(plain);
        if (isRetried && stored.remaining() > maxBytes) {
            link.worked(stored.remaining());
            stored = encoder.apply(PlainBodies.compressed(plain));
        }
        if (stored.remaining() > maxBytes) {
            link.core.countRejected(ErrorCode.TOO_LARGE, count);
            throw tooLarge(Math.max(0, maxBytes));
        }
        return stored;
    }

    /**
     * END_TRANSACTION of Java 4 names no topic. It returns the position and the offset of this response, so these are
     * the message's id and the topic's id.
     */
    private Future<Void> defer(
            Topic topic, int partition, RocketMessage message, Target target, Map<String, String> fields) {
        long number = newId();
        String id = Transactions.idOf(number);
        long nowMs = link.loop.node.nowMs().getAsLong();
        fields.put("msgId", codec.id(number));
        fields.put("queueOffset", Long.toString(Delays.isHalf(message) ? topic.id() : 0));
        Deferral deferral = Delays.schedule(message, id, nowMs);
        if (Delays.isHalf(message)) {
            if (deferral != null) {
                throw Declined.illegal("a transactional message cannot have a delay: remove the delay");
            }
            // The message stays marked as half, since only then do consumers get its transaction id.
            deferral = Deferral.prepared(id, target.producerGroup, Delays.firstCheckMs(message));
            transactions.prepared(target.producerGroup);
        } else if (deferral == null) {
            // Its time has come within this request.
            deferral = Deferral.afterDelay(id, 0);
        }
        if (!deferral.isPrepared()) {
            long dueMs = deferral.timeMs() + (deferral.kind() == Deferral.Kind.AT_TIME ? 0 : nowMs);
            String key = Objects.requireNonNullElse(message.properties().get(MessageProperties.UNIQUE_KEY), id);
            String handle = String.join(" ", "v1", topic.name(), Topics.BROKER, Long.toString(dueMs), key, id);
            fields.put("recallHandle", Base64.getUrlEncoder().encodeToString(handle.getBytes(UTF_8)));
        }
        return defer(topic, partition, message, deferral, target.oneWay);
    }

    static long newId() {
        return UUID.randomUUID().getLeastSignificantBits() & Long.MAX_VALUE;
    }

    /** Completes when the message is stored, and waits. */
    Future<Void> defer(Topic topic, int partition, RocketMessage message, Deferral deferral, boolean oneWay) {
        Deferral placed = deferral.inPartition(topic.existing(partition));
        String problem = placed.problem();
        if (problem != null) {
            throw Declined.illegal(problem);
        }
        return deferred.publish(topic.address(), storedForm(topic, message, placed, 1), oneWay);
    }

    /** Serves RECALL_MESSAGE. The handle has RocketMQ's five words, which clients parse, and then the id. */
    Future<Response> recall(Command request) {
        String name = request.text("topic");
        topics.requirePublish(name);
        List<String> words;
        try {
            words = List.of(
                    new String(Base64.getUrlDecoder().decode(request.text("recallHandle")), UTF_8).split(" ", -1));
        } catch (IllegalArgumentException notBase64) {
            words = List.of();
        }
        if (words.size() < 2) {
            throw new Declined(ResponseCode.ILLEGAL_OPERATION, "the handle is not valid: use that of the SendResult");
        }
        String key = words.get(words.size() - 2);
        String id = words.get(words.size() - 1);
        String queue = topics.get(name).address().toString();
        Future<DeferralOutcome> outcome =
                link.gateway.requests.ask(session -> session.decide(queue, id, Decision.CANCEL));
        return link.loop
                .within(Groups.WAIT_MS, outcome)
                .map(decided -> decided == DeferralOutcome.CANCELLED
                        ? Response.of(Map.of("msgId", key, MessageProperties.REGION, MessageProperties.DEFAULT_REGION))
                        : Response.of(
                                ResponseCode.ILLEGAL_OPERATION,
                                "the message was due already, or the handle is of another topic"));
    }

    void clientLeft() {
        lanes.clientLeft();
    }
}
