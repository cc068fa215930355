package io.sluice.gateway.json;

import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.BufferedPublishers.ProducerName;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Operations.Resumption;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.PartitionTags;
import io.sluice.protocol.frame.Ranges;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.Future;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the text messages of one JSON client into operations. Publishes go through {@link BufferedPublishers}.
 * <em>Confined to:</em> the connection's event loop.
 */
final class JsonRequests implements WireReceiver {
    private static final int DEFAULT_PREFETCH = 100;
    private static final int SHOWN_CHARS = 40;

    private final ClientConnection connection;
    private final JsonLink link;
    private final BufferedPublishers publishers;
    private final JsonPulls pulls;
    private final JsonPublishes publishes;
    private final LinkMeters meters;
    private final MessageThrottle throttle;
    private boolean connected;

    JsonRequests(
            ClientConnection connection,
            JsonLink link,
            BufferedPublishers publishers,
            LinkMeters meters,
            MessageThrottle throttle) {
        this.connection = connection;
        this.link = link;
        this.publishers = publishers;
        this.publishes = new JsonPublishes(publishers);
        this.pulls = new JsonPulls(connection, link);
        this.meters = meters;
        this.throttle = throttle;
        throttle.serve(this::serve, connection::closed);
    }

    @Override
    public void read(String text) {
        meters.framesIn().add(1);
        meters.bytesIn().add(text.length());
        connection.received(text.length());
        throttle.read(text);
    }

    /**
     * Serves one message. An invalid message is refused alone. The connection ends if the message is not JSON, or if it
     * is invalid before a valid {@code connect}.
     */
    private void serve(String text) {
        JsonFields fields;
        try {
            fields = JsonFields.parse(text);
        } catch (DecodeException e) {
            connection.broken("the message is not a JSON object: " + shortened(text));
            return;
        }
        link.serving = fields.id();
        String op = fields.required("op");
        if (!connected && !op.equals("connect")) {
            fields.fail("the first message must be connect");
        }
        if (fields.problem() == null) {
            serveAndWarn(op, fields);
        }
        if (fields.problem() != null) {
            String problem = (op.isEmpty() ? "the message" : shortened(op)) + ": " + fields.problem();
            if (connected) {
                link.refuse(problem);
            } else {
                connection.broken(problem);
            }
        }
        link.serving = null;
    }

    @Override
    public void closed() {
        throttle.closed();
    }

    private void serveAndWarn(String op, JsonFields fields) {
        List<IgnoredSetting> ignored = JsonOperation.of(op).ignored(fields);
        String response = ignored.isEmpty() ? null : JsonWarnings.responseTo(op);
        if (response != null) {
            link.warnings.await(connection, ignored, fields, response);
        }
        serve(op, fields);
        if (!ignored.isEmpty() && response == null && fields.problem() == null) {
            ignored.forEach(field -> connection.reportIgnored(field, JsonWarnings.queueOf(fields)));
        }
    }

    private void serve(String op, JsonFields fields) {
        switch (op) {
            case "connect" -> connect(fields);
            case "openProducer" -> openProducer(fields);
            case "closeProducer" -> closeProducer(fields);
            case "publish" -> publishes.publish(fields, message(fields));
            case "transaction" -> publishes.transaction(fields);
            case "subscribe" -> subscribe(fields);
            case "resumeConsumer" -> resumeConsumer(fields);
            case "setPrefetch" -> setPrefetch(fields);
            case "ack" -> settle(fields, false);
            case "nack" -> settle(fields, true);
            case "unsubscribe" -> unsubscribe(fields);
            case "receive" -> pulls.receive(fields);
            case "cancelReceive" -> pulls.cancel(fields);
            case "settleReceipts" -> pulls.settle(fields);
            case "openReplies" -> openReplies(fields.id());
            case "reply" -> reply(fields, connection, link, false);
            case "heartbeat" -> heartbeat(fields);
            case "close" -> connection.logOut();
            default -> serveOther(op, fields);
        }
    }

    private void serveOther(String op, JsonFields fields) {
        if (JsonDeferrals.OPS.contains(op)) {
            new JsonDeferrals(connection, link, publishes).serve(op, fields);
        } else {
            fields.fail("there is no such op; there are connect, openProducer, publish, transaction,"
                    + " closeProducer, subscribe, setPrefetch,"
                    + " resumeConsumer, ack, nack, unsubscribe, receive, cancelReceive, settleReceipts, heartbeat, "
                    + String.join(", ", JsonDeferrals.OPS) + ", openReplies, reply and close");
        }
    }

    /** Responds to a heartbeat that has an id, because browsers hide the server's pings from their scripts. */
    private void heartbeat(JsonFields fields) {
        connection.received(0);
        if (fields.id() != null) {
            link.write(JsonFrames.op("heartbeat", fields.id()));
        }
    }

    private void connect(JsonFields fields) {
        boolean resumable = fields.has("resumeToken");
        int heartbeatMs = (int) fields.number("heartbeatMs", 0, 0, Integer.MAX_VALUE);
        long features = (resumable ? Features.SETTLED : 0)
                | Features.REPLIES
                | Features.DEFERRED_MESSAGES
                | Features.SCHEDULES
                | Features.CONSUMER_PRIORITIES
                | (fields.flag("durability", false) ? Features.DURABILITY : 0)
                | (fields.flag("partitions", false) ? Features.PARTITIONS : 0)
                | (fields.flag("ackOverdue", false) ? Features.OVERDUE_ACKS : 0)
                | (fields.flag("activeConsumer", false) ? Features.ACTIVE_CONSUMER : 0)
                | (fields.flag("holds", false) ? Features.HOLDS : 0)
                | Features.SUBSCRIPTION_OPTIONS;
        Login login = new Login(
                new Credential.Key(fields.required("tenant"), fields.required("key")),
                fields.string("client", ""),
                connection.silenceMs(heartbeatMs),
                features,
                fields.bytes("resumeToken"));
        if (connected) {
            fields.fail("this connection is connected already");
        }
        if (fields.problem() == null) {
            connected = true;
            if (resumable) {
                link.resumeLater();
            }
            connection.open(login);
        }
    }

    private void openProducer(JsonFields fields) {
        ProducerName producer = producer(fields);
        if (fields.problem() == null) {
            fields.check(publishers.open(producer, fields.id()));
        }
    }

    private void closeProducer(JsonFields fields) {
        ProducerName producer = producer(fields);
        boolean forget = fields.flag("forget", false);
        if (fields.problem() == null) {
            fields.check(publishers.close(producer, forget));
        }
    }

    private static ProducerName producer(JsonFields fields) {
        return new ProducerName(name(fields, "group"), name(fields, "producer"));
    }

    static String name(JsonFields fields, String field) {
        String name = fields.required(field);
        fields.check(Names.problem(
                field,
                field.equals("group") && Partitions.numberIn(name) != Partitions.ALL ? Partitions.home(name) : name));
        return name;
    }

    static Message message(JsonFields fields) {
        return new Message(
                fields.body(),
                fields.string("key", ""),
                fields.strings("headers"),
                fields.number("ttlMs", 0, 0, MessageValidator.MAX_DURATION_MS),
                fields.number("delayMs", Message.QUEUE_DELAY, 0, MessageValidator.MAX_DURATION_MS),
                (int) fields.number("priority", Message.NO_PRIORITY, 0, 9),
                Message.NOT_COMPRESSED);
    }

    private void subscribe(JsonFields fields) {
        String queue = queue(fields);
        int prefetch = prefetch(fields);
        int prefetchBytes = prefetchBytes(fields);
        SubscriptionSpec subscription = fields.subscription()
                .withDurable(fields.flag("durable", false))
                .withPriority((int) fields.number("priority", 0, Integer.MIN_VALUE, Integer.MAX_VALUE));
        fields.check(subscription.problem());
        consume(fields, queue, session -> session.subscribe(queue, subscription, prefetch, prefetchBytes));
    }

    private void resumeConsumer(JsonFields fields) {
        String queue = queue(fields);
        int prefetch = prefetch(fields);
        int prefetchBytes = prefetchBytes(fields);
        long consumerId = fields.decimal("consumerId");
        long lastTag = fields.required("lastTag", 0, Long.MAX_VALUE);
        Resumption from = new Resumption(consumerId, lastTag, 0, fields.has("received") ? received(fields) : null);
        consume(fields, queue, session -> session.resume(queue, prefetch, prefetchBytes, from));
    }

    private static List<PartitionTags> received(JsonFields fields) {
        List<PartitionTags> received = new ArrayList<>();
        fields.forEach(
                "received",
                PartitionTags.MAX_COUNT,
                each -> received.add(new PartitionTags(
                        each.required("tag", 1, Long.MAX_VALUE),
                        (int) each.number("count", 1, 1, Integer.MAX_VALUE),
                        (int) each.number("partition", 0, 0, Integer.MAX_VALUE),
                        each.required("partitionTag", 1, Long.MAX_VALUE))));
        return received;
    }

    private void consume(
            JsonFields fields, String queue, Function<Operations, Future<Operations.SubscribeResult>> request) {
        Object id = fields.id();
        if (fields.problem() == null) {
            link.answer(id, connection.ask(request), granted -> link.subscribed(id, queue, granted));
        }
    }

    private void openReplies(@Nullable Object id) {
        link.answer(
                id,
                connection.ask(Operations::openReplies),
                address -> JsonFrames.op("repliesOpened", id).put("address", address));
    }

    /**
     * Sends a reply.
     *
     * @param confirmed whether the client gets the outcome of the reply's delivery, and not only a refusal by this node
     */
    static void reply(JsonFields fields, ClientConnection connection, JsonClient client, boolean confirmed) {
        Object id = fields.id();
        String address = fields.required("to");
        Message message =
                Message.of(fields.body()).withKey(fields.string("key", "")).withHeaders(fields.strings("headers"));
        fields.check(MessageWriter.problem(message));
        if (fields.problem() == null) {
            Future<Void> sent =
                    connection.ask(session -> session.reply(address, MessageWriter.toBuffer(message), confirmed));
            if (confirmed) {
                client.answer(id, sent, done -> JsonObject.of("sent", true));
            } else {
                sent.onFailure(cause -> client.refused(id, (Refusal) cause));
            }
        }
    }

    static String queue(JsonFields fields) {
        String queue = fields.required("queue");
        if (queue.length() > QueueAddress.MAX_CHARS) {
            fields.fail("queue is too long");
        }
        return queue;
    }

    private static int prefetch(JsonFields fields) {
        return (int) fields.number("prefetch", DEFAULT_PREFETCH, 1, Integer.MAX_VALUE);
    }

    private static int prefetchBytes(JsonFields fields) {
        return (int) fields.number("prefetchBytes", 0, 0, Integer.MAX_VALUE);
    }

    private void settle(JsonFields fields, boolean nack) {
        long given = nack ? fields.number("delayMs", Nack.QUEUE_BACKOFF, 0, MessageValidator.MAX_DURATION_MS) : 0;
        int handle = handle(fields);
        Nack.Outcome outcome = nack ? outcome(fields) : null;
        long ofRelease = nack && fields.flag("postpone", false) ? Nack.QUEUE_BACKOFF : 0;
        long delayMs = outcome == Nack.Outcome.RELEASE ? ofRelease : given;
        Ranges tags = tags(fields);
        String reason = nack ? fields.reason() : "";
        if (fields.problem() == null) {
            connection.run(session -> session.settle(handle, outcome, RequeueReason.NONE, delayMs, tags, reason));
        }
    }

    /** {@code "requeue": false} is the short form of {@code "outcome": "discard"}. */
    static Nack.Outcome outcome(JsonFields fields) {
        if (!fields.has("outcome")) {
            return fields.flag("requeue", true) ? Nack.Outcome.REQUEUE : Nack.Outcome.DISCARD;
        }
        if (fields.has("requeue")) {
            fields.fail("outcome and requeue exclude each other: give outcome alone");
        }
        String name = fields.string("outcome", "requeue");
        return switch (name) {
            case "requeue" -> Nack.Outcome.REQUEUE;
            case "discard" -> Nack.Outcome.DISCARD;
            case "release" -> Nack.Outcome.RELEASE;
            default -> {
                fields.fail("outcome must be requeue, discard or release, not " + shortened(name));
                yield Nack.Outcome.REQUEUE;
            }
        };
    }

    private void setPrefetch(JsonFields fields) {
        int handle = handle(fields);
        int count = (int) fields.required("prefetch", 0, Integer.MAX_VALUE);
        int bytes = prefetchBytes(fields);
        if (fields.problem() == null) {
            connection.run(
                    session -> session.setPrefetch(handle, new PrefetchRequest(count, bytes, false, false), null));
        }
    }

    private void unsubscribe(JsonFields fields) {
        int handle = handle(fields);
        boolean delete = fields.flag("delete", false);
        if (fields.problem() == null) {
            connection.run(session -> session.unsubscribe(handle, delete));
        }
    }

    private static int handle(JsonFields fields) {
        return (int) fields.required("consumer", 1, Integer.MAX_VALUE);
    }

    static Ranges tags(JsonFields fields) {
        long[] tags = fields.numbers("tags");
        LongArrayList bounds = new LongArrayList();
        for (long tag : tags) {
            int size = bounds.size();
            if (size > 0 && bounds.getLong(size - 1) == tag - 1) {
                bounds.set(size - 1, tag);
            } else {
                bounds.add(tag);
                bounds.add(tag);
            }
        }
        if (bounds.isEmpty() || bounds.size() > 2 * Ranges.MAX_COUNT || bounds.getLong(0) < 1) {
            fields.fail("tags must be 1 to " + Ranges.MAX_COUNT + " runs of tags");
            return Ranges.of(1, 1);
        }
        return Ranges.ofBounds(bounds.toLongArray());
    }

    private static String shortened(String text) {
        return text.length() <= SHOWN_CHARS ? text : text.substring(0, SHOWN_CHARS) + "…";
    }
}
